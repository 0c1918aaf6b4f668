package io.github.skywalker.examples.libpaxos;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections that carry values from clients to members. The member sends one byte when it is
 * ready. A request is a four-byte length followed by the value. The answers come in the same order:
 * an empty string for a chosen value, or the reason of a failure.
 */
final class Connections {

  static final int MAX_VALUE_BYTES = 1 << 20;
  static final int MAX_OUTSTANDING = 10_000;

  private static final Logger log = LoggerFactory.getLogger(Connections.class);
  private static final int CONNECT_MILLIS = 1000;
  private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

  /** Work on a socket. */
  interface Task {
    void run() throws IOException, InterruptedException;
  }

  /** Serves one connection until it ends. */
  interface Handler {
    void serve(Socket client) throws IOException, InterruptedException;
  }

  private Connections() {}

  static ServerSocket listen(InetSocketAddress address) throws IOException {
    try {
      return new ServerSocket(address.getPort(), 0, resolved(address).getAddress());
    } catch (IOException failure) {
      throw new IOException(
          "Cannot listen on "
              + Addresses.show(address)
              + ": "
              + failure.getMessage()
              + ". Does a process with this id run already?",
          failure);
    }
  }

  static void acceptAll(ServerSocket listener, boolean noDelay, Handler handler)
      throws IOException {
    while (true) {
      Socket client = accept(listener);
      inBackground(
          client,
          () -> {
            client.setTcpNoDelay(noDelay);
            handler.serve(client);
          });
    }
  }

  /**
   * Waits for a client. Fails only if the port is closed. Other errors, such as a lack of file
   * descriptors, can be temporary and are retried.
   */
  private static Socket accept(ServerSocket listener) throws IOException {
    boolean hasWarned = false;
    while (true) {
      try {
        return listener.accept();
      } catch (IOException failure) {
        if (listener.isClosed()) {
          throw failure;
        }
        if (!hasWarned) {
          log.warn(
              "Cannot accept a client on port {}: {}. Trying again.",
              listener.getLocalPort(),
              failure.getMessage());
          hasWarned = true;
        }
        Uninterruptibles.sleepUninterruptibly(ACCEPT_PAUSE);
      }
    }
  }

  /** Runs a task on a new thread, and closes its socket afterwards. */
  static Thread inBackground(Closeable socket, Task task) {
    Thread thread =
        new Thread(() -> {
          try (socket) {
            task.run();
          } catch (IOException | InterruptedException end) {
            log.debug("A connection has ended: {}", end.toString());
          }
        });
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /** Connects to the next address that answers. Each attempt advances {@code turn}. */
  static Socket connect(List<InetSocketAddress> addresses, AtomicInteger turn, boolean noDelay)
      throws IOException {
    List<String> failures = new ArrayList<>();
    while (failures.size() < addresses.size()) {
      InetSocketAddress address =
          addresses.get(Math.floorMod(turn.getAndIncrement(), addresses.size()));
      Socket socket = new Socket();
      try {
        socket.setTcpNoDelay(noDelay);
        socket.connect(resolved(address), CONNECT_MILLIS);
        return socket;
      } catch (IOException failure) {
        socket.close();
        failures.add(Addresses.show(address) + ": " + failure.getMessage());
      }
    }
    throw new IOException(String.join("; ", failures));
  }

  private static InetSocketAddress resolved(InetSocketAddress address) throws IOException {
    InetSocketAddress resolved = new InetSocketAddress(address.getHostString(), address.getPort());
    if (resolved.isUnresolved()) {
      throw new IOException("the host name cannot be resolved");
    }
    return resolved;
  }

  /** Passes the values of a client on to an acceptor, and the answers back. */
  static void relay(Socket client, Socket acceptor) throws IOException {
    try (acceptor) {
      inBackground(acceptor, () -> client.getInputStream().transferTo(acceptor.getOutputStream()));
      acceptor.getInputStream().transferTo(client.getOutputStream());
    }
  }

  /** Proposes the values of a client. Disconnects a client that exceeds a limit. */
  static void serve(Socket client, Function<byte[], CompletableFuture<String>> propose)
      throws IOException {
    BlockingQueue<CompletableFuture<String>> answers = new ArrayBlockingQueue<>(MAX_OUTSTANDING);
    DataInputStream in = new DataInputStream(new BufferedInputStream(client.getInputStream()));
    client.getOutputStream().write(0);
    Thread writer = inBackground(client, () -> answer(client, answers));
    try {
      while (true) {
        int size = in.readInt();
        if (size < 0 || size > MAX_VALUE_BYTES || answers.remainingCapacity() == 0) {
          throw new IOException("the client has sent an invalid length or too many values");
        }
        byte[] value = new byte[size];
        in.readFully(value);
        answers.add(propose.apply(value));
      }
    } finally {
      writer.interrupt();
    }
  }

  private static void answer(Socket client, BlockingQueue<CompletableFuture<String>> answers)
      throws IOException, InterruptedException {
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(client.getOutputStream()));
    while (true) {
      out.writeUTF(answers.take().join());
      CompletableFuture<String> next = answers.peek();
      if (next == null || !next.isDone()) {
        out.flush();
      }
    }
  }
}

package io.github.skywalker.util;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/** Forwards the connections of one address to another one, and can hold all bytes back. */
public final class Relay implements Closeable {

  private final ServerSocket listener = new ServerSocket();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "relay");
        thread.setDaemon(true);
        return thread;
      });
  private boolean isBlocked;

  /** Connections that were opened in an earlier generation are silent. */
  private int generation;

  public Relay(InetSocketAddress from, InetSocketAddress to) throws IOException {
    listener.bind(from);
    threads.execute(() -> {
      try {
        while (true) {
          Socket accepted = listener.accept();
          threads.execute(() -> connect(accepted, to));
        }
      } catch (IOException closed) {
        threads.shutdown();
      }
    });
  }

  private void connect(Socket accepted, InetSocketAddress to) {
    try (accepted;
        Socket target = new Socket(to.getAddress(), to.getPort())) {
      int opened = generation();
      threads.execute(() -> copy(target, accepted, opened));
      copy(accepted, target, opened);
    } catch (IOException | RejectedExecutionException down) {
      // The caller sees a closed connection.
    }
  }

  private void copy(Socket from, Socket to, int opened) {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      byte[] bytes = new byte[1 << 16];
      InputStream in = from.getInputStream();
      for (int length = in.read(bytes); length >= 0; length = in.read(bytes)) {
        awaitOpen();
        awaitCloseIfSilent(opened);
        to.getOutputStream().write(bytes, 0, length);
      }
      awaitCloseIfSilent(opened);
    } catch (IOException | InterruptedException ended) {
      // Both ends see a closed connection.
    }
  }

  private synchronized void awaitOpen() throws InterruptedException {
    while (isBlocked) {
      wait();
    }
  }

  private synchronized int generation() {
    return generation;
  }

  private synchronized void awaitCloseIfSilent(int opened) throws InterruptedException {
    while (opened < generation && !listener.isClosed()) {
      wait();
    }
  }

  /** Forwards nothing more on the open connections, not even their end. New ones work. */
  public synchronized void silenceOpenConnections() {
    generation++;
  }

  public synchronized void block(boolean blocked) {
    isBlocked = blocked;
    notifyAll();
  }

  @Override
  public void close() throws IOException {
    listener.close();
    block(false);
  }
}

package io.github.skywalker.examples.libpaxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.service.shell.Printable;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a number of values outstanding at a proposer, and prints throughput and latency each
 * second.
 */
final class Client {

  private static final Logger log = LoggerFactory.getLogger(Client.class);
  private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int READY_MILLIS = 10_000;
  private static final int RECONNECT_MILLIS = 200;

  private final Configuration configuration;
  private final int outstanding;
  private final int size;
  private long sent;

  /** The number of values that are still to be chosen. */
  private long left;

  private volatile Socket socket = new Socket();
  private volatile long answeredAt;

  /** The latencies since the last report, in microseconds. Guarded by {@code this}. */
  private LongSummaryStatistics latencies = new LongSummaryStatistics();

  Client(Configuration configuration, int outstanding, int size, long count) {
    this.configuration = configuration;
    this.outstanding = outstanding;
    this.size = size;
    this.left = count;
  }

  /**
   * Runs until all values are chosen. An unanswered value is not sent again, because it may have
   * been chosen already.
   */
  void run() throws InterruptedException {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    var _ =
        timer.scheduleAtFixedRate(
            () -> {
              report();
              closeIfSilent();
            },
            1,
            1,
            TimeUnit.SECONDS);
    List<InetSocketAddress> proposers =
        List.copyOf(configuration.proposers.descendingMap().values());
    AtomicInteger turn = new AtomicInteger();
    String reported = "";
    while (left > 0) {
      long before = left;
      try (Socket connected = Connections.connect(proposers, turn, configuration.tcpNoDelay)) {
        awaitReady(connected);
        answeredAt = System.nanoTime();
        socket = connected;
        submit();
      } catch (IOException failure) {
        String reason =
            Objects.requireNonNullElse(failure.getMessage(), "the connection has ended");
        if (left < before || !reason.equals(reported)) {
          log.warn("Trying the next proposer: {}", reason);
        }
        reported = reason;
        Thread.sleep(RECONNECT_MILLIS);
      }
    }
    timer.shutdown();
    report();
  }

  private static void awaitReady(Socket proposer) throws IOException {
    proposer.setSoTimeout(READY_MILLIS);
    try {
      new DataInputStream(proposer.getInputStream()).readByte();
    } catch (IOException failure) {
      throw new IOException(
          "the current proposer is not ready. Does a majority of the acceptors run?", failure);
    }
  }

  private void submit() throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    Queue<Long> sentAt = new ArrayDeque<>();
    while (left > 0) {
      while (sentAt.size() < Math.min(outstanding, left)) {
        sentAt.add(System.nanoTime());
        out.writeInt(size);
        out.write(nextValue());
      }
      out.flush();
      do {
        String failure = in.readUTF();
        if (!failure.isEmpty() || sentAt.isEmpty()) {
          throw new IOException(Printable.show(failure.getBytes(UTF_8)));
        }
        answeredAt = System.nanoTime();
        record(answeredAt - sentAt.remove());
        left--;
      } while (in.available() > 0);
    }
  }

  private byte[] nextValue() {
    byte[] text =
        ("value " + ++sent + " of client " + ProcessHandle.current().pid()).getBytes(UTF_8);
    byte[] value = Arrays.copyOf(text, size);
    Arrays.fill(value, Math.min(text.length, size), size, (byte) ' ');
    return value;
  }

  private synchronized void record(long nanos) {
    latencies.accept(nanos / 1000);
  }

  private synchronized void report() {
    if (socket.isConnected()) { // Stays true after the first connection.
      System.out.println(line(latencies, size));
    }
    latencies = new LongSummaryStatistics();
  }

  static String line(LongSummaryStatistics micros, int size) {
    long count = micros.getCount();
    return String.format(
        Locale.ROOT,
        "%d value/sec, %.2f Mbps, latency min %d us max %d us avg %.0f us",
        count,
        count * size * 8 / 1e6,
        count == 0 ? 0 : micros.getMin(),
        count == 0 ? 0 : micros.getMax(),
        micros.getAverage());
  }

  /**
   * Closes the socket if the proposer has been silent for too long. This unblocks a read or write
   * after the proposer's host has failed.
   */
  private void closeIfSilent() {
    Socket present = socket;
    if (present.isConnected()
        && !present.isClosed()
        && System.nanoTime() - answeredAt > SILENCE_NANOS) {
      log.error("The proposer does not answer. Does a majority of the acceptors run?");
      try {
        present.close();
      } catch (IOException failure) {
        log.error("Cannot close the connection: {}", failure.toString());
      }
    }
  }
}

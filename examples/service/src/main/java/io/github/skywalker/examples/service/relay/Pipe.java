package io.github.skywalker.examples.service.relay;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/** One direction of a connection through the {@link Relay}. */
public final class Pipe {

  /** The two sockets of a connection. They are closed when both directions have ended. */
  static final class Connection {
    final SocketChannel caller;
    final SocketChannel called;
    private final Selector selector;

    /** Thread: the writer. */
    private int openPipes = 2;

    Connection(SocketChannel caller, SocketChannel called, Selector selector) {
      this.caller = caller;
      this.called = called;
      this.selector = selector;
    }

    /** Thread: any. */
    void close() throws IOException {
      caller.close();
      called.close();
      selector.wakeup(); // A registered socket stays open until the next selection.
    }
  }

  /** Bounds the bytes that the JDK copies in vain when the socket is full. */
  private static final int BUFFERS_PER_WRITE = 16;

  /** The bounds of the time after which a full socket or a blocked link is tried again. */
  private static final long LEAST_RETRY_NANOS = 100_000;

  private static final long MOST_RETRY_NANOS = 10_000_000;

  final Connection connection;
  final Link link;
  private final SelectionKey sender;
  private final SocketChannel receiver;
  private final DelayLine delayed;

  /* Guarded by this. */
  private long lastDueNanos = System.nanoTime();
  private long waitingBytes;
  private boolean isReading = true;
  private boolean hasEnded;

  private volatile boolean isCut;

  /* Thread: the writer. */
  private final Queue<ByteBuffer> due = new ArrayDeque<>();
  private boolean isEndDue;
  private long movedAtNanos;

  Pipe(
      Connection connection,
      Link link,
      SelectionKey sender,
      SocketChannel receiver,
      DelayLine delayed) {
    this.connection = connection;
    this.link = link;
    this.sender = sender;
    this.receiver = receiver;
    this.delayed = delayed;
  }

  /** Sends bytes after the delay of the link. The array must not be changed afterwards. */
  public synchronized void send(byte[] bytes) {
    if (bytes.length > 0 && !hasEnded) {
      count(bytes.length);
      delay(ByteBuffer.wrap(bytes));
    }
  }

  /** Closes the connection in both directions, after the bytes that were sent before. */
  public void cut() {
    isCut = true;
    end();
  }

  /** Ends this direction after the bytes that were sent before. */
  synchronized void end() {
    if (!hasEnded) {
      hasEnded = true;
      count(0);
      delay(ByteBuffer.allocate(0));
    }
  }

  private synchronized void delay(ByteBuffer bytes) {
    long dueNanos = System.nanoTime() + link.delayNanos();
    lastDueNanos = dueNanos - lastDueNanos > 0 ? dueNanos : lastDueNanos + 1;
    delayed.add(this, bytes, lastDueNanos);
  }

  /** Changes the number of waiting bytes, and stops or resumes reading. */
  private synchronized void count(long bytes) {
    waitingBytes += bytes;
    if (isReading != (!hasEnded && waitingBytes < link.maxWaitingBytes())) {
      isReading = !isReading;
      try {
        sender.interestOps(isReading ? SelectionKey.OP_READ : 0).selector().wakeup();
      } catch (CancelledKeyException closed) {
        hasEnded = true;
      }
    }
  }

  /** Adds bytes whose delay has passed. An empty buffer is the end. Thread: the writer. */
  void add(ByteBuffer bytes) {
    if (due.isEmpty()) {
      movedAtNanos = System.nanoTime();
    }
    if (bytes.hasRemaining()) {
      due.add(bytes);
    } else {
      isEndDue = true;
    }
  }

  /** Writes without blocking. Returns false if something remains. Thread: the writer. */
  boolean flush() throws IOException {
    if (link.isBlocked() && receiver.isOpen()) {
      return false;
    }
    try {
      if (!write()) {
        return false;
      } else if (isEndDue) {
        receiver.shutdownOutput();
      }
    } catch (IOException receiverClosed) {
      // The opposite pipe reports the end of the connection to the sender.
      count(-due.stream().mapToLong(ByteBuffer::remaining).sum());
      due.clear();
    }
    if (isEndDue && (isCut || --connection.openPipes == 0)) {
      connection.close();
    }
    return true;
  }

  private boolean write() throws IOException {
    while (!due.isEmpty()) {
      ByteBuffer[] batch = due.stream().limit(BUFFERS_PER_WRITE).toArray(ByteBuffer[]::new);
      long written = receiver.write(batch);
      if (written > 0) {
        movedAtNanos = System.nanoTime();
        count(-written);
      }
      for (ByteBuffer bytes : batch) {
        if (bytes.hasRemaining()) {
          return false;
        }
        due.remove();
      }
    }
    return true;
  }

  /** Returns the pause after a failed {@link #flush}. It grows, so a long fault costs little. */
  long retryNanos() {
    long stalledNanos = System.nanoTime() - movedAtNanos;
    return Math.max(LEAST_RETRY_NANOS, Math.min(stalledNanos / 16, MOST_RETRY_NANOS));
  }
}

package io.github.skywalker.examples.benchmark.sites;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/** Writes one direction of a connection through the {@link Relay}. Thread: the writer. */
final class Pipe {

  /** The two sockets of a connection. They are closed when both directions have ended. */
  static final class Connection {
    private final SocketChannel caller;
    private final SocketChannel called;
    private int openPipes = 2;

    Connection(SocketChannel caller, SocketChannel called) {
      this.caller = caller;
      this.called = called;
    }

    private void pipeEnded() throws IOException {
      if (--openPipes == 0) {
        caller.close();
        called.close();
      }
    }
  }

  /** Bounds the bytes that the JDK copies in vain when the socket is full. */
  private static final int BUFFERS_PER_WRITE = 16;

  private final Connection connection;
  private final SocketChannel receiver;
  private final Queue<ByteBuffer> due = new ArrayDeque<>();
  private boolean ending;

  Pipe(Connection connection, SocketChannel receiver) {
    this.connection = connection;
    this.receiver = receiver;
  }

  /** Adds bytes whose delay has passed. An empty buffer is the end of the stream. */
  void add(ByteBuffer bytes) {
    if (bytes.hasRemaining()) {
      due.add(bytes);
    } else {
      ending = true;
    }
  }

  /** Writes without blocking. Returns false if the socket is full, and bytes remain. */
  boolean flush() throws IOException {
    try {
      while (!due.isEmpty()) {
        ByteBuffer[] batch = due.stream().limit(BUFFERS_PER_WRITE).toArray(ByteBuffer[]::new);
        receiver.write(batch);
        for (ByteBuffer bytes : batch) {
          if (bytes.hasRemaining()) {
            return false;
          }
          due.remove();
        }
      }
      if (ending) {
        receiver.shutdownOutput();
      }
    } catch (IOException receiverClosed) {
      due.clear(); // The opposite pipe reports the end of the connection to the sender.
    }
    if (ending) {
      connection.pipeEnded();
    }
    return true;
  }
}

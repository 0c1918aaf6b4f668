package io.github.skywalker.examples.benchmark.sites;

import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards TCP connections, and delays each direction by half a round trip. It reads all bytes at
 * once, so the delay does not limit the bandwidth.
 *
 * <p>One thread reads all connections, and a second one writes them. A single thread would have to
 * wait in a selector, whose timeout counts whole milliseconds.
 */
final class Relay implements Closeable {

  private static final int READ_BYTES = 256 << 10;

  /** A larger overhead comes from a busy machine, and does not last. */
  private static final Duration LARGEST_CORRECTION = Duration.ofMillis(1);

  private final Duration roundTrip;
  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);
  private final DelayLine delayed;
  private final CompletableFuture<Void> reader;
  private final CompletableFuture<Void> writer;
  private volatile boolean closing;

  Relay(Duration roundTrip) throws IOException {
    this.roundTrip = roundTrip;
    delayed = new DelayLine(roundTrip.dividedBy(2));
    reader = start("relay-reader", this::readUntilClosed);
    writer = start("relay-writer", delayed::writeUntilStopped);
  }

  private static CompletableFuture<Void> start(String name, Runnable work) {
    return CompletableFuture.runAsync(
        work,
        task -> {
          Thread thread = new Thread(task, name);
          thread.setDaemon(true);
          thread.start();
        });
  }

  /**
   * Listens at an address, and forwards each connection to a target.
   *
   * @return the address, with the assigned port if it had none
   */
  SocketAddress forward(SocketAddress address, SocketAddress target) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    try {
      server.bind(address).configureBlocking(false);
      server.register(selector, SelectionKey.OP_ACCEPT, target);
    } catch (IOException failed) {
      server.close();
      throw new IOException("The relay cannot listen at " + address + ": " + failed, failed);
    }
    selector.wakeup();
    return server.getLocalAddress();
  }

  /**
   * Shortens the delay by the time that timers, wake-ups and system calls add to it.
   *
   * @param measured the shortest round trip that was measured without a correction
   */
  void correct(Duration measured) {
    Duration correction =
        Collections.min(
            List.of(measured.minus(roundTrip), LARGEST_CORRECTION, roundTrip.dividedBy(2)));
    delayed.setDelay(roundTrip.minus(correction).dividedBy(2));
  }

  private void readUntilClosed() {
    try {
      while (!closing) {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
          if (key.attachment() instanceof Pipe pipe) {
            read(key, pipe);
          } else {
            accept((ServerSocketChannel) key.channel(), (SocketAddress) key.attachment());
          }
        }
        selector.selectedKeys().clear();
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void accept(ServerSocketChannel server, SocketAddress target) throws IOException {
    SocketChannel caller = server.accept();
    if (caller == null) {
      return;
    }
    SocketChannel called;
    try {
      called = SocketChannel.open(target);
    } catch (IOException notListening) {
      caller.close(); // The caller sees the failure, and connects again.
      return;
    }
    Pipe.Connection connection = new Pipe.Connection(caller, called);
    register(caller, new Pipe(connection, called));
    register(called, new Pipe(connection, caller));
  }

  private void register(SocketChannel source, Pipe pipe) throws IOException {
    source.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
    source.register(selector, SelectionKey.OP_READ, pipe);
  }

  private void read(SelectionKey key, Pipe pipe) {
    int count;
    try {
      count = ((SocketChannel) key.channel()).read(buffer.clear());
    } catch (IOException reset) {
      count = -1; // The receiver sees a reset as the end of the stream.
    }
    if (count < 0) {
      key.interestOps(0);
      delayed.add(pipe, ByteBuffer.allocate(0));
    } else if (count > 0) {
      byte[] bytes = new byte[count];
      buffer.flip().get(bytes);
      delayed.add(pipe, ByteBuffer.wrap(bytes));
    }
  }

  /** Closes all connections. Throws if one of the threads has failed. */
  @Override
  public void close() throws IOException {
    closing = true;
    selector.wakeup();
    delayed.stop();
    try (selector) {
      try {
        Waiting.result("The relay", CompletableFuture.allOf(reader, writer));
      } finally {
        for (SelectionKey key : selector.keys()) {
          key.channel().close();
        }
      }
    }
  }
}

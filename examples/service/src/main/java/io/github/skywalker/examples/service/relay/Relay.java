package io.github.skywalker.examples.service.relay;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Forwards TCP connections, and treats each direction as its {@link Link} says. A delay does not
 * limit the bandwidth, unless the link limits the waiting bytes.
 *
 * <p>One thread reads all connections, and a second one writes them. A single thread would have to
 * wait in a selector, whose timeout counts whole milliseconds.
 */
public final class Relay implements Closeable {

  private static final int READ_BYTES = 256 << 10;

  private record Route(SocketAddress target, Link there, Link back) {}

  /** An accepted connection whose target has not answered yet. */
  private record Call(Pipe.Connection connection, Route route) {}

  private final Selector selector = Selector.open();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(READ_BYTES);
  private final DelayLine delayed = new DelayLine();
  private final CompletableFuture<Void> reader;
  private final CompletableFuture<Void> writer;
  private volatile boolean closing;

  public Relay() throws IOException {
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
   * @param there treats the bytes of the caller
   * @param back treats the bytes of the target
   * @return the address, with the assigned port if it had none
   */
  public SocketAddress forward(SocketAddress address, SocketAddress target, Link there, Link back)
      throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    try {
      server.bind(address).configureBlocking(false);
      server.register(selector, SelectionKey.OP_ACCEPT, new Route(target, there, back));
    } catch (IOException failed) {
      server.close();
      throw new IOException("The relay cannot listen at " + address + ": " + failed, failed);
    }
    selector.wakeup();
    return server.getLocalAddress();
  }

  /** Closes every connection that uses a link, and discards the bytes in transit. */
  public void reset(Link link) throws IOException {
    for (SelectionKey key : selector.keys()) {
      if (key.attachment() instanceof Pipe pipe && pipe.link.equals(link)) {
        pipe.connection.close();
      }
    }
  }

  private void readUntilClosed() {
    try {
      while (!closing) {
        selector.select();
        for (SelectionKey key : selector.selectedKeys()) {
          if (key.attachment() instanceof Pipe pipe) {
            read(key, pipe);
          } else if (key.attachment() instanceof Call call) {
            join(call);
          } else if (key.attachment() instanceof Route route) {
            accept((ServerSocketChannel) key.channel(), route);
          }
        }
        selector.selectedKeys().clear();
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Does not wait for the target, whose process may be paused. */
  private void accept(ServerSocketChannel server, Route route) throws IOException {
    SocketChannel caller = server.accept();
    if (caller == null) {
      return;
    }
    SocketChannel called = SocketChannel.open();
    Call call = new Call(new Pipe.Connection(caller, called, selector), route);
    try {
      for (SocketChannel each : List.of(caller, called)) {
        each.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
      }
      caller.register(selector, 0); // For close.
      called.register(selector, SelectionKey.OP_CONNECT, call);
      called.connect(route.target());
    } catch (IOException unreachable) {
      call.connection().close();
      return;
    }
    join(call);
  }

  private void join(Call call) throws IOException {
    Pipe.Connection connection = call.connection();
    try {
      if (connection.called.finishConnect()) {
        register(connection, call.route().there(), connection.caller, connection.called);
        register(connection, call.route().back(), connection.called, connection.caller);
      }
    } catch (IOException | CancelledKeyException notListeningOrReset) {
      connection.close(); // The caller sees the failure, and connects again.
    }
  }

  private void register(Pipe.Connection connection, Link link, SocketChannel from, SocketChannel to)
      throws IOException {
    SelectionKey key = from.register(selector, SelectionKey.OP_READ);
    key.attach(new Pipe(connection, link, key, to, delayed));
  }

  private void read(SelectionKey key, Pipe pipe) {
    int count;
    try {
      count = ((SocketChannel) key.channel()).read(buffer.clear());
    } catch (IOException reset) {
      count = -1; // The receiver sees a reset as the end of the stream.
    }
    if (count < 0) {
      pipe.end();
    } else if (count > 0) {
      byte[] bytes = new byte[count];
      buffer.flip().get(bytes);
      pipe.link.pass(bytes, pipe);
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
        CompletableFuture.allOf(reader, writer).join();
      } catch (CompletionException failed) {
        throw new IOException("The relay has failed: " + failed.getCause(), failed);
      } finally {
        for (SelectionKey key : selector.keys()) {
          key.channel().close();
        }
      }
    }
  }
}

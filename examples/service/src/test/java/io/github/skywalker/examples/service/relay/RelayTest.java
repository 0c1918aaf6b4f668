package io.github.skywalker.examples.service.relay;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.Await;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("real-time")
final class RelayTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Link CLEAR = () -> 0;

  private final Relay relay = new Relay();
  private final byte[] moreThanSocketsHold = new byte[16 << 20];

  RelayTest() throws IOException {
    new Random(1).nextBytes(moreThanSocketsHold);
  }

  @AfterEach
  void closeRelay() throws IOException {
    relay.close();
  }

  private record Ends(Socket near, Socket far) implements Closeable {
    @Override
    public void close() throws IOException {
      near.close();
      far.close();
    }
  }

  private Ends connect(Link there) throws IOException {
    try (ServerSocket server = new ServerSocket()) {
      server.bind(ANY_PORT);
      Socket near = new Socket();
      near.connect(relay.forward(ANY_PORT, server.getLocalSocketAddress(), there, CLEAR));
      return new Ends(near, server.accept());
    }
  }

  private static void pass(Socket from, Socket to) throws IOException {
    from.getOutputStream().write(7);
    assertEquals(7, to.getInputStream().read());
  }

  private static final class BlockedLink implements Link {
    static final int MAX_BYTES = 1 << 20;

    final AtomicLong readBytes = new AtomicLong();
    volatile boolean isBlocked = true;

    @Override
    public long delayNanos() {
      return 0;
    }

    @Override
    public boolean isBlocked() {
      return isBlocked;
    }

    @Override
    public long maxWaitingBytes() {
      return MAX_BYTES;
    }

    @Override
    public void pass(byte[] piece, Pipe pipe) {
      pipe.send(piece);
      readBytes.addAndGet(piece.length);
    }
  }

  @Test
  void aReceiverThatDoesNotReadStopsNobodyAndLaterGetsAllBytesAndTheEnd() throws IOException {
    try (Ends ends = connect(CLEAR);
        Ends other = connect(CLEAR)) {
      ends.near.getOutputStream().write(moreThanSocketsHold);
      ends.near.shutdownOutput();
      pass(other.near, other.far);

      assertArrayEquals(moreThanSocketsHold, ends.far.getInputStream().readAllBytes());
      pass(ends.far, ends.near);
      ends.far.close();
      assertEquals(-1, ends.near.getInputStream().read());
    }
  }

  @Test
  void aConnectionEndsIfItsTargetDoesNotListen() throws IOException {
    try (Socket notListening = new Socket();
        Socket caller = new Socket()) {
      notListening.bind(ANY_PORT);

      caller.connect(relay.forward(ANY_PORT, notListening.getLocalSocketAddress(), CLEAR, CLEAR));

      assertEquals(-1, caller.getInputStream().read());
    }
  }

  @Test
  void differentDelaysKeepTheOrderOfBytes() throws IOException {
    Random random = new Random(2);
    try (Ends ends = connect(() -> random.nextInt(50_000_000))) {
      ends.near.getOutputStream().write(moreThanSocketsHold);
      ends.near.shutdownOutput();

      assertArrayEquals(moreThanSocketsHold, ends.far.getInputStream().readAllBytes());
    }
  }

  @Test
  void aLongDelayOfOneLinkDoesNotDelayAnother() throws IOException {
    AtomicLong pieces = new AtomicLong();
    try (Ends slow = connect(() -> pieces.incrementAndGet() * 3_600_000_000_000L);
        Ends fast = connect(CLEAR)) {
      slow.near.getOutputStream().write(1);
      Await.seconds(30).until(() -> pieces.get() == 1);

      pass(fast.near, fast.far);
    }
  }

  @Test
  void aBlockedDirectionStopsItsSenderAndLosesNothing() throws Exception {
    BlockedLink link = new BlockedLink();
    try (Ends ends = connect(link)) {
      FutureTask<Boolean> sent =
          new FutureTask<>(() -> {
            ends.near.getOutputStream().write(moreThanSocketsHold);
            ends.near.shutdownOutput();
            return true;
          });
      new Thread(sent).start();
      Await.seconds(30).until(() -> link.readBytes.get() >= BlockedLink.MAX_BYTES);
      pass(ends.far, ends.near);
      ends.far.setSoTimeout(100);
      assertThrows(SocketTimeoutException.class, () -> ends.far.getInputStream().read());
      assertTrue(link.readBytes.get() < 2 * BlockedLink.MAX_BYTES, link.readBytes + " bytes");

      link.isBlocked = false;

      ends.far.setSoTimeout(0);
      assertArrayEquals(moreThanSocketsHold, ends.far.getInputStream().readAllBytes());
      assertTrue(sent.get());
    }
  }

  @Test
  void aResetDiscardsTheWaitingBytesAndSparesOtherLinks() throws IOException {
    BlockedLink link = new BlockedLink();
    try (Ends ends = connect(link);
        Ends other = connect(CLEAR)) {
      ends.near.getOutputStream().write(1);
      Await.seconds(30).until(() -> link.readBytes.get() == 1);

      relay.reset(link);

      assertEquals(-1, ends.far.getInputStream().read());
      assertEquals(-1, ends.near.getInputStream().read());
      pass(other.near, other.far);
    }
  }

  @Test
  void aCutEndsBothDirectionsAfterTheBytesThatWereSent() throws IOException {
    Link cutting =
        new Link() {
          @Override
          public long delayNanos() {
            return 1_000_000;
          }

          @Override
          public void pass(byte[] piece, Pipe pipe) {
            pipe.send(Arrays.copyOf(piece, 1));
            pipe.cut();
          }
        };
    try (Ends ends = connect(cutting)) {
      ends.near.getOutputStream().write(new byte[] {1, 2, 3});

      assertArrayEquals(new byte[] {1}, ends.far.getInputStream().readAllBytes());
      assertEquals(-1, ends.near.getInputStream().read());
    }
  }
}

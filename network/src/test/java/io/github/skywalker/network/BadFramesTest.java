package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.UnknownFieldSet;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Frame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that invalid frames close their own connection, are counted, and do not affect other
 * connections.
 */
@ExtendWith(NoLeaks.class)
@Tag("extended")
@Tag("real-time")
class BadFramesTest {

  private static final int MAX_FRAME_BYTES = 64 << 10;
  private static final int STALL_MILLIS = 300;

  private TestNode node;
  private TestNode other;

  @BeforeEach
  void twoNodesThatTalk() {
    node =
        new TestNode.Setup(1)
            .options(o -> o.maxFrameBytes(MAX_FRAME_BYTES).maxConnections(8))
            .start();
    other = TestNode.start(3);
    TestNode.join(node, other);
  }

  /** Checks that another connection still works after each test. */
  @AfterEach
  void theOtherPeerWasNotDisturbed() {
    long before = node.received.size();
    other.send(node, Messages.number(77));
    node.awaitReceived((int) before + 1);
    assertEquals(1, other.events.size(), () -> "" + other.events);
    other.close();
    node.close();
  }

  static Stream<Arguments> badFrames() {
    byte[] good = RawNode.frame(Frame.newBuilder().addMessages(Messages.number(1)).build());
    byte[] payload = Arrays.copyOfRange(good, Frames.HEADER_BYTES, good.length);
    byte[] cut = Arrays.copyOf(payload, payload.length - 1);
    byte[] trailing = Arrays.copyOf(payload, payload.length + 3);
    byte[] corrupted = good.clone();
    corrupted[good.length - 1] ^= 0x10;
    byte[] changedHeader = good.clone();
    changedHeader[5] ^= 1;
    byte[] ofAnotherGroup =
        Frame.newBuilder()
            .addMessages(Messages.number(1).toBuilder().setGroup(2))
            .build()
            .toByteArray();
    byte[] relabelled = good.clone();
    System.arraycopy(ofAnotherGroup, 0, relabelled, Frames.HEADER_BYTES, ofAnotherGroup.length);
    byte[] garbage = new byte[5_000];
    new Random(3).nextBytes(garbage);
    return Stream.of(
        Arguments.of("length 0", RawNode.frame(0, 0, new byte[0]), "length"),
        Arguments.of("length -1", RawNode.frame(-1, 0, payload), "length"),
        Arguments.of("least length", RawNode.frame(Integer.MIN_VALUE, 0, payload), "length"),
        Arguments.of("above the limit", RawNode.frame(MAX_FRAME_BYTES + 1, 0, payload), "length"),
        Arguments.of("greatest length", RawNode.frame(Integer.MAX_VALUE, 0, payload), "length"),
        Arguments.of("too short a length", lengthOf(good, payload.length - 1), "header"),
        Arguments.of("a flipped bit", corrupted, "checksum"),
        Arguments.of("a longer length", lengthOf(good, payload.length + 1), "header"),
        Arguments.of("a changed header", changedHeader, "header"),
        Arguments.of("a wrong checksum", RawNode.frame(payload.length, 0, payload), "checksum"),
        Arguments.of("the id of another group", relabelled, "checksum"),
        Arguments.of("garbage", garbage, "length"),
        Arguments.of("HTTP", "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8), "length"),
        Arguments.of("a cut protobuf", RawNode.frame(cut), "parsed"),
        Arguments.of("trailing bytes", RawNode.frame(trailing), "parsed"),
        Arguments.of("an end of no group", RawNode.frame(new byte[] {0x0C}), "parsed"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("badFrames")
  void aBadFirstFrameClosesTheConnection(String fault, byte[] bytes, String reason)
      throws IOException {
    try (RawNode raw = RawNode.to(node.self)) {
      raw.send(bytes);
      assertTrue(raw.isClosedByOther());
      node.awaitRefused("127.0.0.1: a frame");
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("badFrames")
  void aBadFrameAfterAGoodOneClosesTheConnection(String fault, byte[] bytes, String reason)
      throws IOException {
    try (RawNode raw = RawNode.greeting(node.self, Messages.hello(2, 1).build())) {
      raw.readHello();
      raw.send(Messages.number(5));
      raw.send(bytes);
      assertTrue(raw.isClosedByOther());
      node.awaitRefused("node 2: a frame");
      assertEquals(1, node.refusals(reason), () -> "" + node.refused);
      node.awaitReceived(1);
      assertEquals(new TestNode.Received(2, 1, Messages.number(5)), node.received.element());
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("badFrames")
  void aBadAnswerClosesTheConnection(String fault, byte[] bytes, String reason) throws IOException {
    try (RawServer server = new RawServer(2)) {
      node.network.know(server.member);
      try (RawNode raw = server.accept()) {
        raw.readHello();
        raw.send(bytes);
        assertTrue(raw.isClosedByOther());
        node.awaitRefused("node 2: a frame");
      }
    }
  }

  @Test
  void anIncompleteHandshakeTimesOut() throws IOException {
    byte[] hello = RawNode.frame(Messages.hello(2, 1).build());
    try (TestNode hasty =
            new TestNode.Setup(4).timeouts(new Timeouts(2_000, 300, 10_000, 5_000)).start();
        RawNode silent = RawNode.to(hasty.self);
        RawNode half = RawNode.to(hasty.self)) {
      half.send(Arrays.copyOf(hello, hello.length / 2));
      assertTrue(silent.isClosedByOther());
      assertTrue(half.isClosedByOther());
      hasty.awaitRefused("handshake took longer");
    }
  }

  @Test
  void anIncompleteFrameTimesOutAndASlowOneDoesNot() throws IOException {
    byte[] frame = RawNode.frame(Frame.newBuilder().addMessages(Messages.number(5)).build());
    try (TestNode patient =
            new TestNode.Setup(4)
                .timeouts(new Timeouts(2_000, 5_000, STALL_MILLIS, 5_000))
                .start();
        RawNode half = RawNode.greeting(patient.self, Messages.hello(2, 4).build())) {
      half.readHello();
      half.send(Arrays.copyOf(frame, frame.length / 2));
      int slow = 5;
      while (!comesSlowly(patient, slow, frame)) {
        slow++;
      }
      assertTrue(half.isClosedByOther());
      patient.awaitRefused("node 2: it stopped in the middle of a frame");
      assertEquals(0, patient.refusals("node " + slow), () -> "" + patient.refused);
    }
  }

  /**
   * Sends a frame byte by byte, and waits until it has arrived.
   *
   * @return false if this process was paused for nearly the time limit, which can happen on a busy
   *     machine; then the attempt proves nothing
   */
  private static boolean comesSlowly(TestNode to, int from, byte[] frame) throws IOException {
    try (RawNode slow = RawNode.greeting(to.self, Messages.hello(from, 4).build())) {
      slow.readHello();
      long last = System.nanoTime();
      for (byte one : frame) {
        slow.send(new byte[] {one});
        if (System.nanoTime() - last > TimeUnit.MILLISECONDS.toNanos(STALL_MILLIS / 2)) {
          return false;
        }
        last = System.nanoTime();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(30));
      }
      TestNode.Received whole = new TestNode.Received(from, 1, Messages.number(5));
      Await.until("the frame has arrived", () -> to.received.contains(whole));
      return true;
    }
  }

  @Test
  void manyConnectionAttemptsDoNotDelayOtherPeers() throws Exception {
    AtomicBoolean over = new AtomicBoolean();
    AtomicLong connections = new AtomicLong();
    Random random = new Random(5);
    byte[] garbage = new byte[64];
    random.nextBytes(garbage);
    List<Thread> storm = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      int kind = i;
      Thread thread =
          new Thread(() -> {
            while (!over.get()) {
              try (RawNode raw = RawNode.to(node.self)) {
                connections.incrementAndGet();
                if (kind == 1) {
                  raw.send(garbage);
                } else if (kind == 2) {
                  raw.send(RawNode.frame(Messages.hello(2, 1).setClusterName("else").build()));
                }
              } catch (IOException refused) {
                // The node may refuse any of these connections.
              }
            }
          });
      thread.start();
      storm.add(thread);
    }
    try {
      for (int i = 1; i <= 500; i++) {
        other.send(node, Messages.number(i));
        node.awaitReceived(i);
      }
      Await.until("there were many connections", () -> connections.get() > 2_000);
    } finally {
      over.set(true);
      for (Thread each : storm) {
        each.join();
      }
    }
    assertEquals(1, node.events.size(), () -> "" + node.events);
  }

  @Test
  void aHandshakeMessageHasASmallerLimitThanAFrame() throws IOException {
    try (RawNode raw = RawNode.to(node.self)) {
      raw.send(RawNode.frame(Handshake.MAX_HELLO_BYTES + 1, 0, new byte[10]));
      assertTrue(raw.isClosedByOther());
      node.awaitRefused("length");
    }
  }

  @Test
  void aFrameMayArriveByteByByteAndBeAsLargeAsTheLimit() throws IOException {
    try (RawNode raw = RawNode.to(node.self)) {
      for (byte one : RawNode.frame(Messages.hello(2, 1).build())) {
        raw.send(new byte[] {one});
      }
      raw.readHello();
      byte[] value = new byte[MAX_FRAME_BYTES - 20];
      Envelope large = Messages.value(value);
      raw.send(large);
      node.awaitReceived(1);
      assertEquals(large, node.received.element().message());
    }
  }

  @Test
  void unknownFieldsAreSkippedAndUnknownKindsCounted() throws IOException {
    UnknownFieldSet unknownFields =
        UnknownFieldSet.newBuilder()
            .addField(900, UnknownFieldSet.Field.newBuilder().addVarint(5).build())
            .build();
    try (RawNode raw =
        RawNode.greeting(node.self, Messages.hello(2, 1).setUnknownFields(unknownFields).build())) {
      raw.readHello();
      Envelope known = Messages.number(1).toBuilder().setUnknownFields(unknownFields).build();
      Envelope unknown = Envelope.newBuilder().setGroup(1).setUnknownFields(unknownFields).build();
      raw.send(
          RawNode.frame(
              Frame.newBuilder()
                  .setUnknownFields(unknownFields)
                  .addMessages(unknown)
                  .addMessages(known)
                  .build()));
      node.awaitReceived(1);
      assertEquals(1, node.refusals("kind"));
      assertEquals(known, node.received.element().message());
    }
  }

  @Test
  void unexpectedFramesCloseTheConnection() throws IOException {
    ByteArrayOutputStream together = new ByteArrayOutputStream();
    together.write(RawNode.frame(Messages.hello(2, 1).build()));
    together.write(RawNode.frame(Frame.newBuilder().addMessages(Messages.number(1)).build()));
    try (RawNode hasty = RawNode.to(node.self)) {
      hasty.send(together.toByteArray());
      assertTrue(hasty.isClosedByOther());
      node.awaitRefused("node 2: it sent an unexpected frame");
    }
    try (RawServer server = new RawServer(2)) {
      node.network.know(server.member);
      try (RawNode raw = server.answer(1)) {
        raw.send(Messages.number(1));
        assertTrue(raw.isClosedByOther());
        Await.until("both are counted", () -> node.refusals("unexpected frame") == 2);
      }
    }
    assertEquals(0, node.received.size());
  }

  @Test
  void aNewConnectionReplacesOneWithoutAHandshakeAtTheLimit() throws IOException {
    List<RawNode> silent = new ArrayList<>();
    try {
      for (int i = 0; i < 30; i++) {
        silent.add(RawNode.to(node.self));
      }
      try (RawNode raw = RawNode.greeting(node.self, Messages.hello(2, 1).build())) {
        assertEquals(1, raw.readHello().getNodeId());
      }
      node.awaitRefused("has not completed its handshake");
    } finally {
      for (RawNode each : silent) {
        each.close();
      }
    }
  }

  @Test
  void connectionsAboveTheLimitAreRefused() throws IOException {
    List<RawNode> nodes = new ArrayList<>();
    try {
      // The connection of the other node counts as well.
      for (int i = 0; i < 7; i++) {
        RawNode raw = RawNode.greeting(node.self, Messages.hello(10 + i, 1).build());
        nodes.add(raw);
        assertEquals("", raw.readHello().getRefusal());
      }
      try (RawNode raw = RawNode.to(node.self)) {
        assertTrue(raw.isClosedByOther());
        node.awaitRefused("the limit of 8 connections is reached");
      }
    } finally {
      for (RawNode each : nodes) {
        each.close();
      }
    }
  }

  private static byte[] lengthOf(byte[] frame, int length) {
    byte[] changed = frame.clone();
    changed[3] = (byte) length;
    return changed;
  }
}

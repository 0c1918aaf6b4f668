package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Member;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests how a network connects again after a connection was lost. */
@ExtendWith(NoLeaks.class)
@Tag("extended")
@Tag("real-time")
class ReconnectTest {

  @Test
  void aRestartedPeerIsConnectedAgain() {
    try (TestNode a = TestNode.start(1)) {
      TestNode b = TestNode.start(2);
      TestNode.join(a, b);
      b.close();
      Await.until("the loss is noticed", () -> !a.connected.containsKey(2));
      try (TestNode again = new TestNode.Setup(b.self).boot(2).start()) {
        again.network.know(a.self);
        a.awaitConnected(2);
        again.awaitConnected(1);
        a.send(again, Messages.number(1));
        again.send(a, Messages.number(2));
        again.awaitReceived(1);
        a.awaitReceived(1);
        assertEquals(new TestNode.Received(2, 2, Messages.number(2)), a.received.element());
        assertEquals(
            List.of(
                "connected " + b.self + " boot 1",
                "disconnected 2",
                "connected " + b.self + " boot 2"),
            a.events);
      }
    }
  }

  @Test
  void aPeerThatStartsLaterIsConnected() {
    Member later = new Member(2, "localhost", FreePorts.find());
    try (TestNode a = TestNode.start(1)) {
      a.network.know(later);
      try (TestNode b = new TestNode.Setup(later).start()) {
        a.awaitConnected(2);
        a.send(b, Messages.number(1));
        b.awaitReceived(1);
      }
    }
  }

  @Test
  void aPeerIsFollowedToItsNewAddress() {
    try (TestNode a = TestNode.start(1)) {
      Member there;
      try (TestNode b = TestNode.start(2)) {
        TestNode.join(a, b);
      }
      Await.until("the loss is noticed", () -> !a.connected.containsKey(2));
      there = new Member(2, "127.0.0.1", FreePorts.find());
      try (TestNode moved = new TestNode.Setup(there).boot(2).start()) {
        a.network.know(there);
        a.awaitConnected(2);
        a.send(moved, Messages.number(1));
        moved.awaitReceived(1);
      }
    }
  }

  @Test
  void aForgottenPeerIsNoLongerConnected() {
    try (TestNode a = TestNode.start(1);
        TestNode b = TestNode.start(2)) {
      TestNode.join(a, b);
      b.network.forget(1);
      Await.until("the loss is noticed", () -> a.events.contains("disconnected 2"));
      b.network.send(1, Network.Lane.PROMPT, Messages.number(1));
    }
  }

  @Test
  void aWrongHostNameOfAPeerCanBeCorrected() throws IOException {
    try (TestNode a = TestNode.start(1);
        TestNode b = TestNode.start(2)) {
      a.network.know(new Member(2, "no-such-host.invalid", 1));
      a.network.know(b.self);
      a.awaitConnected(2);
    }
  }

  @Test
  void aPeerThatRefusesConnectionsIsReportedWithTheReason() {
    try (LogLines lines = new LogLines(Outage.class);
        TestNode a = TestNode.start(1)) {
      Member closed = new Member(2, "127.0.0.1", FreePorts.find());
      Member unknown = new Member(3, "host.invalid", 7_000);
      a.network.know(closed);
      a.network.know(unknown);

      Await.until(
          "both peers are reported",
          () ->
              reports(lines, closed, "Connection refused")
                  && reports(lines, unknown, "the host name cannot be resolved"));
    }
  }

  private static boolean reports(LogLines lines, Member peer, String reason) {
    return lines.count("INFO Node " + peer + " ", reason) > 0;
  }

  @Test
  void aPeerThatStopsReadingAffectsNoOtherPeer() throws IOException {
    try (TestNode a =
            new TestNode.Setup(1)
                .options(o -> o.maxOutgoingBytes(1 << 20))
                .timeouts(new Timeouts(2_000, 5_000, 60_000, 5_000))
                .start();
        TestNode b = TestNode.start(3);
        RawServer server = new RawServer(2)) {
      TestNode.join(a, b);
      a.network.know(server.member);
      try (RawNode deaf = server.answer(1)) {
        // While the loop is late, the queue is full although the socket still takes messages. So it
        // must be full again after the loop has sent something to the other peer, several times.
        int[] sentToOther = {0};
        int[] fullInARow = {0};
        byte[] value = new byte[100 << 10];
        Await.until(
            "the queue stays full",
            () -> {
              long before = a.drops(Outbox.FULL);
              a.network.send(2, Network.Lane.PROMPT, Messages.value(value));
              fullInARow[0] = a.drops(Outbox.FULL) > before ? fullInARow[0] + 1 : 0;
              a.send(b, Messages.number(1));
              b.awaitReceived(++sentToOther[0]);
              return fullInARow[0] == 5;
            });
        assertTrue(deaf.readPayload().length > 0);
      }
      assertEquals(List.of("connected " + b.self + " boot 1"), a.events);
    }
  }

  @Test
  void aPeerThatStopsReadingIsDisconnected() throws IOException {
    try (TestNode a =
            new TestNode.Setup(1)
                .options(o -> o.maxOutgoingBytes(1 << 20))
                .timeouts(new Timeouts(2_000, 5_000, 500, 5_000))
                .start();
        TestNode b = TestNode.start(3);
        RawServer server = new RawServer(2)) {
      TestNode.join(a, b);
      a.network.know(server.member);
      try (RawNode deaf = server.answer(1)) {
        Await.until("messages leave", () -> sendsToNode2(a, Messages.number(1)));
        long before = a.drops(Outbox.NOT_CONNECTED);
        Envelope large = Messages.value(new byte[400 << 10]);
        Await.until("the connection ends", () -> !sendsToNode2(a, large));
        Await.until(
            "the waiting messages are counted as dropped, beside the last one",
            () -> a.drops(Outbox.NOT_CONNECTED) > before + 1);

        try (RawNode again = server.answer(1)) {
          Await.until("messages leave again", () -> sendsToNode2(a, Messages.number(9)));
          assertTrue(again.readPayload().length > 0);
          assertTrue(deaf.isClosedByOther());
        }
      }
      assertEquals(List.of("connected " + b.self + " boot 1"), a.events);
    }
  }

  /** Sends a message. Returns false if it is dropped because there is no connection. */
  private static boolean sendsToNode2(TestNode from, Envelope message) {
    long before = from.drops(Outbox.NOT_CONNECTED);
    from.network.send(2, Network.Lane.PROMPT, message);
    return from.drops(Outbox.NOT_CONNECTED) == before;
  }

  @Test
  void anIdleConnectionStaysOpen() throws IOException {
    try (TestNode a =
            new TestNode.Setup(1).timeouts(new Timeouts(2_000, 1_000, 100, 5_000)).start();
        TestNode b =
            new TestNode.Setup(2).timeouts(new Timeouts(2_000, 1_000, 100, 5_000)).start();
        RawNode probe = RawNode.to(a.self)) {
      TestNode.join(a, b);
      // The probe sends nothing. When its handshake has timed out, the others were idle for longer.
      assertTrue(probe.isClosedByOther());
      try (RawNode second = RawNode.to(a.self)) {
        assertTrue(second.isClosedByOther());
      }
      assertEquals(1, a.events.size(), () -> "" + a.events);
      assertEquals(1, b.events.size(), () -> "" + b.events);
    }
  }
}

package io.github.skywalker.paxos.protocol.core;

import static io.github.skywalker.paxos.protocol.core.TestValues.RETRY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node 1 forwards fifty entries to node 2, which leads. Ten of them fill a message. */
final class EntryForwarderTest {

  private static final Ballot BALLOT = new Ballot(0, 4, 2, 1);
  private static final int ALL = 50;
  private static final int AT_FIRST = 9;
  private static final long NOW = 1_000;

  private final StepOutput out = new StepOutput(1, Labels.NONE);
  private final OwnEntries ownEntries = new OwnEntries(1, 1, out);
  private final EntryForwarder forwarder = new EntryForwarder(RETRY, ownEntries, out);
  private final List<Entry> sent = new ArrayList<>();

  private void proposeAll() {
    byte[] payload = new byte[EntryForwarder.MAX_FORWARD_BYTES / 10];
    for (int i = 0; i < ALL; i++) {
      ownEntries.propose(
          Plain.proposal(TestUser.caller(i), 1001, 0, payload, 1_000_000, 1_000_000));
    }
  }

  /** The number of entries that are sent now. */
  private int pump(long now) {
    forwarder.pump(BALLOT, 1, now);
    sent.clear();
    for (Ready.Send send : out.take().sends) {
      assertEquals(2, send.to());
      sent.addAll(((Message.Forward) send.message()).entries());
    }
    return sent.size();
  }

  @Test
  void aNodeThatDoesNotLeadYetIsSentOneEntry() {
    proposeAll();
    assertTrue(forwarder.follow(BALLOT));
    assertEquals(1, pump(NOW));
    assertEquals(0, pump(NOW));
    forwarder.due(forwarder.deadline());
    assertEquals(1, pump(NOW + RETRY));
  }

  @Test
  void aLeaderIsSentMoreWithEachSignOfProgress() {
    proposeAll();
    forwarder.follow(BALLOT);
    pump(NOW);
    assertTrue(forwarder.proposed(BALLOT));
    assertEquals(AT_FIRST + 1, pump(NOW), "until it has its fill");
    Entry first = sent.get(0);
    assertEquals(1, first.sequence(), "what was sent may have been dropped");
    assertFalse(forwarder.proposed(BALLOT));
    assertEquals(0, pump(NOW));

    ownEntries.executed(first);
    forwarder.progressed(NOW + 1);
    int more = pump(NOW + 1);
    assertTrue(more > AT_FIRST, () -> more + " more");
  }

  @Test
  void aLeaderThatDoesNotAnswerIsSentOneMessageAgain() {
    proposeAll();
    forwarder.follow(BALLOT);
    forwarder.proposed(BALLOT);
    for (int i = 0; i < 8; i++) {
      pump(NOW + i);
      forwarder.progressed(NOW + i);
    }
    pump(NOW + 8);
    assertFalse(ownEntries.hasMore(), "all are on their way");
    forwarder.due(forwarder.deadline());
    assertEquals(AT_FIRST + 1, pump(forwarder.deadline()));
    assertEquals(1, sent.get(0).sequence());
  }
}

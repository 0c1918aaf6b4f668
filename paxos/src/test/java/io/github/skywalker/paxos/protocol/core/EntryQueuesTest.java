package io.github.skywalker.paxos.protocol.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.OriginTable;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.util.Labels;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The size of the batches that a proposer makes. */
class EntryQueuesTest {

  private static final int MAX_VALUE_BYTES = 1000;

  /** The bytes of a value besides its entries: a head, and a part for each origin. */
  private static final int HEAD_BYTES = 50;

  private static final int COUNT = 3000;
  private static final byte[] NOTHING = {};

  private final OwnEntries own = new OwnEntries(1, 1, new StepOutput(1, Labels.NONE));
  private final EntryQueues entryQueues = new EntryQueues(own, new OriginTable(), MAX_VALUE_BYTES);

  @Test
  void aValueOfManySmallEntriesStaysWithinItsBound() {
    List<Entry> forwarded = new ArrayList<>();
    for (int sequence = 1; sequence <= COUNT; sequence++) {
      own.propose(Plain.proposal(TestUser.caller("ticket"), 1001, 1L << 60, NOTHING, 1, 1));
      forwarded.add(new Entry(2, 1, sequence, Integer.MAX_VALUE, 0, NOTHING, 0, 0));
    }
    entryQueues.forward(2, forwarded);
    int proposed = 0;
    while (entryQueues.hasMore()) {
      List<Entry> batch = entryQueues.next();
      proposed += batch.size();
      int bytes = Value.batch(batch).bytes().length;
      assertTrue(bytes <= MAX_VALUE_BYTES + HEAD_BYTES, bytes + " bytes");
      assertTrue(bytes >= MAX_VALUE_BYTES / 3 || !entryQueues.hasMore(), bytes + " bytes");
    }
    assertEquals(2 * COUNT, proposed);
  }
}

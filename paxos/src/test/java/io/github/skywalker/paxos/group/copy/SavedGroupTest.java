package io.github.skywalker.paxos.group.copy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.MemoryLogStore;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The part of a group that a recovery takes from a running node. */
final class SavedGroupTest {

  @TempDir Path directory;

  private final MemoryLogStore log = new MemoryLogStore();

  private void write(Write... writes) throws IOException {
    BuiltInState state = new BuiltInState(Membership.founding(List.of(new Member(1, "db1", 7001))));
    log.append(
        new LogRecordCodec(7, state)
            .of(List.of(writes), new LogRecordCodec.Stamp(Ballot.ZERO, 4, 0)));
  }

  private static Write vote(long instance) {
    return new Write.Accepted(instance, new Ballot(0, 1, 1, 1), Value.NOOP, 1);
  }

  @Test
  void votesAreIncludedUpToTheFirstGap() throws IOException {
    write(
        new Write.Promised(Ballot.ZERO, false, 0),
        new Write.Chosen(1, Value.NOOP, 1),
        vote(2),
        vote(4));
    assertEquals(2, SavedGroup.stored(GroupCheckpoints.openReadOnly(directory, 7), log, 7).upTo());
  }

  @Test
  void aCleanedLogWithoutItsCheckpointIsRefused() throws IOException {
    write(new Write.Chosen(1, Value.NOOP, 1), vote(2), new Write.Covered(1, 1));
    assertThrows(
        DamagedException.class,
        () -> SavedGroup.stored(GroupCheckpoints.openReadOnly(directory, 7), log, 7));
  }

  @Test
  void aRemovedGroupIsRefused() throws IOException {
    write(new Write.Promised(Ballot.ZERO, true, 0));
    assertThrows(
        DamagedException.class,
        () -> SavedGroup.stored(GroupCheckpoints.openReadOnly(directory, 7), log, 7));
  }
}

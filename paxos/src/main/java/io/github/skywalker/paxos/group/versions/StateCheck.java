package io.github.skywalker.paxos.group.versions;

import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.MachineTypes.Checked;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.runtime.GroupContext;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the machines of a replica read their whole state with the types of this release, before the
 * group commits to that release. Rule U10.
 *
 * <p>Thread: any. One step runs at a time.
 */
final class StateCheck {
  private static final Logger log = LoggerFactory.getLogger(StateCheck.class);

  private static final long RETRY_NANOS = 200_000_000;
  private static final byte[] START = {};

  private final ReplicaParts parts;

  private volatile long rows;
  private volatile boolean hasPassed;
  private volatile @Nullable String conflict;

  StateCheck(ReplicaParts parts) {
    this.parts = parts;
  }

  /** Begins when the replica has caught up, because it may first fetch another state. */
  void start() {
    read(ReadConsistency.LINEARIZABLE, 0, START);
  }

  private void read(ReadConsistency consistency, int machine, byte[] position) {
    GroupContext context = parts.context();
    var _ =
        parts
            .reads()
            .libraryRead(consistency, () -> step(machine, position))
            .whenCompleteAsync(
                (checked, failure) -> {
                  if (failure == null) {
                    proceed(machine, position, checked);
                  } else if (!parts.life().view().hasEnded()) {
                    log.debug("Group {}: a check must wait.", context.groupLabel(), failure);
                    readLater(machine, position);
                  }
                },
                context.loop());
  }

  private void readLater(int machine, byte[] position) {
    GroupContext context = parts.context();
    context
        .loop()
        .at(
            context.clock().nanos() + RETRY_NANOS,
            () -> read(ReadConsistency.LINEARIZABLE, machine, position));
  }

  private List<StateMachine> machines() {
    return parts.applier().machines().inOrderOfOptions();
  }

  /** Thread: apply loop. */
  private Checked step(int machine, byte[] position) {
    Optional<MachineTypes> types = machines().get(machine).machineTypes();
    return types.isPresent() ? types.get().checkState(position) : Checked.NOTHING;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the group loop writes.
  private void proceed(int machine, byte[] position, Checked checked) {
    rows += checked.rows();
    if (checked.conflict().isPresent()) {
      conflict = checked.conflict().get();
      log.error(
          "Group {}: this release cannot use the stored state: {}",
          parts.context().groupLabel(),
          conflict);
      parts.announce().run();
    } else if (checked.next().filter(next -> Arrays.equals(next, position)).isPresent()) {
      readLater(machine, position);
    } else if (checked.next().isPresent()) {
      read(ReadConsistency.LOCAL, machine, checked.next().get());
    } else if (machine + 1 < machines().size()) {
      read(ReadConsistency.LOCAL, machine + 1, START);
    } else {
      hasPassed = true;
      parts.announce().run();
    }
  }

  /** Returns the number of rows that were read so far. */
  long rows() {
    return rows;
  }

  boolean hasPassed() {
    return hasPassed;
  }

  /** Returns why the check has failed; null if it has not. */
  @Nullable String conflict() {
    return conflict;
  }
}

package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.util.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which version a machine knows in its calls. Rule U1. */
final class GroupVersionTest {

  private static final long NOW = 1_800_000_000_000L;
  private static final MachineVersions SECOND = MachineVersions.of(Map.of(1001, 2));

  /** Is always due. */
  private static final class Recording implements StateMachine {
    private final List<String> calls = new ArrayList<>();
    private int groupVersion;

    @Override
    public int version() {
      return 2;
    }

    @Override
    public void onGroupVersion(int version) {
      groupVersion = version;
    }

    @Override
    public Object execute(Execution execution) {
      return calls.add("command in " + groupVersion + " and " + execution.version());
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Optional<Instant> wakeUpTime() {
      return Optional.of(Instant.EPOCH);
    }

    @Override
    public void wakeUp(Instant time) {
      calls.add("wake-up in " + groupVersion);
    }
  }

  private final Recording machine = new Recording();
  private final CommandPipeline pipeline =
      new CommandPipeline(
          0,
          () -> List.of(machine),
          new StoredResults(),
          new FeedState(() -> null),
          Clock.SYSTEM,
          () -> false);

  private void execute(long instance, int target, byte[] value) throws Exception {
    Entry entry = new Entry(1, 1, instance, target, 0, value, 0, value.length);
    pipeline.execute(
        instance,
        NOW + instance,
        Value.batch(List.of(entry)),
        List.of(Verdict.EXECUTE),
        Skips.NONE);
  }

  @Test
  void aWakeUpKnowsTheVersionBeforeAnyCommandInIt() throws Exception {
    execute(1, 1001, new byte[1]);
    execute(2, Entry.RAISE_VERSIONS, new VersionRaise(0, SECOND).encode());
    assertEquals(2, machine.groupVersion, "the version for a query after the raise");
    execute(3, 1001, new byte[1]);

    assertEquals(
        List.of("command in 0 and 0", "wake-up in 0", "wake-up in 2", "command in 2 and 2"),
        machine.calls);
  }

  @Test
  void aCheckpointTellsItsVersion() throws Exception {
    pipeline.restore(40, NOW, SECOND, CheckpointSource.withoutMachines(true, null), true);

    assertEquals(2, machine.groupVersion);
  }
}

package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Clock;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests at which instances the machines are called for their time. Rule T3. */
final class WakeUpTest {

  private static final long NOW = 1_800_000_000_000L;

  /** Wants to be called once a minute, from its creation on. */
  private static final class Job implements StateMachine {
    private Instant next = Instant.EPOCH;
    private final List<Long> calls = new ArrayList<>();
    private int asked;

    @Override
    public Object execute(Execution execution) {
      return "done";
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Optional<Instant> wakeUpTime() {
      asked++;
      return Optional.of(next);
    }

    @Override
    public void wakeUp(Instant time) {
      calls.add((time.toEpochMilli() - NOW) / 1_000);
      next = time.plusSeconds(60);
    }
  }

  /** A checkpoint in which these machines have executed values. */
  private record Used(Set<Integer> machines) implements CheckpointSource {
    @Override
    public boolean contains(int machine) {
      return false;
    }

    @Override
    public boolean isUsed(int machine) {
      return machines.contains(machine);
    }

    @Override
    public byte[] requests() {
      return null;
    }

    @Override
    public void begin() {}

    @Override
    public Path directoryOf(int machine) {
      throw new AssertionError("no machine loads files");
    }

    @Override
    public void end() {}
  }

  /** Executes one instance in each second; the machine has an entry in some of them. */
  private static void run(CommandPipeline machines, long from, Set<Long> withEntry)
      throws Exception {
    for (long instance = from; instance < 200; instance++) {
      Entry entry = new Entry(1, 1, instance, 1001, 0, new byte[1], 0, 1);
      boolean has = withEntry.contains(instance);
      machines.execute(
          instance,
          NOW + instance * 1_000,
          has ? Value.batch(List.of(entry)) : Value.NOOP,
          has ? List.of(Verdict.EXECUTE) : List.of(),
          Skips.NONE);
    }
  }

  /** The nodes get a new machine one after the other, and each one restores another checkpoint. */
  @Test
  void aNewMachineIsCalledAtTheSameInstancesOnAllNodes() throws Exception {
    for (long restored : new long[] {40, 57}) {
      Job job = new Job();
      CommandPipeline machines =
          new CommandPipeline(
              0,
              () -> List.of(job),
              new StoredResults(),
              new FeedState(() -> null),
              Clock.SYSTEM,
              () -> false);
      machines.restore(restored, NOW + restored * 1_000, new Used(Set.of()), true);
      run(machines, restored + 1, Set.of(90L));
      assertEquals(List.of(91L, 151L), job.calls);
    }
  }

  @Test
  void aMachineThatWasUsedBeforeTheCheckpointIsCalled() throws Exception {
    Job job = new Job();
    CommandPipeline machines =
        new CommandPipeline(
            0,
            () -> List.of(job),
            new StoredResults(),
            new FeedState(() -> null),
            Clock.SYSTEM,
            () -> false);
    machines.restore(10, NOW + 10_000, new Used(Set.of(1001)), true);
    run(machines, 11, Set.of());
    assertEquals(List.of(11L, 71L, 131L, 191L), job.calls);
  }

  @Test
  void noMachineIsAskedAfterTheEnd() throws Exception {
    Job job = new Job();
    boolean[] stopped = new boolean[1];
    CommandPipeline machines =
        new CommandPipeline(
            0,
            () -> List.of(job),
            new StoredResults(),
            new FeedState(() -> null),
            Clock.SYSTEM,
            () -> stopped[0]);
    run(machines, 190, Set.of(190L));
    int before = job.asked;
    stopped[0] = true;
    machines.execute(200, NOW + 300_000, Value.NOOP, List.of(), Skips.NONE);
    assertEquals(before, job.asked);
  }

  @Test
  void aGroupIsAskedForItsTimeOnce() {
    List<String> asked = new ArrayList<>();
    ApplyListener listener =
        (ApplyListener)
            Proxy.newProxyInstance(
                ApplyListener.class.getClassLoader(),
                new Class<?>[] {ApplyListener.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("wakeUpAt")) {
                    asked.add("after " + arguments[0] + " at " + arguments[1]);
                  }
                  return null;
                });
    Applier applier =
        new Applier(
            0,
            () -> List.of(new Job()),
            new StoredResults(),
            SpillStore.onHeap(),
            new UnappliedBudget(Long.MAX_VALUE),
            new FeedState(() -> null),
            Runnable::run,
            Clock.SYSTEM,
            instance -> null,
            listener);
    for (long instance = 1; instance <= 4; instance++) {
      Entry entry = new Entry(1, 1, instance, 1001, 0, new byte[1], 0, 1);
      Value value = Value.batch(List.of(entry));
      applier
          .queue()
          .add(instance, value, instance < 4 ? 0 : NOW, List.of(Verdict.EXECUTE), Callers.NONE);
    }
    assertEquals(List.of("after 1 at 0", "after 4 at " + (NOW + 60_000)), asked);
  }

  @ParameterizedTest
  @ValueSource(strings = {"wakeUpTime", "wakeUp"})
  void aMachineThatThrowsInACallForItsTimeHasFailed(String call) {
    StateMachine machine =
        new StateMachine() {
          @Override
          public Object execute(Execution execution) {
            return null;
          }

          @Override
          public boolean usesTime() {
            return true;
          }

          @Override
          public Optional<Instant> wakeUpTime() {
            if (call.equals("wakeUpTime")) {
              throw new IllegalStateException("in wakeUpTime");
            }
            return Optional.of(Instant.EPOCH);
          }

          @Override
          public void wakeUp(Instant time) {
            throw new IllegalStateException("in wakeUp");
          }
        };
    CommandPipeline machines =
        new CommandPipeline(
            0,
            () -> List.of(machine),
            new StoredResults(),
            new FeedState(() -> null),
            Clock.SYSTEM,
            () -> false);
    Exception failed =
        assertThrows(MachineFailedException.class, () -> run(machines, 1, Set.of(1L)));
    assertEquals("in " + call, failed.getCause().getMessage());
  }
}

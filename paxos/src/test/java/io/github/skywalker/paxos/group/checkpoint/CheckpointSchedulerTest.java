package io.github.skywalker.paxos.group.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.ApplyListener;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.Callers;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.StoredResults;
import io.github.skywalker.machine.UnappliedBudget;
import io.github.skywalker.machine.Value;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.ElectionLimit;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Life;
import io.github.skywalker.paxos.protocol.life.Setup;
import io.github.skywalker.paxos.runtime.BackgroundWork;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.storage.MemoryLogStore;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.LogLines;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When checkpoints are due, and the end of a group while one is being taken. */
final class CheckpointSchedulerTest {

  private static final int GROUP = 7;
  private static final Membership ALONE =
      Membership.founding(List.of(new Member(1, "127.0.0.1", 7001)));

  @TempDir Path directory;

  /** The tasks of the apply loop. They run only when the test calls {@link #apply}. */
  private final ArrayDeque<Runnable> applyLoop = new ArrayDeque<>();

  /** The timers of the group loop. They run only when the test calls {@link #pass}. */
  private final ArrayDeque<Runnable> timers = new ArrayDeque<>();

  private final SlowHint hint = new SlowHint();
  private DisputeState dispute = DisputeState.NONE;
  private long now;
  private Replica replica;
  private CheckpointScheduler scheduler;
  private GroupCheckpoints kept;

  /** Creates the scheduler of a group that has executed one value. */
  @BeforeEach
  void create() throws IOException {
    create(GroupOptions.builder(GROUP), 1);
  }

  private void create(GroupOptions.Builder group, long executed) throws IOException {
    Disk disk = new FileDisk();
    RunLoop loop = new DirectLoop();
    GroupOptions options = group.membership(ALONE).machine(new Unclosable()).build();
    replica =
        new Replica(
            Plain.options(1, 1, true, 10, 1000, 100, 100, 100, () -> 1000, 1),
            Ballot.ZERO,
            ALONE,
            Plain.grants(1, 1, 0),
            Plain.wallClocks(),
            Plain.shortages(),
            new ElectionLimit(1),
            Labels.NONE);
    Applier applier =
        new Applier(
            GROUP,
            () -> options.machines(),
            new StoredResults(),
            SpillStore.onHeap(),
            new UnappliedBudget(Long.MAX_VALUE),
            new FeedState(() -> null),
            applyLoop::add,
            () -> 0,
            instance -> Value.NOOP,
            new IgnoredResults());
    for (long instance = 1; instance <= executed; instance++) {
      replica.replayChosen(instance, Value.NOOP);
      applier.queue().add(instance, Value.NOOP, 0, List.of(), Callers.NONE);
    }
    kept = GroupCheckpoints.open(disk, directory, GROUP);
    LogCleaner cleaner =
        new LogCleaner(options, kept, new MemoryLogStore(), null, () -> 1, failed -> {});
    cleaner.pause(); // The log has no writer.
    GroupContext context =
        new GroupContext(
            1,
            options,
            loop,
            loop,
            new BackgroundWork(() -> 0),
            Runnable::run,
            () -> now,
            disk,
            NodeObserver.NONE,
            Labels.NONE,
            () -> {});
    Life life =
        new Life(
            new Setup(0, 1, 1, Setup.Origin.PROGRAM, true, true, true, 1, Labels.NONE),
            Skips.NONE,
            dispute);
    LifeLoop lifeLoop = new LifeLoop(life, context.loop(), null); // It is never stepped.
    scheduler =
        new CheckpointScheduler(
            context,
            kept,
            replica,
            applier,
            new NewMachines(1, options),
            cleaner,
            new CheckpointPins(() -> 0),
            new CheckpointChecks(context, kept, applier, lifeLoop),
            hint,
            () -> {
              throw new AssertionError("No trial is long");
            },
            lifeLoop,
            1);
  }

  private void apply() {
    for (Runnable next = applyLoop.poll(); next != null; next = applyLoop.poll()) {
      next.run();
    }
  }

  private void pass(int seconds) {
    now += seconds * 1_000_000_000L;
    for (int due = timers.size(); due > 0; due--) {
      timers.remove().run();
    }
  }

  /** A hint that is on disk, unless the test lowers it. */
  private static final class SlowHint implements LogHint {
    long storedUpTo = Long.MAX_VALUE;
    boolean isWriting;

    @Override
    public long storedUpTo() {
      return storedUpTo;
    }

    @Override
    public boolean isWriting() {
      return isWriting;
    }

    @Override
    public void writeSoon() {
      isWriting = true;
    }

    @Override
    public void fillNextInstance(Runnable then) {
      throw new UnsupportedOperationException();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCheckpointWaitsForItsHintWhileASlowDiskWritesIt(boolean isInDispute) throws IOException {
    dispute = isInDispute ? DisputeState.UNKNOWN : DisputeState.NONE;
    create(GroupOptions.builder(GROUP), 1);
    hint.storedUpTo = 0;
    var taken = scheduler.take();
    apply();

    pass(60);
    assertEquals(List.of(), kept.instances(), "a start would delete the log");

    hint.storedUpTo = 1;
    pass(1);
    assertEquals(1, taken.getNow(0L));
  }

  @Test
  void aCheckpointFailsIfTheLogFailsBeforeItHasTheHint() {
    hint.storedUpTo = 0;
    var taken = scheduler.take();
    apply();

    replica.step(new Event.Halt("the log failed"), now);
    pass(1);

    assertTrue(taken.isCompletedExceptionally());
    assertFalse(scheduler.isRunning());
    assertEquals(List.of(), kept.instances(), "a start would delete the log");
  }

  @Test
  void everyTaskThatWaitsForTheEndRunsOnce() {
    var _ = scheduler.take();
    List<String> ended = new ArrayList<>();
    scheduler.end(() -> ended.add("the node is closed"));
    scheduler.end(() -> ended.add("the group is removed"));
    assertEquals(List.of(), ended, "the checkpoint is still being taken");

    apply();
    assertEquals(List.of("the node is closed", "the group is removed"), ended);

    scheduler.end(() -> ended.add("later"));
    assertEquals(List.of("the node is closed", "the group is removed", "later"), ended);
  }

  @Test
  void aStateThatCannotBeClosedIsLoggedWithItsGroupAndMachine() {
    try (LogLines lines = new LogLines(CheckpointWriter.class)) {
      var taken = scheduler.take();
      apply();
      assertEquals(1, taken.join());
      assertEquals(1, lines.count("ERROR", "Group 7", "machine 1001"), () -> "" + lines.texts());
    }
  }

  @Test
  void noCheckpointIsTakenWhileTheReplicaHasVotedToSkipAnExecutedCommand() {
    Entry skip = new Entry(1, 1, 1, Entry.SKIP, 0, new Skip(1, 1, 2).encode(), 0, Skip.BYTES);
    replica.replayVote(2, Ballot.ZERO, Value.batch(List.of(skip)));

    var taken = scheduler.take();
    apply();
    assertFalse(taken.isDone());

    replica.replayVote(2, Ballot.ZERO, Value.NOOP);
    scheduler.consider();
    apply();
    assertEquals(1, taken.getNow(0L));
  }

  /** Starts a group whose checkpoint has 1 GiB, by its manifest. */
  private void startWithLargeState(GroupOptions.Builder group) throws IOException {
    List<Item> files = List.of(new Item("machine-1001/state", 1 << 30, 0));
    Files.write(
        Files.createDirectories(kept.directoryOf(1)).resolve("manifest"),
        new CheckpointManifest(GROUP, 1, new byte[0], files).encode());
    create(group, 2);
    kept.manifest(1);
  }

  private long newestAfterDeciding(int mebibytes) {
    scheduler.decided(1, mebibytes << 20, 1);
    scheduler.consider();
    apply();
    return scheduler.newest();
  }

  @Test
  void theDefaultDistanceGrowsWithTheState() throws IOException {
    startWithLargeState(GroupOptions.builder(GROUP));
    assertEquals(1, newestAfterDeciding(767));
    assertEquals(2, newestAfterDeciding(513));
  }

  @Test
  void aDistanceThatTheProgramHasSetDoesNotGrow() throws IOException {
    startWithLargeState(GroupOptions.builder(GROUP).checkpointBytes(256 << 20));
    assertEquals(2, newestAfterDeciding(320));
  }

  @Test
  void theDefaultNumberOfInstancesGrowsWithTheState() {
    GroupOptions.Builder group = GroupOptions.builder(GROUP).machine(new Unclosable());
    assertEquals(100_000, group.build().checkpointInstancesAfter(1));
    assertEquals(400_000, group.build().checkpointInstancesAfter(1 << 30));
    assertEquals(
        100_000, group.checkpointInstances(100_000).build().checkpointInstancesAfter(1 << 30));
  }

  /** Runs each task at once. */
  private final class DirectLoop implements RunLoop {
    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Timer at(long nanos, Runnable task) {
      timers.add(task);
      return () -> timers.remove(task);
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void close() {}
  }

  /** A machine whose captured state cannot be closed. */
  private static final class Unclosable implements StateMachine, Checkpoint {
    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(Execution execution) {
      return "";
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public Snapshot capture() {
      return new Snapshot() {
        @Override
        public void writeTo(Path into) {}

        @Override
        public void close() {
          throw new IllegalStateException("cannot be closed");
        }
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restore(long instance, Path from) {}
  }

  private static final class IgnoredResults implements ApplyListener {
    @Override
    public void wakeUpAt(long instance, long time) {}

    @Override
    public void answered(Caller caller, Verdict verdict, long instance, Object output) {}

    @Override
    public void covered(Caller caller, Verdict verdict) {}

    @Override
    public void lost(Caller caller) {}

    @Override
    public void failed(long instance, String why, Throwable fault) {}

    @Override
    public void applied(long instance) {}

    @Override
    public void restored(long instance) {}
  }
}

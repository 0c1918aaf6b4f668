package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests in which order values, tasks and checkpoints reach the machines, with and without a
 * backlog.
 */
class ApplierTest {

  private static final int MACHINE = 1001;
  private static final long BOUND = 1000;

  private final ArrayDeque<Runnable> mailbox = new ArrayDeque<>();
  private final List<String> events = new ArrayList<>();
  private final Map<Long, Value> log = new TreeMap<>();
  private final BuiltInState state = new BuiltInState(BuiltInStateTest.membership(0, 1, 2, 3));
  private final List<Long> readInstances = new ArrayList<>();
  private boolean readsFail;

  /** The caller for which the listener throws an exception. */
  private String failingCaller = "";

  /** Whether the machine interrupts its thread. */
  private boolean interrupts;

  private boolean storesOwnState;

  /** Runs within each execution and load. */
  private Runnable duringCall = () -> {};

  private final RunLoop loop =
      new RunLoop() {
        @Override
        public void execute(Runnable task) {
          mailbox.add(task);
        }

        @Override
        public Timer at(long nanos, Runnable task) {
          throw new UnsupportedOperationException();
        }

        @Override
        public boolean inLoop() {
          return false;
        }

        @Override
        public void close() {}
      };

  private final Checkpoint checkpoint =
      new Checkpoint() {
        @Override
        public Snapshot capture() {
          return new Snapshot() {
            @Override
            public void writeTo(Path directory) {}

            @Override
            public void close() {}
          };
        }

        @Override
        public void restore(long instance, Path directory) {
          events.add("load " + instance);
          duringCall.run();
          interrupt();
        }
      };

  private final CheckpointSource source =
      new CheckpointSource() {
        @Override
        public boolean isUsed(int ofMachine) {
          return contains(ofMachine);
        }

        @Override
        public byte[] requests() {
          return null;
        }

        @Override
        public boolean contains(int ofMachine) {
          return !isMissingInCheckpoint;
        }

        @Override
        public void begin() {}

        @Override
        public Path directoryOf(int ofMachine) {
          return Path.of("none");
        }

        @Override
        public void end() {
          assertFalse(
              Thread.currentThread().isInterrupted(), "an interrupted thread could not write");
        }
      };

  /** Whether the machine is new, so that the checkpoint does not contain it. */
  private boolean isMissingInCheckpoint;

  /** The last instance that the machine had executed when the node started. */
  private long executedUpTo;

  private final StateMachine machine =
      new StateMachine() {
        @Override
        public int machineId() {
          return MACHINE;
        }

        @Override
        public long executedUpTo() {
          return executedUpTo;
        }

        @Override
        public Optional<Checkpoint> checkpoint() {
          return Optional.of(checkpoint);
        }

        @Override
        public boolean storesOwnState() {
          return storesOwnState;
        }

        @Override
        public void beforeDiscard() {
          events.add("before discard");
          throw new IllegalStateException("bug");
        }

        @Override
        public void discardStoredState() {
          events.add("discard");
        }

        @Override
        public Object execute(Execution execution) {
          events.add("execute " + execution.instance());
          duringCall.run();
          interrupt();
          return "output " + execution.instance();
        }
      };

  private final ApplyListener listener =
      new ApplyListener() {
        @Override
        public void answered(Caller caller, Verdict verdict, long instance, Object output) {
          if (name(caller).equals(failingCaller)) {
            throw new IllegalStateException("bug");
          }
          events.add(name(caller) + " " + verdict + " " + output);
        }

        @Override
        public void covered(Caller caller, Verdict verdict) {
          events.add(name(caller) + " " + verdict + " null");
        }

        @Override
        public void lost(Caller caller) {
          events.add(name(caller) + " lost");
        }

        @Override
        public void failed(long instance, String why, Throwable fault) {
          events.add((fault == null ? "failed: " : "thrown: ") + why);
        }

        @Override
        public void applied(long instance) {}

        @Override
        public void wakeUpAt(long instance, long time) {
          events.add("wake up after " + instance + " at " + time);
        }

        @Override
        public void restored(long instance) {
          events.add("restored " + instance);
        }
      };

  private final Captures.Callback callback =
      new Captures.Callback() {
        @Override
        public void captured(Capture capture) {
          events.add("captured " + capture.instance());
          capture.close();
        }

        @Override
        public void failed(Throwable why) {
          events.add("not captured: " + why.getMessage());
        }
      };

  private Applier applier = newApplier();

  private Applier newApplier() {
    return new Applier(
        0,
        () -> List.of(machine),
        new StoredResults(),
        SpillStore.onHeap(),
        new UnappliedBudget(Long.MAX_VALUE),
        new FeedState(() -> null),
        loop,
        () -> 0,
        this::read,
        listener);
  }

  private void interrupt() {
    if (interrupts) {
      Thread.currentThread().interrupt();
    }
  }

  private Value read(long instance) throws IOException {
    assertFalse(Thread.currentThread().isInterrupted(), "an interrupted thread could not read");
    readInstances.add(instance);
    if (readsFail) {
      throw new IOException("unreadable");
    }
    return log.get(instance);
  }

  /**
   * Executes the next instance with one entry of node 1, and passes it to the applier. A caller
   * waits for the entry.
   */
  private void decide(Entry entry) {
    decide(state, entry);
  }

  private void decide(BuiltInState by, Entry entry) {
    long instance = by.executedUpTo() + 1;
    Value value = Value.batch(List.of(entry));
    log.put(instance, value);
    List<Verdict> verdicts = by.execute(instance, value);
    Callers callers = Callers.NONE;
    if (verdicts.get(0) != Verdict.SKIP) {
      callers = Callers.of(1);
      callers.put(0, new Caller(result -> {}, instance, 0, false));
    }
    applier.queue().add(instance, value, by.time(), verdicts, callers);
    applier.queue().limit(by, BOUND);
  }

  private void decide(int sequence) {
    decide(new Entry(1, 1, sequence, MACHINE, 0, new byte[100], 0, 100));
  }

  private void run() {
    while (!mailbox.isEmpty()) {
      mailbox.remove().run();
    }
  }

  private static List<String> executed(int from, int to) {
    List<String> lines = new ArrayList<>();
    for (int i = from; i <= to; i++) {
      lines.add("execute " + i);
      lines.add("caller " + i + " EXECUTE output " + i);
    }
    return lines;
  }

  /** Rule H5. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void exceptionsAfterTheAnnouncementDoNotPreventADiscard(boolean loads) throws IOException {
    storesOwnState = true;
    duringCall =
        () -> {
          applier.stop();
          applier.announceDiscard();
          events.add("announced");
          throw new IllegalStateException("the disk is full");
        };
    if (loads) {
      applier.queue().restore(1, 0, source, false);
    } else {
      decide(1);
    }
    run();
    applier.discardState(true);

    assertEquals(
        loads
            ? List.of("load 1", "before discard", "announced", "discard")
            : List.of("execute 1", "before discard", "announced", "caller 1 lost", "discard"),
        events);
  }

  /** Rule E5. */
  @Test
  void aCallerIsAnsweredOnceIfItsMachineFailsAndTheNodeThenCloses() {
    decide(new Entry(1, 1, 1, MACHINE + 5, 0, new byte[1], 0, 1));
    run();
    applier.close();
    run();
    assertEquals(1, Collections.frequency(events, "caller 1 lost"), events::toString);
  }

  /** Rule V6. */
  @Test
  void aValueAndAllLaterTasksWaitUntilTheLogHoldsIt() {
    applier.queue().setLoggedUpTo(1);
    decide(1);
    decide(2);
    applier.queue().inOrder(() -> events.add("task"));
    decide(3);
    run();
    assertEquals(executed(1, 1), events);

    events.clear();
    applier.queue().setLoggedUpTo(2);
    applier.queue().abandon();
    run();
    assertEquals(
        List.of("execute 2", "caller 2 EXECUTE output 2", "task", "caller 3 lost"), events);
    assertEquals(0, applier.queue().heldBytes());
  }

  @Test
  void aValueBehindACheckpointThatCoversABacklogWaitsForTheLog() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    run();
    applier.queue().restore(10, 0, source, true);
    applier.queue().setLoggedUpTo(10);
    decide(11);
    run();
    assertEquals("restored 10", events.get(events.size() - 1));
    applier.queue().setLoggedUpTo(11);
    run();
    assertEquals("caller 11 EXECUTE output 11", events.get(events.size() - 1));
  }

  @Test
  void valuesBeyondTheMemoryLimitAreReadFromTheLog() {
    for (int i = 1; i <= 100; i++) {
      decide(i);
    }
    assertTrue(
        applier.queue().heldBytes() < 2 * BOUND,
        () -> applier.queue().heldBytes() + " bytes are in memory");
    assertTrue(applier.queue().unappliedBytes() > 100 * 100);
    applier.queue().setReadableUpTo(100);
    run();

    assertEquals(executed(1, 100), events);
    assertTrue(readInstances.size() > 90);
    assertEquals(0, applier.queue().heldBytes());
    assertEquals(0, applier.queue().unappliedBytes());
    assertEquals(100, applier.appliedUpTo());
    assertFalse(applier.queue().hasBacklog());
  }

  @Test
  void valuesAreKeptInMemoryAgainWhenTheMachinesHaveCaughtUp() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    applier.queue().setReadableUpTo(10);
    run();
    readInstances.clear();
    decide(11);
    run();

    assertEquals(executed(1, 11), events);
    assertEquals(List.of(), readInstances);
  }

  @Test
  void afterAMissingInstanceNoValueIsAppliedAndTheCallersAreNotified() {
    decide(1);
    Entry missing = new Entry(1, 1, 2, MACHINE, 0, new byte[1], 0, 1);
    state.execute(2, Value.batch(List.of(missing)));
    decide(3);
    decide(4);
    run();

    List<String> expected = executed(1, 1);
    expected.add("failed: instance 3 cannot be applied after instance 1");
    expected.add("caller 3 lost");
    expected.add("caller 4 lost");
    assertEquals(expected, events);
    assertEquals(1, applier.appliedUpTo());
    assertEquals(0, applier.queue().heldBytes());
    assertEquals(0, applier.queue().unappliedBytes());
  }

  @Test
  void valuesAreReadOnlyWhenTheyAreInTheLog() {
    for (int i = 1; i <= 20; i++) {
      decide(i);
    }
    applier.queue().setReadableUpTo(12);
    run();
    assertEquals(12, applier.appliedUpTo());
    decide(21);
    applier.queue().setReadableUpTo(21);
    run();

    assertEquals(executed(1, 21), events);
  }

  @Test
  void aNewMachineKeepsItsEmptyStateWhenTheOthersLoadACheckpoint() {
    isMissingInCheckpoint = true;
    applier.queue().restore(11, 0, source, true);
    run();

    assertEquals(List.of("restored 11"), events);
    assertEquals(11, applier.appliedUpTo());
  }

  @Test
  void aMachineThatInterruptsItsThreadDoesNotAffectLaterReads() {
    interrupts = true;
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    applier.queue().setReadableUpTo(10);
    run();
    applier.queue().restore(11, 0, source, true);
    run();

    List<String> expected = executed(1, 10);
    expected.add("load 11");
    expected.add("restored 11");
    assertEquals(expected, events);
    assertFalse(Thread.interrupted());
  }

  @Test
  void entriesFromTheLogHaveTheSameVerdictsAsBefore() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    assertTrue(applier.queue().hasBacklog());
    decide(10);
    decide(Entry.tombstone(1, 1, 11));
    decide(new Entry(1, 1, 12, MACHINE, 7, new byte[1], 0, 1));
    decide(13);
    applier.queue().setReadableUpTo(14);
    run();

    List<String> expected = executed(1, 10);
    expected.add("caller 12 CANCEL null");
    expected.add("caller 13 FENCED null");
    expected.addAll(executed(14, 14));
    assertEquals(expected, events);
  }

  @Test
  void tasksKeepTheirPlaceAndANewTaskReplacesAnOldOneOfItsKind() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    applier.queue().inOrder(() -> events.add("behind 10"));
    applier.queue().inOrder("master", () -> events.add("old news"));
    decide(11);
    applier.queue().inOrder("master", () -> events.add("news"));
    decide(12);
    applier.queue().setReadableUpTo(12);
    run();

    List<String> expected = executed(1, 10);
    expected.add("behind 10");
    expected.addAll(executed(11, 11));
    expected.add("news");
    expected.addAll(executed(12, 12));
    assertEquals(expected, events);
  }

  @Test
  void valuesInMemoryAreAppliedEvenIfTheBacklogIsAbandoned() {
    decide(1);
    decide(2);
    assertFalse(applier.queue().hasBacklog());
    for (int i = 3; i <= 10; i++) {
      decide(i);
    }
    applier.queue().inOrder(() -> events.add("behind 10"));
    applier.queue().abandon();
    run();

    assertEquals(executed(1, 2), events.subList(0, 4));
    assertEquals(List.of(), readInstances);
    assertEquals("caller 10 lost", events.get(events.size() - 2));
    assertEquals("behind 10", events.get(events.size() - 1));
  }

  @Test
  void aTaskThatWaitsForAnInstanceIsToldThatItWillNotBeApplied() {
    for (long instance : new long[] {1, 9}) {
      applier.whenApplied(
          instance,
          () -> events.add("applied " + instance),
          () -> events.add("not applied " + instance));
    }
    decide(1);
    run();
    applier.close();
    run();
    applier.whenApplied(1, () -> events.add("too late"), () -> events.add("closed"));
    run();
    assertEquals(
        List.of("execute 1", "caller 1 EXECUTE output 1", "applied 1", "not applied 9", "closed"),
        events);
  }

  @Test
  void aTaskThatWaitsForAnAbandonedInstanceIsToldSo() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    applier.whenApplied(10, () -> events.add("applied"), () -> events.add("not applied"));
    applier.queue().abandon();
    run();
    assertEquals(1, events.stream().filter("not applied"::equals).count());
  }

  @Test
  void anUnreadableLogIsAFailureAndTheCallersAreNotified() {
    readsFail = true;
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    applier.queue().setReadableUpTo(10);
    run();

    assertEquals(1, readInstances.size());
    String failure =
        "thrown: instance 4 cannot be applied from the log: java.io.IOException: unreadable";
    assertEquals(1, events.stream().filter(failure::equals).count());
    assertEquals("caller 10 lost", events.get(events.size() - 1));
  }

  @Test
  void valuesBeforeACheckpointAreSkippedAndLaterOnesAreApplied() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    decide(Entry.tombstone(1, 1, 11));
    assertTrue(applier.queue().hasBacklog());
    BuiltInState later = state.copy();
    later.restore(
        new GroupImage(
            20,
            state.founding(),
            state.membership(),
            null,
            Ballot.ZERO,
            new TreeMap<>(Map.of(1, new OriginTable.Row(1, 20))),
            0,
            MachineVersions.NONE,
            0,
            false,
            0));
    applier.queue().restore(20, 0, source, true);
    for (int i = 21; i <= 40; i++) {
      decide(later, new Entry(1, 1, i, MACHINE, 0, new byte[100], 0, 100));
    }
    applier.queue().setReadableUpTo(40);
    run();

    List<String> expected = new ArrayList<>(executed(1, 3));
    for (int i = 4; i <= 10; i++) {
      expected.add("caller " + i + " EXECUTE null");
    }
    expected.add("caller 11 CANCEL null");
    expected.add("load 20");
    expected.add("restored 20");
    expected.addAll(executed(21, 40));
    assertEquals(expected, events);
    assertTrue(readInstances.get(0) > 20);
    assertEquals(40, applier.appliedUpTo());
    assertEquals(0, applier.queue().heldBytes());
    assertEquals(0, applier.queue().unappliedBytes());
    assertFalse(applier.queue().hasBacklog());
  }

  @Test
  void aMachineThatIsAheadOfTheLogIsNotCaptured() {
    executedUpTo = 2;
    applier = newApplier();
    assertEquals(2, applier.heldUpTo());
    decide(1);
    applier.captures().checkpoint(1, callback);
    decide(2);
    applier.captures().checkpoint(2, callback);
    run();

    assertEquals(
        List.of(
            "caller 1 EXECUTE null",
            "not captured: The state machines are not at instance 1",
            "caller 2 EXECUTE null",
            "captured 2"),
        events);
  }

  @Test
  void anUntrustedMachineLoadsTheCheckpointEvenIfItReportsALaterInstance() {
    executedUpTo = 9;
    applier = newApplier();
    applier.queue().restore(5, 0, source, true);
    run();
    assertEquals(9, applier.heldUpTo());
    applier.queue().restore(5, 0, source, false);
    applier.captures().checkpoint(5, callback);
    run();

    assertEquals(5, applier.heldUpTo());
    assertEquals(List.of("restored 5", "load 5", "restored 5", "captured 5"), events);
  }

  @Test
  void closingWhileACheckpointIsLoadedIsNoFailureOfAMachine() {
    StateMachine closing = new LoadingMachine(MACHINE, () -> applier.close());
    StateMachine next = new LoadingMachine(MACHINE + 1, () -> {});
    applier =
        new Applier(
            0,
            () -> List.of(closing, next),
            new StoredResults(),
            SpillStore.onHeap(),
            new UnappliedBudget(Long.MAX_VALUE),
            new FeedState(() -> null),
            loop,
            () -> 0,
            this::read,
            listener);
    applier.queue().restore(5, 0, source, true);
    run();

    assertEquals(List.of("load 5 into " + MACHINE), events);
  }

  /** A machine that runs a task when it loads a checkpoint. */
  private final class LoadingMachine implements StateMachine {
    private final int id;
    private final Runnable whenLoaded;

    LoadingMachine(int id, Runnable whenLoaded) {
      this.id = id;
      this.whenLoaded = whenLoaded;
    }

    @Override
    public int machineId() {
      return id;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              throw new UnsupportedOperationException();
            }

            @Override
            public void restore(long instance, Path directory) {
              events.add("load " + instance + " into " + id);
              whenLoaded.run();
            }
          });
    }

    @Override
    public Object execute(Execution execution) {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void aTaskThatThrowsDoesNotStopTheBacklog() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    RuntimeException fault = new IllegalStateException("bug");
    applier
        .queue()
        .inOrder(() -> {
          throw fault;
        });
    decide(11);
    applier.queue().setReadableUpTo(11);

    assertSame(fault, assertThrows(IllegalStateException.class, this::run));
    run();
    assertEquals(executed(1, 11), events);
    assertFalse(applier.queue().hasBacklog());
  }

  @Test
  void anExceptionOfTheListenerIsReportedAsItIs() {
    for (int i = 1; i <= 10; i++) {
      decide(i);
    }
    applier.queue().setReadableUpTo(10);
    failingCaller = "caller 9";

    assertThrows(IllegalStateException.class, this::run);
    run();
    List<String> expected = executed(1, 8);
    expected.add("execute 9");
    expected.add(
        "thrown: instance 9 cannot be applied from the log: java.lang.IllegalStateException: bug");
    expected.add("caller 9 lost");
    expected.add("caller 10 lost");
    assertEquals(expected, events);
  }

  @Test
  void aFaultOfTheLibraryInTheLastValueHaltsTheGroupAndIsNamed() {
    Callers callers = Callers.of(1);
    callers.put(0, new Caller(result -> {}, 1, 0, false));
    Value value = Value.batch(List.of(new Entry(1, 1, 1, MACHINE, 0, new byte[1], 0, 1)));
    List<Verdict> tooFew = List.of();
    applier.queue().add(1, value, 0, tooFew, callers);
    run();

    assertEquals(2, events.size(), events::toString);
    assertTrue(events.get(0).contains("instance 1 cannot be applied: java.lang."), events.get(0));
    assertEquals("caller 1 lost", events.get(1));
    assertTrue(applier.isStopped());
  }

  /** Each caller has its instance in place of a time. */
  private static String name(Caller caller) {
    return "caller " + caller.submittedNanos();
  }
}

package io.github.skywalker.paxos.group.reads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.StoredResults;
import io.github.skywalker.machine.UnappliedBudget;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.WaitingReads;
import io.github.skywalker.paxos.runtime.BackgroundWork;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.StaticFounding;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.RunLoop;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** The bound, the deadlines and the answers of reads. At most three may wait. */
@VirtualTime
class GroupReadsTest {

  private static final Duration LONG = Duration.ofSeconds(10);
  private static final Duration SHORT = Duration.ofSeconds(1);

  private final ArrayDeque<Runnable> groupTasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
  private final ArrayDeque<Runnable> machineTasks = new ArrayDeque<>();
  private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();
  private final ArrayDeque<Event> steps = new ArrayDeque<>();
  private long now;

  private final RunLoop loop =
      new RunLoop() {
        @Override
        public void execute(Runnable task) {
          groupTasks.add(task);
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
      };

  private final ArrayDeque<Runnable> queryTasks = new ArrayDeque<>();
  private final GroupOptions options =
      GroupOptions.builder(7)
          .machine(new TestCluster.Recorder())
          .maxPendingReads(3)
          .proposeTimeout(LONG)
          .build();
  private final Applier applier =
      new Applier(
          7,
          () -> options.machines(),
          new StoredResults(),
          SpillStore.onHeap(),
          new UnappliedBudget(Long.MAX_VALUE),
          new FeedState(() -> null),
          machineTasks::add,
          () -> now,
          null,
          null);
  private final GroupReads reads =
      new GroupReads(
          new GroupContext(
              1,
              options,
              loop,
              loop,
              new BackgroundWork(() -> 0),
              callbacks::add,
              () -> now,
              null,
              NodeObserver.NONE,
              Labels.NONE,
              () -> {}),
          new RequestBounds("read barriers on this node", 100, 0),
          SpillStore.onHeap(),
          applier,
          () -> queryTasks::add,
          () -> {},
          () -> false,
          new StaticFounding(
              NodeOptions.builder()
                  .self(new Member(1, "127.0.0.1", 1))
                  .dataDirectory(Path.of("unused"))
                  .build(),
              false),
          steps::add);

  private CompletableFuture<String> askCaptured(List<String> calls) {
    return reads.ask(
        ReadConsistency.LOCAL,
        () ->
            new DeferredRead<>(
                () -> {
                  calls.add("answer");
                  return "found";
                },
                () -> calls.add("release")));
  }

  private CompletableFuture<Long> read() {
    return reads.begin(ReadConsistency.LINEARIZABLE, null, null);
  }

  private CompletableFuture<Long> read(Callable<Long> function) {
    return reads.begin(ReadConsistency.LEASE, null, function);
  }

  /** Returns the next batch that asks the replica. */
  private WaitingReads asked() {
    run(groupTasks);
    return ((Event.Read) steps.remove()).reads();
  }

  private void answer(WaitingReads batch) {
    batch.indexFound(0);
    run(machineTasks);
    run(callbacks);
  }

  private void pass(Duration time) {
    now += time.toNanos();
    timers.remove().run();
    run(callbacks);
  }

  private static void run(ArrayDeque<Runnable> tasks) {
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
    }
  }

  private static Status failure(CompletableFuture<Long> future) {
    return ((NodeException) cause(future)).status();
  }

  private static Throwable cause(CompletableFuture<Long> future) {
    return assertThrows(CompletionException.class, () -> future.getNow(null)).getCause();
  }

  @Test
  void aReadAboveTheBoundIsRefusedUntilAnotherIsAnswered() {
    var first = read();
    WaitingReads batch = asked();
    var _ = List.of(read(), read());
    assertEquals(Status.OVERLOADED, failure(read()));
    assertEquals(Status.OVERLOADED, failure(reads.begin(ReadConsistency.LOCAL, null, null)));
    batch.indexFound(0);
    assertEquals(Status.OVERLOADED, failure(read()), "the first read counts until its callback");
    var nextWaits = first.thenApply(instance -> !read().isDone());
    run(callbacks);
    assertTrue(nextWaits.getNow(false), "its callback can read again");
  }

  @Test
  void aCapturedQueryKeepsItsPlaceUntilItHasRunAndDelaysNoOtherRead() {
    List<String> calls = new ArrayList<>();
    var captured = askCaptured(calls);
    var plain = reads.begin(ReadConsistency.LOCAL, null, () -> 1L);
    List.of(groupTasks, machineTasks, callbacks).forEach(GroupReadsTest::run);
    assertEquals(1L, plain.getNow(null));
    assertEquals(List.of(), calls);
    assertEquals(1, reads.pending());

    List.of(queryTasks, callbacks).forEach(GroupReadsTest::run);

    assertEquals("found", captured.getNow(null));
    assertEquals(List.of("answer", "release"), calls);
    assertEquals(0, reads.pending());
  }

  @Test
  void aCapturedQueryThatTimesOutBeforeItsTurnReleasesItsStateAndItsPlace() {
    List<String> calls = new ArrayList<>();
    var captured = askCaptured(calls).thenApply(answer -> 0L);
    List.of(groupTasks, machineTasks).forEach(GroupReadsTest::run);

    pass(LONG);
    run(machineTasks);

    assertEquals(Status.TIMEOUT, failure(captured));
    assertEquals(0, reads.pending());
    assertEquals(List.of("release"), calls);
    run(queryTasks);
    assertEquals(List.of("release"), calls);
  }

  @Test
  void readsShareABatchOnlyUntilTheReplicaIsAsked() {
    var first = read();
    var second = read();
    WaitingReads shared = asked();
    var late = read();
    answer(shared);
    assertEquals(0L, first.getNow(null));
    assertEquals(0L, second.getNow(null));
    assertFalse(late.isDone(), "the read index may be older than this read");
    assertEquals(1, reads.pending());
  }

  @Test
  void readsOfDifferentKindsShareNoBatch() {
    var lease = reads.begin(ReadConsistency.LEASE, null, null);
    var linearizable = read();
    var function = read(() -> 1L);
    answer(asked());
    assertTrue(lease.isDone());
    assertFalse(linearizable.isDone() || function.isDone());
    assertEquals(2, steps.size());
  }

  @Test
  void eachReadOfABatchHasItsOwnDeadline() {
    var patient = read(() -> 1L);
    CompletableFuture<Long> hasty =
        reads.begin(ReadConsistency.LEASE, SHORT, () -> fail("has timed out"));
    WaitingReads shared = asked();
    pass(SHORT.minusNanos(1));
    assertFalse(hasty.isDone());
    pass(Duration.ofNanos(1));
    assertEquals(Status.TIMEOUT, failure(hasty));
    assertTrue(steps.isEmpty(), "the batch still needs its index");
    answer(shared);
    assertEquals(1L, patient.getNow(null));
    assertEquals(0, reads.pending());
  }

  @Test
  void aBatchIsGivenUpWhenAllItsReadsHaveTimedOut() {
    var late = read();
    WaitingReads batch = asked();
    pass(LONG);
    assertEquals(Status.TIMEOUT, failure(late));
    assertFalse(cause(late).getMessage().contains("machines"));
    assertEquals(new Event.ReadsGivenUp(List.of(batch)), steps.remove());
    assertEquals(0, reads.pending());
    assertTrue(timers.isEmpty(), "an idle group has no timer");
  }

  @Test
  void aReadThatWaitsForTheMachinesCountsUntilTheyReachIt() {
    var held = read(() -> fail("has timed out"));
    asked().indexFound(0);
    pass(LONG);
    assertTrue(cause(held).getMessage().contains("machines"));
    assertEquals(1, reads.pending());
    run(machineTasks);
    run(callbacks);
    assertEquals(0, reads.pending());
  }

  @Test
  void aSlowFunctionDoesNotFailAReadThatHasItsResult() {
    var quick = read(() -> 1L);
    var slow =
        read(() -> {
          pass(LONG);
          return 2L;
        });
    answer(asked());
    assertEquals(1L, quick.getNow(null));
    assertEquals(Status.TIMEOUT, failure(slow));
    assertEquals(0, reads.pending());
  }

  @Test
  void aResultDoesNotWaitForASlowFunctionOfItsBatch() {
    var quick = read(() -> 1L);
    List<Object> meanwhile = new ArrayList<>();
    var slow =
        read(() -> {
          pass(Duration.ofNanos(GroupReads.SWEEP_NANOS));
          meanwhile.addAll(List.of(quick.getNow(0L), reads.pending()));
          return 2L;
        });
    var last = read(() -> 3L);
    answer(asked());
    assertEquals(List.of(1L, 2), meanwhile);
    assertEquals(List.of(2L, 3L), List.of(slow.getNow(0L), last.getNow(0L)));
    assertEquals(0, reads.pending());
  }

  @Test
  void aFunctionThatThrowsFailsOnlyItsOwnRead() {
    var fault = new IllegalStateException();
    var failing =
        read(() -> {
          throw fault;
        });
    var other = read(() -> 1L);
    answer(asked());
    assertEquals(fault, cause(failing));
    assertEquals(1L, other.getNow(null));
  }

  @Test
  void theNextTaskAnswersTheReadsBehindACallerThatHasNotReturned() {
    var first = read();
    var second = read();
    var answeredMeanwhile =
        first.thenApply(instance -> {
          run(callbacks);
          return second.isDone();
        });
    answer(asked());
    assertTrue(answeredMeanwhile.getNow(false));
    assertEquals(0, reads.pending());
  }

  @Test
  void theEndOfTheGroupFailsWaitingAndLaterReadsWithItsFirstReason() {
    var waiting = read();
    asked().indexFound(1);
    reads.end(Status.HALTED, "broken");
    reads.end(Status.STOPPED, "closed");
    var later = read();
    run(groupTasks);
    run(callbacks);
    assertEquals(Status.HALTED, failure(waiting));
    assertEquals(Status.HALTED, failure(later));
    assertEquals(0, reads.pending());
  }
}

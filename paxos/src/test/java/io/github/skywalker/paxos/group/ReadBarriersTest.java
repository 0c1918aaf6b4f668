package io.github.skywalker.paxos.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.ReadBarriers.Barrier;
import io.github.skywalker.paxos.runtime.Quota;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** The bound, the deadlines and the answers of read barriers. At most three may wait. */
class ReadBarriersTest {

  private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();
  private final Quota ofNode = new Quota("read barriers on this node", 100, 0, null);
  private final ArrayDeque<Barrier> opened = new ArrayDeque<>();
  private final ReadBarriers barriers = new ReadBarriers(7, 3, ofNode, callbacks::add, opened::add);
  private final Map<Barrier, CompletableFuture<Long>> futures = new HashMap<>();

  private CompletableFuture<Long> read() {
    return barriers.begin(ReadConsistency.LINEARIZABLE, null);
  }

  private Barrier seal() {
    Barrier barrier = opened.remove();
    barriers.seal(barrier, 100);
    return barrier;
  }

  /** Returns a barrier with a single read. */
  private Barrier begin() {
    CompletableFuture<Long> future = read();
    Barrier begun = seal();
    futures.put(begun, future);
    return begun;
  }

  private void callBack() {
    for (Runnable next = callbacks.poll(); next != null; next = callbacks.poll()) {
      next.run();
    }
  }

  private static Status failure(CompletableFuture<Long> future) {
    return ((NodeException) cause(future)).status();
  }

  private static Throwable cause(CompletableFuture<Long> future) {
    return assertThrows(CompletionException.class, future::join).getCause();
  }

  @Test
  void aBarrierAboveTheBoundIsRefusedUntilAnotherIsAnswered() {
    Barrier first = begin();
    begin();
    begin();
    assertEquals(Status.OVERLOADED, failure(read()));
    assertEquals(Status.OVERLOADED, failure(barriers.answerWith(1)));
    barriers.complete(first, 5);
    assertEquals(Status.OVERLOADED, failure(read()), "the first barrier counts until its callback");
    callBack();
    assertEquals(5L, futures.get(first).join());
    assertFalse(read().isDone());
  }

  @Test
  void readsShareABarrierOnlyUntilItIsSealed() {
    var first = read();
    var second = read();
    Barrier shared = seal();
    var late = read();
    barriers.complete(shared, 5);
    callBack();
    assertEquals(5L, first.getNow(null));
    assertEquals(5L, second.getNow(null));
    assertFalse(late.isDone(), "the read index may be older than this read");
    assertEquals(1, barriers.pending());
  }

  @Test
  void aSlowFunctionDoesNotFailAReadThatHasItsResult() {
    var quick = barriers.begin(ReadConsistency.LEASE, () -> 1L);
    var slow =
        barriers.begin(
            ReadConsistency.LEASE,
            () -> {
              barriers.sweep(100); // The deadline passes while this function runs.
              callBack();
              return 2L;
            });
    Barrier shared = seal();
    assertTrue(barriers.awaitMachines(shared));
    barriers.complete(shared, 5);
    callBack();
    assertEquals(1L, quick.getNow(null));
    assertEquals(Status.TIMEOUT, failure(slow));
    assertEquals(0, barriers.pending());
  }

  @Test
  void readsOfDifferentKindsShareNoBarrier() {
    var lease = barriers.begin(ReadConsistency.LEASE, null);
    var linearizable = read();
    var function = barriers.begin(ReadConsistency.LEASE, () -> "state");
    assertEquals(3, opened.size());
    barriers.complete(seal(), 5);
    callBack();
    assertTrue(lease.isDone());
    assertFalse(linearizable.isDone() || function.isDone());
  }

  @Test
  void aFunctionThatThrowsFailsOnlyItsOwnRead() {
    var fault = new IllegalStateException();
    CompletableFuture<Long> failing =
        barriers.begin(
            ReadConsistency.LEASE,
            () -> {
              throw fault;
            });
    var other = barriers.begin(ReadConsistency.LEASE, () -> "state");
    barriers.complete(seal(), 5);
    callBack();
    assertEquals(fault, cause(failing));
    assertEquals("state", other.getNow(null));
  }

  @Test
  void theNextTaskAnswersTheReadsBehindACallerThatHasNotReturned() {
    var first = read();
    var second = read();
    var answeredMeanwhile =
        first.thenApply(
            instance -> {
              callBack();
              return second.isDone();
            });
    barriers.complete(seal(), 5);
    callBack();
    assertTrue(answeredMeanwhile.getNow(false));
    assertEquals(0, barriers.pending());
  }

  @Test
  void aCallbackCanBeginAnotherBarrier() {
    begin();
    begin();
    Barrier last = begin();
    List<Barrier> next = new ArrayList<>();
    var unused = futures.get(last).thenAccept(instance -> next.add(begin()));
    barriers.complete(last, 1);
    callBack();
    assertNotNull(next.get(0));
  }

  @Test
  void aBarrierFailsOnceAtItsDeadlineAndFreesItsPlace() {
    Barrier late = begin();
    assertTrue(barriers.sweep(99));
    assertFalse(barriers.sweep(100));
    barriers.fail(late, Status.TIMEOUT, "reported by the replica, too");
    assertFalse(barriers.awaitMachines(late), "a failed barrier does not wait for the machines");
    callBack();
    assertEquals(Status.TIMEOUT, failure(futures.get(late)));
    assertEquals(0, barriers.pending());
  }

  @Test
  void aTimeoutBlamesTheMachinesOnlyIfTheyWereAsked() {
    Barrier early = begin();
    Barrier held = begin();
    barriers.awaitMachines(held);
    barriers.sweep(100);
    callBack();
    assertFalse(cause(futures.get(early)).getMessage().contains("machines"));
    assertTrue(cause(futures.get(held)).getMessage().contains("machines"));
  }

  @Test
  void aBarrierThatWaitsForTheMachinesCountsUntilTheyCompleteIt() {
    Barrier held = begin();
    assertTrue(barriers.awaitMachines(held));
    barriers.sweep(100);
    callBack();
    assertEquals(Status.TIMEOUT, failure(futures.get(held)));
    assertEquals(1, barriers.pending());
    barriers.complete(held, 9);
    callBack();
    assertEquals(0, barriers.pending());
  }

  @Test
  void completedBarriersAreRemovedBehindOneThatWaits() {
    Barrier first = begin();
    for (int i = 0; i < 100; i++) {
      barriers.complete(begin(), i);
      callBack();
    }
    assertEquals(1, barriers.pending());
    assertTrue(barriers.waiting() <= 6, () -> barriers.waiting() + " barriers are stored");
    barriers.end(Status.STOPPED, "the end");
    callBack();
    assertEquals(Status.STOPPED, failure(futures.get(first)));
  }
}

package io.github.skywalker.paxos.group.proposals;

import static io.github.skywalker.paxos.group.proposals.ProposalCheckTest.ALONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.paxos.TestCluster;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.ThreadLoop;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The queue of proposals between the threads of users and the group loop. */
@Tag("real-time")
final class ProposalsTest {

  private static final int USERS = 4;
  private static final int EACH = 5_000;
  private static final int PLACES = 50;
  private static final RequestBounds OF_NODE =
      new RequestBounds("proposals on this node", 1000, 1 << 20);

  private static ProposalCheck check(GroupOptions options) {
    return ProposalCheckTest.check(options, OF_NODE, 0);
  }

  @Test
  void onlyTheFirstProposalWakesTheLoopUntilItHasRun() {
    GroupOptions options =
        GroupOptions.builder(0).membership(ALONE).machine(new TestCluster.Recorder()).build();
    AtomicInteger wakeUps = new AtomicInteger();
    Proposals proposals =
        new Proposals(
            options,
            check(options),
            () -> 0,
            Runnable::run,
            new ResultCounter(NodeObserver.NONE),
            wakeUps::incrementAndGet,
            Labels.NONE);
    for (int round = 1; round <= 2; round++) {
      proposals.propose(new byte[1], ProposeOptions.DEFAULT, result -> {});
      proposals.propose(new byte[1], ProposeOptions.DEFAULT, result -> {});
      assertEquals(round, wakeUps.get());
      assertEquals(2, proposals.drain().size());
    }
  }

  /** A thread may propose while its node is being closed. */
  @Test
  void aProposalAfterTheEndOfTheLoopIsAnsweredOnce() {
    GroupOptions options =
        GroupOptions.builder(0).membership(ALONE).machine(new TestCluster.Recorder()).build();
    Proposals proposals =
        new Proposals(
            options,
            check(options),
            System::nanoTime,
            Runnable::run,
            new ResultCounter(NodeObserver.NONE),
            () -> {},
            Labels.NONE);
    List<Status> answers = new ArrayList<>();
    Runnable propose =
        () ->
            proposals.propose(
                new byte[1], ProposeOptions.DEFAULT, result -> answers.add(result.status()));
    propose.run();
    assertEquals(List.of(), answers);
    assertTrue(proposals.hasCallbacks(), "a callback is still to be called");
    proposals.end();
    assertFalse(proposals.hasCallbacks());
    assertEquals(List.of(Status.UNAVAILABLE), answers);
    propose.run();
    assertEquals(List.of(Status.UNAVAILABLE, Status.UNAVAILABLE), answers);
    assertEquals(0, proposals.pending());
  }

  /** Proposals whose callbacks run when the test takes their tasks from a queue. */
  private static final class Deferred {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Proposals proposals;

    Deferred() {
      GroupOptions options =
          GroupOptions.builder(0).membership(ALONE).machine(new TestCluster.Recorder()).build();
      this.proposals =
          new Proposals(
              options,
              check(options),
              System::nanoTime,
              tasks::add,
              new ResultCounter(NodeObserver.NONE),
              () -> {},
              Labels.NONE);
    }

    Caller propose(ProposeCallback callback) {
      proposals.propose(new byte[1], ProposeOptions.DEFAULT, callback);
      return proposals.drain().get(0).caller();
    }

    void answer(Object output, Caller... callers) {
      ProposeResult result =
          new ProposeResult(Status.OK, 1, output, Optional.empty(), "", true, false);
      proposals.answerAll(
          Stream.of(callers).map(caller -> new Proposals.Answer(caller, result)).toList());
    }

    void runNextTask() {
      tasks.remove().run();
    }
  }

  @Test
  void aResultIsNotKeptAfterItsCallback() {
    Deferred deferred = new Deferred();
    Object output = new Object();
    WeakReference<Object> kept = new WeakReference<>(output);
    deferred.answer(output, deferred.propose(result -> {}));
    deferred.runNextTask();

    output = null;

    TestCluster.await(() -> {
      System.gc();
      return kept.get() == null;
    });
    assertFalse(deferred.proposals.hasCallbacks());
  }

  @Test
  void callbacksBehindABlockedOneAreCalledInOrderByAnotherThread() throws Exception {
    Deferred deferred = new Deferred();
    CountDownLatch inside = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    List<String> called = new CopyOnWriteArrayList<>();
    Caller blocked =
        deferred.propose(result -> {
          inside.countDown();
          Uninterruptibles.awaitUninterruptibly(released);
        });
    Caller behind = deferred.propose(result -> called.add("behind"));
    Caller later = deferred.propose(result -> called.add("later"));
    deferred.answer("", blocked, behind);
    deferred.answer("", later);
    Thread stuck = new Thread(deferred::runNextTask);
    stuck.start();
    inside.await();
    deferred.proposals.callbacks().callRest();
    deferred.runNextTask();
    deferred.runNextTask();

    assertEquals(List.of("behind", "later"), called);
    released.countDown();
    stuck.join();
    assertEquals(List.of("behind", "later"), called);
    assertFalse(deferred.proposals.hasCallbacks());
  }

  @Test
  void eachProposalIsTakenInOrderOrRefusedWithinTheBound() throws Exception {
    GroupOptions options =
        GroupOptions.builder(0)
            .membership(ALONE)
            .machine(new TestCluster.Recorder())
            .maxPendingProposals(PLACES)
            .build();
    ThreadLoop loop = new ThreadLoop("loop", System::nanoTime);
    Proposals[] proposals = new Proposals[1];
    List<List<Integer>> taken = new ArrayList<>();
    for (int user = 0; user < USERS; user++) {
      taken.add(new ArrayList<>());
    }
    AtomicInteger most = new AtomicInteger();
    Runnable drain =
        () -> {
          List<Event.Proposal> drained = proposals[0].drain();
          most.accumulateAndGet(drained.size(), Math::max);
          for (Event.Proposal each : drained) {
            byte[] value = each.payload();
            String number = new String(value, 1, value.length - 1, StandardCharsets.US_ASCII);
            taken.get(value[0]).add(Integer.parseInt(number));
            proposals[0].answer(each.caller(), ProposeResult.of(Status.STOPPED, "taken"));
          }
        };
    proposals[0] =
        new Proposals(
            options,
            check(options),
            System::nanoTime,
            loop,
            new ResultCounter(NodeObserver.NONE),
            () -> loop.execute(drain),
            Labels.NONE);

    AtomicInteger refused = new AtomicInteger();
    CountDownLatch left = new CountDownLatch(USERS * EACH);
    List<Thread> users = new ArrayList<>();
    for (int user = 0; user < USERS; user++) {
      byte self = (byte) user;
      Thread thread =
          new Thread(() -> {
            for (int i = 0; i < EACH; i++) {
              byte[] value = (" " + i).getBytes(StandardCharsets.US_ASCII);
              value[0] = self;
              proposals[0].propose(
                  value,
                  ProposeOptions.DEFAULT,
                  result -> {
                    if (result.status() == Status.OVERLOADED) {
                      refused.incrementAndGet();
                    }
                    left.countDown();
                  });
            }
          });
      thread.start();
      users.add(thread);
    }
    for (Thread each : users) {
      each.join();
    }
    assertTrue(
        left.await(30, TimeUnit.SECONDS), () -> left.getCount() + " proposals have no answer");
    loop.close();

    int count = 0;
    for (List<Integer> ofOne : taken) {
      assertEquals(ofOne.stream().sorted().toList(), ofOne);
      count += ofOne.size();
    }
    assertEquals(USERS * EACH, count + refused.get());
    assertTrue(most.get() <= PLACES, () -> most + " proposals at once");
    assertEquals(0, proposals[0].pending());
    assertEquals(0, proposals[0].pendingBytes());
    assertEquals(0, OF_NODE.taken());
    assertEquals(0, OF_NODE.takenBytes());
  }
}

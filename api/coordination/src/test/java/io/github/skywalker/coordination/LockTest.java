package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.LEASE;
import static io.github.skywalker.coordination.TestProcess.LONG;
import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@VirtualTime
@Tag("extended")
class LockTest extends ThreeNodes {

  private CompletableFuture<Hold> enqueue(TestProcess process, Duration timeout) {
    CompletableFuture<Hold> wait = process.coordination.lockAsync("lock", timeout);
    await(process.map.put("after the claim", ""));
    return wait;
  }

  private static Throwable failureOf(CompletableFuture<?> call) {
    return assertThrows(CompletionException.class, () -> await(call)).getCause();
  }

  @Test
  void waitsGetTheLockInTheirOrderWithRisingTokensAlsoWithinOneProcess() {
    TestProcess a = start("a");
    TestProcess b = start("b");
    Hold hold = a.lock("lock");
    List<CompletableFuture<Hold>> waits =
        List.of(b, a, a, b).stream().map(process -> enqueue(process, LONG)).toList();
    List<String> losses = new ArrayList<>();
    for (CompletableFuture<Hold> wait : waits) {
      assertFalse(wait.isDone());
      assertEquals(Optional.empty(), await(b.coordination.tryLockAsync("lock")));
      hold.onLoss(() -> losses.add("a close is no loss"));
      long closedAt = now();
      hold.close();
      assertFalse(hold.isHeld());
      assertTrue(await(wait).token() > hold.token());
      assertTrue(since(closedAt).toMillis() < 50);
      hold = await(wait);
    }
    await(hold.release());
    assertTrue(await(a.coordination.tryLockAsync("lock")).orElseThrow().isHeld());
    assertEquals(List.of(), losses);
  }

  @Test
  void aProcessSendsOnlyTheRenewalsOfOneLeaseWhileItHoldsAndWaits() {
    TestProcess a = start("a");
    start("b").lock("lock");
    for (int i = 0; i < 20; i++) {
      a.lock("lock " + i);
      a.coordination.campaign("election " + i);
      await(a.map.put("key " + i, "", Expiry.WITH_LEASE));
      var _ = enqueue(a, LONG);
    }
    a.sent.clear();
    VirtualBed.pass(LEASE.multipliedBy(4));
    assertEquals(Collections.nCopies(20, Protocol.RENEW), a.sent);
  }

  @Test
  void aWaitThatEndsAroundItsGrantHoldsNothingOrSaysSo() {
    TestProcess a = start("a");
    TestProcess b = start("b");
    int granted = 0;
    int rounds = 120;
    for (int i = 0; i < rounds; i++) {
      Hold first = await(a.coordination.tryLockAsync("lock")).orElseThrow();
      boolean cancels = i % 2 == 0;
      Duration patience = Duration.ofNanos(1 + i * 50_000L);
      CompletableFuture<Hold> wait = b.coordination.lockAsync("lock", cancels ? LONG : patience);
      first.close();
      VirtualBed.pass(patience);
      wait.cancel(false);
      VirtualBed.pass(Duration.ofMillis(20));
      if (!wait.isCompletedExceptionally()) {
        granted++;
        assertTrue(wait.join().isHeld());
        await(wait.join().release());
      }
      assertEquals(List.of(), holders());
    }
    assertTrue(granted > 0 && granted < rounds, "Both ends must occur; granted: " + granted);
  }

  @Test
  void aWaitTimesOutAndLeavesItsQueue() {
    start("a").lock("lock");
    TestProcess b = start("b");
    long begin = now();
    assertInstanceOf(TimeoutException.class, failureOf(enqueue(b, Duration.ofSeconds(3))));
    assertEquals(3_000, since(begin).toMillis());
    await(b.map.put("after the release", ""));
    assertEquals(0, holders().get(0).waiting());
  }

  @Test
  void lostCommandsAndRepliesAreMadeUpFor() {
    TestProcess a = start("a");
    a.losesCommand = command -> command == Protocol.ACQUIRE;
    CompletableFuture<Hold> wait = enqueue(a, LONG);
    a.losesCommand = none -> false;
    a.losesReply = command -> command == Protocol.ACQUIRE;
    Hold hold = await(wait);
    assertEquals(List.of(new Holder(false, "lock", "a", hold.token(), 0, false)), holders());

    a.losesCommand = command -> command == Protocol.RELEASE;
    assertInstanceOf(NodeException.class, failureOf(hold.release()));
    a.losesCommand = none -> false;
    Wait.seconds(1).until(() -> holders().isEmpty());
  }

  @Test
  void theLockOfADeadHolderIsFreeAfterItsLeaseEvenIfNoProcessWasRunning() {
    TestProcess a = start("a");
    Hold hold = a.lock("lock");
    CompletableFuture<Void> loss = new CompletableFuture<>();
    hold.onLoss(() -> loss.complete(null));
    a.pause();
    VirtualBed.pass(LEASE.plusMillis(10));
    assertTrue(holders().get(0).isExpired());

    TestProcess b = new TestProcess(handle(GROUP), "b", OPTIONS);
    assertTrue(await(b.coordination.tryLockAsync("lock")).orElseThrow().token() > hold.token());
    a.resume();
    await(loss);
  }

  @Test
  void aCloseEndsTheWaitsAndRefusesLaterCalls() {
    TestProcess b = start("b");
    start("a").lock("lock");
    CompletableFuture<Hold> wait = enqueue(b, LONG);
    await(b.coordination.closeAsync());
    for (CompletableFuture<?> call :
        List.of(wait, b.coordination.lockAsync("other", LONG), b.map.get("key"))) {
      assertEquals("The Coordination is closed", failureOf(call).getMessage());
    }
    assertEquals(0, holders().get(0).waiting());
  }

  @Test
  void aProcessWithTooManyLocksIsRefusedAndKeepsTheOthers() {
    TestProcess a = start("a");
    List<CompletableFuture<Hold>> waits = new ArrayList<>();
    for (int i = 0; i <= Protocol.MAX_PER_LEASE; i++) {
      waits.add(a.coordination.lockAsync("lock " + i, LONG));
    }
    NodeException refusal = (NodeException) failureOf(waits.remove(Protocol.MAX_PER_LEASE));
    assertEquals(Status.TOO_LARGE, refusal.status());
    VirtualBed.pass(LEASE.multipliedBy(2));
    assertTrue(waits.stream().allMatch(wait -> wait.join().isHeld()));
  }
}

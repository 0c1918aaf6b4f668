package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.LEASE;
import static io.github.skywalker.coordination.TestProcess.LONG;
import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process gives up its holds after its work has ended. */
@VirtualTime
@Tag("extended")
class SuspensionTest extends ThreeNodes {
  private TestProcess a;
  private Candidacy first;
  private Candidacy second;
  private boolean isIdle;

  @BeforeEach
  void elect() {
    a = start("a");
    first = a.coordination.campaign("job");
    awaitLeader(first);
    second = start("b").coordination.campaign("job");
  }

  private static void awaitLeader(Candidacy candidacy) {
    Wait.seconds(1).until(() -> candidacy.leadership().isPresent());
  }

  @Test
  void anOpenLockDelaysTheHandOverAndTheCandidateReturnsAfterAResume() {
    Hold lock = a.lock("stock");
    CompletableFuture<Void> suspended = a.coordination.suspend(LONG, () -> true);
    VirtualBed.pass(LEASE);
    assertTrue(lock.isHeld() && first.leadership().isPresent());
    a.lock("a further one").close();
    lock.close();
    await(suspended);
    awaitLeader(second);
    assertThrows(CompletionException.class, () -> a.lock("stock"));
    second.close();
    VirtualBed.pass(LEASE);
    assertEquals(List.of(), holders());

    a.coordination.resume();
    awaitLeader(first);
    assertTrue(a.lock("stock").isHeld());
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "resume", "close", "close in the grace period"})
  void workBeyondTheGracePeriodHasNoSuccessorUntilItEnds(String next) {
    var _ = a.coordination.suspend(next.endsWith("period") ? LONG : Duration.ZERO, () -> isIdle);
    VirtualBed.pass(Duration.ofMillis(100));
    if (next.equals("resume")) {
      a.coordination.resume();
    } else if (next.startsWith("close")) {
      await(a.coordination.closeAsync());
    }
    VirtualBed.pass(LEASE.multipliedBy(2));
    assertTrue(first.leadership().isEmpty() && second.leadership().isEmpty());
    await(a.map.put("the last result", ""));
    isIdle = true;
    awaitLeader(second);
  }

  @Test
  void aResumeInTheGracePeriodKeepsTheTerm() {
    Hold term = first.leadership().orElseThrow();
    CompletableFuture<Void> suspended = a.coordination.suspend(LEASE, () -> false);
    a.coordination.resume();
    await(suspended);
    VirtualBed.pass(LEASE.multipliedBy(2));
    assertTrue(term.isHeld());
  }

  @Test
  void theRenewalsForWorkThatHangsEndWithTheNode() {
    TestProcess c = new TestProcess(cluster.node(2).group(GROUP), "c", OPTIONS);
    c.lock("stock");
    var _ = c.coordination.suspend(Duration.ZERO, () -> true);
    await(c.coordination.closeAsync());
    cluster.stop(2);
    long stoppedAt = now();
    a.lock("stock");
    assertTrue(since(stoppedAt).compareTo(LEASE.dividedBy(2)) > 0, "the lock is not released");
    c.sent.clear();
    VirtualBed.pass(LEASE);
    assertEquals(List.of(), c.sent);
  }
}

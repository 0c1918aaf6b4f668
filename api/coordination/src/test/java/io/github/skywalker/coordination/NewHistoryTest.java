package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Layout;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups that lack tokens which were given before. The simulator also restores backups. */
@VirtualTime
@Tag("extended")
class NewHistoryTest extends ThreeNodes {

  @Test
  void tokensRiseInANewlyFoundedCluster() throws IOException {
    long former = start("a").lock("lock").token();
    stopCluster();
    found("second");
    assertTrue(start("b").lock("lock").token() > former);
  }

  @Test
  void anOptionLiftsTheTokensAboveThoseOfAClusterThatWasAhead() {
    long former = start("a").lock("first").token() * 2;
    TestProcess b = new TestProcess(handle(GROUP), "b", OPTIONS.withTokensAbove(former));
    assertTrue(b.lock("second").token() > former);
  }

  @Test
  void aRecoveryThatLosesAGrantEndsItsHoldAndGivesHigherTokens() throws IOException {
    cluster.start(3);
    cluster.start(4);
    cluster.awaitSettled(0, layout -> layout.nodes().size() == 5);
    cluster.catalog(0).pauseMoves().join();
    Layout layout = cluster.awaitSettled(0, any -> true);
    Layout.Group group = layout.group(GROUP).orElseThrow();
    List<Integer> places =
        group.replicas().stream().map(replica -> cluster.placeOf(replica.nodeId())).toList();
    TestProcess a = new TestProcess(handle(GROUP), "a", OPTIONS.withLease(Duration.ofMinutes(2)));
    Hold kept = a.lock("kept");
    await(a.map.put("after all replicas have the grant", ""));

    cluster.stop(places.get(0));
    Hold lost = a.lock("lost");
    cluster.stop(places.get(1));
    cluster.stop(places.get(2));
    cluster.start(places.get(0));
    Wait.slowly(60, "the recovery")
        .ignoreException(CompletionException.class)
        .until(() -> cluster.catalog(places.get(0)).recoverGroup(group.id()).join() > 0);

    Wait.slowly(40, "the loss, before the lease lapses").until(() -> !lost.isHeld());
    assertTrue(kept.isHeld());
    assertTrue(start("b").lock("lost").token() > lost.token());
    assertFalse(lost.isHeld());
    assertEquals(2, await(Coordination.holders(handle(GROUP))).size());
  }
}

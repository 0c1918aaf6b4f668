package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.LEASE;
import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@VirtualTime
class ElectionTest extends ThreeNodes {
  private final List<String> told = new ArrayList<>();
  private final List<Long> tokens = new ArrayList<>();

  private Candidacy campaign(TestProcess process, String name) {
    Candidacy candidacy =
        process.coordination.campaign(
            "job",
            leadership -> {
              told.add(name + " leads");
              tokens.add(leadership.token());
              leadership.onLoss(() -> told.add(name + " has lost"));
            });
    await(process.map.put("after the claim", ""));
    return candidacy;
  }

  private void awaitTold(String... all) {
    Wait.seconds(30).until(() -> told, List.of(all)::equals);
    assertEquals(tokens.stream().distinct().sorted().toList(), tokens);
  }

  @Test
  void anOrderlyCloseHandsOverAtOnceAndAnybodyCanFollow() {
    List<String> followed = new ArrayList<>();
    TestProcess observer = start("observer");
    await(
        observer
            .coordination
            .watchLeader("job", leader -> followed.add(leader.map(Leader::process).orElse("none")))
            .started());
    TestProcess a = start("a");
    TestProcess b = new TestProcess(cluster.node(1).group(GROUP), "b", OPTIONS);
    Candidacy first = campaign(a, "a");
    Candidacy second = campaign(b, "b");
    awaitTold("a leads");
    assertEquals(tokens.get(0), first.leadership().orElseThrow().token());
    assertEquals(Optional.empty(), second.leadership());
    assertEquals(List.of(new Holder(true, "job", "a", tokens.get(0), 1, false)), holders());

    long closedAt = now();
    await(a.coordination.closeAsync());
    awaitTold("a leads", "a has lost", "b leads");
    assertTrue(since(closedAt).toMillis() < 50, since(closedAt)::toString);
    assertEquals(
        Optional.of(new Leader("b", tokens.get(1))), await(observer.coordination.leader("job")));

    second.close();
    assertEquals(Optional.empty(), second.leadership());
    Wait.seconds(1).until(() -> followed, List.of("none", "a", "b", "none")::equals);
  }

  @Test
  @Tag("extended")
  void aLeaderThatIsCutOffIsToldFirstAndStandsAgain() {
    TestProcess a = start("a");
    campaign(a, "a");
    Candidacy second = campaign(start("b"), "b");
    a.losesCommand = all -> true;
    awaitTold("a leads", "a has lost", "b leads");

    a.losesCommand = none -> false;
    second.close();
    awaitTold("a leads", "a has lost", "b leads", "b has lost", "a leads");
  }

  @Test
  @Tag("extended")
  void aLeaderIsToldWhenTheGroupLosesItsMajority() throws IOException {
    campaign(start("a"), "a");
    cluster.stop(1);
    cluster.stop(2);
    long stoppedAt = now();
    awaitTold("a leads", "a has lost");
    assertTrue(since(stoppedAt).compareTo(LEASE) < 0);

    cluster.start(1);
    awaitTold("a leads", "a has lost", "a leads");
  }

  @Test
  @Tag("extended")
  void aLeaderOutlivesARestartOfEachNode() throws IOException {
    campaign(start("a"), "a");
    campaign(start("b"), "b");
    for (int place = 0; place < 3; place++) {
      cluster.stop(place);
      cluster.start(place).ready().join();
      VirtualBed.pass(LEASE);
    }
    assertEquals(List.of("a leads"), told);
  }

  @Test
  @Tag("extended")
  void theSuccessorOfAKilledLeaderLeadsWithinTheLeaseEvenIfTheNextOneDiesToo() {
    TestProcess a = start("a");
    TestProcess b = start("b");
    Candidacy first = campaign(a, "a");
    campaign(b, "b");
    campaign(start("c"), "c");
    Hold leadership = first.leadership().orElseThrow();
    a.sent.clear();
    Wait.seconds(1).until(() -> a.sent.contains(Protocol.RENEW));
    a.pause();
    b.pause();
    long killedAt = now();
    awaitTold("a leads", "c leads");
    assertTrue(since(killedAt).compareTo(LEASE.minusMillis(2)) >= 0, since(killedAt)::toString);
    assertTrue(since(killedAt).compareTo(LEASE.plusMillis(50)) < 0, since(killedAt)::toString);

    assertFalse(leadership.isHeld(), "No timer has run, so the clock must tell");
    a.resume();
    b.resume(); // It may have a grant that is over.
    VirtualBed.pass(LEASE);
    assertEquals(List.of("a leads", "c leads", "a has lost"), told);
    assertEquals(2, holders().get(0).waiting());
  }

  @Test
  @Tag("extended")
  void aTaskThatThrowsEndsItsTermAndIsRepeatedAfterAPause() {
    start("a")
        .coordination
        .campaign(
            "job",
            leadership -> {
              tokens.add(leadership.token());
              throw new IOException("The job fails");
            });
    VirtualBed.pass(Duration.ofSeconds(1));
    assertEquals(3, tokens.stream().distinct().count());
  }

  @Test
  @Tag("extended")
  void aLeaderThatResignsStandsBehindTheOthers() {
    Candidacy first = campaign(start("a"), "a");
    Candidacy second = campaign(start("b"), "b");
    await(first.leadership().orElseThrow().release());
    awaitTold("a leads", "a has lost", "b leads");
    second.leadership().orElseThrow().close();
    awaitTold("a leads", "a has lost", "b leads", "b has lost", "a leads");
  }
}

package io.github.skywalker.examples.torture.service.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.service.ledger.Releases.Stage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Gives the checks of the ledger's clients one flaw at a time. */
class LedgerChecksTest {

  private static void assertReports(String text, Executable check) {
    String message = assertThrows(BrokenCluster.class, check).getMessage();
    assertTrue(message.contains(text), message);
  }

  private static FeedPosition at(long number) {
    return new FeedPosition(number, number);
  }

  /** Returns a new subscription of a consumer whose commit of 1 has a reply, and that of 2 none. */
  private static ConsumerBooks restartedConsumer() {
    ConsumerBooks books = new ConsumerBooks("search", "tenant");
    books.subscribe();
    for (int number = 1; number <= 2; number++) {
      books.receive(at(number));
      books.offer(at(number));
    }
    books.acknowledge(at(1));
    books.receive(at(3));
    books.subscribe();
    return books;
  }

  @Test
  void aConsumerContinuesAtACommitWithTheSameEvents() {
    restartedConsumer().receive(at(2));
    restartedConsumer().receive(at(3));

    assertReports("has committed 1 to 2", () -> restartedConsumer().receive(at(1)));
    assertReports("has committed 1 to 2", () -> restartedConsumer().receive(at(4)));
    assertReports("has committed 1 to 2", () -> restartedConsumer().offer(at(3)));
    assertReports("and now", () -> restartedConsumer().receive(new FeedPosition(2, 7)));
    ConsumerBooks running = restartedConsumer();
    running.receive(at(2));
    assertReports("after", () -> running.receive(at(2)));
    assertReports("after", () -> running.receive(at(4)));
  }

  private static ProposeResult reply(long balance) {
    byte[] output = ("visitors " + balance + "\n").getBytes(UTF_8);
    return new ProposeResult(Status.OK, 1, output, Optional.empty(), "", true, false);
  }

  private static void visit(ProposeResult... results) {
    Visitors visitors = new Visitors("tenant", 1);
    visitors.record(List.of(reply(1)));
    visitors.record(List.of(results));
  }

  @Test
  void eachDepositOfAVisitorCountsAsItsFateSays() {
    visit(reply(3), reply(2));
    visit(ProposeResult.of(Status.TIMEOUT, ""), reply(3));

    assertReports("but a reply has 3", () -> visit(reply(3)));
    assertReports("but a reply has 1", () -> visit(reply(1)));
    assertReports(
        "but a reply has 3", () -> visit(ProposeResult.of(Status.TOO_LARGE, ""), reply(3)));
    assertReports("two visitors", () -> visit(reply(2), reply(2)));
  }

  @Test
  void theEventsBeginWhileTheVersionRises() {
    Changes changes = new Changes();
    changes.add(List.of("old"), Stage.OLD, Stage.OLD);
    changes.add(List.of("rising"), Stage.OLD, Stage.NEW);
    changes.add(List.of("new"), Stage.NEW, Stage.NEW);
    changes.requireEvents("tenant", List.of("new"));
    changes.requireEvents("tenant", List.of("rising", "new"));

    assertReports("3 events", () -> changes.requireEvents("t", List.of("old", "rising", "new")));
    assertReports("0 events", () -> changes.requireEvents("t", List.of()));
    assertReports("differ", () -> changes.requireEvents("t", List.of("rising")));
  }

  @Test
  void transfersBetweenTenantsWorkOnlyAfterTheLastUpgrade() {
    String refusal = "Refused: the name of an account has 1 to 64 characters";
    Releases releases = new Releases(2);
    Transfers transfers = new Transfers("a", "b", releases, 1);
    releases.upgrade(1);
    transfers.count(refusal, Stage.OLD);
    assertReports("old release", () -> transfers.count("wire 5 outgoing 1", Stage.OLD));

    releases.upgrade(2);
    transfers.count("wire 5 outgoing 1", Stage.OLD);
    releases.haveRisen();
    transfers.count(refusal, Stage.RISING);
    assertReports("has replied", () -> transfers.count(refusal, Stage.NEW));
    assertEquals(List.of(1, 2), List.of(transfers.accepted(), transfers.tooEarly()));
  }
}

package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Key;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.testkit.ServiceHarness;
import io.github.skywalker.testkit.ServiceState;
import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationFailure;
import io.github.skywalker.testkit.SimulationOptions;
import io.github.skywalker.testkit.SimulationReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service with a key in the harness and in the simulation. */
final class ServicesInTestKitTest {
  record Lend(@Key String from, String to, long amount) implements Command<Void> {}

  record Credit(String account, String from, long amount) implements Command<Void> {}

  record Scribble(String account, int notes) implements Command<Void> {}

  record Remind(String account, Duration delay) implements Command<Void> {}

  record Balance(String account) implements Query<Long> {}

  record Reminded(String account) implements Query<Optional<Instant>> {}

  record EvenNotes(String account) implements Query<Long> {}

  record Total() implements Query<Long> {}

  record Note(String account, int number) {}

  private static final Service SERVICE =
      Service.of(
              Lend.class,
              Credit.class,
              Scribble.class,
              Remind.class,
              Balance.class,
              Reminded.class,
              EvenNotes.class,
              Total.class)
          .withKey("account");

  private enum Mistake {
    NONE,
    NO_REFUND,
    OTHER_KEY
  }

  private static final class Loans extends TableMachine {
    final Table<String, Long> balances = table("balances", String.class, Long.class);
    final Table<String, Instant> reminded = table("reminded", String.class, Instant.class);
    final Table<Note, Integer> notes = table("notes", Note.class, Integer.class);
    final Index<Boolean, Note, Integer> even = notes.index("even", number -> number % 2 == 0);

    Loans(Mistake mistake) {
      super(SERVICE);
      Messages<Credit> credits =
          messages(
              Credit.class,
              (credit, reply) -> {
                if (reply instanceof Receipt.Refused && mistake != Mistake.NO_REFUND) {
                  add(credit.from(), credit.amount());
                }
              });
      Timers<String> reminders =
          timers(
              "reminders",
              String.class,
              account -> reminded.put(mistake == Mistake.OTHER_KEY ? "all" : account, now()));
      onVoidCommand(
          Lend.class,
          lend -> {
            add(lend.from(), -lend.amount());
            credits.send(new Credit(lend.to(), lend.from(), lend.amount()));
          });
      onVoidCommand(
          Credit.class,
          credit -> {
            if (credit.account().equals("closed")) {
              throw new RefusedException("closed");
            }
            add(mistake == Mistake.OTHER_KEY ? credit.from() : credit.account(), credit.amount());
          });
      onVoidCommand(
          Scribble.class,
          scribble -> {
            notes.prefix(scribble.account()).above(new Note(scribble.account(), 0)).delete();
            for (int i = 0; i < scribble.notes(); i++) {
              notes.put(new Note(scribble.account(), i), i);
            }
          });
      onVoidCommand(Remind.class, remind -> reminders.set(remind.account(), remind.delay()));
      onQuery(Balance.class, query -> balances.get(query.account()).orElse(0L));
      onQuery(Reminded.class, query -> reminded.get(query.account()));
      onQuery(EvenNotes.class, _ -> even.equalTo(true).stream().count());
      onQuery(Total.class, _ -> balances.all().stream().mapToLong(Row::value).sum());
    }

    private void add(String account, long amount) {
      balances.put(account, balances.get(account).orElse(0L) + amount);
    }
  }

  private static ServiceHarness harness(Mistake mistake) {
    return ServiceHarness.shards("loans", 4, SERVICE, () -> new Loans(mistake));
  }

  private static long totalOf(ServiceState shards) {
    return shards.queryAll(new Total()).stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void messagesAndRepliesTravelOnlyWhenTheTestDeliversThem() {
    ServiceHarness loans = harness(Mistake.NONE);
    loans.call(new Lend("Ann", "Bob", 30));
    loans.call(new Lend("Ann", "closed", 5));
    assertEquals(-35, totalOf(loans));

    assertTrue(loans.deliverNext());
    assertEquals(30, loans.query(new Balance("Bob")));
    assertEquals(3, loans.deliver());
    assertEquals(-30, loans.query(new Balance("Ann")));
    assertFalse(loans.deliverNext());
    assertThrows(RefusedException.class, () -> loans.call(new Credit("closed", "Ann", 1)));
    assertThrows(IllegalArgumentException.class, () -> loans.query(new Total()));
  }

  @Test
  void eachTimerFiresAtItsOwnTime() {
    ServiceHarness loans = harness(Mistake.NONE);
    Instant start = loans.now();
    loans.call(new Remind("Ann", Duration.ofHours(1)));
    loans.call(new Remind("Bob", Duration.ofDays(2)));

    loans.advance(Duration.ofDays(2).minusMillis(1));
    assertEquals(Optional.of(start.plusSeconds(3600)), loans.query(new Reminded("Ann")));
    assertEquals(Optional.empty(), loans.query(new Reminded("Bob")));
    loans.advance(Duration.ofMillis(1));
    assertEquals(Optional.of(loans.now()), loans.query(new Reminded("Bob")));
  }

  @Test
  void aMessageReachesAFurtherServiceOrGetsNoGroup() {
    ServiceHarness bank = ServiceHarness.group("bank", Accounts.SERVICE, () -> new Accounts("far"));
    bank.call(new Accounts.Open("Ann", 10));
    bank.call(new Accounts.Transfer("Ann", "Bob", 1));
    var _ = bank.deliver();
    ServiceHarness far = bank.addShards("far", 3, Accounts.SERVICE, () -> new Accounts(""));
    far.call(new Accounts.Open("Bob", 0));
    bank.call(new Accounts.Transfer("Ann", "Bob", 2));
    var _ = bank.deliver();

    assertEquals(2, far.query(new Accounts.Balance("Bob")));
    assertEquals(10 - 2, bank.query(new Accounts.Balance("Ann")));
    assertEquals("done 2", bank.query(new Accounts.Notes("Ann")).getLast());
  }

  @Test
  void aMessageOrTimerThatUsesAnotherKeyFailsTheTest() {
    ServiceHarness loans = harness(Mistake.OTHER_KEY);
    loans.call(new Lend("Ann", "Bob", 30));
    loans.call(new Remind("Ann", Duration.ofHours(1)));

    for (Runnable step :
        List.<Runnable>of(loans::deliver, () -> loans.advance(Duration.ofDays(1)))) {
      String message = assertThrows(AssertionError.class, step::run).getMessage();
      assertTrue(message.startsWith(RefusedException.WRONG_KEY), message);
    }
  }

  private static String account(RandomGenerator random) {
    return random.nextInt(5) == 0 ? "closed" : "account " + random.nextInt(6);
  }

  private static SimulationOptions.Builder simulation(Mistake mistake) {
    return SimulationOptions.builder(
            () -> new Loans(mistake),
            random ->
                SERVICE
                    .codecs()
                    .command(
                        random.nextInt(3) == 0
                            ? new Scribble(account(random), random.nextInt(150))
                            : new Lend(account(random), account(random), 1 + random.nextInt(9))))
        .queries(random -> SERVICE.codecs().query(new EvenNotes(account(random))))
        .shards("loans", 3)
        .invariant(
            SERVICE,
            shards -> {
              assertEquals(0, totalOf(shards));
              assertTrue(shards.query(new Balance("closed")) <= 0);
            });
  }

  @Test
  @Tag("extended")
  void requestsReachTheirShardsAndTheInvariantHoldsUnderFaults() {
    for (long seed = 1; seed <= 2; seed++) {
      SimulationReport report =
          Simulation.run(seed, simulation(Mistake.NONE).operations(100).build());

      assertTrue(report.messages() > 0 && report.queries() > 0 && report.wakeUps() > 0);
    }
  }

  @Test
  @Tag("extended")
  void aLostRefundBreaksTheInvariant() {
    SimulationOptions options =
        simulation(Mistake.NO_REFUND)
            .operations(15)
            .faults(0)
            .duration(Duration.ofSeconds(2))
            .build();

    String message =
        assertThrows(SimulationFailure.class, () -> Simulation.run(1, options)).getMessage();
    assertTrue(message.startsWith("Seed 1: the invariant does not hold"), message);
  }
}

package io.github.skywalker.machine.tables;

import static io.github.skywalker.machine.tables.Banks.ACCOUNTS;
import static io.github.skywalker.machine.tables.Banks.SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.records.StoredAs;
import io.github.skywalker.api.typed.TypedMachine;
import io.github.skywalker.machine.tables.Banks.Account;
import io.github.skywalker.machine.tables.Banks.AccountKey;
import io.github.skywalker.machine.tables.Banks.Balance;
import io.github.skywalker.machine.tables.Banks.Bank;
import io.github.skywalker.machine.tables.Banks.Deposit;
import io.github.skywalker.machine.tables.Banks.Kind;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release with a forbidden change stops its rollout at the first node, and loses nothing. */
@VirtualTime
final class UnfitReleaseTest {
  @TempDir Path directory;

  private final AtomicInteger calls = new AtomicInteger();

  @SuppressWarnings("TypeParameterUnusedInFormals") // It never returns.
  private <T> T called() {
    calls.incrementAndGet();
    throw new IllegalStateException("The release has executed a command");
  }

  private <K, V> Supplier<StateMachine> withTable(String name, Class<K> key, Class<V> row) {
    return () ->
        new Bank(SERVICE)
            .keeping(TableHistory.ofTable(name, key, row), _ -> called(), _ -> called(), _ -> 0)
            .withTimers("later");
  }

  /** A machine with records, but without tables. */
  private final class Typed extends TypedMachine<Command<?>, Query<?>, Result> {
    private final Service service;

    Typed(Class<?>... requests) {
      this(Service.of(requests).withTable("accounts", AccountKey.class, Account.class));
    }

    Typed(Service service) {
      super(service.codecs());
      this.service = service;
    }

    @Override
    public int version() {
      return service.version();
    }

    @Override
    protected Result apply(Command<?> command, Execution execution) {
      return called();
    }

    @Override
    protected Result answer(Query<?> query) {
      return called();
    }
  }

  /** One release for each forbidden change in the manual, by a part of its message. */
  private Map<String, Supplier<StateMachine>> forbiddenChanges() {
    record Swapped(String branch, String owner) {}
    record Longer(String owner, String branch, @Since(1) int part) {}
    record Renamed(long amount, Kind kind) {}
    record Narrow(int balance, Kind kind) {}
    record Unmarked(long balance, Kind kind, String note) {}
    record Dated(long balance, Kind kind, @Since(1) Instant opened) {}
    record Later(long balance, @Since(1) Kind kind) {}
    enum Fewer {
      SAVINGS
    }
    record Saving(long balance, Fewer kind) {}
    record A(String a, long b) implements Command<Long> {}
    @StoredAs("Deposit")
    record Untold(String owner, long amount) implements Command<Void> {}
    record Close(String owner) implements Command<Void> {}

    Map<String, Supplier<StateMachine>> all = new LinkedHashMap<>();
    all.put(
        "branch has changed from String at position 1",
        withTable("accounts", Swapped.class, Account.class));
    all.put("part is new in the key", withTable("accounts", Longer.class, Account.class));
    all.put(
        "balance was removed or renamed", withTable("accounts", AccountKey.class, Renamed.class));
    all.put(
        "balance has changed from long to int",
        withTable("accounts", AccountKey.class, Narrow.class));
    all.put(
        "note is new, and the last release cannot decode it",
        withTable("accounts", AccountKey.class, Unmarked.class));
    all.put(
        "opened is new, and its type has no empty value",
        withTable("accounts", AccountKey.class, Dated.class));
    all.put("kind has changed its @Since", withTable("accounts", AccountKey.class, Later.class));
    all.put(
        "CHECKING was removed or renamed", withTable("accounts", AccountKey.class, Saving.class));
    all.put(
        "table \"accounts\" was removed or renamed",
        withTable("balances", AccountKey.class, Account.class));
    all.put(
        "timers \"later\" was removed or renamed",
        () -> new Bank(SERVICE).keeping(ACCOUNTS).withTimers("delayed"));
    all.put(
        "table \"more\" is new",
        () -> Banks.first().with(TableHistory.ofTable("more", Long.class, Long.class)));
    all.put("command Deposit was removed or renamed", () -> new Typed(A.class, Balance.class));
    all.put("result of command Deposit has changed", () -> new Typed(Untold.class, Balance.class));
    all.put("command Close is new", () -> new Typed(Deposit.class, Close.class, Balance.class));
    return all;
  }

  private static void assertStops(
      Banks banks, int place, Supplier<? extends StateMachine> release, String part)
      throws IOException {
    Node node = banks.restart(place, release);
    String message =
        assertThrows(CompletionException.class, () -> node.ready().join()).getMessage();
    assertTrue(message.contains(part), message);
    banks.awaitProblem(place, part);
    assertFalse(node.health().isReady());
  }

  @Test
  void eachForbiddenChangeStopsTheFirstNode() throws IOException {
    try (Banks banks = new Banks(directory, 3, Banks::first)) {
      long balance = 100;
      int tried = 0;
      for (Map.Entry<String, Supplier<StateMachine>> change : forbiddenChanges().entrySet()) {
        assertStops(banks, 0, change.getValue(), change.getKey());
        assertEquals(++balance, banks.deposit("ann", 1));
        if (++tried == 7) { // The later ones meet the description in a checkpoint.
          banks.restart(0, Banks::first).ready().join();
          assertTrue(banks.cluster.node(0).control().local().checkpoint(banks.group).join() > 0);
        }
      }
      assertEquals(0, calls.get());
      banks.restart(0, Banks::first).ready().join();
      assertEquals(balance, balanceOn(banks, 0));
    }
  }

  /** Without them, the next release would write its own rows from the log. */
  private static void takeCheckpoints(Banks banks) {
    for (int place = 0; place < 3; place++) {
      assertEquals(100, balanceOn(banks, place));
      assertTrue(banks.cluster.node(place).control().local().checkpoint(banks.group).join() > 0);
    }
  }

  private static long balanceOn(Banks banks, int place) {
    Balance query = new Balance("ann");
    return SERVICE.resultOf(
        query,
        banks
            .cluster
            .node(place)
            .query(banks.group, SERVICE.codecs().query(query), ReadConsistency.LINEARIZABLE)
            .join());
  }

  @Test
  void theNodeOfAnOnlyReplicaIsUnreadyToo() throws IOException {
    try (Banks banks = new Banks(directory, 1, Banks::first)) {
      int place =
          banks.cluster.placeOf(
              banks.cluster.runningNodes().stream()
                  .filter(node -> node.replica(banks.group).isPresent())
                  .findFirst()
                  .orElseThrow()
                  .self()
                  .nodeId());
      assertStops(
          banks, place, withTable("balances", AccountKey.class, Account.class), "was removed");
      banks.restart(place, Banks::first).ready().join();
      assertEquals(101, banks.deposit("ann", 1));
    }
  }

  @Test
  void theNodeStaysUnreadyAfterTheReplacementOfItsReplicaUntilTheGroupIsDeleted()
      throws IOException {
    try (Banks banks =
        new Banks(
            directory, 3, Banks::first, managed -> managed.replaceAfter(Duration.ofSeconds(5)))) {
      banks.cluster.catalog(0).pauseMoves().join();
      banks.start(3, Banks::first).ready().join();
      assertStops(banks, 0, withTable("balances", AccountKey.class, Account.class), "was removed");
      banks.cluster.catalog(1).resumeMoves().join();
      Wait.seconds(60)
          .until(() ->
              banks
                  .cluster
                  .node(1)
                  .replica(banks.group)
                  .filter(replica -> !replica.membership().contains(banks.cluster.id(0)))
                  .isPresent());
      Wait.seconds(10).throughout(() -> !banks.cluster.node(0).health().isReady());

      banks.cluster.catalog(1).deleteGroup(Banks.NAME).join();
      Wait.seconds(30).until(() -> banks.cluster.node(0).health().isReady());
    }
  }

  @Test
  void codeThatCannotUseAStoredRowStopsTheFirstNode() throws IOException {
    record WithDefault(long balance, Kind kind, @Since(1) String currency) {
      @SuppressWarnings("UnusedMethod") // The codec calls it.
      WithDefault {
        currency = currency.isEmpty() ? "EUR" : currency;
      }
    }
    Supplier<StateMachine> lossy =
        () ->
            new Bank(SERVICE)
                .keeping(
                    ACCOUNTS.rows(
                        1, Long.class, Account::balance, sum -> new Account(sum, Kind.CHECKING)),
                    owner -> new AccountKey(owner, "main"),
                    sum -> sum,
                    sum -> sum)
                .withTimers("later");
    try (Banks banks = new Banks(directory, 3, Banks::first)) {
      takeCheckpoints(banks);
      assertStops(
          banks,
          0,
          withTable("accounts", AccountKey.class, WithDefault.class),
          "constructor of a record changes a stored value");
      for (int place = 0; place < 3; place++) { // An operator ignores the readiness.
        assertStops(banks, place, lossy, "lose a part");
      }
      VirtualBed.pass(Duration.ofSeconds(5));
      assertEquals(0, banks.versionOn(0).groupVersion());
      assertTrue(banks.versionOn(0).obstacle().contains("have not read the stored rows"));

      banks.rollOut(Banks::first);
      assertEquals(101, banks.deposit("ann", 1));
    }
  }

  @Test
  void aReleaseMustKeepItsVersionAndItsConversions() throws IOException {
    try (Banks banks = new Banks(directory, 3, Banks::first)) {
      Supplier<Bank> renamed =
          () -> new Bank(SERVICE).keeping(ACCOUNTS.renamed(1, "balances")).withTimers("later");
      banks.rollOut(renamed);
      Wait.seconds(30).until(() -> banks.versionOn(0).groupVersion() == 1);

      assertStops(
          banks,
          0,
          () -> new Bank(SERVICE.withVersion(1)).keeping(ACCOUNTS).withTimers("later"),
          "Keep that declaration");
      var _ = banks.restart(0, Banks::first);
      banks.awaitProblem(0, "is too old");
      assertFalse(banks.cluster.node(0).health().isReady());
      banks.restart(0, renamed).ready().join();
      assertEquals(100, balanceOn(banks, 0));
    }
  }

  @Test
  void aGroupWithoutADescriptionTakesOneWhenAllReplicasAgree() throws IOException {
    Supplier<StateMachine> withoutTimers = () -> new Bank(SERVICE).keeping(ACCOUNTS);
    try (Banks banks = new Banks(directory, 3, () -> Banks.withoutTypes(Banks.first()))) {
      banks.restart(0, withoutTimers).ready().join();
      banks.restart(1, Banks::first).ready().join();
      banks.restart(2, Banks::first).ready().join();
      VirtualBed.pass(Duration.ofSeconds(5));
      banks.restart(0, withoutTimers).ready().join();

      banks.restart(0, Banks::first).ready().join();
      Wait.seconds(30)
          .until(() ->
              banks.cluster.node(0).replica(banks.group).orElseThrow().report().checkpointInstance()
                  > 0);
      assertStops(banks, 0, withTable("balances", AccountKey.class, Account.class), "was removed");
      assertEquals(0, calls.get(), "The commands before the description were not executed again");
    }
  }

  @Test
  void aGroupWhoseRowsDoNotDecodeTakesNoDescription() throws IOException {
    record Renamed(long amount, Kind kind) {}
    try (Banks banks = new Banks(directory, 3, () -> Banks.withoutTypes(Banks.first()))) {
      takeCheckpoints(banks);
      banks.rollOut(withTable("accounts", AccountKey.class, Renamed.class));
      Wait.seconds(30)
          .until(() ->
              banks
                  .cluster
                  .node(0)
                  .health()
                  .warnings()
                  .toString()
                  .contains("stores no description of its types"));

      banks.rollOut(Banks::first);
      assertEquals(101, banks.deposit("ann", 1));
    }
  }
}

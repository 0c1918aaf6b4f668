package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.client.Client;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The clients of the ledger beside those of the history. They begin while the tenants have version
 * 0. Those that need events wait for {@link #useNewVersion}.
 *
 * <p>The clients check these statements:
 *
 * <ul>
 *   <li>Each tenant has 1,000 accounts for deposits and transfers, and 12,000 after the rollout.
 *       Each reply and each final balance equals the books of the {@link Teller}. A command without
 *       a reply takes effect once and completely, or not at all.
 *   <li>Transfers between tenants are refused while a server has the old release. After the last
 *       upgrade, all tenants rise by themselves, and accept them.
 *   <li>Each tenant transfers money to the next one. A quarter of these {@link Transfers} name a
 *       missing account or tenant, and are refunded. During the faults, the target has at least the
 *       confirmed amounts, and at most the sent ones. In the end, no transfer is on its way, and
 *       the sum is exact.
 *   <li>In each of the last three {@link LedgerBackups}, all transfers end with the same sum.
 *   <li>The events of the 12,000 accounts equal the changes in the books since the rise.
 *   <li>Some {@link Visitors} close before their result. No two get the same balance. Each balance
 *       counts at least the confirmed deposits, and at most also those with an unknown outcome.
 *   <li>One {@link NamedConsumer} follows one tenant, and another one follows all. Each continues
 *       between its last confirmed commit and its last attempt, and gets the same events as before.
 *       In the end, the tenants have stored their newest positions for both.
 * </ul>
 */
public final class LedgerWork implements Background {
  private final LedgerService ledger;
  private final RunSettings settings;
  private final Results results;
  private final List<String> tenants;
  private final List<Teller> tellers = new ArrayList<>();
  private final List<Transfers> transfers = new ArrayList<>();
  private final List<Visitors> visitors = new ArrayList<>();
  private final List<NamedConsumer> consumers;
  private final LedgerBackups backups;
  private final CountDownLatch hasFeeds = new CountDownLatch(1);
  private @Nullable EventCheck subscriber;

  LedgerWork(LedgerService ledger, RunSettings settings, Results results) {
    this.ledger = ledger;
    this.settings = settings;
    this.results = results;
    this.tenants = IntStream.range(0, settings.groups()).mapToObj(LedgerService::name).toList();
    for (int group = 0; group < tenants.size(); group++) {
      String next = tenants.get((group + 1) % tenants.size());
      long seed = settings.seed() + group;
      transfers.add(new Transfers(tenants.get(group), next, ledger.releases(), seed));
      visitors.add(new Visitors(tenants.get(group), seed));
    }
    String first = LedgerService.name(0);
    this.consumers =
        List.of(
            new NamedConsumer(
                "search",
                tenants,
                feeds -> feeds.type("ledger"),
                ledger::newClient,
                settings.seed()),
            new NamedConsumer(
                "audit",
                List.of(first),
                feeds -> feeds.group(first),
                ledger::newClient,
                settings.seed() + 1));
    this.backups = ledger.backups(transfers, results);
  }

  private Client client() {
    return ledger.client(0);
  }

  @Override
  public void prepare() throws IOException, InterruptedException {
    ledger.createTenants();
    for (int group = 0; group < tenants.size(); group++) {
      Teller teller =
          new Teller(ledger.tenant(group, group), ledger.releases(), settings.seed() + group);
      teller.openAccounts(Teller.FIRST_ACCOUNTS);
      tellers.add(teller);
    }
    for (Transfers pair : transfers) {
      Retry.untilDone("fund the transfers", () -> pair.openAccounts(client()));
    }
    for (Visitors each : visitors) {
      Retry.untilDone("open the account of the visitors", () -> each.openAccount(client()));
    }
    ledger.takeCheckpoints();
  }

  /** Waits until the tenants have risen, and begins to use the features of version 1. */
  public void useNewVersion() throws IOException, InterruptedException {
    ledger.awaitNewVersion();
    subscriber = new EventCheck(client().feeds(), tenants);
    for (NamedConsumer consumer : consumers) {
      Retry.untilDone("add a consumer", () -> consumer.register(client().feeds()));
    }
    hasFeeds.countDown();
    for (Teller teller : tellers) {
      teller.openAccounts(Teller.ACCOUNTS);
    }
    ledger.takeCheckpoints();
  }

  @Override
  public List<Activity> activities() {
    List<Activity> all = new ArrayList<>(List.of(backups));
    tellers.forEach(teller -> all.add(teller::serve));
    transfers.forEach(pair -> all.add(() -> pair.send(client())));
    visitors.forEach(each -> all.add(() -> each.visit(ledger::newClient)));
    for (NamedConsumer consumer : consumers) {
      all.add(() -> {
        hasFeeds.await();
        consumer.run();
      });
    }
    return all;
  }

  @Override
  public void check() throws IOException, InterruptedException {
    for (Teller teller : tellers) {
      Retry.untilDone("read all balances", teller::audit);
    }
    results.note(
        tellers.stream().mapToInt(Teller::checkedReplies).sum()
            + " replies and "
            + tellers.size() * Teller.ACCOUNTS
            + " final balances checked");
    for (Transfers pair : transfers) {
      // At least 1: the sum would also be right if all transfers were refunded.
      pair.audit("the cluster", client(), Math.max(1, pair.received()));
    }
    results.note(
        "%d transfers between tenants, and %d refused before the rollout had ended"
            .formatted(
                transfers.stream().mapToInt(Transfers::accepted).sum(),
                transfers.stream().mapToInt(Transfers::tooEarly).sum()));
    for (Visitors each : visitors) {
      Retry.untilDone("read the deposits of the visitors", () -> each.audit(client()));
    }
    results.note(visitors.stream().mapToInt(Visitors::clients).sum() + " short-lived clients");
    try (EventCheck events = Objects.requireNonNull(subscriber)) {
      for (int group = 0; group < settings.groups(); group++) {
        events.audit(tenants.get(group), tellers.get(group).changes());
      }
      results.note(events.events() + " events without a gap or a repetition");
    }
    for (NamedConsumer consumer : consumers) {
      consumer.audit();
      results.note(consumer.toString());
    }
    backups.check();
    results.note(backups.toString());
  }
}

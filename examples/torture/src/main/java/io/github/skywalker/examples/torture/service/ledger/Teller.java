package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Makes deposits and transfers among accounts that no other client uses, and compares each reply
 * with its own books. Thread: one at a time; {@link #openAccounts} may run beside {@link #serve}.
 */
final class Teller {
  /** Exceeds the limit of version 0. */
  static final int ACCOUNTS = 12_000;

  /** The accounts that are opened in version 0, and so without events. */
  static final int FIRST_ACCOUNTS = 1000;

  static final String PREFIX = "account-";
  private static final int OPENED_AT_ONCE = 1000;
  private static final int MAX_AMOUNT = 1000;
  private static final int MAX_PAUSE_MILLIS = 40;

  private final Tenant tenant;
  private final Releases releases;
  private final Random random;
  private final SortedMap<String, Long> books = new TreeMap<>();

  /** The new balances of a command whose outcome is unknown, in the order of its reply. */
  private final Map<String, Long> unsettled = new LinkedHashMap<>();

  private final Changes changes = new Changes();

  /** The number of open accounts. */
  private volatile int accounts;

  /** The stage before the last command. */
  private Releases.Stage stage = Releases.Stage.OLD;

  private String lastCredited = PREFIX + 0;
  private int replies;

  Teller(Tenant tenant, Releases releases, long seed) {
    this.releases = releases;
    this.tenant = tenant;
    this.random = new Random(seed);
  }

  /** Opens further accounts, until there are {@code total}. */
  void openAccounts(int total) throws IOException, InterruptedException {
    for (int first = accounts; first < total; first += OPENED_AT_ONCE) {
      List<String> names =
          IntStream.range(first, first + OPENED_AT_ONCE).mapToObj(i -> PREFIX + i).toList();
      Retry.untilDone("open the accounts", () -> tenant.open(names));
      accounts = first + OPENED_AT_ONCE;
    }
  }

  /** Makes one deposit or transfer. Some transfers must be refused. */
  void serve() throws IOException, InterruptedException {
    settle();
    stage = releases.stage();
    String from = lastCredited;
    String to = PREFIX + random.nextInt(accounts);
    long amount = 1L + random.nextInt(MAX_AMOUNT);
    String transfer = "transfer " + from + " " + to + " " + amount;
    lastCredited = to;
    if (from.equals(to) || random.nextBoolean()) {
      unsettled.put(to, balance(to) + amount);
      expect("deposit " + to + " " + amount, lines(unsettled));
    } else if (amount <= balance(from)) {
      unsettled.put(from, balance(from) - amount);
      unsettled.put(to, balance(to) + amount);
      expect(transfer, lines(unsettled));
    } else {
      expect(transfer, Tenant.REFUSED + "the account " + from + " has only " + balance(from));
    }
    Thread.sleep(random.nextInt(MAX_PAUSE_MILLIS));
  }

  private void expect(String command, String expected) throws IOException {
    requireEqual(command, expected, tenant.execute(command));
    book();
    unsettled.clear();
    replies++;
  }

  private void book() {
    books.putAll(unsettled);
    changes.add(lines(unsettled).lines().toList(), stage, releases.stage());
  }

  Changes changes() {
    return changes;
  }

  /** Requires that the unanswered command has taken effect completely and once, or not at all. */
  private void settle() throws IOException {
    if (unsettled.isEmpty()) {
      return;
    }
    tenant.open(List.of(lastCredited)); // Its reply makes the outcome final.
    StringBuilder found = new StringBuilder();
    Map<String, Long> before = new LinkedHashMap<>();
    for (String account : unsettled.keySet()) {
      found.append(tenant.ask(account));
      before.put(account, balance(account));
    }
    if (!lines(before).contentEquals(found)) {
      requireEqual("an unanswered command", lines(unsettled), found.toString());
      book();
    }
    unsettled.clear();
  }

  /** Compares all balances with the books. */
  void audit() throws IOException {
    settle();
    IntStream.range(0, accounts).forEach(i -> books.putIfAbsent(PREFIX + i, 0L));
    Map<String, Long> found = new TreeMap<>();
    for (SortedMap<String, Long> page = tenant.page(PREFIX, PREFIX);
        !page.isEmpty();
        page = tenant.page(PREFIX, page.lastKey())) {
      found.putAll(page);
    }
    books.forEach((account, balance) ->
        requireEqual(account, balance.toString(), String.valueOf(found.remove(account))));
    requireEqual("further accounts", "", lines(found));
  }

  int checkedReplies() {
    return replies;
  }

  private long balance(String account) {
    return books.getOrDefault(account, 0L);
  }

  private static String lines(Map<String, Long> balances) {
    StringBuilder lines = new StringBuilder();
    balances.forEach((account, balance) -> lines.append(account + " " + balance + "\n"));
    return lines.toString();
  }

  private void requireEqual(String subject, String expected, String found) {
    if (!expected.equals(found)) {
      throw new BrokenCluster(
          tenant.group().name()
              + ", "
              + subject
              + ": expected "
              + expected.lines().toList()
              + "; got "
              + found.lines().toList());
    }
  }
}

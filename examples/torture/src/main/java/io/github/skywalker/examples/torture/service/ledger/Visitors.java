package io.github.skywalker.examples.torture.service.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Short-lived clients. Each opens a session with a tenant, deposits 1 in a common account, and
 * closes. So the balance counts the executed deposits. Thread: one at a time.
 */
final class Visitors {
  private static final String ACCOUNT = "visitors";
  private static final byte[] DEPOSIT = ("deposit " + ACCOUNT + " 1").getBytes(UTF_8);
  private static final int AT_ONCE = 4;
  private static final int MAX_PAUSE_MILLIS = 400;

  private final String tenant;
  private final Random random;

  /** The balances in the replies. */
  private final Set<Long> replies = new HashSet<>();

  /** The number of deposits that the tenant has confirmed. */
  private int applied;

  /** The number of deposits without a reply that may have taken effect. */
  private int unknown;

  private int clients;

  Visitors(String tenant, long seed) {
    this.tenant = tenant;
    this.random = new Random(seed);
  }

  void openAccount(Client client) throws IOException {
    new Tenant(client.group(tenant)).open(List.of(ACCOUNT));
  }

  /** Runs a few clients at the same time. One of them may close before it has its result. */
  void visit(ClientStarter starter) throws IOException, InterruptedException {
    Thread.sleep(random.nextInt(MAX_PAUSE_MILLIS));
    List<Client> present = new ArrayList<>();
    try {
      for (int i = 0; i < AT_ONCE; i++) {
        present.add(starter.start());
        clients++;
      }
      // The query makes a client find the master, so that the sessions open close together.
      for (Client client : present) {
        requirePossible("a query", balance(client), applied);
      }
      List<CompletableFuture<ProposeResult>> results =
          present.stream().map(client -> client.group(tenant).propose(DEPOSIT)).toList();
      if (random.nextBoolean()) {
        present.get(0).close();
      }
      record(results.stream().map(CompletableFuture::join).toList());
    } finally {
      present.forEach(Client::close);
    }
  }

  /** Checks the results of deposits that were made at the same time. */
  void record(List<ProposeResult> results) {
    long before = applied;
    List<Long> balances = new ArrayList<>();
    for (ProposeResult result : results) {
      if (result.output() instanceof byte[] output) {
        String reply = new String(output, UTF_8);
        if (Tenant.isAccepted(reply, Tenant.DISKS_ARE_FULL)) {
          balances.add(parse(reply));
        }
      } else if (result.fate() != Status.Fate.NEVER) {
        unknown++;
      }
    }
    applied += balances.size();
    balances.forEach(balance -> recordReply(balance, before));
  }

  private void recordReply(long balance, long appliedBefore) {
    requirePossible("a reply", balance, appliedBefore + 1);
    if (!replies.add(balance)) {
      throw new BrokenCluster(tenant + ": two visitors have got the balance " + balance);
    }
  }

  /** Requires that each deposit has taken effect as its fate says, and at most once. */
  void audit(Client client) throws IOException {
    requirePossible("the final query", balance(client), applied);
    if (applied == 0) {
      throw new BrokenCluster(tenant + ": none of " + clients + " visitors has made a deposit");
    }
  }

  private long balance(Client client) throws IOException {
    return parse(new Tenant(client.group(tenant)).ask(ACCOUNT));
  }

  private long parse(String line) {
    if (!line.startsWith(ACCOUNT + " ")) {
      throw new BrokenCluster(tenant + " has answered a visitor: " + line);
    }
    return Long.parseLong(line.substring(ACCOUNT.length()).strip());
  }

  private void requirePossible(String source, long balance, long least) {
    if (balance < least || balance > applied + unknown) {
      throw new BrokenCluster(
          "%s: the visitors have deposited %d to %d, but %s has %d"
              .formatted(tenant, least, applied + unknown, source, balance));
    }
  }

  int clients() {
    return clients;
  }
}

package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.client.Client;
import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.service.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The transfers from an account of one tenant to an account of another one. No other client uses
 * these two accounts, so their balances and the transfers on their way have a constant sum. Thread:
 * one at a time; {@link #received} any.
 */
final class Transfers {
  /** The highest balance, so that a repeated deposit is refused, and a refund barely fits. */
  private static final long MONEY = 999_999_999_999_999_999L;

  private static final int MAX_AMOUNT = 1000;
  private static final int MAX_AT_ONCE = 8;
  private static final int MAX_PAUSE_MILLIS = 60;

  private final String source;
  private final String target;
  private final String from;
  private final String to;
  private final Releases releases;
  private final Random random;
  private volatile long received;
  private int accepted;
  private int tooEarly;

  /** A balance, and the sum of its transfers without a reply. */
  private record Account(long balance, long outgoing) {}

  Transfers(String source, String target, Releases releases, long seed) {
    this.releases = releases;
    this.source = source;
    this.target = target;
    this.from = "wire-to-" + target;
    this.to = "wire-from-" + source;
    this.random = new Random(seed);
  }

  void openAccounts(Client client) throws IOException {
    new Tenant(client.group(target)).open(List.of(to));
    Tenant tenant = new Tenant(client.group(source));
    tenant.open(List.of(from));
    var _ = Tenant.isAccepted(tenant.execute("deposit " + from + " " + MONEY), "would exceed");
  }

  /** Makes some transfers, of which a quarter must be refunded, and checks the sum. */
  void send(Client client) throws IOException, InterruptedException {
    List<String> commands = new ArrayList<>();
    for (int left = random.nextInt(MAX_AT_ONCE); left >= 0; left--) {
      String account =
          switch (random.nextInt(8)) {
            case 0 -> "nobody/" + to;
            case 1 -> target + "/nobody";
            default -> target + "/" + to;
          };
      commands.add("transfer " + from + " " + account + " " + (1 + random.nextInt(MAX_AMOUNT)));
    }
    Releases.Stage before = releases.stage();
    for (String reply : new Tenant(client.group(source)).executeAll(commands)) {
      count(reply, before);
    }
    Thread.sleep(random.nextInt(MAX_PAUSE_MILLIS));
    received = checkSum("the cluster", client, received);
  }

  /** Version 0 takes the target for the name of an account, and refuses it. */
  void count(String reply, Releases.Stage before) {
    if (before != Releases.Stage.NEW
        && reply.startsWith(Tenant.REFUSED + "the name of an account")) {
      tooEarly++;
    } else if (releases.stage() == Releases.Stage.OLD) {
      throw new BrokenCluster(
          source + " has used version 1 while a node has the old release: " + reply);
    } else if (Tenant.isAccepted(reply, "too many transfers")) {
      accepted++;
    }
  }

  /**
   * Two groups cannot be read at one moment, so the source is read before and after the target. The
   * target must have all that was confirmed before, and at most all that has left afterwards.
   * Without outgoing transfers, both bounds are equal.
   *
   * @param earlier an earlier balance of the target
   * @return the balance of the target
   */
  private long checkSum(String cluster, Client client, long earlier) throws IOException {
    Account before = read(client, source, from);
    long found = read(client, target, to).balance();
    Account after = read(client, source, from);
    long least = Math.max(earlier, MONEY - before.balance() - before.outgoing());
    long most = MONEY - after.balance();
    if (found < least || found > most) {
      throw new BrokenCluster(
          "the sum has changed in %s: %s should have %d to %d from %s; got %d"
              .formatted(cluster, target, least, most, source, found));
    }
    return found;
  }

  /** Waits until each transfer has arrived or is refunded, and requires the exact sum. */
  void audit(String cluster, Client client, long earlier) throws IOException, InterruptedException {
    Retry.untilDone(
        "end the transfers in " + cluster,
        () -> {
          long outgoing = read(client, source, from).outgoing();
          var _ = checkSum(cluster, client, earlier);
          if (outgoing != 0) {
            throw new IOException(outgoing + " are on their way from " + source + " to " + target);
          }
        });
  }

  private static Account read(Client client, String tenant, String account) throws IOException {
    String answer = new Tenant(client.group(tenant)).ask(account);
    if (answer.startsWith(Tenant.REFUSED)) {
      throw new BrokenCluster(tenant + " has answered: " + answer);
    }
    String[] words = answer.strip().split(" ", 4);
    return new Account(Long.parseLong(words[1]), words.length > 2 ? Long.parseLong(words[3]) : 0);
  }

  /** Returns the balance of the target that was read last. */
  long received() {
    return received;
  }

  int tooEarly() {
    return tooEarly;
  }

  int accepted() {
    return accepted;
  }
}

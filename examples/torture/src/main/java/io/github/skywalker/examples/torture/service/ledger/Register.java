package io.github.skywalker.examples.torture.service.ledger;

import io.github.skywalker.examples.torture.cluster.BrokenCluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A key of the history, made of accounts. Each written word has an account, and the account of the
 * present value holds all money of the key. So a transfer is a compare-and-set. Thread: any.
 */
final class Register {
  /** The highest balance, so that a repeated deposit is refused. */
  private static final long MONEY = 999_999_999_999_999_999L;

  private static final NodeAnswer DONE = new NodeAnswer(Step.Type.OK, "");

  private final String prefix;
  private final Tenant founder;

  /** The value that each account stands for. It is set before a transfer to the account. */
  private final Map<String, String> values = new ConcurrentHashMap<>();

  /** Guarded by {@code this}. */
  private boolean isFunded;

  /** Creates a key without a value. All attempts at its first deposit use {@code founder}. */
  Register(String key, Tenant founder) {
    this.prefix = key + ".";
    this.founder = founder;
    values.put(accountOf(""), "");
  }

  private String accountOf(String value) {
    return prefix + "_" + value.substring(value.lastIndexOf(' ') + 1);
  }

  /** See {@link Connection#execute}. */
  NodeAnswer execute(Tenant tenant, Command command) throws IOException {
    fund();
    if (command.kind() == OperationKind.READ) {
      return new NodeAnswer(Step.Type.OK, read(tenant));
    }
    tenant.open(List.of(accountOf(command.value())));
    if (command.kind() == OperationKind.CAS) {
      return replace(tenant, command.expected(), command.value())
          ? DONE
          : new NodeAnswer(Step.Type.MISMATCH, "");
    }
    while (!Thread.currentThread().isInterrupted()) {
      String present = read(tenant);
      String next =
          command.kind() == OperationKind.APPEND
              ? (present + " " + command.value()).strip()
              : command.value();
      if (next.equals(present) || replace(tenant, present, next)) {
        return DONE;
      }
    }
    return new NodeAnswer(Step.Type.FAIL, "the client has stopped");
  }

  private synchronized void fund() throws IOException {
    if (!isFunded) {
      founder.open(List.of(accountOf("")));
      var _ =
          Tenant.isAccepted(
              founder.execute("deposit " + accountOf("") + " " + MONEY), "would exceed");
      isFunded = true;
    }
  }

  private String read(Tenant tenant) throws IOException {
    SortedMap<String, Long> holders = tenant.page(prefix, prefix);
    holders.values().removeIf(balance -> balance == 0);
    String value = holders.size() == 1 ? values.get(holders.firstKey()) : null;
    if (value == null || !holders.containsValue(MONEY)) {
      throw new BrokenCluster(
          "one account of " + prefix + "* should hold " + MONEY + "; got " + holders);
    }
    return value;
  }

  private boolean replace(Tenant tenant, String expected, String next) throws IOException {
    values.put(accountOf(next), next);
    String transfer = "transfer " + accountOf(expected) + " " + accountOf(next) + " " + MONEY;
    return Tenant.isAccepted(tenant.execute(transfer), "has only 0");
  }
}

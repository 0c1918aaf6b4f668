package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.MachineVersion;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceGroup;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/** A managed cluster in virtual time with one group of accounts, whose nodes run any releases. */
final class Banks implements AutoCloseable {
  static final String NAME = "bank";

  record Deposit(String owner, long amount) implements Command<Long> {}

  record Balance(String owner) implements Query<Long> {}

  static final Service SERVICE = Service.of(Deposit.class, Balance.class);

  enum Kind {
    CHECKING,
    SAVINGS
  }

  record AccountKey(String owner, String branch) {}

  record Account(long balance, Kind kind) {}

  static final TableHistory<AccountKey, Account> ACCOUNTS =
      TableHistory.ofTable("accounts", AccountKey.class, Account.class);

  /** The functions fit any types. A release that must not execute may leave them out. */
  static class Bank extends TableMachine {
    Bank(Service service) {
      super(service);
    }

    <K, V> Bank keeping(
        TableHistory<K, V> history,
        Function<String, K> keyOf,
        LongFunction<V> rowOf,
        ToLongFunction<V> balanceOf) {
      Table<K, V> accounts = table(history);
      ToLongFunction<String> balance =
          owner -> accounts.get(keyOf.apply(owner)).map(balanceOf::applyAsLong).orElse(0L);
      onCommand(
          Deposit.class,
          deposit -> {
            long sum = balance.applyAsLong(deposit.owner) + deposit.amount;
            accounts.put(keyOf.apply(deposit.owner), rowOf.apply(sum));
            return sum;
          });
      onQuery(Balance.class, query -> balance.applyAsLong(query.owner));
      return this;
    }

    Bank keeping(TableHistory<AccountKey, Account> history) {
      return keeping(
          history,
          owner -> new AccountKey(owner, "main"),
          sum -> new Account(sum, Kind.SAVINGS),
          Account::balance);
    }

    Bank with(TableHistory<?, ?> other) {
      var _ = table(other);
      return this;
    }

    Bank withTimers(String name) {
      var _ = timers(name, String.class, _ -> {});
      return this;
    }
  }

  static Bank first() {
    return new Bank(SERVICE).keeping(ACCOUNTS).withTimers("later");
  }

  /** Like a machine of 0.8.0, the result does not tell its types. */
  static StateMachine withoutTypes(StateMachine machine) {
    return (StateMachine)
        Proxy.newProxyInstance(
            Banks.class.getClassLoader(),
            new Class<?>[] {QueryMachine.class},
            (_, method, arguments) -> {
              try {
                return method.getName().equals("machineTypes")
                    ? Optional.empty()
                    : method.invoke(machine, arguments);
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              }
            });
  }

  final ManagedCluster cluster;
  final ServiceGroup bank;
  final int group;
  private final VirtualClient client;
  private final UnaryOperator<ManagedOptions.Builder> options;

  Banks(Path directory, int replicas, Supplier<? extends StateMachine> release) throws IOException {
    this(directory, replicas, release, managed -> managed);
  }

  Banks(
      Path directory,
      int replicas,
      Supplier<? extends StateMachine> release,
      UnaryOperator<ManagedOptions.Builder> options)
      throws IOException {
    this.options = options;
    cluster = new ManagedCluster(directory, 4);
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(200));
    for (int place = 0; place < 3; place++) {
      var _ = start(place, release);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    group = cluster.node(0).group(NAME).create(NAME, replicas).join();
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    bank = SERVICE.on(client.handle(NAME));
    assertEquals(100, deposit("ann", 100));
  }

  Node start(int place, Supplier<? extends StateMachine> release) throws IOException {
    cluster.managedOptions =
        managed -> options.apply(managed).groupType(NAME, type -> type.machine(release::get));
    return cluster.start(place);
  }

  Node restart(int place, Supplier<? extends StateMachine> release) throws IOException {
    cluster.stop(place);
    return start(place, release);
  }

  void rollOut(Supplier<? extends StateMachine> release) throws IOException {
    for (int place = 0; place < 3; place++) {
      restart(place, release).ready().join();
    }
  }

  long deposit(String owner, long amount) {
    return bank.call(new Deposit(owner, amount)).join();
  }

  MachineVersion versionOn(int place) {
    return cluster.node(place).control().versions(group).getFirst();
  }

  void awaitProblem(int place, String part) {
    var _ =
        Wait.seconds(30)
            .until(
                () -> cluster.node(place).health().problems().toString().replace("\\", ""),
                all -> all.contains(part));
  }

  @Override
  public void close() {
    client.close();
    cluster.close();
  }
}

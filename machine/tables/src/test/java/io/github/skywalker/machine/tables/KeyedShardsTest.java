package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.Accounts.Balance;
import io.github.skywalker.machine.tables.Accounts.NoAccount;
import io.github.skywalker.machine.tables.Accounts.Notes;
import io.github.skywalker.machine.tables.Accounts.Open;
import io.github.skywalker.machine.tables.Accounts.Total;
import io.github.skywalker.machine.tables.Accounts.Transfer;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.backup.ManagedCalls;
import io.github.skywalker.paxos.backup.ManagedRestore;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services with keys on three nodes, with a policy that has the default for messages. */
@VirtualTime
final class KeyedShardsTest {
  private static final String FROM = "a";
  private static final String NEAR = keyWhere(true);
  private static final String FAR = keyWhere(false);

  @TempDir Path directory;
  private ManagedCluster cluster;
  private VirtualClient client;
  private ServiceShards accounts;
  private IntFunction<GroupType> type = _ -> options -> options.machine(() -> new Accounts(""));
  private boolean allowsAllMessages;

  private static String keyWhere(boolean isInSameShard) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(key -> Shard.of("s", 2, key).equals(Shard.of("s", 2, FROM)) == isInSameShard)
        .findFirst()
        .orElseThrow();
  }

  private void found() throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.nodeOptions = node -> node.heartbeatPeriod(Duration.ofMillis(200));
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    cluster.runningNodes().forEach(node -> node.ready().join());
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
    accounts = create("accounts", "accounts", 2);
    accounts.call(new Open(FROM, 1_000)).join();
  }

  private void start(int place) throws IOException {
    ClientPolicy allClients = (_, _, _) -> true;
    cluster.managedOptions =
        managed ->
            managed
                .clientPolicy(allClients.withMessages((_, _) -> allowsAllMessages))
                .groupType("accounts", type.apply(place))
                .groupType("other", options -> options.machine(() -> new Accounts("")));
    cluster.start(place);
  }

  private ServiceShards create(String name, String ofType, int count) {
    cluster.node(0).shards(name).create(ofType, count, 3).join();
    return Accounts.SERVICE.on(client.shards(name));
  }

  @AfterEach
  void close() {
    client.close();
    cluster.close();
  }

  private List<String> awaitNotes(String account, int count) {
    VirtualBed.current()
        .poll(
            Duration.ofSeconds(60),
            Duration.ofMillis(50),
            () -> accounts.query(new Notes(account)).join().size() >= count);
    return accounts.query(new Notes(account)).join();
  }

  /** Returns the note of the reply. */
  private String transfer(String to) {
    int before = accounts.query(new Notes(FROM)).join().size();
    accounts.call(new Transfer(FROM, to, 10)).join();
    return awaitNotes(FROM, before + 1).getLast();
  }

  private static RefusedException refusalOf(CompletableFuture<?> call) {
    return assertInstanceOf(
        RefusedException.class, assertThrows(CompletionException.class, call::join).getCause());
  }

  private void assertWrongShardRefuses() {
    String text = refusalOf(accounts.of(FAR).call(new Open(FROM, 1))).getMessage();
    assertTrue(text.startsWith(RefusedException.WRONG_KEY), text);
  }

  @Test
  void aTransferAndItsRefundAreTheSameWithinAShardAndBetweenTwo() throws IOException {
    found();
    for (String to : List.of(NEAR, FAR)) {
      assertEquals(new NoAccount(to).toString(), transfer(to));
      assertEquals(
          Optional.of(new NoAccount(to)),
          refusalOf(accounts.call(new Transfer(to, FROM, 1))).reason(NoAccount.class));
      accounts.call(new Open(to, 5)).join();
      assertEquals("done 15", transfer(to));
      assertEquals(List.of("got 10"), accounts.query(new Notes(to)).join());
    }

    assertEquals(980, accounts.query(new Balance(FROM)).join());
    assertWrongShardRefuses();
    assertThrows(IllegalArgumentException.class, () -> accounts.query(new Total()));
  }

  @Test
  @Tag("extended")
  void messagesFindOtherShardsWhateverTheirNumberIs() throws IOException {
    type = _ -> options -> options.machine(() -> new Accounts("savings"));
    found();
    assertEquals("\"savings\" does not exist", transfer(FAR));

    for (int count : new int[] {2, 3, 12, 2}) {
      create("savings", "other", count);
      if (!allowsAllMessages) {
        assertTrue(transfer(FAR).contains("policy"));
        allowsAllMessages = true;
      }
      Accounts.SERVICE
          .on(client.handle(Shard.of("savings", count, FAR).group()))
          .call(new Open(FAR, count))
          .join();
      assertEquals("done " + (count + 10), transfer(FAR));
      cluster.node(0).control().catalog().deleteShards("savings").join();
    }
    GroupHandle single = cluster.node(0).group("savings");
    single.create("other", 3).join();
    Accounts.SERVICE.on(single).call(new Open(FAR, 0)).join();

    assertEquals("done 10", transfer(FAR));
    assertEquals(950, accounts.query(new Balance(FROM)).join());
  }

  @Test
  @Tag("extended")
  void messagesKeepTheirOrderThroughRestartsFromCheckpointsOnBothStores() throws IOException {
    try (RocksEngine engine = RocksEngine.builder().build()) {
      type =
          place ->
              place == 0
                  ? RocksGroupType.of(
                      engine,
                      directory.resolve("rocks"),
                      database -> new RocksTableMachine(database, () -> new Accounts("")),
                      options -> options.checkpointInstances(10))
                  : options -> options.machine(() -> new Accounts("")).checkpointInstances(10);
      found();
      accounts.call(new Open(FAR, 0)).join();
      List<String> expected = new ArrayList<>();
      for (int restart = 0; restart < 6; restart++) {
        for (int i = 0; i < 15; i++) {
          expected.add("got " + (expected.size() + 1));
          accounts.call(new Transfer(FROM, FAR, expected.size())).join();
          accounts.call(new Transfer(FROM, "nobody" + i, 1)).join();
        }
        cluster.stop(restart % 3);
        start(restart % 3);
        cluster.node(restart % 3).ready().join();
        assertWrongShardRefuses();
      }

      assertEquals(2 * expected.size(), awaitNotes(FROM, 2 * expected.size()).size());
      assertEquals(expected, accounts.query(new Notes(FAR)).join());
      assertEquals(
          1_000, accounts.queryAll(new Total()).join().stream().mapToLong(sum -> sum).sum());
      cluster.close();
    }
  }

  @Test
  @Tag("extended")
  void aBackupDuringTransfersRestoresEachOneOnce() throws IOException {
    found();
    accounts.call(new Open(FAR, 1_000)).join();
    AtomicBoolean isTransferring = new AtomicBoolean(true);
    List<CompletableFuture<Void>> callers =
        List.of(
            transferWhile(isTransferring, FROM, FAR),
            transferWhile(isTransferring, FAR, FROM),
            transferWhile(isTransferring, FAR, "nobody"));
    var _ = awaitNotes(FROM, 20);
    Path backup = directory.resolve("backup");
    var _ = ClusterBackup.of(cluster.node(1)).writeTo(backup);
    isTransferring.set(false);
    callers.forEach(CompletableFuture::join);
    close();

    cluster = new ManagedCluster(directory.resolve("restored"), 1);
    ManagedRestore.Host host = ManagedRestore.Host.parse(cluster.address(0) + "=zone-0");
    ManagedCalls.restoreOf(backup, List.of(host))
        .createNode(host.address(), cluster.dataDirectory(0));
    start(0);
    cluster.node(0).ready().join();
    client = VirtualClient.connect(cluster.address(0));
    accounts = Accounts.SERVICE.on(client.shards("accounts"));
    accounts.call(new Transfer(FROM, FAR, 7)).join();
    VirtualBed.pass(Duration.ofSeconds(5)); // A message that is executed twice needs time too.

    assertEquals(2_000, accounts.queryAll(new Total()).join().stream().mapToLong(sum -> sum).sum());
    assertTrue(accounts.query(new Notes(FAR)).join().contains("got 7"));
  }

  private CompletableFuture<Void> transferWhile(AtomicBoolean isWanted, String from, String to) {
    return isWanted.get()
        ? accounts
            .call(new Transfer(from, to, 1))
            .thenCompose(_ -> transferWhile(isWanted, from, to))
        : CompletableFuture.completedFuture(null);
  }

  private static final class Openings extends TableMachine {
    Openings(Service service) {
      super(service);
      Table<String, Long> balances = table("balances", String.class, Long.class);
      onVoidCommand(
          Open.class,
          open -> {
            if (open.balance() < 0) {
              balances.delete(open.account());
            } else {
              balances.put(open.account(), open.balance());
            }
          });
    }
  }

  @Test
  @Tag("extended")
  void aRunningServiceAddsItsKeyOnceEachRowIsInItsShard() throws IOException {
    Service released = Service.of(Open.class);
    type = _ -> options -> options.machine(() -> new Openings(released));
    found();
    accounts.of(FAR).call(new Open(FROM, 1)).join();

    Service keyed = released.withKey("account", 1);
    CompletionException unfit = assertThrows(CompletionException.class, () -> restart(0, keyed));
    assertTrue(unfit.getMessage().contains("\"balances\" has the key \"a\""), unfit::getMessage);
    restart(0, released);
    accounts.of(FAR).call(new Open(FROM, -1)).join();

    for (int place = 0; place < 3; place++) {
      restart(place, keyed);
      accounts.call(new Open(FAR, place)).join();
    }
    awaitVersion1(FAR);
    assertWrongShardRefuses();
  }

  private void restart(int place, Service release) throws IOException {
    type = _ -> options -> options.machine(() -> new Openings(release));
    cluster.stop(place);
    start(place);
    cluster.node(place).ready().join();
  }

  private void awaitVersion1(String key) {
    VirtualBed.current()
        .poll(
            Duration.ofMinutes(5),
            Duration.ofSeconds(1),
            () -> accounts.of(key).version().join() == 1);
  }
}

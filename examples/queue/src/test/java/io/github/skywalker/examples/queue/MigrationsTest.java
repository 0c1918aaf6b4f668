package io.github.skywalker.examples.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.queue.Jobs.JobKey;
import io.github.skywalker.examples.queue.Jobs.Tally;
import io.github.skywalker.examples.queue.Jobs.Turn;
import io.github.skywalker.examples.queue.LaterJobs.Content;
import io.github.skywalker.examples.queue.Request.Count;
import io.github.skywalker.examples.queue.Request.State;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.machine.tables.TableStateBuilder;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.paxos.backup.GroupImport;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes three processes on RocksDB through the {@link LaterReleases}, under the load of a client of
 * the present release. With {@code -Dlong=true}, they have a million rows.
 */
@Tag("extended")
@Tag("real-time")
final class MigrationsTest {
  private static final int SHARDS = 2;
  private static final int JOBS_OF_A_TENANT = 1000;

  /** Each of their jobs has a row, and either a timer or a second row. */
  private static final int IDLE_TENANTS = Boolean.getBoolean("long") ? 527 : 40;

  private static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");
  private static final Instant FUTURE = Instant.parse("2200-01-01T00:00:00Z");
  private static final String IMPORTED = "imported";

  /** Its further arguments are the version of the machine, and perhaps a state to import. */
  static final class Release {
    public static void main(String[] args) throws Exception {
      int port = Integer.parseInt(args[0]);
      int version = Integer.parseInt(args[2]);
      Path data = Path.of("data-" + port);
      GroupType jobs =
          RocksGroupType.of(
              RocksEngine.builder().libraryDirectory(Path.of("lib")).build(),
              data.resolve("jobs"),
              database -> new RocksTableMachine(database, () -> LaterReleases.withVersion(version)),
              group -> group.digestInstances(10).autoRaiseVersions(false));
      var managed = ManagedOptions.builder().address("127.0.0.1:" + port).join(args[1].split(","));
      Node node = PaxosNode.start(data, managed.groupType("jobs", jobs).maxClients(10).build());
      AdminServer.start(node, AdminOptions.onLoopback(port + 100).withTokenFile(Path.of("token")));
      if (args.length > 3) {
        node.ready().join();
        GroupImport.of(node, Path.of(args[3])).createShards("queues", "jobs", SHARDS, 3);
        Files.createFile(Path.of(IMPORTED));
      }
      Thread.currentThread().join();
    }
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Servers servers;
  private long phaseStart = System.nanoTime();

  @BeforeEach
  void chooseAddresses() throws IOException {
    servers = new Servers(directory);
  }

  @AfterEach
  void killAll() {
    servers.close();
  }

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void noJobOrRowIsLostInThreeReleases() throws Exception {
    Path state = directory.resolve("state");
    writeBacklog(state);
    servers.start(1, Release.class, 1);
    servers.start(2, Release.class, 1);
    servers.start(0, Release.class, 1, state);
    servers.await("the import", () -> Files.exists(directory.resolve(IMPORTED)));
    servers.awaitReady();

    try (Client client = Client.connect(servers.addresses.split(","));
        Workload load = new Workload(Request.SERVICE.on(client.shards("queues")))) {
      ServiceShards later = LaterJobs.SERVICE.on(client.shards("queues"));
      load.awaitProgress();
      report("the import", load);

      rollOut(2, load);
      raise();
      load.awaitProgress();
      assertTrue(receipts(later) > 0);
      awaitConverted();
      report("the raise to version 2", load);

      rollOut(3, load);
      servers.takeCheckpoints();
      raise();
      assertConverting(3);
      servers.kill(0);
      assertEquals(0, receipts(later));
      servers.start(0, Release.class, 3);
      awaitConverted();
      report("the conversion to version 3, with a kill of one node", load);

      rollOut(4, load);
      replace(2, 3, load); // Its database has the writes of the later release.
      replace(2, 4, load);
      report("a step back and forth", load);
      servers.takeCheckpoints();
      raise();
      assertIdleTenantIsIntact(later, IDLE_TENANTS - 1);
      assertConverting(4);
      for (int node = 0; node < 3; node++) {
        servers.kill(node);
      }
      for (int node = 0; node < 3; node++) {
        servers.start(node, Release.class, 4);
      }
      awaitConverted();
      load.awaitProgress();
      report("the conversion to version 4, with a kill of all nodes", load);

      load.finishAndCheck();
      for (int tenant = 0; tenant < IDLE_TENANTS; tenant++) {
        assertIdleTenantIsIntact(later, tenant);
      }
      report("the checks", load);
    }
    servers.assertNoErrorIsLogged();
  }

  private static String idleTenant(int index) {
    return "idle-" + index;
  }

  /** Each tenth job is delayed. The others are ready, in the order of their numbers. */
  private static Content backlogOf(String tenant) {
    Content content = new Content(new HashMap<>(), new HashMap<>(), new ArrayList<>());
    for (int i = 0; i < JOBS_OF_A_TENANT; i++) {
      String id = "job-" + i;
      State state = i % 10 == 0 ? State.DELAYED : State.READY;
      content
          .jobs()
          .put(
              id,
              new LaterJobs.Job(
                  state, PAST.plusMillis(i), i % 3, 3, tenant + id, 0, LaterJobs.DEFAULT_KIND));
      if (state == State.DELAYED) {
        content.timers().put(id, FUTURE.plusSeconds(i));
      } else {
        content.ready().add(id);
      }
    }
    return content;
  }

  private static Map<State, Long> countsOf(Content content) {
    return Map.of(
        State.READY, (long) content.ready().size(), State.DELAYED, (long) content.timers().size());
  }

  private void writeBacklog(Path to) throws IOException {
    Jobs tables = new Jobs();
    try (RocksEngine engine =
            RocksEngine.builder().libraryDirectory(directory.resolve("lib")).build();
        TableStateBuilder state =
            RocksTableMachine.stateBuilder(engine.newShardStates(to, SHARDS))) {
      for (int index = 0; index < IDLE_TENANTS; index++) {
        String tenant = idleTenant(index);
        Content content = backlogOf(tenant);
        TableStateBuilder.Rows rows = state.shardOf(tenant);
        for (Map.Entry<String, LaterJobs.Job> each : content.jobs().entrySet()) {
          LaterJobs.Job job = each.getValue();
          int attempt = Math.toIntExact(job.attempt());
          rows.put(
              tables.jobs,
              new JobKey(tenant, each.getKey()),
              new Jobs.Job(job.state(), job.since(), attempt, job.tries(), job.payload(), 0));
          if (job.state() == State.READY) {
            rows.put(tables.ready, new Turn(tenant, job.since(), each.getKey()), true);
          }
        }
        for (Map.Entry<String, Instant> timer : content.timers().entrySet()) {
          rows.set(tables.due, new JobKey(tenant, timer.getKey()), timer.getValue());
        }
        for (Map.Entry<State, Long> count : countsOf(content).entrySet()) {
          rows.put(tables.counts, new Tally(tenant, count.getKey()), count.getValue());
        }
      }
      state.finish();
    }
  }

  private static void assertIdleTenantIsIntact(ServiceShards queues, int index) {
    String tenant = idleTenant(index);
    Content expected = backlogOf(tenant);
    assertEquals(expected, queues.of(tenant).query(new LaterJobs.Dump(tenant)).join());
    assertEquals(countsOf(expected), queues.of(tenant).query(new Count(tenant)).join());
  }

  private static long receipts(ServiceShards queues) {
    return queues.queryAll(new LaterJobs.Receipts()).join().stream().mapToLong(n -> n).sum();
  }

  private void rollOut(int version, Workload load) throws Exception {
    for (int node = 0; node < 3; node++) {
      replace(node, version, load);
    }
    report("the rollout of version " + version, load);
  }

  private void replace(int node, int version, Workload load) throws Exception {
    servers.takeCheckpoints(); // Otherwise each start would execute the whole log again.
    servers.kill(node);
    servers.start(node, Release.class, version);
    servers.awaitReady();
    load.awaitProgress();
  }

  private void raise() {
    servers.await("the raise", () -> servers.post("raise-versions").statusCode() == 200);
  }

  private void assertConverting(int version) throws IOException, InterruptedException {
    String versions = servers.get("versions");
    assertTrue(versions.contains("converting to version " + version), versions);
  }

  private void awaitConverted() {
    servers.awaitReady();
    Await.slowly(900, "the end of the conversion")
        .until(
            () -> servers.get("versions"),
            versions -> versions.contains("\"ok\":true") && !versions.contains("converting"));
  }

  private void report(String phase, Workload load) {
    long now = System.nanoTime();
    System.out.printf(
        "%s took %d s, and its longest call %d ms%n",
        phase, Duration.ofNanos(now - phaseStart).toSeconds(), load.takeLongestCall().toMillis());
    phaseStart = now;
  }
}

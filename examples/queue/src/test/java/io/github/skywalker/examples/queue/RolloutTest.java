package io.github.skywalker.examples.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three processes under load, and then moves their state to RocksDB. Each process ends by
 * a kill.
 */
@Tag("extended")
@Tag("real-time")
final class RolloutTest {
  /** The server of the first release. */
  static final class First {
    public static void main(String[] args) throws Exception {
      Server.run(
          args,
          group -> compareOften(group.machine(io.github.skywalker.examples.queue.first.Jobs::new)));
    }
  }

  /** The server of the second release. */
  static final class Second {
    public static void main(String[] args) throws Exception {
      Server.run(args, group -> compareOften(group.machine(Jobs::new)));
    }
  }

  /** The second release with its state on disk. */
  static final class OnDisk {
    public static void main(String[] args) throws Exception {
      Server.run(
          args,
          RocksGroupType.of(
              RocksEngine.builder().libraryDirectory(Path.of("lib")).build(),
              Path.of("data-" + args[0], "jobs"),
              database -> new RocksTableMachine(database, Jobs::new),
              RolloutTest::compareOften));
    }
  }

  private static void compareOften(GroupOptions.Builder group) {
    group.digestInstances(10);
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Servers servers;

  @BeforeEach
  void chooseAddresses() throws IOException {
    servers = new Servers(directory);
  }

  @AfterEach
  void killAll() {
    servers.close();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void noJobIsLostOrDoneTwice() throws Exception {
    for (int node = 0; node < 3; node++) {
      servers.start(node, First.class);
    }
    servers.awaitReady();
    String printed = Jvm.of(Demo.class, servers.addresses).run(directory.resolve("demo.log"));
    assertTrue(
        Files.readString(Path.of("README.md")).contains("```text\n" + printed + "```"), printed);

    try (Client client = Client.connect(servers.addresses.split(","));
        Workload load = new Workload(Request.SERVICE.on(client.shards("queues")))) {
      load.awaitProgress();
      replace(0, Second.class, load);
      servers.takeCheckpoints();
      replace(0, First.class, load); // The first release loads a checkpoint of the second one.
      replace(1, Second.class, load);
      replace(2, Second.class, load);
      assertTrue(load.refusedPriorities.get() > 0);
      assertEquals(0, load.acceptedPriorities.get());

      replace(0, Server.class, load);
      load.await(
          "version 1",
          () ->
              client.shards("queues").all().join().stream()
                  .allMatch(shard -> shard.version().join() == 1));
      load.await("jobs with a priority", () -> load.acceptedPriorities.get() > 20);

      servers.takeCheckpoints();
      for (int node = 0; node < 3; node++) {
        replace(node, OnDisk.class, load);
      }
      servers.takeCheckpoints();
      replace(0, OnDisk.class, load);
      load.finishAndCheck();
    }
    servers.assertNoErrorIsLogged();
  }

  private void replace(int node, Class<?> server, Workload load) throws IOException {
    servers.kill(node);
    load.awaitProgress();
    servers.start(node, server);
    servers.awaitReady();
    load.awaitProgress();
  }
}

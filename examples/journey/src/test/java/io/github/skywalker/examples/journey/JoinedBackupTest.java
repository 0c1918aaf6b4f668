package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.RemoteNode;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.protocol.BackupRules;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.JoinedServers;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the backup of a managed cluster through a server that begins without replicas. */
@Tag("extended")
@Tag("real-time")
class JoinedBackupTest {

  private static final int KEYS = 500;

  @TempDir Path directory;

  private String run(int status, String line) {
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    int result =
        Main.program()
            .setOut(out)
            .setErr(out)
            .execute(line.replace("@", directory + "/").split(" ", 0));
    out.flush();
    assertEquals(status, result, said.toString());
    return said.toString();
  }

  @Test
  void aBackupHasEachKeyOnceOrFails() throws Exception {
    try (JoinedServers servers = new JoinedServers(directory, 1, 1, false);
        RawClient client = servers.connect(0)) {
      servers.connect(servers.add()).close();
      client.repeat(KEYS, 100, i -> List.of("SET", "key" + i, "value" + i));
      client.call("CONFIG SET maxmemory-policy allkeys-lru");

      failsIfSlotsMoveAfterItsFirstGroup(servers);
      aBackupOfTheLibraryFailsToo(servers);
      client.send("JOURNEY RESHARD 3\r\nJOURNEY BACKUP\r\n");
      assertTrue(client.read().contains("Moving"));
      assertTrue(client.read().contains("the number of groups is changing"));
      servers.reshard(3);

      run(0, "backup --to @monday --servers 127.0.0.1:" + servers.address(1).getPort());
      assertTrue(
          client
              .call("JOURNEY BACKUP " + Catalog.GROUP)
              .startsWith("-ERR a cluster that was started with --join"));
    }

    assertTrue(
        run(0, "restore --from @monday --cluster b --id 1 --members 1=127.0.0.1:1 --data @b")
            .contains("--join-only --address 127.0.0.1:1 --zone default --cluster b"));
    Address address = new Address("127.0.0.1", FreePorts.find());
    String restore = "restore-managed --from @monday --nodes " + address + " --address " + address;
    assertTrue(run(1, restore + " --data @server-0").contains("is not empty"));
    assertTrue(run(2, restore).contains("--data"));
    assertTrue(run(2, restore + " --data @new --accept-data-loss").contains("Unknown option"));
    assertTrue(run(2, restore + " --data @new --cluster other").contains("Unknown option"));
    run(0, restore + " --data @new");
    hasAllKeys(address);
  }

  private void failsIfSlotsMoveAfterItsFirstGroup(JoinedServers servers) throws Exception {
    servers.reshard(2);
    Path target = directory.resolve("overlapped");
    try (Servers.Connection server =
        RedisClient.connector(null).connect(servers.address(1), 20_000)) {
      ClusterBackup backup =
          ClusterBackup.of(new RemoteNode(server))
              .onProgress(progress -> {
                if (progress.doneGroups() == 2) { // The catalog counts too.
                  assertDoesNotThrow(() -> servers.reshard(1));
                }
              });

      IOException failure = assertThrows(IOException.class, () -> backup.writeTo(target));
      assertTrue(failure.getMessage().contains(BackupRules.KEYS_MOVE), failure.getMessage());
      assertFalse(Files.exists(target.resolve(BackupManifest.FILE)));
    }
  }

  private void aBackupOfTheLibraryFailsToo(JoinedServers servers) throws Exception {
    ClusterBackup.of(servers.node(1)).writeTo(directory.resolve("undisturbed"));
    ClusterBackup backup =
        ClusterBackup.of(servers.node(1))
            .onProgress(progress -> {
              if (progress.doneGroups() == 1) {
                assertDoesNotThrow(() -> servers.reshard(2));
              }
            });
    Path target = directory.resolve("disturbed");
    IOException failure = assertThrows(IOException.class, () -> backup.writeTo(target));
    assertTrue(failure.getMessage().contains("has moved data"), failure.getMessage());
    assertFalse(Files.exists(target.resolve(BackupManifest.FILE)));
  }

  private void hasAllKeys(Address address) throws Exception {
    ServerOptions options =
        ServerOptions.joining(
            address, directory.resolve("new"), 1, FreePorts.find(), Duration.ofSeconds(2));
    JoinOptions join =
        new JoinOptions(List.of(address), "default", 1, Duration.ofMinutes(5), false);
    try (Server server = Server.join(options, join, ClientOptions.DEFAULT, PaxosNode::start);
        RawClient client = new RawClient(server.clientAddress(), Duration.ofSeconds(60))) {
      Conditions.await("all groups", () -> client.call("DBSIZE").equals(":" + KEYS));
      for (int i = 0; i < KEYS; i++) {
        assertTrue(client.call("GET key" + i).endsWith(" value" + i));
      }
      assertTrue(client.call("CONFIG GET maxmemory-policy").endsWith("allkeys-lru"));
      assertEquals("+OK", client.call("SET key0 new"));
    }
  }
}

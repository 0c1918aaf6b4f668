package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the servers of a managed cluster answer as those with {@code --members} do. */
@Tag("extended")
@Tag("real-time")
class JoinedRepliesTest {
  private static final int LONG_BYTES = 14 << 20;

  @TempDir Path data;
  private final Closer closer = Closer.create();
  private JoinedServers servers;

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  private RawClient connect(int server) throws Exception {
    RawClient client = servers.connect(server);
    closer.register(client::close);
    return client;
  }

  /** Waits until a server delivers the events of its own replica, which needs the feed. */
  private void awaitDirectEvents(RawClient client) throws Exception {
    Conditions.await(
        "the newest version of the machine",
        () ->
            client
                .call("JOURNEY VERSIONS")
                .contains("groupVersion=" + ManagedReplica.FEED_VERSION));
    assertEquals("+OK", client.call("SET first 1"));
    assertEquals("+OK", client.call("CLIENT TRACKING off")); // Asks the group for its status.
  }

  @Test
  void longRepliesReachServersWithAndWithoutAReplica() throws Exception {
    servers = new JoinedServers(data, 1, 1, false);
    closer.register(servers::close);
    RawClient member = connect(0);
    awaitDirectEvents(member);
    assertEquals(":" + LONG_BYTES, member.call("SETRANGE long " + (LONG_BYTES - 1) + " x"));
    String value = "\0".repeat(LONG_BYTES - 1) + "x";

    int count = 0;
    for (RawClient client : List.of(member, connect(servers.add()))) {
      client.send("MGET long long\r\nMULTI\r\nGET long\r\nGET long\r\nINCR count\r\nEXEC\r\n");
      client.expect("*2\r\n");
      expectTwice(client, value);
      client.expect("+OK\r\n+QUEUED\r\n+QUEUED\r\n+QUEUED\r\n*3\r\n");
      expectTwice(client, value);
      assertEquals(":" + ++count, client.read());
    }
  }

  private static void expectTwice(RawClient client, String value) throws IOException {
    for (int i = 0; i < 2; i++) {
      assertTrue(client.readBulk().equals(value), "the long value");
    }
  }

  @Test
  void aServerWithAReplicaReportsAtOnceAndReadsWithoutAMajority() throws Exception {
    servers = new JoinedServers(data, 2, 1, false);
    closer.register(servers::close);
    RawClient client = connect(0);
    RawClient monitor = connect(0);
    awaitDirectEvents(client);

    client.call("CONFIG RESETSTAT");
    assertEquals("+OK", client.call("SET key value"));
    assertTrue(client.call("INFO commandstats").contains("cmdstat_set:calls=1,"));
    assertTrue(client.call("INFO keyspace").contains("db0:keys=2,"));
    assertEquals(":1", client.call("WAIT 1 0"));

    assertEquals("+OK", monitor.call("MONITOR"));
    client.call("EVAL \"return redis.call('strlen', 'key')\" 0");
    assertTrue(monitor.read().contains("\"EVAL\""));
    assertTrue(monitor.read().endsWith("lua] \"strlen\" \"key\""));

    servers.stop(1);
    String refusal = "-CLUSTERDOWN The cluster is down: group \"journey-0.";
    Conditions.await("the refusal", () -> client.call("GET key").startsWith(refusal));
    String ofWrite = client.call("SET key other");
    assertTrue(ofWrite.startsWith(refusal), ofWrite);
    assertEquals("+OK", client.call("READONLY"));
    Conditions.await("a read without a lease", () -> client.call("GET key").equals("$5 value"));
  }
}

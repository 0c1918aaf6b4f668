package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands in the default kind of cluster: three servers with {@code --join}. */
@Tag("extended")
@Tag("real-time")
class JoinedCommandsTest {

  @TempDir Path data;

  @Test
  void eachServerAnswersSetWithGetAndCountsOnlyTheLookupsOfItsClients() throws Exception {
    try (JoinedServers servers = new JoinedServers(data, 3, 1, false)) {
      String old = "first";
      for (int server = 0; server < 3; server++) {
        try (RawClient client = servers.connect(server)) {
          if (server == 0) {
            assertEquals("$-1", client.call("SET key first GET"));
          }
          assertEquals(old, client.ask("SET", "key", "plain", "GET").toString());
          assertEquals(
              "plain",
              client
                  .ask("EVAL", "return redis.call('SET', KEYS[1], 'script', 'GET')", "1", "key")
                  .toString());

          old = "transaction" + server;
          assertEquals("+OK", client.call("MULTI"));
          assertEquals("+QUEUED", client.call("SET key " + old + " GET"));
          assertEquals("[script]", client.ask("EXEC").toString());
        }
      }

      for (int server = 0; server < 3; server++) {
        try (RawClient client = servers.connect(server)) {
          Conditions.await("the lookups", () -> client.info("keyspace_hits") == 3);
          assertEquals(old, client.ask("GET", "key").toString());
        }
      }
    }
  }
}

package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.cluster.Discovery;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that databases and settings reach other servers and restored clusters. */
@Tag("extended")
@Tag("real-time")
class DatabasesBackupTest {

  private static final int OFFSET = Addresses.CLIENT_PORT_OFFSET;

  @TempDir Path directory;

  private final int port = FreePorts.findBase(0, 1, OFFSET, OFFSET + 1);
  private final String first = "1=127.0.0.1:" + port;
  private final String second = "2=127.0.0.1:" + (port + 1);

  @Test
  void anotherServerReportsTheEventsAndABackupHasAllDatabases() throws Exception {
    Path backup = directory.resolve("backup");
    try (Server one = start(options(1, "1", first, second));
        Server two = start(options(2, "2", first, second));
        RawClient writer = connect(one);
        RawClient subscriber = connect(two)) {
      subscriber.call("PSUBSCRIBE __keyspace@*");
      for (String command :
          List.of(
              "CONFIG SET notify-keyspace-events K$m", "SELECT 9", "SET k nine", "SWAPDB 9 4")) {
        assertEquals("+OK", writer.call(command));
      }
      assertEquals("$-1", writer.call("GET k"));
      assertTrue(subscriber.read().endsWith(" __keyspace@9__:k $3 set"));
      assertTrue(subscriber.read().endsWith(" __keyspace@9__:k $7 keymiss"));
      run("backup --servers " + Addresses.show(two.clientAddress()) + " --to " + backup);
    }

    run(
        "restore --cluster b --id 1 --members "
            + first
            + " --from "
            + backup
            + " --data "
            + directory.resolve("new"));

    ServerOptions restored = options(1, "new", first).withName("b");
    assertEquals(
        1,
        GroupCount.of(
            restored, new ClientOptions("", true, 1, 1, ClientAuth.NONE, Discovery.DEFAULT)));
    try (Server server = start(restored);
        RawClient client = connect(server)) {
      assertEquals("+OK", client.call("SELECT 4"));
      assertEquals("$4 nine", client.call("GET k"));
      assertTrue(client.call("CONFIG GET notify-keyspace-events").endsWith(" $Km"));
    }
  }

  private ServerOptions options(int id, String data, String... members) {
    return ServerOptions.of(
        id, List.of(members), directory.resolve(data), 1, 0, Duration.ofSeconds(2));
  }

  private static Server start(ServerOptions options) throws IOException {
    return Server.start(options, PaxosNode::start);
  }

  private static RawClient connect(Server server) throws Exception {
    RawClient client = new RawClient(server.clientAddress());
    Conditions.await("a master", () -> client.call("DBSIZE").startsWith(":"));
    return client;
  }

  private static void run(String line) {
    StringWriter said = new StringWriter();
    PrintWriter to = new PrintWriter(said, true);
    assertEquals(
        0, Main.program().setOut(to).setErr(to).execute(line.split(" ", 0)), said::toString);
  }
}

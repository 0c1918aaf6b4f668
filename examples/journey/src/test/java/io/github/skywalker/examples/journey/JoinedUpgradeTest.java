package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Releases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades servers with {@code --join} from a release, while their clients wait for events. */
@Tag("upgrade")
@Tag("real-time")
class JoinedUpgradeTest {

  /** The waiting clients of one server. */
  private record Waiting(RawClient subscriber, RawClient worker, RawClient cache) {}

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final int[] ports = new int[2];
  private final ProgramRun[] servers = new ProgramRun[2];
  private final Waiting[] clients = new Waiting[2];
  private RawClient writer;
  private int round;

  @AfterEach
  void stop() throws IOException {
    for (ProgramRun server : servers) {
      if (server != null) {
        closer.register(server::close);
      }
    }
    closer.close();
  }

  /**
   * First, only one server holds the group, and each release has that role once. Then both hold it,
   * and each release is master once.
   */
  @Test
  void eachEventArrivesOnceDuringAnUpgradeFromTheLastRelease() throws Exception {
    String released = Releases.jar();
    for (int server = 0; server < 2; server++) {
      ports[server] = FreePorts.findBase(0, Addresses.CLIENT_PORT_OFFSET);
    }
    start(0, released);
    start(1, Jvm.CLASS_PATH);
    connectClients();
    causeEvents();

    start(0, Jvm.CLASS_PATH);
    start(1, released);
    connectClients();
    causeEvents();

    operate("SET-REPLICAS " + SlotPlan.FIRST_NAME + " 2");
    Conditions.await("two replicas", () -> placement().contains(" voting=2 "));
    causeEventsWithEachMaster();

    start(1, Jvm.CLASS_PATH);
    connectClients();
    RawClient operator = connect(0);
    operator.send("JOURNEY FINALIZE\r\n");
    do {
      causeEvents();
    } while (!operator.hasReply());
    String reply = operator.read();
    assertFalse(reply.startsWith("-"), reply);
    causeEventsWithEachMaster();
  }

  private String operate(String command) throws IOException {
    String reply = writer.call("JOURNEY " + command);
    assertFalse(reply.startsWith("-"), reply);
    return reply;
  }

  private String placement() throws IOException {
    return operate("PLACEMENT " + SlotPlan.FIRST_NAME);
  }

  private static String field(String name, String reply) {
    Matcher found = Pattern.compile(" " + name + "=(\\d+)").matcher(reply);
    assertTrue(found.find(), reply);
    return found.group(1);
  }

  private void causeEventsWithEachMaster() throws Exception {
    String group = field("group", placement());
    for (int server = 1; server >= 0; server--) {
      String node = field("node", connect(server).call("JOURNEY NODE"));
      String transfer = "JOURNEY TRANSFER " + group + " " + node;
      Conditions.await("master " + server, () -> writer.call(transfer).contains("status=OK"));
      causeEvents();
    }
  }

  private void start(int server, String classPath) throws Exception {
    if (servers[server] != null) {
      servers[server].close();
    }
    servers[server] =
        ProgramRun.start(
            directory,
            Map.of(),
            classPath,
            Main.class,
            "server --lease-ms 2000 --join 127.0.0.1:"
                + ports[0]
                + " --address 127.0.0.1:"
                + ports[server]
                + " --data d"
                + server);
    servers[server].awaitOutput("listens for clients");
    RawClient client = connect(server);
    Conditions.await("server " + server, () -> client.call("EVAL return 0").equals("$-1"));
  }

  private RawClient connect(int server) throws IOException {
    RawClient client =
        new RawClient(
            new InetSocketAddress(
                InetAddress.getLoopbackAddress(), ports[server] + Addresses.CLIENT_PORT_OFFSET),
            Duration.ofSeconds(60));
    closer.register(client::close);
    return client;
  }

  private void connectClients() throws Exception {
    for (int server = 0; server < 2; server++) {
      // A server refuses commands until it has noticed the return of the other one.
      RawClient client = connect(server);
      Conditions.await(
          "a write at server " + server, () -> client.call("SET other 1").equals("+OK"));
    }
    writer = connect(0);
    assertEquals("+OK", writer.call("CONFIG SET notify-keyspace-events K$"));
    for (int server = 0; server < 2; server++) {
      Waiting added = new Waiting(connect(server), connect(server), connect(server));
      added.subscriber().call("SUBSCRIBE news");
      added.subscriber().call("SUBSCRIBE __keyspace@0__:key");
      String id = added.cache().call("CLIENT ID").substring(1);
      added.cache().call("SUBSCRIBE __redis__:invalidate");
      assertEquals(
          "+OK", added.worker().call("CLIENT TRACKING on BCAST PREFIX key REDIRECT " + id));
      clients[server] = added;
    }
  }

  private void causeEvents() throws Exception {
    round++;
    for (int server = 0; server < 2; server++) {
      clients[server].worker().send("BLPOP jobs 0\r\n");
      try (RawClient observer = connect(server)) {
        Conditions.await("the worker", () -> observer.info("blocked_clients") == 1);
      }
    }
    writer.call("PUBLISH news " + round);
    writer.call("SET key 1");
    writer.call("RPUSH jobs a a");
    for (Waiting each : clients) {
      String message = each.subscriber().read();
      assertTrue(message.endsWith(" " + round), message);
      assertEquals("*3 $7 message $18 __keyspace@0__:key $3 set", each.subscriber().read());
      assertEquals("*2 $4 jobs $1 a", each.worker().read());
      // A slow server can also invalidate all keys.
      Conditions.await("the invalidation", () -> each.cache().read().endsWith("*1 $3 key"));
    }
  }
}

package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.libraries.Contents;
import io.github.skywalker.examples.journey.libraries.Sample;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.store.RedisProcess;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Imports from the server that {@code -Dsource=PROGRAM} names, such as valkey-server. It must have
 * the commands of Redis 7.0.
 */
@Tag("long")
@Timeout(600)
@Tag("real-time")
class ImportVersionsTest {
  private static final String PROGRAM = System.getProperty("source", "redis-server");
  private static final String EQUAL = "the values and expiry times are equal";

  /** The fields of XINFO that Redis 7.0 lacks. */
  private static final String LATER_FIELDS =
      "(active-time|idmp-[a-z]+|[pi]ids-[a-z]+|nacked-count), (-?\\d+|nil), ";

  @TempDir Path directory;
  private final Closer closer = Closer.create();
  private Server server;
  private Contents.Caller journey;
  private Contents.Caller source;
  private String url;

  @BeforeEach
  void startJourney() throws IOException {
    List<String> members = List.of("1=127.0.0.1:" + FreePorts.find());
    Path data = directory.resolve("journey");
    server =
        Server.start(
            ServerOptions.of(1, members, data, 1, FreePorts.find(), Duration.ofSeconds(10)),
            PaxosNode::start);
    closer.register(server::close);
    server.node().ready().join();
    journey = connect(server.clientAddress().getPort());
  }

  @AfterEach
  void closeAll() throws IOException {
    closer.close();
  }

  private Contents.Caller connect(int port) throws IOException {
    RedisClient client =
        RedisClient.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 60_000);
    closer.register(client::close);
    return Contents.of(client);
  }

  private void startSource(String options) throws IOException {
    String words = Sample.DEFAULT_ENCODINGS + " --repl-diskless-sync-delay 0 " + options;
    RedisProcess process = new RedisProcess(PROGRAM, directory, words.split(" ", 0));
    closer.register(process::close);
    source = connect(process.port);
    url = "redis://127.0.0.1:" + process.port;
  }

  private List<String> call(String line) throws IOException {
    return source.call(line.split(" ", 0));
  }

  /** Returns the running source and its file. */
  private List<String> sources() throws IOException {
    assertEquals(List.of("OK"), call("save"));
    return List.of(url, directory.resolve("dump.rdb").toString());
  }

  private String assertImport(int status, String text, String arguments) throws IOException {
    journey.call("flushall");
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output);
    String line = "import --servers 127.0.0.1:" + server.clientAddress().getPort();
    line += " --temp-dir " + directory + " " + arguments;
    int actual = Main.program().setOut(out).setErr(out).execute(line.split(" ", 0));
    assertTrue(actual == status && output.toString().contains(text), actual + ": " + output);
    return output.toString();
  }

  private void assertSameKeys() throws IOException {
    Contents.assertSame(read(source), read(journey));
  }

  private static Map<String, String> read(Contents.Caller from) throws IOException {
    Contents.Caller normalized =
        words -> words[0].equals("zrange") ? withParsedScores(from.call(words)) : from.call(words);
    return Maps.transformValues(
        Contents.read(normalized), text -> text.replaceAll(LATER_FIELDS, ""));
  }

  /** Later versions print the same score with fewer digits. */
  private static List<String> withParsedScores(List<String> pairs) {
    List<String> parsed = new ArrayList<>(pairs);
    for (int i = 1; i < pairs.size(); i += 2) {
      parsed.set(i, "" + Double.parseDouble(pairs.get(i).replace("inf", "Infinity")));
    }
    return parsed;
  }

  private void select(int database) throws IOException {
    assertEquals(List.of("OK"), call("select " + database));
    assertEquals(List.of("OK"), journey.call("select", "" + database));
  }

  @ParameterizedTest
  @CsvSource({
    "--repl-diskless-sync yes --maxmemory-policy allkeys-lru, +sync",
    "--repl-diskless-sync no --maxmemory-policy allkeys-lfu, +sync",
    "--rdbcompression no, -sync"
  })
  void allTypesAreImportedWithTheirExpiryTimes(String options, String rule) throws Exception {
    startSource(options);
    call("acl setuser default " + rule);
    Sample.fill(source);
    select(9);
    Sample.fill(source);
    call("rpush large " + Sample.numbered("x".repeat(200) + "#", 2500));
    long expiry = 4102444800000L;
    for (String key : call("keys *")) {
      assertEquals(List.of("1"), source.call("pexpireat", key, "" + expiry++));
    }
    for (String from : sources()) {
      String output = assertImport(0, EQUAL, from);
      assertEquals(from.equals(url) && rule.equals("-sync"), output.contains("one by one"));
      assertFalse(output.contains("Warning"), output);
      for (int database : new int[] {0, 9}) {
        select(database);
        assertSameKeys();
      }
    }
  }

  @Test
  void aClusterIsImported() throws Exception {
    startSource("--cluster-enabled yes --cluster-port " + FreePorts.find());
    call("cluster addslotsrange 0 16383");
    Conditions.await("the cluster", () -> call("cluster info").get(0).contains("state:ok"));
    Sample.fill(source);
    for (String from : sources()) {
      assertImport(0, EQUAL, from);
      assertSameKeys();
    }
  }

  /** Each command that the source has must give a key that is refused with its reason. */
  @ParameterizedTest
  @CsvSource({"+sync", "-sync"})
  void laterFeaturesAreRefusedBeforeAnythingIsWritten(String rule) throws Exception {
    startSource("--appendonly no");
    call("acl setuser default " + rule);
    Map<String, String> reasons =
        Map.of(
            "hset k f v g w; hpexpireat k 4102444800000 fields 1 f",
            "a hash with fields that expire",
            "hset k " + Sample.numbered("f# v", 600) + "; hpexpireat k 4102444800000 fields 1 f1",
            "a hash with fields that expire",
            "xadd k 1 f v; xgroup create k g 0; xreadgroup group g c streams k >;"
                + " xnack k g fail ids 1 1-0",
            "entries that XNACK has released",
            "vadd k values 2 1 2 member",
            "a value of the module type vectorset",
            "arset k 0 element",
            "is unknown to this version of journey");
    for (var reason : reasons.entrySet()) {
      call("flushall");
      call("mset " + Sample.numbered("plain# v", 100));
      String last = "";
      for (String line : reason.getKey().split("; ", 0)) {
        last = call(line).get(0);
      }
      boolean isKnown = !last.startsWith("-ERR unknown command");

      for (String from : sources()) {
        assertImport(isKnown ? 1 : 0, isKnown ? reason.getValue() : EQUAL, from);
        assertEquals(isKnown, journey.call("dbsize").equals(List.of("0")));
      }
    }
  }
}

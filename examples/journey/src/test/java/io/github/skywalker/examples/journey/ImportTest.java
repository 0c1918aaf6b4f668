package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.github.skywalker.api.TestAuthority;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.journey.importer.Importer;
import io.github.skywalker.examples.journey.importer.LiveSource;
import io.github.skywalker.examples.journey.importer.Progress;
import io.github.skywalker.examples.journey.importer.Snapshot;
import io.github.skywalker.examples.journey.importer.SourceAccess;
import io.github.skywalker.examples.journey.importer.Target;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.libraries.Contents;
import io.github.skywalker.examples.journey.libraries.Sample;
import io.github.skywalker.examples.journey.rdb.Payloads;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.store.RedisProcess;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code journey import} from redis-server and from files into a server in this process. */
@Tag("extended")
@Tag("real-time")
class ImportTest {

  private static final String EQUAL = "the values and expiry times are equal";

  @TempDir static Path serverDirectory;
  private static Server server;

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private final StringWriter output = new StringWriter();
  private Contents.Caller journey;
  private int sources;

  @BeforeAll
  static void startServer() throws IOException {
    server = start(serverDirectory, 1);
  }

  private static Server start(Path data, int groups) throws IOException {
    List<String> members = List.of("1=127.0.0.1:" + FreePorts.find());
    Server started =
        Server.start(
            ServerOptions.of(1, members, data, groups, FreePorts.find(), Duration.ofSeconds(10)),
            PaxosNode::start);
    started.node().ready().join();
    return started;
  }

  @AfterAll
  static void stopServer() throws IOException {
    server.close();
  }

  @BeforeEach
  void emptyServer() throws IOException {
    journey = connect(server.clientAddress().getPort());
    assertEquals(List.of("OK"), journey.call("flushall"));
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

  /** Starts redis-server, and returns its port. */
  private int startRedis(String options) throws Exception {
    Path data = Files.createDirectories(directory.resolve("redis" + sources++));
    String words = Sample.DEFAULT_ENCODINGS + " --repl-diskless-sync-delay 0 " + options;
    RedisProcess redis = new RedisProcess(data, words.split(" ", 0));
    closer.register(redis::close);
    return redis.port;
  }

  private void assertImport(int status, String text, String arguments) {
    assertImport(server, status, text, arguments);
  }

  private void assertImport(Server into, int status, String text, String arguments) {
    output.getBuffer().setLength(0);
    String line = "import --servers 127.0.0.1:" + into.clientAddress().getPort();
    line += " --temp-dir " + directory + " " + arguments;
    PrintWriter out = new PrintWriter(output);
    int actual = Main.program().setOut(out).setErr(out).execute(line.split(" ", 0));
    assertTrue(actual == status && output.toString().contains(text), actual + ": " + output);
  }

  private void assertRefused(String text, String arguments) throws IOException {
    assertImport(1, text, arguments);
    assertEquals(List.of("0"), journey.call("dbsize"));
  }

  private static Map<String, String> read(Contents.Caller from, int database) throws IOException {
    assertEquals(List.of("OK"), from.call("select", "" + database));
    return Contents.read(from);
  }

  /** Writes a file of Redis 7.0 with records in the notation of {@link Payloads#bytes}. */
  private Path file(String records) throws IOException {
    return write(Payloads.withChecksum("REDIS0010" + Payloads.bytes(records + " ff")));
  }

  private Path write(String content) throws IOException {
    return Files.write(directory.resolve("file.rdb"), Bytes.of(content));
  }

  @ParameterizedTest
  @CsvSource({"yes, +@all", "no, +@all", "yes, -sync"})
  void allDatabasesOfARunningServerAreImported(String diskless, String rule) throws Exception {
    int port = startRedis("--repl-diskless-sync " + diskless + " --requirepass secret");
    Contents.Caller redis = connect(port);
    redis.call("auth", "secret");
    redis.call("acl", "setuser", "mover", "on", ">p@ss/+%", "~*", "+@all", rule);
    Sample.fill(redis);
    redis.call("select", "15");
    redis.call("set", "list", "other", "ex", "90000");

    assertImport(0, EQUAL, "redis://mover:p%40ss/+%@127.0.0.1:" + port);

    assertEquals(rule.equals("-sync"), output.toString().contains("read one by one"));
    assertFalse(output.toString().contains("Warning"), output.toString());
    Contents.assertSame(read(redis, 0), read(journey, 0));
    Contents.assertSame(read(redis, 15), read(journey, 15));
    assertEquals(List.of("redis0"), List.of(directory.toFile().list()));
  }

  @Test
  void aSourceWithTlsAndAPasswordNeedsAllItsOptions() throws Exception {
    TlsOptions files = new TestAuthority("redis").issue(directory, List.of("urn:redis"));
    int tlsPort = FreePorts.find();
    Contents.Caller redis =
        connect(
            startRedis(
                String.format(
                    "--requirepass secret --tls-port %d --tls-cert-file %s --tls-key-file %s"
                        + " --tls-ca-cert-file %s",
                    tlsPort, files.certificate(), files.key(), files.authority())));
    redis.call("auth", "secret");
    redis.call("set", "k", "v");

    String arguments = "rediss://127.0.0.1:" + tlsPort;
    assertRefused("if it uses TLS, write rediss://", arguments.replace("rediss", "redis"));
    assertRefused("TLS has failed", arguments + " --source-tls-name localhost");
    arguments += " --source-tls-ca " + files.authority();
    assertRefused("TLS has failed", arguments);
    arguments += " --source-tls-name localhost";
    assertRefused("give --source-tls-cert", arguments);
    arguments += " --source-tls-cert " + files.certificate() + " --source-tls-key " + files.key();
    assertRefused("it needs a password", arguments);
    assertRefused("WRONGPASS", arguments.replace("//", "//:wrong@"));
    arguments += " --source-pass-file " + Files.writeString(directory.resolve("pass"), "secret\n");

    assertImport(0, EQUAL, arguments);
    assertEquals(List.of("v"), journey.call("get", "k"));
  }

  @Test
  void eachMasterOfAClusterIsImportedIntoShards() throws Exception {
    int bus = FreePorts.find();
    int port = startRedis("--cluster-enabled yes --cluster-port " + bus);
    Contents.Caller low = connect(port);
    Contents.Caller high =
        connect(startRedis("--cluster-enabled yes --cluster-port " + FreePorts.find()));
    low.call("cluster", "addslotsrange", "0", "8000");
    assertRefused("names masters for only 8001 of the 16384 slots", "redis://127.0.0.1:" + port);
    high.call("cluster", "addslotsrange", "8001", "16383");
    high.call("cluster", "meet", "127.0.0.1", "" + port, "" + bus);
    for (Contents.Caller master : List.of(low, high)) {
      Conditions.await(
          "the cluster", () -> master.call("cluster", "info").get(0).contains("state:ok"));
      for (int i = 0; i < 100; i++) {
        master.call("set", "k" + i, "v" + i); // The other master answers MOVED.
      }
    }
    low.call("cluster", "setslot", "5", "migrating", high.call("cluster", "myid").get(0));
    assertRefused("it is moving slots", "redis://127.0.0.1:" + port);
    low.call("cluster", "setslot", "5", "stable");

    try (Server shards = start(directory.resolve("shards"), 3)) {
      assertImport(shards, 0, "Compared 100 keys", "redis://127.0.0.1:" + port);
      Map<String, String> expected = Contents.read(low);
      expected.putAll(Contents.read(high));
      Contents.assertSame(expected, Contents.read(connect(shards.clientAddress().getPort())));
      assertImport(shards, 1, "has no database 2", "--replace " + file("fe02 00 01'a 01'b"));
    }
  }

  @Test
  void theFilesOfOtherVersionsAreImported() throws Exception {
    Contents.Caller sample = connect(startRedis(""));
    Sample.fill(sample);
    assertFalse(Payloads.savedFiles().isEmpty());
    for (Path file : Payloads.savedFiles()) {
      journey.call("flushall");
      assertImport(0, EQUAL, file.toString());
      if (Bytes.text(Files.readAllBytes(file)).startsWith("REDIS000")) {
        Path copy = Files.createDirectories(directory.resolve("redis" + sources));
        Files.copy(file, copy.resolve("dump.rdb"));
        // Redis gives an old stream without entries the highest id as its first one.
        String varying = "recorded-first-entry-id, [-\\d]+(?=, entries, groups)";
        Contents.assertSame(without(varying, connect(startRedis(""))), without(varying, journey));
      } else { // Redis 7.0 cannot load the file.
        String varying = "seen-time, \\d+";
        Contents.assertSame(without(varying, sample), without(varying, journey));
      }
    }
  }

  private static Map<String, String> without(String pattern, Contents.Caller from)
      throws IOException {
    return Maps.transformValues(Contents.read(from), text -> text.replaceAll(pattern, ""));
  }

  @Test
  void aBadFileIsRefusedBeforeAnythingIsWritten() throws IOException {
    String good = "00 01'a 01'b ";
    String valid = Bytes.text(Files.readAllBytes(file(good + "00 01'c 01'd")));
    assertRefused("its checksum is wrong", "" + write(valid.replace("\1d", "\1e")));
    assertRefused("damaged or incomplete", "" + write(valid.substring(0, valid.length() - 3)));
    assertRefused("its RDB version 40 is too new", "" + write(valid.replace("0010", "0040")));
    assertRefused(
        "its RDB version 99 is too new", "" + write(valid.replace("REDIS0010", "VALKEY099")));
    assertRefused("it is not an RDB file", "" + write("*1\r\n"));
    assertRefused("too early, near byte 18, in the key \"c\"", "" + file(good + "00 01'c 09'd"));
    assertRefused("has a member twice", "" + file(good + "02 01's 02 01'm 01'm"));
    assertRefused("the type 99 is unknown", "" + file(good + "63 01'c 00"));
    assertRefused("has no database 16", "" + file(good + "fe10 " + good.strip()));
    assertRefused("There is no regular file", "" + directory.resolve("missing"));
    assertRefused("Expected the URL", "redis://127.0.0.1:1/3");
  }

  @Test
  void keysThatCannotBeReadAreLeftOutOnlyOnRequest() throws IOException {
    String streamOfLength2 =
        "13 06'stream 00 02 0100 0000 0000 02 01 01'g 0000 00 00 01 01'c 0000000000000000 00";
    String badListpack = "10 04'hash 03 010203";
    String badCompression = "00 04'text c3 02 05 e0ff";
    Path file =
        file(
            String.join(
                " ", "00 01'a 01'1", streamOfLength2, badListpack, badCompression, "00 01'z 01'2"));
    assertRefused("\"stream\": a value that cannot be read, because the length", "" + file);
    assertImport(0, "Leaving out 3 keys", "--skip-unsupported " + file);
    assertEquals(List.of("1", "2"), journey.call("mget", "a", "z"));
    assertEquals(List.of("2"), journey.call("dbsize"));
    assertImport(1, "too early", "--replace --skip-unsupported " + file("00 01'c 09'd"));
  }

  @Test
  void keysThatJourneyCannotStoreAreLeftOutOnlyOnRequest() throws IOException {
    Path file =
        file(
            "07 04'json 81 45e25238df912c03 05 02'{} 02 07 00 00 01'a 01'b f5 04'code"
                + " 18 01'h 0000000000000000 01 05 01'f 01'v");
    assertRefused("\"json\": a value of the module type ReJSON-RL", "" + file);
    assertImport(0, "Leaving out 2 keys", "--skip-unsupported " + file);
    assertTrue(output.toString().contains("has functions, which are left out"), output.toString());
    assertEquals(List.of("a"), journey.call("keys", "*"));
  }

  @Test
  void optionsChooseDatabasesAndAllowExistingKeys() throws IOException {
    Path file =
        file(
            "00 01'a 01'0 fe03 00 01'a 01'3 fc 0100000000000000 00 03'old 01'x fd ffffff7f 00 01's"
                + " 01'x");
    journey.call("mset", "a", "mine", "b", "mine");
    assertImport(1, "Database 0 of the cluster has keys", "" + file);
    assertImport(0, "Compared 2 keys, without 1 that expired", "--replace --db 3:0 " + file);
    assertEquals(List.of("3", "mine", "nil"), journey.call("mget", "a", "b", "old"));
    assertEquals(List.of("2147483647"), journey.call("expiretime", "s"));
    assertEquals(Map.of(), read(journey, 3));
  }

  /** Saves a file in which each type has a value that is written in parts. */
  private Path largeValues(Contents.Caller redis) throws IOException {
    String pad = "x".repeat(200);
    List<String> lines =
        new ArrayList<>(
            List.of(
                "setrange string 1500000 end",
                "rpush list " + Sample.numbered(pad + "#", 2500),
                "sadd set " + Sample.numbered(pad + "#", 1500),
                "hset hash " + Sample.numbered("f# " + pad, 1500),
                "zadd zset inf top " + Sample.numbered("#.1 " + pad + "#", 1500),
                "set small v",
                "pexpireat hash 4102444800000"));
    for (int i = 1; i <= 300; i++) {
      lines.add("xadd stream " + i + "-0 f " + pad.repeat(5));
    }
    lines.add("xgroup create stream g 0");
    lines.add("xreadgroup group g c count 10 streams stream >");
    lines.add("xdel stream 2-0 300-0");
    lines.add("save");
    for (String line : lines) {
      redis.call(line.split(" ", 0));
    }
    return directory.resolve("redis0/dump.rdb");
  }

  /** Sends a batch of commands to the server, or does something else. */
  private interface Fault {
    List<Answer> send(List<List<byte[]>> commands, RedisClient client) throws IOException;
  }

  /** Imports a file with a clock that advances by a second at each look. */
  private void importWith(Path file, Fault fault) throws Exception {
    Servers.Connector connector =
        (address, millis) ->
            new Servers.Connection() {
              private final RedisClient client = RedisClient.connect(address, millis);

              @Override
              public Answer call(List<byte[]> words, int timeoutMillis) throws IOException {
                return client.call(words, timeoutMillis);
              }

              @Override
              public List<Answer> callAll(List<List<byte[]>> commands, int timeoutMillis)
                  throws IOException {
                return fault.send(commands, client);
              }

              @Override
              public void close() {
                client.close();
              }
            };
    AtomicLong seconds = new AtomicLong();
    LongSupplier clock = () -> TimeUnit.SECONDS.toNanos(seconds.incrementAndGet());
    try (Target target = new Target(List.of(server.clientAddress()), connector)) {
      Importer importer =
          new Importer(
              target,
              new Importer.Options(Map.of(), true, false),
              new Progress(new PrintWriter(output), clock),
              clock,
              millis -> {});
      importer.prepare();
      importer.run(List.of(new Snapshot(file, "file")));
    }
  }

  private static boolean has(List<List<byte[]>> commands, String name) {
    return commands.stream().anyMatch(words -> Bytes.text(words.get(0)).equals(name));
  }

  @Test
  void largeValuesAreWrittenAgainAfterAnUnknownOutcome() throws Exception {
    Contents.Caller redis = connect(startRedis(""));
    Set<String> failing = new HashSet<>(List.of("APPEND", "RPUSH", "XADD", "HMGET"));
    importWith(
        largeValues(redis),
        (commands, client) -> {
          List<Answer> answers = client.callAll(commands, 60_000);
          if (!failing.removeIf(name -> has(commands, name))) {
            return answers;
          } else if (failing.size() % 2 == 0) {
            throw new EOFException("closed");
          }
          return List.of(new Answer.Failure("UNKNOWN no majority"));
        });
    assertEquals(Set.of(), failing);
    Contents.assertSame(Contents.read(redis), Contents.read(journey));
    assertTrue(output.toString().matches("(?s).*Writing: \\d+%.*Comparing: \\d+%.*"), "" + output);
  }

  @Test
  void anImportEndsIfTheClusterStaysUnavailable() throws IOException {
    Path file = file("00 01'a 01'b");
    Fault fault =
        (commands, client) ->
            has(commands, "RESTORE")
                ? List.of(new Answer.Failure("TRYAGAIN no master"))
                : client.callAll(commands, 60_000);
    String message = assertThrows(IOException.class, () -> importWith(file, fault)).getMessage();
    assertTrue(message.matches("(?s).*does not answer.*no master.*is incomplete.*"), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "setrange string 700000 y; lset list 1200 y; hset hash f9 y; zadd zset 1 top; set small y;"
            + " xack stream g 3-0; del set",
        "append string y; rpush list y; persist hash; zadd zset 1 y; expire small 900; xgroup"
            + " createconsumer stream g d; sadd set y"
      })
  void theComparisonFindsEachChange(String changes) throws Exception {
    Path file = largeValues(connect(startRedis("")));
    List<String> pending = new ArrayList<>(List.of(changes.split("; ", 0)));
    Fault fault =
        (commands, client) -> {
          while (has(commands, "PEXPIRETIME") && !pending.isEmpty()) {
            journey.call(pending.remove(0).split(" ", 0));
          }
          return client.callAll(commands, 60_000);
        };
    String message = assertThrows(IOException.class, () -> importWith(file, fault)).getMessage();
    assertTrue(message.startsWith("The cluster differs from the source in 7 keys"), message);
  }

  @Test
  void laterChangesOfTheSourceAreReported() throws Exception {
    int port = startRedis("");
    var access = new SourceAccess(null, null, null, null);
    Progress progress = new Progress(new PrintWriter(output), System::nanoTime);
    try (LiveSource source =
        new LiveSource(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
            access,
            directory,
            progress)) {
      source.save();
      connect(port).call("set", "k", "v");
      source.reportChanges();
    }
    assertTrue(output.toString().contains("has changed since its snapshot"), output.toString());
  }

  @ParameterizedTest
  @Tag("long")
  @Timeout(1800)
  @ValueSource(strings = {"+sync", "-sync"})
  void valuesLargerThanTheHeapAreImported(String rule) throws Exception {
    int port = startRedis("");
    Contents.Caller redis = connect(port);
    redis.call("acl", "setuser", "default", rule);
    String script =
        """
        local pad = string.rep('x', 5000)
        redis.call('setrange', 'string', 200000000, 'end')
        redis.call('rpush', 'longest', string.rep('y', 15 * 1024 * 1024))
        for i = 1, 30000 do
          redis.call('rpush', 'list', pad .. i)
          redis.call('hset', 'hash', i, pad)
        end
        for i = 1, 260000 do redis.call('xadd', 'stream', i .. '-0', 'f', i) end
        redis.call('xgroup', 'create', 'stream', 'g', 0)
        redis.call('xreadgroup', 'group', 'g', 'c', 'streams', 'stream', '>')
        return 1
        """;
    assertEquals(List.of("1"), redis.call("eval", script, "0"));
    Path log = directory.resolve("import.log");
    Process process =
        Jvm.of(Main.class, "import", "--temp-dir", directory, "redis://127.0.0.1:" + port)
            .arguments(List.of("--servers", "127.0.0.1:" + server.clientAddress().getPort()))
            .options("-Xmx128m")
            .start(log);
    closer.register(process::destroyForcibly);
    assertEquals(0, process.waitFor(), Files.readString(log));
    assertTrue(Files.readString(log).contains("Compared 5 keys"), Files.readString(log));
    for (String line :
        List.of("getrange string -5 -1", "lindex list 29999", "hlen hash", "xpending stream g")) {
      assertEquals(redis.call(line.split(" ", 0)), journey.call(line.split(" ", 0)), line);
    }
  }
}

package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests INFO, SLOWLOG and MONITOR, whose replies contain times. */
@Tag("real-time")
class StatisticsTest {
  @TempDir Path directory;
  private FakeServer server;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    server = FakeServer.start(directory);
    client = server.connect();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private void run(String... commands) throws IOException {
    for (String command : commands) {
      client.call(command);
    }
  }

  private static void assertMatches(String pattern, String text) {
    assertTrue(text.matches(pattern), text);
  }

  @Test
  void eachExecutionIsCountedOnce() throws IOException {
    run("PING", "CONFIG RESETSTAT");
    client.send("SET a 1\r\nGET a\r\n"); // The read is tried, and then proposed behind the write.
    client.expect("+OK\r\n$1\r\n1\r\n");
    run(
        "GET none",
        "GET",
        "LLEN a",
        "MGET a {a}2 {a}3",
        "MSET a 1 b 2",
        "SELECT x",
        "OTHER",
        "GETDEL b");
    run(
        "MULTI",
        "LLEN a",
        "PING",
        "EXEC",
        "BLPOP jobs 0.001",
        "CLIENT GETNAME",
        "OBJECT ENCODING none");
    run("EVAL \"return redis.call('get','a')\" 1 a");
    assertEquals(
        """
        blpop 1 0 0, client|getname 1 0 0, config|resetstat 1 0 0, eval 1 0 0, exec 1 0 0, get 3 1 0, \
        getdel 1 0 0, llen 2 0 2, mget 1 0 0, mset 0 1 0, multi 1 0 0, object|encoding 1 0 0, \
        ping 1 0 0, select 1 0 1, set 1 0 0\
        """,
        client
            .call("INFO commandstats")
            .lines()
            .skip(1)
            .map(line ->
                line.replaceAll(
                    "cmdstat_(.*):calls=(\\d+),usec=\\d+,usec_per_call=\\d+\\.\\d\\d,rejected_calls=(\\d+),failed_calls=(\\d+)",
                    "$1 $2 $3 $4"))
            .collect(Collectors.joining(", ")));
    assertEquals(
        List.of(
            "errorstat_CROSSSLOT:count=1", "errorstat_ERR:count=3", "errorstat_WRONGTYPE:count=2"),
        client.call("INFO errorstats").lines().skip(1).toList());
    assertEquals(6, client.info("total_error_replies"));
    assertEquals(5, client.info("keyspace_hits"));
    assertEquals(4, client.info("keyspace_misses"));
    assertMatches(
        "(?s).*\nlatency_percentiles_usec_get:p50=[\\d.]+,p99=[\\d.]+,p99.9=[\\d.]+\r.*",
        client.call("INFO latencystats"));
    assertMatches(
        "\\*2 \\$3 get \\*4 \\$5 calls :3 \\$14 histogram_usec \\*[246]( :\\d+ :[12])* :\\d+ :3",
        client.call("LATENCY HISTOGRAM get"));
    assertFalse(client.call("INFO").contains("cmdstat_"));
    assertTrue(client.call("INFO all").contains("cmdstat_"));
  }

  @Test
  void xinfoCountsAHitOrAMiss() throws IOException {
    run("XINFO STREAM s", "XINFO GROUPS s", "XINFO HELP", "XADD s 1 a b", "XINFO GROUPS s");
    assertEquals(1, client.info("keyspace_hits"));
    assertEquals(2, client.info("keyspace_misses"));
  }

  @Test
  void setCountsAHitOrAMissOnlyWithGet() throws IOException {
    run("SET a 1 GET", "SET a 2 NX GET", "SET a 3 get", "SET a 4 XX", "SET a GET", "SET a 5 GET x");
    run("EVAL \"return redis.call('set','{a}2',1,'get')\" 1 a");
    assertEquals(2, client.info("keyspace_hits"));
    assertEquals(2, client.info("keyspace_misses"));
  }

  @Test
  void inventedErrorsAndSubcommandsTakeLittleMemory() throws IOException {
    for (int i = 0; i < 150; i++) {
      run("EVAL \"return {err='E" + i + " x'}\" 0", "CLIENT other" + i);
    }
    assertEquals(1 + 128, client.call("INFO errorstats").lines().count());
    assertEquals(300, client.info("total_error_replies"));
    assertFalse(client.call("INFO all").contains("other"));
  }

  @Test
  void theSlowLogKeepsShortCopiesWithoutPasswords() throws IOException {
    run("CLIENT SETNAME worker", "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 3");
    run("AUTH default secret", "SET a " + "x".repeat(130), "SETRANGE a 0 y");
    String log =
        client
            .call("SLOWLOG GET -1")
            .replaceAll("\\*6 :\\d+ :\\d+ :\\d+|\\$\\d+ |127.0.0.1:\\d+ ", "");
    assertEquals(
        "*3  *4 SETRANGE a 0 y worker  *3 SET a "
            + "x".repeat(128)
            + "... (2 more bytes) worker  *3 AUTH (redacted) (redacted) worker",
        log);
    run("SADD s" + " m".repeat(40));
    assertMatches(
        ".* \\*32 .* m \\$23 \\.{3} \\(11 more arguments\\) .*", client.call("SLOWLOG GET 1"));
    run("CONFIG SET slowlog-log-slower-than -1", "SLOWLOG RESET", "GET a");
    assertEquals(":0", client.call("SLOWLOG LEN"));
  }

  @Test
  void aMonitorSeesEscapedCommandsWithoutPasswords() throws IOException {
    RawClient monitor = server.connect();
    assertEquals("+OK", monitor.call("MONITOR"));
    run(
        "SET a \"\\\"x\\r\\n+OK\\x00\\xff\\\\\"",
        "AUTH secret",
        "HELLO 2 auth me secret SETNAME n");
    run("CONFIG SET requirepass secret", "ATUH secret", "GET", "EVAL redis.call(ARGV[1]) 0 time");
    client.sendWords("ECHO", "x".repeat(100_000));
    for (String line :
        List.of(
            "c] \"SET\" \"a\" \"\\\"x\\r\\n+OK\\x00\\xff\\\\\"",
            "c] \"AUTH\" \"(redacted)\"",
            "c] \"HELLO\" \"2\" \"auth\" \"(redacted)\" \"(redacted)\" \"SETNAME\" \"n\"",
            "c] \"EVAL\" \"redis.call(ARGV[1])\" \"0\" \"time\"",
            "lua] \"time\"",
            "c] \"ECHO\" \"" + "x".repeat(65_531) + "... (truncated)\"")) {
      assertEquals(
          line,
          monitor
              .read()
              .replaceFirst("^\\+\\d+\\.\\d{6} \\[0 ", "")
              .replaceFirst("^127.0.0.1:\\d+", "c"));
    }
    assertEquals("-ERR Replica can't interact with the keyspace", monitor.call("GET a"));
    assertEquals("+RESET", monitor.call("RESET"));
    assertEquals(":1", monitor.call("EXISTS a"));
    assertEquals("+PONG", monitor.call("PING"));
  }

  @Test
  @Tag("extended")
  void aMonitorThatDoesNotReadIsDisconnected() throws Exception {
    assertEquals("+OK", server.connect().call("MONITOR"));
    client.repeat(200, 1, i -> List.of("EXISTS", "\0".repeat(65_000)));
    Conditions.await("the end of the monitor", () -> client.info("connected_clients") == 1);
  }
}

package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the subcommands of CLIENT that list, silence, unblock and pause connections. */
@Tag("real-time")
class ClientCommandsTest {

  @TempDir Path directory;
  private FakeServer server;
  private RawClient client;
  private RawClient operator;
  private String id;

  @BeforeEach
  void start() throws IOException {
    server = FakeServer.start(directory, FakeServer.options("", false, 10, 1 << 20));
    client = server.connect();
    id = client.call("CLIENT ID").substring(1);
    operator = server.connect();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private void awaitListed(String part) throws Exception {
    Conditions.await(part, () -> operator.call("CLIENT LIST ID " + id).contains(part));
  }

  @Test
  void theListHasTheFieldsOfRedisInTheirOrder() throws Exception {
    assertEquals(
        "id addr laddr fd name age idle flags db sub psub ssub multi qbuf qbuf-free argv-mem"
            + " multi-mem rbs rbp obl oll omem tot-mem events cmd user redir resp lib-name lib-ver",
        client.ask("CLIENT", "INFO").body().replaceAll("=\\S*", "").strip());
    awaitListed(" cmd=client|info ");
    client.send("MULTI\r\nSET {a}k 1\r\nPING\r\n");
    awaitListed(" flags=x db=0 sub=0 psub=0 ssub=0 multi=2 ");
    client.send("DISCARD\r\nBLPOP list 0\r\n");
    awaitListed(" flags=b db=0 sub=0 psub=0 ssub=0 multi=-1 ");
  }

  @Test
  void aSubscriptionToTheSentinelBeginsDuringAnElection() throws Exception {
    server.node().hold();
    client.send("SUBSCRIBE +switch-master\r\n");
    awaitListed(" sub=1 ");
  }

  @Test
  void commandsWithoutRepliesStillTakeEffect() throws IOException {
    client.send(
        "CLIENT REPLY OFF\r\nINCR n\r\nGET n\r\nNOTHING\r\nCLIENT REPLY SKIP\r\nINCR n\r\n");
    client.send("MULTI\r\nINCR n\r\nEXEC\r\nCLIENT REPLY ON\r\n");
    client.send("CLIENT REPLY SKIP\r\nINCR n\r\nINCR n\r\n");
    client.send("CLIENT REPLY SKIP\r\nCLIENT REPLY SKIP\r\nINCR n\r\nINCR n\r\n");
    client.send("CLIENT REPLY OFF\r\nRESET\r\nGET n\r\n");
    client.expect("+OK\r\n:5\r\n:7\r\n+RESET\r\n$1\r\n7\r\n");
  }

  @Test
  void aClientWithoutRepliesStillGetsInvalidations() throws Exception {
    TrackingTest.track(client, "NOLOOP");
    assertEquals("_", client.call("GET k"));
    client.send("CLIENT REPLY OFF\r\n");
    awaitListed(" cmd=client|reply ");
    assertEquals("+OK", operator.call("SET k 1"));
    client.expect(TrackingTest.invalidation("k"));
  }

  @ParameterizedTest
  @CsvSource({
    "BLPOP list 0, '', *-1",
    "BLMOVE {a}from {a}to LEFT LEFT 0, TIMEOUT, *-1",
    "XREAD BLOCK 0 STREAMS s $, error, -UNBLOCKED client unblocked via CLIENT UNBLOCK",
    "WAIT 5 0, '', :0",
    "WAIT 5 0, ERROR, -UNBLOCKED client unblocked via CLIENT UNBLOCK"
  })
  void unblockEndsTheWaiting(String command, String reason, String reply) throws Exception {
    assertEquals(":0", operator.call("CLIENT UNBLOCK " + id + " " + reason));
    client.send(command + "\r\nBLPOP other 0.001\r\n");
    awaitListed(" flags=b ");
    assertEquals(":1", operator.call("CLIENT UNBLOCK " + id + " " + reason));
    assertEquals(reply, client.read());
    assertEquals("*-1", client.read());
  }

  @Test
  void aPauseOfWritesLetsReadsPass() throws Exception {
    RawClient inTransaction = server.connect();
    inTransaction.send("MULTI\r\nINCR n\r\n");
    inTransaction.expect("+OK\r\n+QUEUED\r\n");
    assertEquals("+OK", operator.call("CLIENT PAUSE 600000 WRITE"));
    assertEquals("+OK", operator.call("CLIENT PAUSE 1 WRITE")); // Does not shorten it.
    inTransaction.send("EXEC\r\n");
    client.send("PING\r\nEVAL \"redis.call('incr', KEYS[1])\" 1 n\r\n");
    client.expect("+PONG\r\n");
    assertEquals("$-1", operator.call("EVAL_RO \"return redis.call('get', KEYS[1])\" 1 n"));
    assertEquals("$-1", operator.call("GET n"));
    assertFalse(client.hasReply() || inTransaction.hasReply());
    assertEquals("+OK", operator.call("CLIENT UNPAUSE"));
    assertEquals("$-1", client.read());
    assertTrue(inTransaction.read().startsWith("*1 :"));
    assertEquals("$1 2", operator.call("GET n"));
  }

  @Test
  void aPauseOfAllCommandsEndsAfterItsTime() throws IOException {
    long start = System.nanoTime();
    assertEquals("+OK", operator.call("CLIENT PAUSE 500"));
    assertEquals("+PONG", client.call("PING"));
    assertTrue(System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(500));
  }

  @Test
  void wrongArgumentsGetTheErrorsOfRedis() throws IOException {
    assertEquals("-ERR timeout is negative", client.call("CLIENT PAUSE -1"));
    assertEquals("-ERR timeout is not an integer or out of range", client.call("CLIENT PAUSE x"));
    assertEquals("-ERR CLIENT PAUSE mode must be WRITE or ALL", client.call("CLIENT PAUSE 1 x"));
    assertEquals(
        "-ERR wrong number of arguments for 'client|unpause' command",
        client.call("CLIENT UNPAUSE x"));
    assertEquals(
        "-ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR", client.call("CLIENT UNBLOCK 1 x"));
    assertEquals("-ERR value is not an integer or out of range", client.call("CLIENT UNBLOCK x"));
    assertEquals(":0", client.call("CLIENT UNBLOCK 999"));
    assertTrue(client.call("CLIENT UNBLOCK " + (1L << 40)).startsWith("-ERR this id is not of"));
    assertEquals("-ERR syntax error", client.call("CLIENT REPLY x"));
    assertEquals("+OK", client.call("MULTI"));
    assertEquals("-ERR Command not allowed inside a transaction", client.call("CLIENT PAUSE 1"));
  }
}

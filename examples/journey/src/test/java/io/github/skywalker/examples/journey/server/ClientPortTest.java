package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.server.wire.Limits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the client port with real sockets and a fake node. */
@Tag("real-time")
class ClientPortTest {

  private static final int GROUPS = FakeServer.GROUPS;

  @TempDir Path directory;

  private FakeServer server;
  private FakeNode node;
  private RawClient client;
  private int questions;

  @BeforeEach
  void open() throws IOException {
    server = FakeServer.start(directory);
    node = server.node();
    client = server.connect();
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  @Test
  void theBasicCommandsHaveTheSameAnswersAsInRedis() throws IOException {
    client.send("PING\r\nPING hello\r\nGET k\r\nSET k v\r\nGET k\r\nDEL k none\r\nGET k\r\n");
    client.expect("+PONG\r\n$5\r\nhello\r\n$-1\r\n+OK\r\n$1\r\nv\r\n:1\r\n$-1\r\n");
    client.send("COMMAND DOCS\r\nQUIT\r\nPING\r\n");
    client.expect("*0\r\n+OK\r\n");
    client.expectEnd();
  }

  @Test
  void oneCommandDeletesKeysOfSeveralGroups() throws IOException {
    for (int i = 0; i < 20; i++) {
      client.send("SET key" + i + " v\r\n");
      client.expect("+OK\r\n");
    }
    StringBuilder delete = new StringBuilder("DEL none");
    for (int i = 0; i < 20; i++) {
      delete.append(" key").append(i);
    }
    client.send(delete + "\r\n");
    client.expect(":20\r\n");
  }

  @Test
  void keysAndValuesMayContainAnyByte() throws IOException {
    StringBuilder bytes = new StringBuilder();
    for (int i = 0; i < 256; i++) {
      bytes.append((char) i);
    }
    client.send("*3\r\n$3\r\nSET\r\n$256\r\n" + bytes + "\r\n$256\r\n" + bytes + "\r\n");
    client.send("*2\r\n$3\r\nGET\r\n$256\r\n" + bytes + "\r\n");
    client.expect("+OK\r\n$256\r\n" + bytes + "\r\n");
  }

  @Test
  void aReadSeesEarlierWritesAndNoLaterOnes() throws Exception {
    node.hold();
    client.send("SET k 1\r\nGET k\r\nSET k 2\r\nGET k\r\nPING\r\n");
    node.awaitStarted(1);
    node.release();
    client.expect("+OK\r\n$1\r\n1\r\n+OK\r\n$1\r\n2\r\n+PONG\r\n");
  }

  @Test
  void answersAreSentInTheOrderOfTheCommands() throws Exception {
    node.hold();
    client.send("SET k 1\r\nPING\r\nSET k 2\r\n");
    node.awaitStarted(1);
    node.refuseNext(Status.OVERLOADED);
    client.send("SET a 3\r\n"); // In another group.
    node.awaitStarted(2);
    node.release();
    client.expect("+OK\r\n+PONG\r\n+OK\r\n");
    client.expectStartOfLine("-TRYAGAIN group ");
    client.send("GET k\r\n");
    client.expect("$1\r\n2\r\n");
  }

  @Test
  void theNumberOfUnansweredCommandsIsLimited() throws Exception {
    node.hold();
    int sent = 3 * Limits.PIPELINED_REQUESTS;
    client.send("SET k v\r\n".repeat(sent));
    Conditions.await("a full pipeline", () -> begun() >= Limits.PIPELINED_REQUESTS);
    assertEquals(Limits.PIPELINED_REQUESTS, begun());
    node.release();
    client.expect("+OK\r\n".repeat(sent));
  }

  @Test
  void aGroupWithoutRoomGetsOneBatchAtATimeAndNoCommandFails() throws Exception {
    node.hold();
    node.setRoom(false);
    int before = node.started();
    client.send(("SET k " + "v".repeat(50_000) + "\r\n").repeat(12));
    Conditions.await("all commands", () -> begun() >= 12);
    assertEquals(before + 1, node.started());
    node.release();
    client.expect("+OK\r\n".repeat(12));
  }

  /** Returns the number of commands that have begun, without those of this method. */
  private long begun() throws IOException {
    return server.info("total_commands_processed") - questions++;
  }

  @Test
  void manyClientsShareTheSizeOfUnansweredCommands() throws Exception {
    node.hold();
    String command = "SET k " + "v".repeat(20_000) + "\r\n";
    int fitting = Limits.ALL_PIPELINED_BYTES / command.length();
    List<RawClient> clients = new ArrayList<>();
    for (int i = 0; i < 150; i++) {
      clients.add(server.connect());
      clients.get(i).send(command.repeat(6));
    }
    Conditions.await("full pipelines", () -> begun() >= fitting);
    assertEquals("+PONG", client.call("PING"));
    assertTrue(begun() < 6L * clients.size());
    node.release();
    for (RawClient each : clients) {
      each.expect("+OK\r\n".repeat(6));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET            | -ERR wrong number of arguments for 'get' command",
        "GET a b        | -ERR wrong number of arguments for 'get' command",
        "SET a          | -ERR wrong number of arguments for 'set' command",
        "SET a b EX     | -ERR syntax error",
        "DEL            | -ERR wrong number of arguments for 'del' command",
        "PING a b       | -ERR wrong number of arguments for 'ping' command",
        "SHUTDOWN       | -ERR unknown command 'SHUTDOWN', with args beginning with: ",
        "JOURNEY        | -ERR wrong number of arguments for 'journey' command",
        "JOURNEY NOWHERE| -ERR unknown JOURNEY command; the commands are NODE,",
        "JOURNEY REMOVE-GROUP 0| -ERR a server of journey needs all its groups",
        "JOURNEY ON 1 HEALTH| -ERR JOURNEY ON needs the id of a witness",
        "JOURNEY DELETE-GROUP a| -ERR delete-group needs a managed cluster, and journey has static",
        "JOURNEY ZONES| -ERR zones needs a managed cluster, and journey has static groups",
        "JOURNEY NODE 1 | -ERR unknown JOURNEY command; the commands are NODE,",
        "JOURNEY ADD 4  | -ERR A member is written id=host:port",
        "JOURNEY REMOVE x| -ERR Expected the id of a node, or its host:port; got x",
        "JOURNEY BACKUP x| -ERR Expected a number from 0 to 2147483647; got x",
        "JOURNEY BACKUP 4294967296| -ERR Expected a number from 0 to 2147483647; got 4294967296",
        "JOURNEY READ 4294967296 1 0 0 1| -ERR Expected a number from 0 to 2147483647; got 429",
        "JOURNEY READ 0 1 4294967296 0 1| -ERR Expected a number from 0 to 2147483647; got 429",
        "JOURNEY READ 0 1 0 0 -4294967295| -ERR Expected a number from 0 to 9223372036854775807;",
      })
  void aWrongCommandIsRefusedAndTheConnectionStaysOpen(String command, String error)
      throws IOException {
    client.send(command + "\r\nPING\r\n");
    client.expectStartOfLine(error);
    client.expect("+PONG\r\n");
  }

  @ParameterizedTest
  @CsvSource({
    "OVERLOADED, -TRYAGAIN group",
    "CANCELLED,  -TRYAGAIN group",
    "UNAVAILABLE, -TRYAGAIN group",
    "TOO_LARGE,  -ERR group",
    "TIMEOUT,    -UNKNOWN group",
    "HALTED,     -UNKNOWN group",
    "STOPPED,    -UNKNOWN group",
  })
  void theFirstWordOfAnErrorIsItsClass(Status status, String error) throws IOException {
    node.refuseNext(status);
    client.send("SET k v\r\n");
    client.expectStartOfLine(error);
    node.refuseNext(status);
    client.send("DEL k\r\n");
    client.expectStartOfLine(error);
  }

  @Test
  void aKeyOrValueThatIsTooLongIsRefused() throws IOException {
    String key = "k".repeat(DataLimits.KEY_BYTES + 1);
    String value = "v".repeat(DataLimits.VALUE_BYTES + 1);
    client.send("*2\r\n$3\r\nGET\r\n$" + key.length() + "\r\n" + key + "\r\n");
    client.expectStartOfLine("-ERR the key has 65537 bytes; at most 65536");
    client.send("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value + "\r\n");
    client.expectStartOfLine("-ERR the value has 15728641 bytes; at most 15728640");
  }

  @Test
  void aProtocolErrorIsAnsweredInOrderAndClosesOnlyThisConnection() throws Exception {
    node.hold();
    client.send("SET k 1\r\n*1\r\n:7\r\n");
    node.awaitStarted(1);
    node.release();
    client.expect("+OK\r\n");
    client.expectStartOfLine("-ERR Protocol error: ");
    client.expectEnd();
    try (RawClient other = new RawClient(server.address())) {
      other.send("GET k\r\n");
      other.expect("$1\r\n1\r\n");
    }
  }

  @Test
  void aClientThatDisconnectsDoesNotAffectOthers() throws Exception {
    node.hold();
    client.send("SET k 1\r\nGET k\r\n");
    node.awaitStarted(1);
    client.close();
    node.release();
    try (RawClient other = new RawClient(server.address())) {
      other.send("GET k\r\n");
      other.expect("$1\r\n1\r\n");
    }
  }

  @Test
  void anIncompleteCommandDoesNotBlockOtherClients() throws IOException {
    client.send("*2\r\n$3\r\nGE");
    try (RawClient other = new RawClient(server.address())) {
      other.send("PING\r\n");
      other.expect("+PONG\r\n");
    }
  }

  @Test
  void randomBytesDoNotDisturbOtherClients() throws Exception {
    Random random = new Random(7);
    for (int i = 0; i < 50; i++) {
      byte[] noise = new byte[random.nextInt(2000)];
      random.nextBytes(noise);
      try (RawClient noisy = new RawClient(server.address())) {
        noisy.send(new String(noise, ISO_8859_1));
      } catch (IOException closedByTheServer) {
        // The server may close the connection while the bytes are sent.
      }
    }
    client.send("PING\r\n");
    client.expect("+PONG\r\n");
  }

  @Test
  void theNodeReportsItsIdAndTheMastersOfItsGroups() throws IOException {
    client.send("JOURNEY NODE\r\n");
    String self = "node=1 address=1=127.0.0.1:7001 groups=3 cluster=\"\"";
    client.expect("*1\r\n$" + self.length() + "\r\n" + self + "\r\n");
    client.send("journey master\r\n");
    client.expect("*3\r\n");
    for (int group = 0; group < GROUPS; group++) {
      String line =
          "group=" + group + " master=1 address=1=127.0.0.1:7001 version=1 distribution=SLOTS";
      client.expect("$" + line.length() + "\r\n" + line + "\r\n");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ADD 4=h:7004,       'Add[member=4=h:7004]'",
    "REMOVE 3,           'Remove[nodeId=3]'",
    "REPLACE 3 4=h:7004, 'Replace[nodeId=3, by=4=h:7004]'",
  })
  void aMembershipChangeAppliesToAllGroups(String command, String change) throws IOException {
    client.send("JOURNEY " + command + "\r\n");
    client.expect("*3\r\n");
    String detail = change.indexOf(' ') < 0 ? change : '"' + change + '"';
    for (int group = 0; group < GROUPS; group++) {
      String status = group == 0 ? "NOT_CAUGHT_UP" : "OK";
      String line = "group=" + group + " status=" + status + " version=9 detail=" + detail;
      client.expect("$" + line.length() + "\r\n" + line + "\r\n");
    }
  }

  @Test
  void healthAnswersWithTheProblems() throws IOException {
    client.send("JOURNEY HEALTH\r\n");
    String line = "node=1 ready=false problem=\"group 1: no master\"";
    client.expect("*1\r\n$" + line.length() + "\r\n" + line + "\r\n");
  }

  @Test
  void updateAddressesAnswersWithTheMembersOfEachGroup() throws IOException {
    client.send("JOURNEY UPDATE-ADDRESSES\r\n");
    client.expect("*3\r\n");
    for (int group = 0; group < GROUPS; group++) {
      String line =
          "node=1 group=" + group + " status=OK version=9 detail=updated member=1=127.0.0.1:7001";
      client.expect("$" + line.length() + "\r\n" + line + "\r\n");
    }
  }

  @Test
  void concurrentClientsGetTheirOwnAnswers() {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      String key = "client" + i;
      all.add(CompletableFuture.runAsync(() -> setAndGet(key)));
    }
    all.forEach(CompletableFuture::join);
  }

  private void setAndGet(String key) {
    try (RawClient own = new RawClient(server.address())) {
      for (int i = 1000; i < 1200; i++) {
        own.send("SET " + key + " " + i + "\r\nGET " + key + "\r\n");
        own.expect("+OK\r\n$4\r\n" + i + "\r\n");
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}

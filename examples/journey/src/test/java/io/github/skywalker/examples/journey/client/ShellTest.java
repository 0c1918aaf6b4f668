package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.protocol.Utf8;
import io.github.skywalker.examples.service.shell.ShellLoop;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the commands, the output and the exit codes of the shell. */
class ShellTest {

  private final FakeServers fake = new FakeServers();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final Shell shell = shell();

  private Shell shell() {
    return shell(fake.servers());
  }

  private Shell shell(Servers servers) {
    PrintWriter toOut = new PrintWriter(out);
    PrintWriter toErr = new PrintWriter(err);
    return new Shell(new ShellCommands(servers, fake.router(servers), toOut, toErr), toOut, toErr);
  }

  @Test
  void putGetAndDeletePrintTheirResults() {
    fake.next(new Answer.Simple("OK"));
    assertEquals(0, shell.execute(List.of("put", "k", "v")));
    fake.next(new Answer.Bulk(Utf8.bytes("v")));
    assertEquals(0, shell.execute(List.of("get", "k")));
    fake.next(new Answer.Count(1));
    assertEquals(0, shell.execute(List.of("delete", "k")));
    fake.next(new Answer.Count(0));
    assertEquals(0, shell.execute(List.of("delete", "k", "l")));
    assertOutput("OK\nv\n1 key deleted\n0 keys deleted\n");
    assertEquals(List.of("1 SET k v", "1 GET k", "1 DEL k", "1 DEL k l"), fake.log);
  }

  @Test
  void getFailsIfTheKeyDoesNotExist() {
    fake.next(new Answer.Nil());
    assertEquals(1, shell.execute(List.of("get", "k")));
    assertOutput("");
    assertEquals("There is no key k\n", lines(err));
  }

  @Test
  void binaryValuesArePrintedInHexadecimal() {
    fake.next(new Answer.Bulk(new byte[] {'a', 0, (byte) 0xff, '\\'}));
    shell.execute(List.of("get", "k"));
    assertOutput("a\\x00\\xff\\x5c\n");
  }

  @Test
  void aKeyOrValueMayBeginWithADash() {
    assertEquals(0, shell.execute(List.of("put", "-k", "--v")));
    assertEquals(List.of("1 SET -k --v"), fake.log);
  }

  @Test
  void eachLineOfATextIsACommand() throws IOException {
    String text = "put k 'a b'\n\n# a remark\nput \"open\nexit\nput not reached\n";
    assertEquals(
        2,
        new ShellLoop("journey", shell, new PrintWriter(err)).executeLines(new StringReader(text)));
    assertEquals(List.of("1 SET k a b"), fake.log);
    assertTrue(err.toString().contains("Cannot read this line: the quote"), err.toString());
  }

  @Test
  void aFailedLineDoesNotStopTheOthersAndSetsTheExitCode() throws IOException {
    fake.next(new Answer.Failure("ERR no"));
    assertEquals(
        1,
        new ShellLoop("journey", shell, new PrintWriter(err))
            .executeLines(new StringReader("put a 1\nput b 2\n")));
    assertEquals(2, fake.log.size());
    assertEquals("no\n", lines(err));
  }

  @Test
  void anUnknownCommandIsAnsweredWithAHint() {
    fake.next(new Answer.Failure("ERR unknown command 'fetch'"));
    assertEquals(2, shell.execute(List.of("fetch", "k")));
    assertEquals("Unknown command \"fetch\"; type help for a list of commands.\n", lines(err));
    assertEquals(0, shell.execute(List.of("help")));
    assertTrue(out.toString().contains("get KEY"), out.toString());
  }

  @Test
  void aCommandWithTooFewArgumentsIsAnsweredWithItsUsage() {
    assertEquals(2, shell.execute(List.of("put", "k")));
    assertTrue(err.toString().contains("VALUE"), err.toString());
    assertTrue(fake.log.isEmpty());
  }

  @Test
  void reportIsATableOfGroupsAndNodes() {
    fake.down(3, true);
    fake.master(2);
    fake.newcomer(9, 9);
    assertEquals(0, shell.execute(List.of("report")));
    assertOutput(
        """
        group  node  role      chosenUpTo  appliedUpTo  lag  checkpoint  log  pending  version
        0      1     member    12          11           1    0           0    0        0.2.0
        0      2     master    12          10           2    0           0    0        0.2.0
        0      4     follower  0           9            3    0           0    0
        127.0.0.1:8003 does not answer: Connection refused
        """);
  }

  @Test
  void masterAndMembersAreTablesOfGroups() {
    fake.down(1, true);
    assertEquals(0, shell.execute(List.of("master")));
    assertEquals(0, shell.execute(List.of("members")));
    assertOutput(
        """
        group  master  address  version
        0      node 1           4
        group  version  members                            followers
        0      7        1=127.0.0.1:7001 3=127.0.0.1:7003
        """);
  }

  private static Answer lines(String... lines) {
    return new Answer.Many(
        Arrays.stream(lines).<Answer>map(line -> new Answer.Bulk(line.getBytes(UTF_8))).toList());
  }

  @Test
  void theReplacedServerIsNotAskedForTheChange() {
    fake.next(lines("group=0 status=OK version=17", "group=1 status=OK version=4"));
    assertEquals(0, shell.execute(List.of("replace-member", "1", "4=127.0.0.1:7004")));
    assertEquals(List.of("2 JOURNEY REPLACE 1 4=127.0.0.1:7004"), fake.log);
    assertTrue(lines(err).startsWith("Node 1 will no longer be a member"), lines(err));
    assertOutput(
        """
        group  status  version
        0      OK      17
        1      OK      4
        """);
  }

  @Test
  void addMemberWaitsWhileTheNewNodeMakesProgress() {
    Answer notYet = lines("group=0 status=NOT_CAUGHT_UP version=0 detail=behind");
    fake.newcomer(10, 20, 30);
    fake.next(notYet);
    fake.next(notYet);
    fake.next(lines("group=0 status=OK version=17"));
    assertEquals(0, shell.execute(List.of("add-member", "4=127.0.0.1:7004")));
    assertOutput(
        """
        node 4 is catching up: 10 instances applied in 1 groups
        node 4 is catching up: 20 instances applied in 1 groups
        group  status  version
        0      OK      17
        """);
    assertEquals(3, fake.log.size());
  }

  @Test
  void addMemberFailsWithAReasonIfTheNewNodeMakesNoProgress() {
    Answer notYet = lines("group=0 status=NOT_CAUGHT_UP version=0 detail=behind");
    fake.newcomer(10, 10);
    fake.next(notYet);
    fake.next(notYet);
    assertEquals(1, shell.execute(List.of("add-member", "4=127.0.0.1:7004")));
    assertTrue(lines(out).contains("0      NOT_CAUGHT_UP  0        behind"), lines(out));
    assertTrue(lines(err).contains("It is safe to repeat the command"), lines(err));
  }

  @Test
  void theNextServerIsAskedIfAConnectionBreaks() {
    fake.next(FakeServers.Mishap.BREAKS);
    fake.next(lines("group=0 status=OK version=17"));
    assertEquals(0, shell.execute(List.of("remove-member", "3")));
    assertEquals(List.of("1 JOURNEY REMOVE 3", "2 JOURNEY REMOVE 3"), fake.log);
  }

  @Test
  void transferMasterPrintsTheNewMasterOrTheReasonOfARefusal() {
    fake.next(lines("group=0 status=OK detail=\"\""));
    assertEquals(0, shell.execute(List.of("move-master", "0", "3")));
    assertOutput("node 3 takes over group 0\n");

    fake.next(lines("group=0 status=INVALID_NODE detail=\"node 9 is not a member of the group\""));
    assertEquals(1, shell.execute(List.of("transfer-master", "0", "9")));
    assertTrue(lines(err).contains("node 9 is not a member of the group"), lines(err));
    assertEquals(List.of("1 JOURNEY TRANSFER 0 3", "1 JOURNEY TRANSFER 0 9"), fake.log);
  }

  @Test
  void aCommandCanBeSentToOneNode() {
    assertEquals(0, shell.execute(List.of("health", "--node", "2")));
    assertOutput("node  ready  problem\n2     true\n");
  }

  @Test
  void finalizeUpgradePrintsTheFormatsOrTheReasonOfAFailure() {
    fake.next(lines("node=1 format=2 newest=2 finalized=true"));
    assertEquals(0, shell.execute(List.of("finalize-upgrade")));
    assertTrue(lines(out).contains("1     2       2       true"), lines(out));
    fake.next(new Answer.Failure("ERR node 3 runs a version that reads formats up to 1"));
    assertEquals(1, shell.execute(List.of("finalize-upgrade")));
    assertTrue(lines(err).contains("node 3 runs a version"), lines(err));
  }

  @Test
  void healthNamesTheProblemsOfEachNode() {
    assertEquals(0, shell.execute(List.of("health")));
    fake.master(0);
    fake.down(3, true);
    assertEquals(1, shell.execute(List.of("health")));
    assertOutput(
        """
        node  ready  problem
        1     true
        2     true
        3     true
        node  ready  problem
        1     false  group 0: x
        2     false  group 0: x
        127.0.0.1:8003 does not answer: Connection refused
        """);
  }

  @Test
  void commandsForAllNodesFindTheServersThatAreNotGiven() {
    for (String command : List.of("checkpoint", "health", "formats", "report")) {
      Shell one = shell(fake.servers(FakeServers.ADDRESSES.subList(0, 1)));
      out.getBuffer().setLength(0);
      assertEquals(0, one.execute(List.of(command)));
      assertEquals(3, lines(out).lines().count(), () -> command + ": " + out);
    }
  }

  @Test
  void checkpointFailsIfANodeDoesNotAnswer() {
    fake.down(3, true);
    assertEquals(1, shell.execute(List.of("checkpoint")));
    assertOutput(
        """
        group  node  checkpoint
        0      1     none
        0      2     none
        127.0.0.1:8003 does not answer: Connection refused
        """);
  }

  @Test
  void updateAddressesAsksEachServer() {
    for (int node = 1; node <= 3; node++) {
      fake.next(lines("node=" + node + " group=0 status=OK version=17 member=1=a:1 member=3=c:3"));
    }
    assertEquals(0, shell.execute(List.of("update-addresses")));
    assertOutput(
        """
        node  group  status  version
        1     0      OK      17
        2     0      OK      17
        3     0      OK      17
        """);
  }

  @Test
  void updateAddressesNamesTheMembersThatDoNotAnswer() {
    fake.down(3, true);
    for (int node = 1; node <= 2; node++) {
      fake.next(lines("node=" + node + " group=0 status=OK version=17 member=1=a:1 member=3=c:3"));
    }
    assertEquals(1, shell.execute(List.of("update-addresses")));
    assertEquals("Node 3 does not answer. Repeat the command when it runs.\n", lines(err));
  }

  @Test
  void addFollowerPrintsHowToStartTheNode() {
    assertEquals(1, shell.execute(List.of("add-follower", "4=127.0.0.1:7004")));
    assertTrue(
        lines(err)
            .contains(
                "server --id 4 --address 127.0.0.1:7004 --follow"
                    + " 1=127.0.0.1:7001,3=127.0.0.1:7003 --groups 1 --data DIRECTORY"),
        lines(err));
  }

  @Test
  void addFollowerWaitsUntilTheNodeHasCaughtUp() {
    fake.newcomer(5, 11, 12);
    assertEquals(0, shell.execute(List.of("add-follower", "4=127.0.0.1:7004")));
    assertOutput(
        """
        node 4 is catching up: 5 instances applied in 1 groups
        node 4 is catching up: 11 instances applied in 1 groups
        node 4 follows 1 groups
        """);
  }

  @Test
  void aNodeWithoutAnAddressIsRefused() {
    assertEquals(1, shell.execute(List.of("add-member", "4")));
    assertTrue(lines(err).startsWith("A member is written id=host:port"), lines(err));
  }

  @Test
  void reportAndMasterFailIfNoServerAnswers() {
    for (int node = 1; node <= 3; node++) {
      fake.down(node, true);
    }
    assertEquals(1, shell.execute(List.of("report")));
    assertEquals(1, shell.execute(List.of("master")));
    assertTrue(err.toString().contains("Is the cluster running?"), err.toString());
  }

  private void assertOutput(String expected) {
    assertEquals(expected, lines(out));
  }

  private static String lines(StringWriter text) {
    return text.toString().replace(System.lineSeparator(), "\n");
  }
}

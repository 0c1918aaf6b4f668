package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.service.shell.ShellLoop;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the commands of Redis in the shell. */
class RedisCommandsTest {

  private static final Answer OK = new Answer.Simple("OK");

  private final FakeServers fake = new FakeServers();
  private final Servers servers = fake.servers();
  private final StringWriter text = new StringWriter();
  private final PrintWriter out = new PrintWriter(text);
  private final Shell shell =
      new Shell(new ShellCommands(servers, fake.router(servers), out, out), out, out);

  private int run(String lines, Object... answers) throws IOException {
    List.of(answers).forEach(fake::next);
    return new ShellLoop("journey", shell, out).executeLines(new StringReader(lines));
  }

  private static Answer array(Object... items) {
    return new Answer.Many(
        Stream.of(items)
            .map(item ->
                item instanceof Answer answer
                    ? answer
                    : new Answer.Bulk(item.toString().getBytes(UTF_8)))
            .toList());
  }

  @Test
  void pairsAreATableAndOtherArraysAList() throws IOException {
    assertEquals(
        0,
        run(
            "HGETALL h\nscan 0",
            array("name", "A\nda", "colours", "\033[31m"),
            array("0", array("a", new Answer.Nil()))));
    assertEquals(
        "field    value\nname     A\\nda\ncolours  \\x1b[31m\n1) 0\n2) 1) a\n   2) (nil)\n",
        text.toString());
  }

  @Test
  void aRedirectedTransactionIsSentAgainAsAWhole() throws IOException {
    assertEquals(
        0,
        run(
            "multi\nput k v\nexec",
            OK,
            new Answer.Failure("MOVED 7 127.0.0.1:8003"),
            OK,
            OK,
            OK,
            array(OK)));
    assertEquals(
        List.of("1 MULTI", "1 set k v", "1 DISCARD", "3 MULTI", "3 set k v", "3 EXEC"), fake.log);
  }

  @Test
  void theSelectedDatabaseIsUsedOnEveryServer() throws IOException {
    assertEquals(0, run("select 2"));
    fake.down(1, true);
    fake.master(2);
    assertEquals(0, run("incr k"));
    assertEquals(List.of("1 select 2", "2 select 2", "2 incr k"), fake.log);
  }

  @Test
  void aTransactionDoesNotRunWithoutItsWatches() throws IOException {
    assertEquals(0, run("watch k"));
    fake.down(1, true);
    assertEquals(1, run("multi\nincr k\nexec"));
    assertEquals(List.of("1 watch k"), fake.log);
  }

  @Test
  void onlyReadsAreRepeatedAfterABrokenConnection() throws IOException {
    assertEquals(
        1, run("llen k\nincr k", FakeServers.Mishap.BREAKS, OK, FakeServers.Mishap.BREAKS));
    assertEquals(List.of("1 llen k", "2 llen k", "2 incr k"), fake.log);
  }

  @Test
  void aValueThatBeginsWithAnAtSignIsNotAFile() throws IOException {
    assertEquals(0, run("put k @pom.xml"));
    assertEquals(List.of("1 SET k @pom.xml"), fake.log);
  }

  @Test
  void commandsAndKeysAreCompleted() {
    assertTrue(shell.complete(List.of(), "h").containsAll(List.of("health", "hgetall")));
    fake.next(array("5", array("a*1")));
    fake.next(array("0", array("a*2")));
    assertEquals(Set.of("a*1", "a*2"), shell.complete(List.of("put"), "a*"));
    assertEquals("1 SCAN 5 MATCH a\\** COUNT 500", fake.log.get(1));
    assertEquals(Set.of(), shell.complete(List.of("put", "k"), "a"));
  }
}

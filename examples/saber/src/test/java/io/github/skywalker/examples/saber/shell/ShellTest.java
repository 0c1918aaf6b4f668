package io.github.skywalker.examples.saber.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.testing.Await;
import io.github.skywalker.examples.saber.testing.LocalCluster;
import io.github.skywalker.examples.service.shell.ShellLoop;
import io.github.skywalker.paxos.tool.AdminAccess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the shell with a server. */
@Tag("extended")
@Tag("real-time")
class ShellTest {

  private static LocalCluster cluster;

  private final ByteArrayOutputStream said = new ByteArrayOutputStream();
  private Shell shell;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    cluster = LocalCluster.start(directory, 1, LocalCluster.LONG_LEASE);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void open() throws IOException {
    shell =
        new Shell(
            new Connector(null, Await.LIMIT_SECONDS),
            new AdminAccess("127.0.0.1:1"),
            cluster.connectString(),
            said,
            said);
  }

  @AfterEach
  void close() {
    shell.close();
  }

  private void expect(int code, String lines, String text) throws IOException {
    said.reset();
    assertEquals(
        code,
        new ShellLoop("saber", shell, new PrintWriter(said, true, UTF_8))
            .executeLines(new StringReader(lines)),
        () -> said.toString(UTF_8));
    assertTrue(said.toString(UTF_8).contains(text), () -> said.toString(UTF_8));
  }

  @Test
  void nodesAreChangedWatchedAndCompleted() throws Exception {
    expect(0, "create /a 'grün und blau'\nget -s -w /a", "grün und blau\ncZxid");
    expect(0, "create -s /a/n-\nls /a", "[n-0000000000]");
    assertEquals(List.of("/a/n-0000000000"), shell.complete(List.of("get"), "/a/n"));
    assertEquals(List.of(), shell.complete(List.of("get"), "/missing//"));
    assertTrue(shell.complete(List.of(), "get").contains("getAcl"));
    expect(0, "set /a \033[2J\nget /a", "\\x1b[2J");
    Await.until(
        "the event is printed", () -> said.toString(UTF_8).contains("NodeDataChanged path:/a"));
    expect(1, "deleteall /a\nstat /a", "Node does not exist: /a");
  }

  @Test
  void aNewSessionHasNeitherTheCredentialsNorTheEphemeralNodes() throws IOException {
    expect(0, "addauth digest ada:secret\ncreate /p x auth::cdrwa,world:anyone:r", "Created /p");
    expect(0, "create /p/c\ncreate -e /e", "Created /e");
    expect(0, "whoami", "ada");
    expect(1, "close\nls /", "The session has ended");
    expect(1, "connect\nget /e", "Node does not exist");
    expect(1, "deleteall /p", "Failed to delete");
    expect(0, "history", "2 - create -e /e");
    assertFalse(said.toString(UTF_8).contains("secret"));
    expect(0, "redo 2", "Created /e");
  }

  @Test
  void wrongCommandsAreExplained() throws IOException {
    expect(2, "fetch /", "Unknown command");
    expect(2, "get", "Usage: get ");
    expect(2, "set -v x / y", "Usage: set ");
    expect(1, "get a", "Path must start with /");
    expect(1, "redo 99", "no command 99");
    expect(1, "connect 127.0.0.1:x", "Expected HOST:PORT");
    expect(0, "help", "getEphemerals");
    expect(0, "help create", "[-t ttl]");
  }
}

package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.server.session.CommandTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares replies with those of Redis, which a file contains. */
@Tag("real-time")
class RedisRepliesTest {

  private static final String BETWEEN = " => ";

  @TempDir Path directory;

  private FakeServer server;
  private RawClient client;

  @BeforeEach
  void open() throws IOException {
    server =
        FakeServer.startWithoutSlots(directory); // Without cluster mode, like the recorded server.
    client = server.connect();
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  private static List<String> recorded() throws IOException {
    try (InputStream file = RedisRepliesTest.class.getResourceAsStream("/redis-replies.txt")) {
      return new String(file.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }

  @Test
  void eachReplyIsThatOfRedis() throws IOException {
    int compared = 0;
    for (String line : recorded()) {
      int end = line.indexOf(BETWEEN);
      String reply = line.substring(end + BETWEEN.length()).replace("\\r\\n", "\r\n");
      client.send(line.substring(0, end) + "\r\n");
      client.expect(reply.replace("{id}", "1"));
      compared++;
    }
    assertTrue(compared > 70, "compared only " + compared + " replies");
    client.expectEnd();
  }

  @Test
  void aPatternWithManyStarsIsAnsweredSoon() throws IOException {
    client.send("CONFIG GET " + "*".repeat(60) + "!\r\nCONFIG GET *a*m*ry\r\n");
    client.expect("*0\r\n*2\r\n$9\r\nmaxmemory\r\n$1\r\n0\r\n");
  }

  @Test
  void earlierRepliesKeepTheProtocolInWhichTheyWereAsked() throws IOException {
    client.send("GET none\r\nHELLO 3 SETNAME x\r\nGET none\r\nRESET\r\nGET none\r\n");
    client.expect("$-1\r\n%7\r\n");
    for (int i = 0; i < 25; i++) { // The lines of the seven entries.
      client.expectStartOfLine("");
    }
    client.expect("_\r\n+RESET\r\n$-1\r\n");
  }

  @Test
  void theListNamesAllClients() throws IOException {
    client.send("CLIENT SETNAME first\r\nCLIENT SETINFO lib-name probe\r\n");
    client.expect("+OK\r\n+OK\r\n");
    RawClient other = new RawClient(server.address());
    other.send("CLIENT LIST\r\n");
    String list = other.readBulk();
    assertEquals(2, list.lines().count(), list);
    assertTrue(list.lines().toList().get(0).startsWith("id=1 addr=127.0.0.1:"), list);
    assertTrue(list.contains(" name=first ") && list.contains(" lib-name=probe "), list);
    assertTrue(list.lines().toList().get(1).contains(" cmd=client|list "), list);
    other.close();
  }

  @Test
  void theServerDescribesItself() throws IOException {
    client.send("INFO\r\nINFO clients replication\r\nCOMMAND COUNT\r\n");
    String all = client.readBulk();
    assertTrue(all.startsWith("# Server\r\nredis_version:7.0.15\r\n"), all);
    assertTrue(all.contains("\r\n\r\n# Replication\r\nrole:master\r\n"), all);
    String some = client.readBulk();
    assertTrue(some.startsWith("# Clients\r\nconnected_clients:1\r\n"), some);
    assertTrue(some.matches("(?s).*\r\nmaster_repl_offset:\\d+\r\n"), some);
    client.expect(":" + CommandTable.all().size() + "\r\n");
    client.send("COMMAND INFO get\r\n");
    client.expect("*1\r\n*10\r\n$3\r\nget\r\n:2\r\n*2\r\n+readonly\r\n+fast\r\n:1\r\n:1\r\n:1\r\n");
  }
}

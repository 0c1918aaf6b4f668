package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repeats conversations of two clients that were recorded with Redis, and compares all bytes. */
@Tag("real-time")
class ConversationsTest {

  private static final String SECOND = "2> ";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "transactions, '', false",
    "subscriptions, '', false",
    "blocking, '', false",
    "groups, '', false",
    "tracking, '', false",
    "inspection, '', false",
    "password, secret, false",
    "cluster, '', true"
  })
  void eachReplyIsThatOfRedis(String name, String password, boolean redirect) throws Exception {
    try (FakeServer server =
        FakeServer.start(directory, FakeServer.options(password, redirect, 10, 1 << 20))) {
      RawClient first = server.connect();
      first.call("PING"); // This client gets the id 1.
      repeat(name, first, "1", server.connect(), () -> server.info("blocked_clients"), "cluster");
    }
  }

  /** Repeats a conversation. The first client has an id, and the server reports a mode. */
  static void repeat(
      String name,
      RawClient first,
      String id,
      RawClient second,
      Callable<Long> blockedClients,
      String mode)
      throws Exception {
    Path file =
        Path.of(ConversationsTest.class.getResource("/conversations/" + name + ".txt").toURI());
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith("#")) {
        continue;
      }
      String[] parts = line.split(" => ?", 2);
      RawClient client = line.startsWith(SECOND) ? second : first;
      String reply =
          parts[1]
              .replace("\\r\\n", "\r\n")
              .replace("{id}", id)
              .replace("$10\r\nstandalone", "$" + mode.length() + "\r\n" + mode);
      client.send(parts[0].replace(SECOND, "").replace("{id}", id) + "\r\n");
      assertAll(line, () -> client.expect(reply));
      if (reply.isEmpty()) {
        Conditions.await("a blocked client", () -> blockedClients.call() == 1);
      }
    }
    assertEquals("$3 end", first.call("ECHO end"));
  }
}

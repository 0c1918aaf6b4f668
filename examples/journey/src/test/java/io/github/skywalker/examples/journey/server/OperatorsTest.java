package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.examples.journey.protocol.OperationWords;
import io.github.skywalker.examples.journey.server.session.ClientAccess;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.paxos.operations.Operations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests who may send the commands of operators to a server with a password. */
@Tag("real-time")
class OperatorsTest {

  private static final String TOKEN = "0123456789abcdef";

  @TempDir Path directory;

  private Path tokenFile;
  private FakeServer server;
  private RawClient client;

  @BeforeEach
  void start() throws IOException {
    tokenFile = Files.writeString(directory.resolve("token"), TOKEN + "\n");
    server =
        FakeServer.start(
            directory.resolve("data"),
            FakeServer.options("secret", false, 10, 1 << 24)
                .withAccess(
                    new ClientAccess(true, new AdminToken(tokenFile), Encryption.REQUIRED)));
    client = server.connect();
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  private void expect(String command, String part) throws IOException {
    String answer = client.call(command);
    assertTrue(answer.contains(part), command + ": " + answer);
  }

  @Test
  void thePasswordOfClientsAllowsNoCommandOfOperators() throws IOException {
    List<String> commands =
        new ArrayList<>(
            List.of("BACKUP", "BACKUP 0", "READ 0 1 0 0 9", "RECOVER 0", "RESHARD 2", "ON 3 INIT"));
    Operations.ALL.forEach(each -> commands.addAll(List.of(OperationWords.of(each), each.name())));
    commands.removeAll(List.of("MEMBERS", "members", "MASTER", "HEALTH", "health"));
    for (String login : List.of("AUTH secret", "HELLO 3 AUTH default secret")) {
      var _ = client.ask(login.split(" ", 0));
      for (String command : commands) {
        expect("JOURNEY " + command, "NOPERM");
      }
    }
    client.send("journey backup\r\n");
    client.expectStartOfLine("-NOPERM");
    expect("EVAL \"return redis.call('journey', 'backup')\" 0", "ERR");
    expect("MULTI", "OK");
    expect("JOURNEY BACKUP", "NOPERM");
    expect("EXEC", "EXECABORT");
    expect("AUTH operator secret", "WRONGPASS");
    expect("JOURNEY BACKUP", "NOPERM");
    expect("JOURNEY NODE", "node=");
  }

  @Test
  void theTokenAllowsThemUntilTheClientChangesItsUser() throws IOException {
    expect("AUTH " + TOKEN, "WRONGPASS");
    for (String change : List.of("AUTH secret", "RESET")) {
      expect("AUTH operator " + TOKEN, "OK");
      expect("JOURNEY RESHARD many", "must be an integer");
      var _ = client.call(change);
      expect("JOURNEY RESHARD many", change.equals("RESET") ? "NOAUTH" : "NOPERM");
    }
  }

  @Test
  void aReplacedOrDeletedTokenStopsWorkingOnOpenConnections() throws Exception {
    expect("AUTH operator " + TOKEN, "OK");
    Files.writeString(tokenFile, "new-" + TOKEN);
    Conditions.await("the logout", () -> client.call("PING").contains("NOAUTH"));
    Conditions.await(
        "the new token", () -> client.call("AUTH operator new-" + TOKEN).contains("OK"));
    Files.delete(tokenFile);
    Conditions.await("the logout", () -> client.call("PING").contains("NOAUTH"));
  }
}

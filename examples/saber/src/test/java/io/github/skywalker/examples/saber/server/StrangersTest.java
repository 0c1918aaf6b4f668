package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Callers without a certificate, on channels without a socket. */
class StrangersTest {
  @TempDir Path directory;

  private Settings settings(String lines) throws IOException {
    Path jaas =
        Files.writeString(
            directory.resolve("jaas.conf"),
            "Server { a.DigestLoginModule required user_ada=\"secret\"; };");
    ConfigFile file = new ConfigFile();
    file.set("dataDir", directory.toString());
    file.set("java.security.auth.login.config", jaas.toString());
    for (String line : lines.split(" ", -1)) {
      String[] parts = line.split("=", 2);
      file.set(parts[0], parts[1]);
    }
    return Settings.of(file);
  }

  private static EmbeddedChannel from(String host) {
    return new EmbeddedChannel() {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress(host, 1);
      }
    };
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, tickTime=2000, session, true",
    "127.0.0.1, tickTime=2000, cons, true",
    "192.0.2.1, tickTime=2000, session, false",
    "192.0.2.1, tickTime=2000, cons, false",
    "192.0.2.1, tickTime=2000, ruok, true",
    "192.0.2.1, 4lw.commands.whitelist=mntr, mntr, true",
    "192.0.2.1, trustedNetwork=true, session, true",
    "192.0.2.1, sessionRequireClientSASLAuth=true, session, true",
    "192.0.2.1, sessionRequireClientSASLAuth=true, cons, false",
    "192.0.2.1, enforce.auth.enabled=true enforce.auth.schemes=digest, session, false"
  })
  void theClientPortPassesARequestOnOrCloses(
      String host, String lines, String request, boolean passes) throws IOException {
    EmbeddedChannel caller = from(host);
    caller.pipeline().addLast(new Strangers(settings(lines)).gate());
    Object message = request.equals("session") ? new byte[45] : request;
    assertEquals(passes, caller.writeInbound(message));
    assertEquals(passes, caller.isOpen());
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, tickTime=2000, dump, 200",
    "192.0.2.1, tickTime=2000, dump, 403",
    "192.0.2.1, sessionRequireClientSASLAuth=true, srst, 403",
    "192.0.2.1, tickTime=2000, ruok, 200",
    "192.0.2.1, 4lw.commands.whitelist=dump, dump, 200",
    "192.0.2.1, trustedNetwork=true, dump, 200"
  })
  void theHttpPortHasTheSameRule(String host, String lines, String command, String status)
      throws IOException {
    CommandPort.Commands all =
        new CommandPort.Commands() {
          @Override
          public List<String> names() {
            return List.of(command);
          }

          @Override
          public Optional<Map<String, Object>> run(String name) {
            return Optional.of(Map.of());
          }
        };
    EmbeddedChannel caller = from(host);
    new CommandPort(settings(lines), all).accept(caller);
    caller.writeInbound(
        Unpooled.copiedBuffer("GET /commands/" + command + " HTTP/1.1\r\n\r\n", UTF_8));
    ByteBuf answer = caller.readOutbound();
    assertEquals(status, answer.toString(UTF_8).split(" ", 3)[1]);
    answer.release();
    caller.finishAndReleaseAll();
  }
}

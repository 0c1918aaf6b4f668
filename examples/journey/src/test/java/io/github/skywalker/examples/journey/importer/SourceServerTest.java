package io.github.skywalker.examples.journey.importer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Receives snapshots from a fake source. */
@Tag("real-time")
class SourceServerTest {

  private static final String MARK = "0123456789012345678901234567890123456789";

  @TempDir Path directory;

  /** Returns the file that is saved from a source which answers SYNC with these bytes. */
  private String save(String snapshot) throws IOException {
    Path file = directory.resolve("snapshot");
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletableFuture<Void> source = CompletableFuture.runAsync(() -> serve(port, snapshot));
      try (SourceServer server =
          new SourceServer(
              (InetSocketAddress) port.getLocalSocketAddress(),
              new SourceAccess(null, null, null, null),
              new Progress(new PrintWriter(new StringWriter()), System::nanoTime))) {
        server.save(file);
      } finally {
        source.join();
      }
    }
    return Files.readString(file);
  }

  /** Like Valkey 9 with expiring fields, this sends nothing to a replica of an unknown version. */
  private static void serve(ServerSocket port, String snapshot) {
    try (Socket socket = port.accept()) {
      RedisClient requests = new RedisClient(socket);
      boolean knowsVersion = false;
      for (Answer next = requests.answer();
          !Words.match(next, Words.of("SYNC"));
          next = requests.answer()) {
        knowsVersion |= Words.match(next, Words.of("REPLCONF", "version", "9.0.0"));
        socket.getOutputStream().write(Bytes.of("+OK\r\n"));
      }
      socket.getOutputStream().write(Bytes.of(knowsVersion ? snapshot : ""));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Test
  void aSnapshotEndsAfterItsLengthOrAtItsMark() throws IOException {
    String content = "x".repeat(65_550);
    assertEquals(content, save("\n\n$65550\r\n" + content + "*1\r\n"));
    assertEquals(content, save("\n$EOF:" + MARK + "\r\n" + content + MARK));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "$5\r\nabc", "$EOF:" + MARK + "\r\nabc0123"})
  void anIncompleteSnapshotIsAnError(String sent) {
    String message = assertThrows(IOException.class, () -> save(sent)).getMessage();
    assertEquals("it closed the connection before the end of its snapshot; see its log", message);
  }
}

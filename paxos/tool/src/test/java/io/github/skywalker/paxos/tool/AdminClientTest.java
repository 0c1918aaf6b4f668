package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test plays an admin port whose connections fall silent. Rule B5. */
@Tag("extended")
@Tag("real-time")
final class AdminClientTest {
  private static final Duration LIMIT = Duration.ofHours(1);
  private static final String HEAD = "HTTP/1.1 200 OK\r\nConnection: close\r\n";
  private static final String WHOLE =
      HEAD + "Skywalker-Keep-Alive: known\r\nContent-Length: 2\r\n\r\n{}";
  private static final String DELAYED = HEAD + "Skywalker-Keep-Alive: delayed\r\n\r\n\n";

  private final ServerSocket port = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
  private final List<Socket> connections = new ArrayList<>();
  private final AdminClient client =
      new AdminClient(
          List.of(URI.create("http://127.0.0.1:" + port.getLocalPort())),
          null,
          null,
          Duration.ofSeconds(2));

  AdminClientTest() throws IOException {
    port.setSoTimeout(30_000);
  }

  @AfterEach
  void close() throws IOException {
    for (Socket connection : connections) {
      connection.close();
    }
    port.close();
  }

  private static FutureTask<AdminAnswer> begin(Callable<AdminAnswer> call) {
    FutureTask<AdminAnswer> task = new FutureTask<>(call);
    new Thread(task).start();
    return task;
  }

  /** Accepts a request for a path, and sends the start of an answer. */
  private Socket serve(String path, String answer) throws IOException {
    Socket connection = port.accept();
    connections.add(connection);
    connection.setSoTimeout(30_000);
    BufferedReader in =
        new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII));
    assertEquals(path, in.readLine().split(" ", -1)[1]);
    while (!in.readLine().isEmpty()) {}
    write(connection, answer);
    return connection;
  }

  private static void write(Socket connection, String text) throws IOException {
    connection.getOutputStream().write(text.getBytes(US_ASCII));
  }

  @Test
  void aPieceOfABackupIsRequestedAgainIfItsConnectionFallsSilent() throws Exception {
    FutureTask<AdminAnswer> answer = begin(() -> client.send(true, "/piece", Map.of(), LIMIT));
    Socket silent = serve("/piece", WHOLE.substring(0, WHOLE.length() - 1));
    serve("/piece", WHOLE);

    assertEquals("{}", new String(answer.get().body(), US_ASCII));
    assertEquals(-1, silent.getInputStream().read());
  }

  @Test
  void aChangeIsNotRepeated() throws Exception {
    FutureTask<AdminAnswer> answer = begin(() -> client.change("/drain", Map.of(), LIMIT));
    serve("/drain", "");

    String message = assertThrows(ExecutionException.class, answer::get).getCause().getMessage();
    assertTrue(message.contains("nothing has arrived for 2 s"), message);
    assertTrue(message.contains("may have taken effect"), message);
  }

  @Test
  void signsOfLifeKeepALongOperationAndPrecedeItsStatus() throws Exception {
    FutureTask<AdminAnswer> answer = begin(() -> client.change("/drain", Map.of(), LIMIT));
    try (Socket working = serve("/drain", DELAYED)) {
      for (int signs = 0; signs < 12; signs++) {
        Thread.sleep(250);
        write(working, "\n");
      }
      write(working, "409{}");
    }

    assertEquals(409, answer.get().statusCode());
    assertEquals("{}", new String(answer.get().body(), US_ASCII));
  }
}

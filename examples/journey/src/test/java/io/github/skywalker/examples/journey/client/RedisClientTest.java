package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Futures;
import io.github.skywalker.examples.journey.protocol.Utf8;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a client reads the answers of other servers. */
@Tag("real-time")
class RedisClientTest {

  private static final int MILLIS = 20_000;

  /** The remainders of these lengths modulo 2^32 are valid. */
  @ParameterizedTest
  @ValueSource(strings = {"$4294967297", "$-4294967295", "*4294967297", "*-4294967295"})
  void aLengthOutOfRangeIsRefused(String header) throws IOException {
    IOException refused = assertThrows(IOException.class, () -> read(header + "\r\n+\r\n+\r\n"));
    assertTrue(refused.getMessage().contains("instead of a valid number"), refused.getMessage());
  }

  @Test
  void theDeepestAnswerOfAScriptIsRead() throws IOException {
    Answer answer = read("*1\r\n".repeat(200) + ":7\r\n");
    for (int level = 0; level < 200; level++) {
      answer = assertInstanceOf(Answer.Many.class, answer).items().get(0);
    }
    assertEquals(new Answer.Count(7), answer);
  }

  @Test
  void anAnswerWithMoreThanAMillionElementsIsRead() throws IOException {
    Answer answer = read("*1100000\r\n" + ":7\r\n".repeat(1_100_000));
    assertEquals(1_100_000, assertInstanceOf(Answer.Many.class, answer).items().size());
  }

  /** Returns the result of a call to a server that sends this text. */
  private static Answer read(String text) throws IOException {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RedisClient client =
            RedisClient.connect(
                InetSocketAddress.createUnresolved("127.0.0.1", port.getLocalPort()), MILLIS);
        Socket server = port.accept()) {
      // The text may not fit into the buffers of the sockets.
      FutureTask<Void> sent =
          new FutureTask<>(() -> {
            server.getOutputStream().write(text.getBytes(US_ASCII));
            return null;
          });
      new Thread(sent, "server").start();
      Answer answer = client.call(Utf8.words("PING"), MILLIS);
      Futures.getUnchecked(sent);
      return answer;
    }
  }
}

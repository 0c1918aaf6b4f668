package io.github.skywalker.examples.libpaxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the client port with a socket that fails. */
@Tag("real-time")
class ConnectionsTest {

  @Test
  void aFailedAcceptIsRepeatedUntilThePortIsClosed() throws IOException {
    AtomicInteger attempts = new AtomicInteger();
    try (ServerSocket listener =
        new ServerSocket() {
          @Override
          public Socket accept() throws IOException {
            if (attempts.incrementAndGet() == 3) {
              close();
            }
            throw new IOException("Too many open files");
          }
        }) {
      assertThrows(IOException.class, () -> Connections.acceptAll(listener, true, client -> {}));
    }
    assertEquals(3, attempts.get());
  }
}

package io.github.skywalker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.util.LogLines;
import io.github.skywalker.util.OptionNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The address 192.0.2.1 belongs to no computer. */
@Tag("real-time")
final class OwnNameTest {
  private static InetSocketAddress foreign(String name) throws IOException {
    return new InetSocketAddress(
        InetAddress.getByAddress(name, new byte[] {(byte) 192, 0, 2, 1}), 7001);
  }

  @Test
  void aCachedFormerAddressIsReplacedByThePresentOne() throws IOException {
    InetSocketAddress found = OwnName.awaitLocal(foreign("localhost"), Duration.ZERO);

    assertTrue(found.getAddress().isLoopbackAddress(), found::toString);
    assertEquals(7001, found.getPort());
  }

  @Test
  void aNumericAddressOfAnotherComputerFailsAtOnce() throws IOException {
    InetSocketAddress address = new InetSocketAddress("192.0.2.1", 7001);
    try (LogLines lines = new LogLines(OwnName.class)) {
      String message =
          assertThrows(IOException.class, () -> OwnName.awaitLocal(address, Duration.ofDays(1)))
              .getMessage();

      assertTrue(message.startsWith("Cannot listen on 192.0.2.1:7001: this computer"), message);
      assertTrue(message.contains(OptionNames.of("NodeOptions.listen")), message);
      assertEquals(0, lines.count("WARN", "Waiting"));
    }
  }
}

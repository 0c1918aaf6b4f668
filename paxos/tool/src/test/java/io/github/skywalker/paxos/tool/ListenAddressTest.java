package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the formats of the option {@code --listen}. */
class ListenAddressTest {

  @ParameterizedTest
  @CsvSource({
    "127.0.0.2:7009, 127.0.0.2, 7009",
    "127.0.0.2, 127.0.0.2, 7001",
    "0.0.0.0, 0.0.0.0, 7001",
    "7009, 0.0.0.0, 7009",
    ":7009, 0.0.0.0, 7009",
    "localhost:7009, localhost, 7009",
    "[::1]:7009, ::1, 7009",
    "[::1], ::1, 7001",
    "::1, ::1, 7001",
  })
  void aHostAPortOrBothAreRead(String text, String host, int port) {
    assertEquals(new InetSocketAddress(host, port), ListenAddress.parse(text, 7001));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "0",
        "65536",
        "123456789012",
        "a:",
        "a:b",
        "ab:c",
        "a:0",
        "[a",
        "1=a:7001"
      })
  void anotherTextIsRefusedWithTheFormat(String text) {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> ListenAddress.parse(text, 7001));
    assertTrue(
        refused.getMessage().startsWith("--listen must be HOST:PORT, HOST or PORT"),
        refused.getMessage());
  }
}

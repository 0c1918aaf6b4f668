package io.github.skywalker.examples.saber;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the warning about the client port. No port is opened. */
class OpenPortWarningTest {

  @ParameterizedTest
  @CsvSource({
    "0.0.0.0, false, true",
    "192.0.2.1, false, true",
    "0.0.0.0, true, false",
    "127.0.0.1, false, false"
  })
  void aPortBeyondLoopbackNeedsTls(String host, boolean usesTls, boolean warns) {
    InetSocketAddress address = new InetSocketAddress(host, 2181);
    assertEquals(warns, ServerCommand.openPortWarning(address, usesTls).isPresent());
  }
}

package io.github.skywalker.examples.benchmark.sites;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("real-time")
final class RelayTest {
  private static final InetSocketAddress ANY_PORT = Site.address(0);
  private static final Duration ROUND_TRIP = Duration.ofMillis(20);

  @Test
  void noRoundTripIsShorterThanTheDelay() throws IOException {
    try (Relay relay = new Relay(ROUND_TRIP);
        LinkProbe probe = new LinkProbe(relay)) {
      long shortest = probe.measure(Duration.ofMillis(100)).getValueAtPercentile(1);

      assertTrue(shortest >= ROUND_TRIP.toNanos(), shortest + " ns");
    }
  }

  @Test
  void aCalibrationOnABusyMachineTakesAtMostOneMillisecondOff() throws IOException {
    try (Relay relay = new Relay(ROUND_TRIP);
        LinkProbe probe = new LinkProbe(relay)) {
      relay.correct(ROUND_TRIP.multipliedBy(2));

      long shortest = probe.measure(Duration.ofMillis(100)).getValueAtPercentile(1);

      assertTrue(shortest >= ROUND_TRIP.minusMillis(1).toNanos(), shortest + " ns");
    }
  }

  @Test
  void aReceiverThatDoesNotReadStopsNobodyAndLaterGetsAllBytesAndTheEnd() throws IOException {
    byte[] moreThanSocketsHold = new byte[16 << 20];
    new Random(1).nextBytes(moreThanSocketsHold);
    try (Relay relay = new Relay(ROUND_TRIP);
        LinkProbe otherConnection = new LinkProbe(relay);
        ServerSocket server = new ServerSocket();
        Socket sender = new Socket()) {
      server.bind(ANY_PORT);
      sender.connect(relay.forward(ANY_PORT, server.getLocalSocketAddress()));

      sender.getOutputStream().write(moreThanSocketsHold);
      sender.shutdownOutput();
      assertEquals(1, otherConnection.measure(Duration.ZERO).getTotalCount());

      try (Socket receiver = server.accept()) {
        assertArrayEquals(moreThanSocketsHold, receiver.getInputStream().readAllBytes());
        receiver.getOutputStream().write(7);
      }
      assertArrayEquals(new byte[] {7}, sender.getInputStream().readAllBytes());
    }
  }

  @Test
  void aConnectionEndsIfItsTargetDoesNotListen() throws IOException {
    try (Relay relay = new Relay(ROUND_TRIP);
        Socket notListening = new Socket();
        Socket caller = new Socket()) {
      notListening.bind(ANY_PORT);

      caller.connect(relay.forward(ANY_PORT, notListening.getLocalSocketAddress()));

      assertEquals(-1, caller.getInputStream().read());
    }
  }
}

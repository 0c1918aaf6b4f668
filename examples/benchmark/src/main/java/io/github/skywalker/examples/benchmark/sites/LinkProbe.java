package io.github.skywalker.examples.benchmark.sites;

import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.service.relay.Link;
import io.github.skywalker.examples.service.relay.Relay;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/** Measures the round trip of a {@link Relay}: sends a byte through it, and back. */
final class LinkProbe implements Closeable {

  /** The pause after each round trip, which keeps the probe from adding load. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private static final int TIMEOUT_MILLIS = 60_000;

  private final Socket near = new Socket();
  private final Socket far;

  LinkProbe(Relay relay, Link link) throws IOException {
    InetSocketAddress anyPort = Site.address(0);
    try (ServerSocket server = new ServerSocket()) {
      server.bind(anyPort);
      server.setSoTimeout(TIMEOUT_MILLIS);
      near.connect(relay.forward(anyPort, server.getLocalSocketAddress(), link, link));
      far = server.accept();
    }
    near.setSoTimeout(TIMEOUT_MILLIS);
    far.setSoTimeout(TIMEOUT_MILLIS);
  }

  /** Returns round trips in nanoseconds. Measures at least one, and for at least the given time. */
  Histogram measure(Duration time) throws IOException {
    Histogram roundTrips = new Histogram(Sample.DIGITS);
    long begun = System.nanoTime();
    do {
      long sent = System.nanoTime();
      pass(near, far);
      pass(far, near);
      roundTrips.recordValue(System.nanoTime() - sent);
      Waiting.sleep(PAUSE);
    } while (System.nanoTime() - begun < time.toNanos());
    return roundTrips;
  }

  private static void pass(Socket from, Socket to) throws IOException {
    from.getOutputStream().write(0);
    if (to.getInputStream().read() < 0) {
      throw new IOException("The relay has closed the connection of the probe.");
    }
  }

  @Override
  public void close() throws IOException {
    near.close();
    far.close();
  }
}

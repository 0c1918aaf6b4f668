package io.github.skywalker.examples.torture.cluster;

import io.github.skywalker.examples.service.relay.Link;
import io.github.skywalker.examples.service.relay.Pipe;
import io.github.skywalker.examples.service.relay.Relay;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A proxy between all nodes. Every connection from one node to another passes through it, and is
 * disturbed as the {@link Disturbance} between the two nodes defines.
 */
public final class Proxy implements Closeable {

  private static final int MILLION = 1_000_000;
  private static final int MAX_WAITING_BYTES = 1 << 20;

  /** A direction of the network: from one node to another. */
  private record Pair(int from, int to) {}

  private final Addresses addresses;
  private final Relay relay = new Relay();
  private final Map<Pair, DisturbedLink> links = new ConcurrentHashMap<>();
  private final Set<Integer> nodes = new HashSet<>();
  private final Random random;

  /** This counter and the next two count the disturbed pieces; see {@link Disturbance}. */
  public final LongAdder corrupted = new LongAdder();

  public final LongAdder repeated = new LongAdder();
  public final LongAdder cut = new LongAdder();

  Proxy(Addresses addresses, long seed) throws IOException {
    this.addresses = addresses;
    this.random = new Random(seed);
  }

  /** Listens for connections between a new node and all earlier ones. */
  void add(int node) throws IOException {
    for (int other : nodes) {
      listen(node, other);
      listen(other, node);
    }
    nodes.add(node);
  }

  private void listen(int from, int to) throws IOException {
    relay.forward(addresses.proxy(from, to), addresses.node(to), link(from, to), link(to, from));
  }

  private DisturbedLink link(int from, int to) {
    return links.computeIfAbsent(new Pair(from, to), first -> new DisturbedLink());
  }

  /** Sets how messages from one node to another are disturbed. */
  public void set(int from, int to, Disturbance disturbance) {
    link(from, to).disturbance = disturbance;
  }

  /** Ends all disturbances. */
  public void clear() {
    links.values().forEach(link -> link.disturbance = Disturbance.CLEAR);
  }

  /** Closes every connection in one direction, and discards the bytes in transit. */
  public void reset(int from, int to) {
    try {
      relay.reset(link(from, to));
    } catch (IOException notClosed) {
      throw new UncheckedIOException(notClosed);
    }
  }

  @Override
  public void close() throws IOException {
    relay.close();
  }

  private final class DisturbedLink implements Link {
    private volatile Disturbance disturbance = Disturbance.CLEAR;

    @Override
    public long delayNanos() {
      Disturbance present = disturbance;
      int jitter = present.jitterMillis() > 0 ? random.nextInt(present.jitterMillis()) : 0;
      return TimeUnit.MILLISECONDS.toNanos((long) present.delayMillis() + jitter);
    }

    @Override
    public boolean isBlocked() {
      return disturbance.blocked();
    }

    @Override
    public long maxWaitingBytes() {
      return MAX_WAITING_BYTES;
    }

    @Override
    public void pass(byte[] piece, Pipe pipe) {
      Disturbance present = disturbance;
      if (happens(present.corrupt())) {
        piece[random.nextInt(piece.length)] ^= (byte) (1 << random.nextInt(8));
        corrupted.increment();
      }
      if (happens(present.repeat())) {
        pipe.send(piece);
        repeated.increment();
      }
      if (happens(present.cut())) {
        pipe.send(Arrays.copyOf(piece, random.nextInt(piece.length)));
        pipe.cut();
        cut.increment();
      } else {
        pipe.send(piece);
      }
    }

    private boolean happens(int inAMillion) {
      return inAMillion > 0 && random.nextInt(MILLION) < inAMillion;
    }
  }
}

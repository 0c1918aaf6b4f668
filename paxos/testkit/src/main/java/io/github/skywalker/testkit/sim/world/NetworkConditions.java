package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Draws;
import io.github.skywalker.simulation.Scheduler;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The conditions of the simulated network: the delays, bandwidths, cuts and stalls of each
 * direction between two nodes, and the random loss, repetition, reordering and corruption of
 * messages.
 */
public final class NetworkConditions {

  private static final double TAIL = 0.7;
  private static final double LONGEST_TAIL = 8;

  private final Swarm swarm;
  private final int nodes;
  private final double[] slowness;
  private final long[] extraDelays;
  private final int[] cuts;
  private final long[] stalls;

  /** The bottleneck of each direction that has one. Several directions may share it. */
  private final Map<Integer, Bottleneck> bottlenecks = new HashMap<>();

  /** The fixed delay of each direction between distant hosts. */
  private final long[] distances;

  private final SplittableRandom delays;
  private final SplittableRandom losses;
  private final SplittableRandom repetitions;
  private final SplittableRandom lateRepetitions;
  private final SplittableRandom orders;
  private final SplittableRandom corruptions;
  private final SplittableRandom pauses;
  private int messagesUntilLoss;
  private boolean calm;

  public NetworkConditions(Swarm swarm, Draws draws) {
    this.swarm = swarm;
    nodes = swarm.allNodes() + 1 + (swarm.has(Feature.NEIGHBOURS) ? Swarm.HOSTS_OF_NEIGHBOUR : 0);
    slowness = new double[nodes * nodes];
    extraDelays = new long[nodes * nodes];
    cuts = new int[nodes * nodes];
    stalls = new long[nodes * nodes];
    distances = new long[nodes * nodes];
    for (int from = 0; from < nodes; from++) {
      for (int to = 0; to < nodes; to++) {
        double exponent = draws.of("slowness from " + from, to).nextDouble() * 2 - 1;
        slowness[direction(from, to)] = Math.pow(swarm.asymmetry, exponent);
      }
    }
    for (int a = 1; a < nodes; a++) {
      for (int b = 1; b < a; b++) {
        addDelay(a, b, draws.of("lengths", direction(a, b)));
      }
    }
    delays = draws.of("delays");
    losses = draws.of("losses");
    repetitions = draws.of("repetitions");
    lateRepetitions = draws.of("late repetitions");
    orders = draws.of("orders");
    corruptions = draws.of("corruptions");
    pauses = draws.of("pauses before dialling");
    for (int node = 1; node < nodes && swarm.linkBytesPerSecond > 0; node++) {
      narrow(node, swarm.linkBytesPerSecond, 0);
    }
  }

  /** Gives some pairs of nodes an additional delay in one direction. */
  private void addDelay(int a, int b, SplittableRandom random) {
    long extraDelay = (long) (swarm.longestWayNanos * random.nextDouble());
    int dice = random.nextInt(4);
    if (dice < 2) {
      extraDelays[dice == 0 ? direction(a, b) : direction(b, a)] = extraDelay;
    }
  }

  /** Lets the faults of messages occur again after {@link #calm}. */
  public void resumeFaults() {
    calm = false;
  }

  private int direction(int from, int to) {
    return from * nodes + to;
  }

  /**
   * Puts a node behind a link with limited bandwidth. All its messages to other nodes share one
   * queue, and so do all messages to it, except those of nodes that are behind such a link
   * themselves.
   *
   * @param delayNanos the delay of the link in each direction
   */
  public void narrow(int node, long bytesPerSecond, long delayNanos) {
    Bottleneck out = new Bottleneck(bytesPerSecond);
    Bottleneck in = new Bottleneck(bytesPerSecond);
    for (int other = 1; other < nodes; other++) {
      bottlenecks.put(direction(node, other), out);
      bottlenecks.putIfAbsent(direction(other, node), in);
      distances[direction(node, other)] = delayNanos;
      distances[direction(other, node)] = delayNanos;
    }
  }

  /** Puts the nodes at sites of a size, by their ids, and delays each message between two sites. */
  public void separate(int nodesPerSite, long delayNanos) {
    for (int from = 1; from < nodes; from++) {
      for (int to = 1; to < nodes; to++) {
        boolean isLocal = (from - 1) / nodesPerSite == (to - 1) / nodesPerSite;
        distances[direction(from, to)] = isLocal ? 0 : delayNanos;
      }
    }
  }

  /** Adds half of a round trip to each message between two hosts. */
  public void setRoundTrip(int one, int other, long nanos) {
    distances[direction(one, other)] = nanos / 2;
    distances[direction(other, one)] = nanos / 2;
  }

  /**
   * Returns the time at which a message has passed the bottleneck of its direction, if there is
   * one.
   */
  long transmit(int from, int to, int bytes, long now) {
    Bottleneck bottleneck = bottlenecks.get(direction(from, to));
    return bottleneck == null ? now : bottleneck.pass(bytes, now);
  }

  /** Whether the queue of a bottleneck is full. Only those of a random run have a limit. */
  boolean overflows(int from, int to, long now) {
    Bottleneck bottleneck = bottlenecks.get(direction(from, to));
    return swarm.linkBytesPerSecond > 0
        && bottleneck != null
        && bottleneck.waitNanos(now) > swarm.leaseNanos;
  }

  /** The bytes of all messages that were sent into bottlenecks. */
  public long narrowBytes() {
    return bottlenecks.values().stream().distinct().mapToLong(Bottleneck::bytes).sum();
  }

  /** Cuts a direction. Several cuts of the same direction add up. */
  public void cut(int from, int to) {
    if (from != to) {
      cuts[direction(from, to)]++;
    }
  }

  /** Removes one cut of a direction. */
  public void heal(int from, int to) {
    cuts[direction(from, to)] = Math.max(0, cuts[direction(from, to)] - 1);
  }

  public void healAll() {
    Arrays.fill(cuts, 0);
    Arrays.fill(stalls, 0);
  }

  /** Holds back all messages in a direction until a point of true time. */
  public void stall(int from, int to, long until) {
    stalls[direction(from, to)] = until;
  }

  /** The time until which messages in this direction are held back. */
  long stalledUntil(int from, int to) {
    return stalls[direction(from, to)];
  }

  public boolean isCut(int from, int to) {
    return cuts[direction(from, to)] > 0;
  }

  boolean isCalm() {
    return calm;
  }

  /** Ends loss, repetition, reordering, corruption and limits of bandwidth. Cuts remain. */
  public void calm() {
    bottlenecks.clear();
    calm = true;
  }

  /**
   * Draws the delay of a message: a minimum and an exponential tail. Before the network is calm,
   * some directions add a delay that may be nearly as long as a lease.
   */
  long delay(int from, int to) {
    double tail = -Math.log(1 - delays.nextDouble()) * TAIL;
    double mean = swarm.meanDelayNanos * slowness[direction(from, to)];
    long extraDelay = calm ? 0 : extraDelays[direction(from, to)];
    return distances[direction(from, to)]
        + extraDelay
        + (long) (mean * (1 - TAIL + Math.min(tail, LONGEST_TAIL)));
  }

  /** The longest delay of a message that is not held back. */
  public long longestDelay() {
    long queued = bottlenecks.isEmpty() ? 0 : swarm.leaseNanos;
    return queued
        + Arrays.stream(distances).max().orElse(0)
        + (calm ? 0 : Arrays.stream(extraDelays).max().orElse(0))
        + (long)
            (swarm.meanDelayNanos
                * Arrays.stream(slowness).max().orElse(1)
                * (1 - TAIL + LONGEST_TAIL));
  }

  /**
   * Whether delays are so long, compared to the lease, that a grant may run out before it is
   * renewed.
   */
  boolean letsGrantsLapse() {
    return 4 * longestDelay() >= swarm.leaseNanos;
  }

  /**
   * Loses one of the next messages.
   *
   * @param messages the position of the message to lose; 1 is the next one
   */
  public void loseAfter(int messages) {
    messagesUntilLoss = messages;
  }

  /** Whether the loss that {@link #loseAfter} has requested is still due. */
  public boolean isToLose() {
    return messagesUntilLoss > 0;
  }

  boolean loses() {
    if (messagesUntilLoss > 0 && --messagesUntilLoss == 0) {
      return true;
    }
    return !calm && swarm.loss > 0 && losses.nextDouble() < swarm.loss;
  }

  boolean repeats() {
    return !calm && swarm.repetition > 0 && repetitions.nextDouble() < swarm.repetition;
  }

  boolean repeatsLate() {
    return !calm && swarm.lateRepetition > 0 && lateRepetitions.nextDouble() < swarm.lateRepetition;
  }

  /** Whether earlier answers to a message are repeated when the same message is sent again. */
  boolean echoes() {
    return !calm && swarm.has(Fault.ECHOES);
  }

  /** Whether peers send checkpoints with forged file names. */
  boolean forges() {
    return !calm && swarm.has(Fault.FORGED_NAMES);
  }

  boolean corrupts() {
    return !calm && swarm.corruption > 0 && corruptions.nextDouble() < swarm.corruption;
  }

  /** Flips one bit of a frame: in half of the cases in its header, else anywhere. */
  void corrupt(byte[] frame) {
    int bytes = corruptions.nextBoolean() ? Integer.BYTES + Integer.BYTES : frame.length;
    frame[corruptions.nextInt(bytes)] ^= (byte) (1 << corruptions.nextInt(Byte.SIZE));
  }

  /** Whether the next message arrives after those that were sent before it. */
  boolean keepsOrder() {
    return calm || swarm.reordering == 0 || orders.nextDouble() >= swarm.reordering;
  }

  /** Draws the delay of a late repetition. Short delays are more likely than long ones. */
  long lateness() {
    return (long) (swarm.latenessNanos * Math.pow(lateRepetitions.nextDouble(), 2));
  }

  int queueMessages() {
    return calm ? Integer.MAX_VALUE : swarm.queueMessages;
  }

  /** Draws the time after which a node connects again. */
  long pause(long most) {
    return pauses.nextLong(most + 1);
  }

  /**
   * One direction of a link with limited bandwidth. All connections that use the link share its
   * queue, as in a router, so a heartbeat waits for all data that was sent before it.
   */
  @NullMarked
  private static final class Bottleneck {
    private final long bytesPerSecond;
    private long freeAt;
    private long bytes;

    Bottleneck(long bytesPerSecond) {
      this.bytesPerSecond = bytesPerSecond;
    }

    /** Adds a message to the queue, and returns the time at which its last byte leaves. */
    long pass(int size, long now) {
      bytes += size;
      freeAt = Math.max(freeAt, now) + size * Scheduler.SECONDS / bytesPerSecond;
      return freeAt;
    }

    /** The time for which a new message waits in the queue. */
    long waitNanos(long now) {
      return Math.max(0, freeAt - now);
    }

    /** The bytes of all messages so far. */
    long bytes() {
      return bytes;
    }
  }
}

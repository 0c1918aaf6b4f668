package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Ready;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.simulation.SimulatedNode;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * One process of a node, from its start to its end. All tasks of the process are scheduled through
 * this class, so that they stop when the process ends.
 */
public final class SimProcess implements SimulatedNode.Surroundings, Sender {

  private final Host host;
  private final Fabric fabric;
  private final Draws draws;
  private final long number;
  private final Bounds bounds;
  private final SentAccepts sentAccepts;
  private final Map<Integer, Long> appliedUpTo = new HashMap<>();
  private SimulatedNode node;
  private SimNetwork network;
  private int boot;
  private Envelope receiving;
  private boolean alive = true;
  private boolean closing;
  private Runnable atEnd = () -> {};

  /**
   * Creates the process.
   *
   * @param start the number of processes that this host has started, including this one
   */
  SimProcess(Host host, Fabric fabric, Draws draws, int start) {
    this.host = host;
    this.fabric = fabric;
    this.draws = draws;
    this.number = (long) start << 8 | host.id();
    this.bounds = new Bounds(this, host.swarm(), fabric.judge());
    this.sentAccepts = new SentAccepts(host.id(), fabric.judge());
  }

  public Host host() {
    return host;
  }

  /** Returns the id of the node. It is known once the node has asked for its network. */
  public int nodeId() {
    return network.id();
  }

  /** Returns the boot count. It is known once the node has asked for its network. */
  public int boot() {
    return boot;
  }

  /** Returns the limits on the operations and bytes that wait in this process. */
  public Bounds bounds() {
    return bounds;
  }

  SentAccepts sentAccepts() {
    return sentAccepts;
  }

  public TransferCounter transfers() {
    return fabric.transfers();
  }

  @Override
  public boolean isAlive() {
    return alive;
  }

  @Override
  public String name() {
    return "host " + host.id();
  }

  /** Notes that the machines of a group have executed an instance, or loaded its checkpoint. */
  public void reached(int group, long instance) {
    appliedUpTo.put(group, instance);
  }

  /** Returns the instance that the machines of a group are executing. */
  public long applying(int group) {
    return appliedUpTo.getOrDefault(group, 0L) + 1;
  }

  /** Returns whether the process is started, runs and was not asked to close. */
  public boolean isOpen() {
    return alive && !closing && node != null;
  }

  /** Returns the network of the process, or null if the node has not asked for it. */
  public SimNetwork network() {
    return network;
  }

  public Node api() {
    return node.api();
  }

  void started(SimulatedNode started) {
    node = started;
  }

  /** Returns the results and messages that wait in this process. */
  public SimulatedNode.Held held() {
    return node.held();
  }

  /** Marks the process as closing, and returns its node, which the caller must close. */
  public SimulatedNode closing() {
    closing = true;
    return node;
  }

  /** Ends the process and drops its scheduled tasks. */
  void end() {
    alive = false;
    if (network != null) {
      network.close();
    }
    atEnd.run();
  }

  /** Sets a task that runs when the process has ended. */
  public void atEnd(Runnable task) {
    atEnd = task;
  }

  /** Schedules a task of the process at a true time. */
  void at(long time, Runnable task) {
    fabric.scheduler().at(time, () -> soon(task));
  }

  /** Runs a task of the process now, or when the process resumes. */
  void soon(Runnable task) {
    if (alive) {
      host.whenAwake(this, task);
    }
  }

  /** Schedules a task of the process after a delay in true time. */
  public void after(long delay, Runnable task) {
    at(fabric.scheduler().now() + delay, task);
  }

  /** Runs a task of the process now, and fails the run if the task throws. */
  public void run(String where, Runnable task) {
    if (!alive) {
      return;
    }
    fabric.trace().mix(fabric.scheduler().now() ^ (long) host.id() << 56);
    try {
      task.run();
      bounds.eventOver(node);
    } catch (RuntimeException | Error fault) {
      host.failed(where, fault);
    }
  }

  /** Notes a step of a group; see {@link Bounds#stepped}. */
  public void stepped(int group, Replica replica, Event event, Ready ready, boolean installs) {
    fabric.idleGroups().stepped(host.id(), group, event, ready);
    sentAccepts.stepped(group, ready);
    if (group != Catalog.GROUP) { // The catalog has its own limits.
      bounds.stepped(node, group, replica, ready, installs);
    }
  }

  /** Returns whether records wait for the log. */
  public boolean isWriting() {
    return node.unwrittenBytes() > 0;
  }

  /** Returns the value in the log at an instance, or null if there is none. */
  public Value logged(int group, long instance) {
    try {
      return node.logged(group, instance);
    } catch (IOException unreadable) {
      return null;
    }
  }

  /** Checks the limits after a client's call has returned. */
  public void called(int group) {
    bounds.called(node, group);
  }

  /** Runs a task that handles a message from the network. */
  void receive(Envelope message, Runnable task) {
    receiving = message;
    task.run();
    receiving = null;
  }

  /**
   * Returns the size of the message that is being received, or 0. Requests and replies have other
   * limits.
   */
  int receivingBytes() {
    return receiving == null || receiving.hasRequests() || receiving.hasReplies()
        ? 0
        : receiving.getSerializedSize();
  }

  /**
   * Checks the limit on received messages that wait for a group loop, when another message is
   * added.
   *
   * @param waiting the number of messages that wait for the loop, including the new one
   * @param bytes the total size of these messages
   */
  void checkWaiting(String loop, int waiting, long bytes) {
    if (!loop.contains("-groups-")) {
      return;
    }
    if (waiting > 1 && bytes > host.swarm().maxIncoming) { // A single message may exceed the limit.
      fabric.overflows(host, loop, bytes, host.swarm().maxIncoming);
    }
    if (node != null && !receiving.hasHeartbeat() && !receiving.hasGrant()) {
      bounds.heard(node, receiving);
    }
  }

  /* The simulated environment of the node */

  @Override
  public Clock clock() {
    return host.clock();
  }

  @Override
  public RunLoop loop(String name) {
    SplittableRandom own = draws.of("loop " + name, number);
    Swarm swarm = host.swarm();
    long typical = name.contains("log") ? swarm.diskNanos : swarm.hopNanos;
    boolean isSlow = name.contains("apply") && swarm.has(Fault.SLOW_MACHINES);
    return new SimLoop(
        this,
        name,
        () -> {
          if (isSlow && own.nextInt(24) == 0 && !fabric.conditions().isCalm()) {
            fabric.figures().count("machines that took their time");
            return 1 + own.nextLong(swarm.slowNanos);
          }
          // Mostly up to the typical time, and sometimes up to twenty times as long.
          long most = own.nextInt(64) == 0 ? 20 * typical : typical;
          long delay = 1 + own.nextLong(most);
          delay = name.contains("apply") ? Math.max(delay, host.occupiedFor()) : delay;
          delay = Math.max(delay, host.blockedFor(name));
          return name.endsWith("-log") ? Math.max(delay, host.hangsFor()) : delay;
        });
  }

  @Override
  public Disk disk() {
    return host.disk();
  }

  /** Segments are smaller than users may choose, so that many of them are used. */
  @Override
  public int segmentBytes(NodeOptions options) {
    return host.swarm().segmentBytes;
  }

  @Override
  public long leastLogBound(NodeOptions options) {
    return host.swarm()
        .leastLogBound
        .orElse(SimulatedNode.Surroundings.super.leastLogBound(options));
  }

  @Override
  public Network network(
      Member self, byte[] dataId, int bootCount, Admission admission, Network.Receiver receiver) {
    boot = bootCount;
    host.setNodeId(self.nodeId());
    network =
        new SimNetwork(
            fabric, this, self, dataId, bootCount, host.swarm().retryNanos, admission, receiver);
    fabric.listen(network);
    return network;
  }

  @Override
  public byte[] freshDataId() {
    byte[] id = new byte[16];
    SplittableRandom random = draws.of("data id", number);
    for (int i = 0; i < id.length; i++) {
      id[i] = (byte) random.nextInt();
    }
    return id;
  }

  @Override
  public long seed() {
    return draws.of("seed of a node", number).nextLong();
  }
}

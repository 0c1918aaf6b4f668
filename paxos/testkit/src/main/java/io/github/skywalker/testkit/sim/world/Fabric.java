package io.github.skywalker.testkit.sim.world;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Address;
import io.github.skywalker.network.FrameStream;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.simulation.Scheduler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The simulated network between the nodes. It knows which processes can be reached and delivers
 * their messages, with the faults of {@link NetworkConditions}.
 */
public final class Fabric {

  /** Changes messages on their way. */
  public interface Falsifier {
    Envelope instead(int from, int to, Envelope message);
  }

  /** Selects messages that are lost, by their hosts and content. */
  public interface Loss {
    boolean hits(int from, int to, Envelope message);
  }

  private static final int MAX_FRAME_BYTES = 32 << 20;

  private final Scheduler scheduler;
  private final NetworkConditions conditions;
  private final Trace trace;
  private final Figures figures;
  private final TransferCounter transfers;
  private final TreeMap<Integer, SimNetwork> listening = new TreeMap<>();
  private final List<SimConnection> connections = new ArrayList<>();
  private final Judge judge;
  private final Map<String, String> admittedDataIds = new HashMap<>();
  private final Map<Address, Supplier<List<Address>>> names = new HashMap<>();
  private final RepeatedAnswers repeatedAnswers = new RepeatedAnswers();
  private final AdmittedStarts starts;
  private final Exclusions exclusions;
  private final IdleGroups idleGroups;
  private final CheckpointForger forger;

  /** Replaces some of the messages that nodes send; null if none is replaced. */
  private Falsifier wrongValues;

  private Loss loss = (from, to, message) -> false;
  private long sentBytes;

  public Fabric(
      Scheduler scheduler,
      NetworkConditions conditions,
      Trace trace,
      Figures figures,
      Judge judge,
      CheckpointForger forger) {
    this.forger = forger;
    this.judge = judge;
    this.scheduler = scheduler;
    this.conditions = conditions;
    this.trace = trace;
    this.figures = figures;
    this.transfers = new TransferCounter(figures);
    this.starts = new AdmittedStarts(judge);
    this.exclusions = new Exclusions(judge, figures);
    this.idleGroups = new IdleGroups(scheduler, conditions);
  }

  /** Lets a name stand for the addresses that a supplier returns at each look-up. */
  public void publish(Address name, Supplier<List<Address>> addresses) {
    names.put(name, addresses);
  }

  List<Address> addressesOf(Address name) {
    List<Address> found = names.getOrDefault(name, List::of).get();
    return found.isEmpty() ? List.of(name) : found;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public NetworkConditions conditions() {
    return conditions;
  }

  TransferCounter transfers() {
    return transfers;
  }

  AdmittedStarts starts() {
    return starts;
  }

  public Exclusions exclusions() {
    return exclusions;
  }

  public IdleGroups idleGroups() {
    return idleGroups;
  }

  CheckpointForger forger() {
    return forger;
  }

  public Judge judge() {
    return judge;
  }

  public Figures figures() {
    return figures;
  }

  public Trace trace() {
    return trace;
  }

  /**
   * Makes a process reachable at its host. If another process is reachable there already, the new
   * one can only open connections itself.
   */
  void listen(SimNetwork network) {
    listening.putIfAbsent(network.host(), network);
  }

  void leave(SimNetwork network) {
    listening.remove(network.host(), network);
    starts.closed(network);
  }

  /** Returns the network of the process that is reachable at a host, or null. */
  public SimNetwork at(int host) {
    return listening.get(host);
  }

  /** Fails the run because too many bytes of received messages wait for a loop. */
  void overflows(Host host, String loop, long bytes, long bound) {
    judge.fail(
        "queues within their limits",
        "node %d: %d bytes of messages wait for loop %s; at most %d",
        host.id(),
        bytes,
        loop,
        bound);
  }

  /**
   * Notes that a node has admitted another. The node must never admit the same id with another data
   * directory.
   */
  void admitted(SimNetwork by, SimNetwork who) {
    String known = who.dataId();
    String before = admittedDataIds.putIfAbsent(by.id() + by.dataId() + who.id(), known);
    if (before != null && !before.equals(known)) {
      judge.fail(
          "no vote with another data directory",
          "node %d admits node %d with another data directory",
          by.id(),
          who.id());
    }
  }

  /** Returns whether every other host has admitted this one. */
  public boolean knowsAll(Host host, List<Host> hosts) {
    SimNetwork who = at(host.id());
    for (Host other : hosts) {
      SimNetwork by = at(other.id());
      if (other != host
          && (who == null
              || by == null
              || !admittedDataIds.containsKey(by.id() + by.dataId() + who.id()))) {
        return false;
      }
    }
    return true;
  }

  void opened(SimConnection connection) {
    connections.removeIf(SimConnection::hasEnded);
    connections.add(connection);
  }

  /** Loses some messages from now on, beside the random ones. */
  public void lose(Loss selected) {
    loss = selected;
  }

  /** Replaces some of the messages that nodes send from now on. */
  public void teach(Falsifier others) {
    wrongValues = others;
  }

  /**
   * Returns the message to send in place of this one. It is mostly the same message.
   *
   * @param whole the message that a last fragment completes; otherwise {@code said}
   */
  Envelope instead(SimNetwork by, int to, Envelope said, Envelope whole) {
    Envelope forged = forger.instead(by, said);
    if (wrongValues == null) {
      return forged;
    }
    Envelope original = said.hasFragment() ? whole : forged;
    Envelope wrong = wrongValues.instead(by.id(), to, original);
    return wrong.equals(original) ? forged : wrong;
  }

  /** Returns the size of all messages that have left their senders. */
  public long sentBytes() {
    return sentBytes;
  }

  /** Returns the open connections. */
  public List<SimConnection> connections() {
    connections.removeIf(SimConnection::hasEnded);
    return connections;
  }

  /**
   * Runs a step of a handshake at the other end after a delay. If the other end cannot be reached,
   * runs {@code lost} instead, some time later.
   */
  void hop(int from, int to, Runnable there, Runnable lost) {
    long delay = conditions.delay(from, to);
    if (conditions.isCut(from, to)) {
      scheduler.after(4 * delay + Scheduler.SECONDS, lost);
    } else {
      scheduler.after(delay, there);
    }
  }

  /** Sends a message over a connection. The message may be lost, delayed, corrupted or repeated. */
  void send(SimConnection connection, Envelope message) {
    int from = connection.from().host();
    int to = connection.toHost();
    if (message.getMessageCase() == Envelope.MessageCase.MESSAGE_NOT_SET) {
      judge.fail("messages arrive intact", "node %d sends node %d an empty message", from, to);
    }
    if (conditions.echoes()) {
      // Even if the message is lost now, it may be repeated later.
      repeatedAnswers.remember(connection, message);
    }
    if (connection.isSilent()) {
      figures.count("messages on silent connections");
      return;
    }
    if (conditions.isCut(from, to)) {
      figures.count("messages cut off");
      return;
    }
    if (conditions.loses() || loss.hits(from, to, message)) {
      figures.count("messages lost");
      return;
    }
    if (connection.inFlight() >= conditions.queueMessages()
        || conditions.overflows(from, to, scheduler.now())) {
      figures.count("messages dropped by full queues");
      return;
    }
    byte[] bytes = message.toByteArray();
    figures.count("messages");
    if (message.hasConfirmations()) {
      figures.count("confirmations that share a message");
    }
    sentBytes += bytes.length;
    idleGroups.sent(from, to, message);
    long stalled = conditions.stalledUntil(from, to);
    if (stalled > scheduler.now()) {
      figures.count("messages held back");
    }
    long departure = Math.max(scheduler.now(), stalled);
    long arrival =
        conditions.transmit(from, to, bytes.length, departure) + conditions.delay(from, to);
    if (conditions.keepsOrder()) {
      arrival = connection.inOrder(arrival);
    } else {
      figures.count("messages out of order");
    }
    connection.departed();
    if (conditions.corrupts()) {
      byte[] frame = FrameStream.frame(message);
      conditions.corrupt(frame);
      scheduler.at(arrival, () -> arrive(connection, () -> refuse(connection, frame)));
      return;
    }
    scheduler.at(arrival, () -> arrive(connection, () -> deliver(connection, bytes)));
    if (conditions.repeats()) {
      figures.count("messages repeated");
      scheduler.at(
          arrival + conditions.delay(from, to),
          () -> {
            if (!connection.hasEnded()) {
              deliver(connection, bytes);
            }
          });
    }
    if (conditions.repeatsLate()) {
      scheduler.at(arrival + conditions.lateness(), () -> deliverLate(connection, bytes));
    }
    if (conditions.echoes()) {
      for (RepeatedAnswers.Answer answer : repeatedAnswers.of(connection, message)) {
        byte[] again = answer.message().toByteArray();
        figures.count("answers echoed");
        scheduler.after(Scheduler.MICROS, () -> deliverLate(answer.connection(), again));
      }
    }
  }

  /** Ends the way of a message. Runs the task unless the connection has ended or is cut. */
  private void arrive(SimConnection connection, Runnable taking) {
    connection.arrived();
    if (connection.hasEnded()) {
      figures.count("messages lost in a reset");
    } else if (conditions.isCut(connection.from().host(), connection.toHost())) {
      figures.count("messages cut off");
    } else {
      connection.delivered();
      taking.run();
    }
  }

  /** Checks that the receiver detects a corrupted frame, and ends the connection. */
  private void refuse(SimConnection connection, byte[] frame) {
    if (!FrameStream.isRefused(frame, MAX_FRAME_BYTES)) {
      judge.fail(
          "messages arrive intact", "node %d accepts a corrupted frame", connection.toHost());
    }
    figures.count("messages corrupted");
    connection.end();
  }

  private void deliver(SimConnection connection, byte[] bytes) {
    SimNetwork to = connection.to();
    if (to != null) {
      to.receive(connection.from(), parse(bytes));
      trace.mix(Arrays.hashCode(bytes));
    }
  }

  /** Delivers a repeated message to the process that has the node id by then. */
  private void deliverLate(SimConnection connection, byte[] bytes) {
    SimNetwork to = listening.get(connection.toHost());
    if (to != null
        && to.id() == connection.toNode()
        && !conditions.isCut(connection.from().host(), connection.toHost())) {
      boolean otherProcess =
          to != connection.to() || listening.get(connection.from().host()) != connection.from();
      figures.count(otherProcess ? "messages repeated in another life" : "messages repeated late");
      to.receive(connection.from(), parse(bytes));
    }
  }

  private static Envelope parse(byte[] bytes) {
    try {
      return Envelope.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("A message cannot be parsed from its own bytes", e);
    }
  }
}

package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.machine.Value;
import io.github.skywalker.util.Labels;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the output of a step in a {@link Ready}, and knows which writes are synced. All writes
 * of one step have the same serial number, and a later step has a higher one.
 */
final class StepOutput {

  private final int self;

  /** Only for the sentences in the output. */
  final Labels labels;

  /** Null between the steps, and while a step has no output. */
  private @Nullable Ready ready;

  private long serial;
  private long durable;
  private Deliveries deliveries = Deliveries.UNKNOWN;

  StepOutput(int self, Labels labels) {
    this.self = self;
    this.labels = labels;
  }

  /** Returns the output of the step, and begins that of the next one. */
  Ready take() {
    Ready done = ready == null ? Ready.NOTHING : ready;
    ready = null;
    if (!done.writes.isEmpty()) {
      serial++;
    }
    return done;
  }

  /**
   * Drops the messages and writes of a step that has failed. Its outcomes stay: values that it has
   * executed are decided.
   */
  void discard() {
    List<Outcome> decided = ready().outcomes;
    ready = null;
    ready().outcomes = decided;
  }

  private Ready ready() {
    if (ready == null) {
      ready = new Ready();
    }
    return ready;
  }

  private boolean hasWrites() {
    return ready != null && !ready.writes.isEmpty();
  }

  void send(int to, Message message) {
    if (to != self) {
      ready().send(to, message);
    }
  }

  /** Sends a message to all members. Rule A8. */
  void sendAll(Voters voters, Message message) {
    for (int node : voters.nodes()) {
      send(node, message);
    }
  }

  /** Has a node sent a probe, behind all messages so far. Rule A9. */
  void probe(int node) {
    if (node != self && node != 0 && !ready().probes.contains(node)) {
      ready().probe(node);
    }
  }

  /** The progress of the messages of earlier steps. */
  Deliveries deliveries() {
    return deliveries;
  }

  void setDeliveries(Deliveries measured) {
    deliveries = measured;
  }

  void write(Write write) {
    ready().write(write);
  }

  /** Notes that the value of a slot, which may be absent, is written anew. Rule V6. */
  void overwrite(Instances.@Nullable Slot slot, Value value) {
    ready().replacesVote |= slot != null && !slot.value.equals(value);
  }

  /** Sends a message when all writes up to now are synced. Rule D2. */
  void sendWhenDurable(int to, Message message) {
    if (!hasWrites() && durable >= serial) {
      send(to, message);
    } else {
      ready().sendAfterSync(to, message);
    }
  }

  /** Sends a message when the writes up to a serial are synced. Rule D2. */
  void sendWhenDurable(int to, Message message, long upTo) {
    if (isDurable(upTo)) {
      send(to, message);
    } else {
      ready().sendAfterSync(to, message);
    }
  }

  /** Returns the serial of all writes up to now, and asks for {@link Event.Synced} with it. */
  long awaitDurable() {
    if (!hasWrites()) {
      return serial;
    }
    ready().serial = serial + 1;
    return serial + 1;
  }

  void synced(long upTo) {
    durable = Math.max(durable, upTo);
  }

  boolean isDurable(long upTo) {
    return upTo <= durable;
  }

  /** Whether all writes so far are known to be synced. */
  boolean isAllDurable() {
    return !hasWrites() && isDurable(serial);
  }

  /** A checkpoint of another node was installed. */
  void installed(long upTo) {
    ready().installedUpTo = upTo;
  }

  void report(Outcome outcome) {
    ready().report(outcome);
  }
}

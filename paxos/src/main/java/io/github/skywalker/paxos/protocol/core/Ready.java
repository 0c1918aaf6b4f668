package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.util.SmallLists;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The output of one step. The caller of {@link Replica#step} carries it out in the order of the
 * fields, and must not change the fields.
 */
public final class Ready {

  /** The retry period, divided by this number, is the time that a peer gets to answer a message. */
  public static final int PROBE_SHARE = 4;

  /** The output of all steps that ask for nothing. */
  static final Ready NOTHING = new Ready();

  /** A message to another node. */
  public record Send(int to, Message message) {}

  /** Messages to send without waiting for {@link #writes}. The caller may delay a Chosen. */
  public List<Send> sends = Collections.emptyList();

  /** The nodes to send a probe, behind {@link #sends}. See {@link Deliveries}. */
  public List<Integer> probes = Collections.emptyList();

  /** Records to append to the log, in this order, after those of all earlier steps. */
  public List<Write> writes = Collections.emptyList();

  /** Messages to send only after {@link #writes} are synced. Rule D2. */
  public List<Send> afterSync = Collections.emptyList();

  /**
   * The serial number of {@link #writes}. When they are synced, {@link Event.Synced} must come with
   * it. 0 if the replica does not wait for that.
   */
  public long serial;

  /** Whether a write replaces a vote for another value. Rule V6. */
  public boolean replacesVote;

  /**
   * The instance of the checkpoint that was installed in this step, or 0. If there is one, {@link
   * #outcomes} must be carried out before {@link #writes}: the machines skip the covered instances
   * before the log deletes them.
   */
  public long installedUpTo;

  /** Decisions and answers, in order. */
  public List<Outcome> outcomes = Collections.emptyList();

  private int polled;

  /** Returns each of {@link #outcomes} once, in order, and then null. */
  public @Nullable Outcome pollOutcome() {
    return polled < outcomes.size() ? outcomes.get(polled++) : null;
  }

  /** Whether the step asks for nothing. */
  public boolean isEmpty() {
    return sends.isEmpty()
        && probes.isEmpty()
        && writes.isEmpty()
        && afterSync.isEmpty()
        && outcomes.isEmpty();
  }

  void send(int to, Message message) {
    sends = SmallLists.grown(sends, new Send(to, message));
  }

  void probe(int node) {
    probes = SmallLists.grown(probes, node);
  }

  void write(Write write) {
    writes = SmallLists.grown(writes, write);
  }

  void sendAfterSync(int to, Message message) {
    afterSync = SmallLists.grown(afterSync, new Send(to, message));
  }

  void report(Outcome outcome) {
    outcomes = SmallLists.grown(outcomes, outcome);
  }
}

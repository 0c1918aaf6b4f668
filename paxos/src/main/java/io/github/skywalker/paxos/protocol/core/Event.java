package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.Caller;
import io.github.skywalker.machine.EntryChecks;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** An input of {@link Replica#step}. */
public sealed interface Event {

  /**
   * A message has arrived.
   *
   * @param from the sender, as the handshake of the connection has proved
   */
  record Received(int from, Message message) implements Event {}

  /** The time of {@link Replica#nextDeadline} has come. */
  record Tick() implements Event {}

  /** All writes up to this {@link Ready#serial} are synced. */
  record Synced(long serial) implements Event {}

  /** Proposals of this node's users, in the order of submission. */
  record Propose(List<Proposal> proposals) implements Event {}

  /**
   * One proposal of a user.
   *
   * @param caller comes back with the answer
   * @param fence the version of the mastership that the proposal relies on, or 0: Rule E7
   * @param request the id of the client's request; null if it has none (Rule E8)
   * @param deadlineNanos when a tombstone takes its place: Rule E4
   * @param patienceNanos how long after that the user hears that the outcome is unknown
   * @param condition a tombstone also takes its place when this is false; null for none
   */
  record Proposal(
      Caller caller,
      int machine,
      long fence,
      byte[] payload,
      @Nullable RequestId request,
      EntryChecks checks,
      long deadlineNanos,
      long patienceNanos,
      @Nullable BooleanSupplier condition) {}

  /**
   * Users of this node ask for a read index.
   *
   * @param majority whether a majority must confirm the read; if not, a live lease is enough
   * @param untilNanos the latest deadline of the reads. A node that does not vote asks for the
   *     instances up to the read index until then.
   */
  record Read(WaitingReads reads, boolean majority, long untilNanos) implements Event {}

  /** Reads have timed out, and need no read index any more. */
  record ReadsGivenUp(List<WaitingReads> reads) implements Event {}

  /**
   * A user of this node asks for a membership change. The value holds the number of the request.
   */
  record ChangeMembership(ProposeCallback caller, Value value, boolean force, long deadlineNanos)
      implements Event {}

  /**
   * A user asks this node to hand its mastership over.
   *
   * @param successor the node that becomes master; 0 for any suitable one, or {@link #UNREACHABLE}
   */
  record Retire(ProposeCallback caller, int successor, long deadlineNanos) implements Event {
    /** Stands for a successor behind a cut link, which contends by itself. Rule W10. */
    public static final int UNREACHABLE = -1;
  }

  /**
   * The {@link Grants} have changed in a way that may concern the group: a peer's grant has another
   * stamp, a grant has run out, or the waiting time after a restart is over. Also sent when the
   * {@link ElectionLimit} gives the group its turn.
   */
  record GrantsChanged() implements Event {}

  /**
   * A heartbeat says that the peer's {@code chosenUpTo} of the group or its participation has
   * changed.
   *
   * @param boot the boot count of the peer
   */
  record PeerChosen(
      int node, int boot, long chosenUpTo, Participation participation, boolean fastFailover)
      implements Event {}

  /** A connection to a peer was made. Messages over the former one may be lost. */
  record Connected(int node) implements Event {}

  /**
   * Chosen values that this node knew before its start were read from the log. They follow
   * instances whose values were lost. They are on disk already.
   *
   * @param first the instance of the first value
   */
  record Recalled(long first, List<Value> values) implements Event {}

  /**
   * A peer has deleted the instances that this node has asked for, and offers a checkpoint instead.
   */
  record Deleted(int node) implements Event {}

  /** A peer has deleted a value that this node has asked for, and reports its checksum. Rule V1. */
  record PeerChecksum(int node, long instance, int checksum) implements Event {}

  /**
   * The checkpoint of a peer cannot follow from the values that this node has executed. Rule V1.
   */
  record Contradicted(int node) implements Event {}

  /**
   * A checkpoint of another node is on disk and verified. It replaces the executed state if it
   * covers more instances.
   *
   * @param node the peer that has sent it; 0 for the state from which the group is created
   * @param lastChecksum the checksum of the last value that it covers; empty if that is unknown
   */
  record Install(int node, GroupImage image, OptionalInt lastChecksum) implements Event {}

  /**
   * The log of this node takes no writes at present, or takes them again. Rule L14.
   *
   * @param reason why it takes none, for reports and refusals; null if it does
   */
  record LogStalled(@Nullable String reason) implements Event {}

  /**
   * A machine of this node wants to be called at a certain time: Rule T3.
   *
   * @param instance the last instance that the machine has applied
   * @param time in milliseconds since 1970; {@link Long#MAX_VALUE} if no machine wants to be
   *     called, 0 if one needs the time of a group that has none
   */
  record WakeUp(long instance, long time) implements Event {}

  /** The log must show all values that are known to be chosen. Rules Q21, W3. */
  record WriteHint() implements Event {}

  /** The group must halt on this node. */
  record Halt(String reason) implements Event {}

  /** The group is removed from this node. Rule D8. */
  record Drop() implements Event {}

  /**
   * The node stops, and the group releases its ballot.
   *
   * @param writesHint whether the log gets the present {@code chosenUpTo} as a hint: Rule C13
   */
  record Stop(boolean writesHint) implements Event {}
}

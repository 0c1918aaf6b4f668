package io.github.skywalker.network.requests;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.util.HeldBytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A proposal from the call of the user until its sequence number is used up. */
final class Proposal implements Runnable {
  /** The result of a proposal whose request id is ahead of the time of the group. Rule E9. */
  static final ProposeResult AHEAD =
      ProposeResult.of(
          Status.CANCELLED,
          "the time of the request id lies in the future: set the clock of the client. If it is"
              + " right, the time of the group is behind: check the clocks of the nodes");

  /** The result of a proposal at which the machines have failed. Rule K3. */
  static final ProposeResult SKIPPED =
      ProposeResult.of(Status.CANCELLED, "an operator has skipped the command");

  /** The result of a proposal that a shard has left to its children. Rule Z3. */
  static final ProposeResult SPLIT =
      ProposeResult.of(Status.INVALID_NODE, ShardSplitException.DETAIL);

  /** The key for which the proposal has its place in the {@link #intake}. */
  final GroupKey admittedFor;

  final ProposeOptions how;
  final ProposeCallback callback;
  final int bytes;
  final long timeoutNanos;

  /** The key of the session. {@link UnknownGroups} replaces a name by the id. */
  GroupKey group;

  /** Null until the proposal is admitted. */
  @Nullable Intake intake;

  /** Null unless a node has admitted the proposal without the limits of its group. */
  @Nullable LateLimits lateLimits;

  long admittedAt;

  /** The value; null once a cancellation is sent in its place. */
  byte @Nullable [] value;

  /** When the proposal is cancelled; after that, when its outcome is reported as unknown. */
  long deadline;

  /** The sequence number; 0 until the proposal is sent. */
  long sequence;

  /** The result if the cancellation is executed; null while none is sent. */
  @Nullable ProposeResult ifCancelled;

  /** The result for the user; null while it is not known. */
  @Nullable ProposeResult result;

  /**
   * Creates a proposal that is not admitted yet.
   *
   * @param timeout applies if the options have none
   */
  Proposal(
      GroupKey group,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback) {
    this.admittedFor = group;
    this.group = group;
    this.value = value.clone(); // The caller may use its array again.
    this.bytes = value.length;
    this.how = how;
    this.timeoutNanos = how.timeout().orElse(timeout).toNanos();
    this.callback = callback;
  }

  /** Passes a refusal to the callback, on the calling thread. Does nothing for null. */
  void reportIfRefused(@Nullable ProposeResult refusal) {
    if (refusal != null) {
      Callbacks.call(() -> callback.done(refusal));
    }
  }

  /** Sends a cancellation from now on, and gives it the same time as the proposal. */
  void cancel(ProposeResult why, long now) {
    value = null;
    ifCancelled = why;
    deadline = now + timeoutNanos;
  }

  /** Whether the value is still to be sent, although its condition is false. */
  boolean isUnwanted() {
    ProposalCondition condition = value == null ? null : ProposalCondition.of(how);
    return condition != null && !condition.getAsBoolean();
  }

  /** Sets the result, unless the proposal has one. */
  void end(ProposeResult outcome) {
    if (result == null) {
      result = outcome;
      if (outcome.output() instanceof HeldBytes held) {
        held.retain(); // Until the callback.
      }
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  public void run() {
    if (result == SPLIT && callback instanceof KeyedProposal keyed) {
      keyed.onSplit(this);
    } else {
      callback.done(HeldOutputs.read(Objects.requireNonNull(result)));
    }
  }

  /** Whether one request can carry this proposal after another one; see {@link Runs}. */
  boolean canFollow(Proposal first, boolean takesCalls) {
    return fitsRun(takesCalls)
        && first.fitsRun(takesCalls)
        && how.machineId().equals(first.how.machineId())
        && how.requiredVersion() == first.how.requiredVersion()
        && how.requestId().isPresent() == first.how.requestId().isPresent();
  }

  private boolean fitsRun(boolean takesCalls) {
    return value != null && SessionRequest.allowsRun(how, takesCalls);
  }

  /** Returns the values of consecutive proposals; none for a cancellation. */
  static List<ByteString> valuesOf(List<Proposal> run) {
    List<ByteString> values = new ArrayList<>(run.size());
    for (Proposal each : run) {
      if (each.value != null) {
        values.add(UnsafeByteOperations.unsafeWrap(each.value));
      }
    }
    return values;
  }

  /** Returns the options for the replica. The session watches the deadline itself. */
  ProposeOptions sentOptions() {
    if (value == null || (fitsRun(false) && how.machineId().isEmpty())) {
      return ProposeOptions.DEFAULT;
    }
    // As in a message, 0 stands for an absent option.
    return new ProposeOptions(
        how.machineId().orElse(0) == 0 ? OptionalInt.empty() : how.machineId(),
        Optional.empty(),
        how.masterVersion().orElse(0) == 0 ? OptionalLong.empty() : how.masterVersion(),
        how.requestId(),
        how.requiredVersion(),
        how.condition(),
        how.requestId().isPresent() ? how.trace() : Map.of());
  }

  /** Returns the result that a final reply stands for. */
  ProposeResult resultOf(SessionReply reply, @Nullable Object output) {

    return switch (reply.kind()) {
      case DONE ->
          new ProposeResult(
              Status.OK, reply.number(), output, Optional.empty(), reply.detail(), true, false);
      case OUTPUT_LOST -> withoutOutput(reply.number());
      case CANCELLED -> ifCancelled != null ? ifCancelled : cancelledByGroup(reply);
      case FORGOTTEN ->
          ifCancelled == null && how.requestId().isEmpty()
              ? withoutOutput(0)
              : ProposeResult.of(
                  Status.TIMEOUT, "the group no longer knows whether it has executed the proposal");
      default -> Replies.TOO_OLD;
    };
  }

  private ProposeResult cancelledByGroup(SessionReply reply) {
    if (reply.groupMillis() <= 0) { // Rules K3, K8.
      return reply.detail().isEmpty() ? SKIPPED : ProposeResult.of(Status.CONFLICT, reply.detail());
    }
    return how.requestId().filter(id -> !id.hasTime()).isPresent()
        ? Replies.TOO_MANY_CALLERS
        : AHEAD;
  }

  /** Final refusals with the status UNAVAILABLE concern a version. Rule U5. */
  ProposeResult refusalOf(GroupReply refusal) {
    Status status = Replies.statusOf(refusal);
    return status == Status.UNAVAILABLE && how.requiredVersion() > 0
        ? ProposeResult.ofLowVersion(refusal.getDetail())
        : ProposeResult.of(status, refusal.getDetail());
  }

  private static ProposeResult withoutOutput(long instance) {
    return new ProposeResult(
        Status.OK,
        instance,
        null,
        Optional.empty(),
        "the output is no longer stored, is too large, or is not a byte[]",
        false,
        false);
  }

  /** Returns the detail of a proposal that is cancelled at its deadline. */
  static String tooLate(String group) {
    return "the proposal to " + group + " was not executed before its deadline, and never will be";
  }
}

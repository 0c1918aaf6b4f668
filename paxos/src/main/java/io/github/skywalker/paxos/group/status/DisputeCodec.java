package io.github.skywalker.paxos.group.status;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.proto.DisputeRecord;
import io.github.skywalker.util.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a {@link DisputeState} to its message and back. */
public final class DisputeCodec {
  private DisputeCodec() {}

  public static DisputeRecord write(DisputeState state) {
    DisputeRecord.Builder out =
        DisputeRecord.newBuilder()
            .setDecision(write(state.decision()))
            .setSince(state.since())
            .setSkipPlannedAt(state.skipPlannedAt())
            .setStanding(DisputeRecord.Standing.valueOf(state.standing().name()));
    Evidence evidence = state.evidence();
    if (evidence != null) {
      out.setEvidence(write(evidence));
    }
    state.waiters().all().forEach(each -> out.addWaiters(write(each)));
    state.waiters().passed().forEach(each -> out.addPassed(write(each)));
    return out.build();
  }

  private static DisputeRecord.Waiter.Builder write(Waiters.Waiter waiter) {
    return DisputeRecord.Waiter.newBuilder()
        .setNode(waiter.node())
        .setGeneration(waiter.generation())
        .setInstance(waiter.instance())
        .setIsSilent(waiter.isSilent());
  }

  public static DisputeRecord.Decided write(Decision decision) {
    DisputeRecord.Decided.Builder out =
        DisputeRecord.Decided.newBuilder()
            .setInstance(decision.instance())
            .setNode(decision.node())
            .setCheckpoint(decision.checkpoint())
            .setChecksum(decision.checksum());
    if (decision.round() > 0) {
      out.setRound(decision.round()).addKeepers(decision.node());
    }
    Evidence named = decision.named();
    return (named == null ? out : out.setNamed(write(named))).build();
  }

  /** Returns the last decision in a value; null if it has none. A restore leaves empty ones. */
  public static @Nullable Decision decisionIn(long instance, Value value, List<Verdict> verdicts) {
    List<Entry> entries = value.entries();
    for (int i = entries.size() - 1; i >= 0; i--) {
      Entry entry = entries.get(i);
      if (entry.machine() == Entry.DECISION
          && entry.length() > 0
          && verdicts.get(i) == Verdict.EXECUTE) {
        try {
          var named = DisputeRecord.Decided.parseFrom(entry.payload().position(Long.BYTES));
          return read(named.toBuilder().setInstance(instance).build());
        } catch (InvalidProtocolBufferException malformed) {
          throw new Invariant.Breach("The decision at instance " + instance + " is malformed");
        }
      }
    }
    return null;
  }

  /** Returns the payload of an {@link Entry#DECISION}. */
  public static byte[] payloadOf(Decision decision, long seenUpTo) {
    return Bytes.concat(Longs.toByteArray(seenUpTo), write(decision).toByteArray());
  }

  private static DisputeRecord.Compared write(Evidence evidence) {
    DisputeRecord.Compared.Builder compared =
        DisputeRecord.Compared.newBuilder()
            .setInstance(evidence.instance())
            .setMachine(evidence.machine())
            .addAllMembers(evidence.members());
    for (Evidence.Digest each : evidence.digests()) {
      compared
          .addDigestsBuilder()
          .setNode(each.node())
          .setValue(each.value())
          .setRelease(each.release())
          .setHasLoaded(each.hasLoaded())
          .setGeneration(each.generation());
    }
    return compared.build();
  }

  public static Decision read(DisputeRecord.Decided in) {
    return new Decision(
        in.getInstance(),
        in.getNode(),
        in.getCheckpoint(),
        in.getChecksum(),
        in.hasNamed() ? read(in.getNamed()) : null,
        in.getRound());
  }

  public static DisputeState read(DisputeRecord in) {
    return new DisputeState(
        read(in.getDecision()),
        in.hasEvidence() ? read(in.getEvidence()) : null,
        in.getSince(),
        switch (in.getStanding()) {
          case IN_USE, UNRECOGNIZED -> DisputeState.Standing.IN_USE;
          case OUTVOTED -> DisputeState.Standing.OUTVOTED;
          case OVERRULED -> DisputeState.Standing.OVERRULED;
          case UNPROVEN -> DisputeState.Standing.UNPROVEN;
        },
        new Waiters(read(in.getWaitersList()), read(in.getPassedList())),
        in.getSkipPlannedAt());
  }

  private static List<Waiters.Waiter> read(List<DisputeRecord.Waiter> in) {
    return in.stream()
        .map(each ->
            new Waiters.Waiter(
                each.getNode(), each.getGeneration(), each.getInstance(), each.getIsSilent()))
        .toList();
  }

  private static Evidence read(DisputeRecord.Compared in) {
    return new Evidence(
        in.getInstance(),
        in.getMachine(),
        List.copyOf(in.getMembersList()),
        in.getDigestsList().stream()
            .map(each ->
                new Evidence.Digest(
                    each.getNode(),
                    each.getValue(),
                    each.getRelease(),
                    each.getHasLoaded(),
                    each.getGeneration()))
            .toList());
  }
}

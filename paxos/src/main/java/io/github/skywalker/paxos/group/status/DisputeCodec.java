package io.github.skywalker.paxos.group.status;

import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.protocol.life.DisputeState;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.proto.DisputeRecord;
import java.util.List;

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
    for (Waiters.Waiter each : state.waiters().all()) {
      out.addWaitersBuilder()
          .setNode(each.node())
          .setInstance(each.instance())
          .setIsSilent(each.isSilent());
    }
    return out.build();
  }

  public static DisputeRecord.Decided write(Decision decision) {
    if (decision.round() == 0) {
      return DisputeRecord.Decided.getDefaultInstance();
    }
    DisputeRecord.Decided.Builder out =
        DisputeRecord.Decided.newBuilder()
            .setRound(decision.round())
            .setNode(decision.node())
            .setInstance(decision.instance())
            .addAllKeepers(decision.keepers());
    Evidence named = decision.named();
    if (named != null) {
      out.setNamed(write(named));
    }
    return out.build();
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
          .setRound(each.round())
          .setGeneration(each.generation());
    }
    return compared.build();
  }

  public static Decision read(DisputeRecord.Decided in) {
    return new Decision(
        in.getRound(),
        in.getNode(),
        in.getInstance(),
        List.copyOf(in.getKeepersList()),
        in.hasNamed() ? read(in.getNamed()) : null);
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
        new Waiters(
            in.getWaitersList().stream()
                .map(each ->
                    new Waiters.Waiter(each.getNode(), each.getInstance(), each.getIsSilent()))
                .toList()),
        in.getSkipPlannedAt());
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
                    each.getRound(),
                    each.getGeneration()))
            .toList());
  }
}

package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.GroupReport.Phase;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.proposals.ProposalCheck;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.Readiness.Fault;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the faults that a local replica notices by itself, and describes them. Thread: any. */
public record Symptoms(FactReader reader, ReplicaCheck replicas, Network network) {

  /**
   * The same fault can outvote each node in some group, so only the vote of such a replica counts.
   */
  private static GroupView viewOf(ReadOnlyGroup group) {
    return group.life().isOutvoted() ? group.status().view() : group.view();
  }

  Set<Fault> of(ReadOnlyGroup group, GroupFacts facts, boolean hasBeenFit) {
    LifeView life = group.life();
    GroupView view = viewOf(group);
    if (life.isStopped() && !life.isOutvoted()) {
      return EnumSet.of(
          life.isRebuilding() && !life.needsRestart() ? Fault.REBUILDS : Fault.HALTED);
    }
    Set<Fault> found = EnumSet.noneOf(Fault.class);
    if (life.isOutvoted() && view.leads()) {
      return found; // It is about to hand over.
    }
    BiConsumer<Fault, Boolean> note =
        (fault, holds) -> found.addAll(holds ? List.of(fault) : List.of());
    note.accept(Fault.DISAGREES, view.disagreement() != null);
    note.accept(Fault.NO_MASTER, !life.hasStarted() || !isServed(group, view, facts));
    note.accept(Fault.LAGS, lags(group, facts, hasBeenFit));
    if (group.isWitness()) {
      note.accept(Fault.WITNESS_REFUSES, view.haltReason() != null);
      note.accept(
          Fault.REFUSES, view.membership().contains(self()) && view.phase() == Phase.LEARNING);
      note.accept(Fault.NO_FULL_MEMBER, ReplicaCheck.workingMembers(group, facts).isEmpty());
    } else {
      note.accept(Fault.NO_PROPOSER, cutToProposer(group, view, facts) != null);
      note.accept(Fault.REFUSES, view.haltReason() != null);
      note.accept(Fault.NO_TIME, group.awaitsTime());
      note.accept(Fault.NO_VERSIONS, group.awaitsVersions());
      note.accept(
          Fault.CHECKS_STATE, !hasBeenFit && !life.isStopped() && group.checkedRows().isPresent());
      note.accept(Fault.HANGS, group.status().hangsForLong() && facts.has(ReplicaFacts::executes));
    }
    return found;
  }

  private int self() {
    return reader.self();
  }

  /**
   * Whether the machines lag by many instances, or lack any that were chosen while this node was
   * away, or if a value has not arrived within a lease. A few instances can be many bytes, and so
   * can a checkpoint.
   */
  boolean lags(ReadOnlyGroup group, GroupFacts facts, boolean hasBeenFit) {
    GroupView view = viewOf(group);
    long applied = group.appliedUpTo();
    if (view.newestKnown() - applied > Replica.NEAR_INSTANCES || group.isLoadingCheckpoint()) {
      return true;
    }
    int master = view.masterBallot().node();
    // Later, an overload would make all full nodes unready, each in the groups of the others.
    boolean isLate = (group.isWitness() || !hasBeenFit) && facts.isLate(self(), master);
    return !view.leads() && (isLate || facts.hasMissedValues(self(), applied, master));
  }

  /** A witness needs no master, because it cannot know whether the group elects one. */
  private boolean isServed(ReadOnlyGroup group, GroupView view, GroupFacts facts) {
    if (group.isWitness() || !group.options().useMaster()) {
      return facts.most(ReplicaFacts::mayVote);
    }
    // A node on which the group has halted still renews its grants, and so the lease of the master.
    if (!view.notVoting().isEmpty() && !facts.most(ReplicaFacts::mayVote)) {
      return false;
    }
    if (view.leads()) {
      return group.status().leads();
    }
    Ballot master = view.masterBallot();
    boolean isReplaced =
        view.promised().above(master) || (view.released() && view.promised().equals(master));
    // Only members get the release of a ballot. The others see that its owner no longer leads.
    ReplicaFacts owner = reader.find(master.node(), group.id());
    long entry = view.master().map(Master::version).orElse(0L);
    boolean hasGivenUp = owner.isReported() && !owner.leads() && owner.chosenUpTo() >= entry;
    return master.node() != self()
        && !master.isZero()
        && !isReplaced
        && reader.backs(master)
        && !hasGivenUp;
  }

  /** In a group without election, the members that hear the proposer refuse another: Rule L13. */
  private @Nullable String cutToProposer(ReadOnlyGroup group, GroupView view, GroupFacts facts) {
    Ballot last = view.promised();
    boolean reachesProposer =
        last.node() == self() ? !view.prepared().isZero() : !view.released() && reader.backs(last);
    return group.options().useMaster() || reachesProposer ? null : replicas.cutToMember(facts);
  }

  String describe(Fault fault, ReadOnlyGroup group, GroupFacts facts) {
    GroupView view = viewOf(group);
    return switch (fault) {
      case HALTED -> "halted on this node: " + group.life().reason();
      case REBUILDS -> "halted on this node, and rebuilding: " + group.life().reason();
      case DISAGREES ->
          view.membership().contains(self())
              ? String.join("; ", missing(view, facts))
              : String.valueOf(view.disagreement());
      case NO_MASTER -> whyNoMaster(group, view, facts);
      case NO_PROPOSER ->
          "this node reaches no proposer of the group, and " + cutToProposer(group, view, facts);
      case WITNESS_REFUSES, REFUSES ->
          (group.isWitness() ? "this witness does not vote: " : "this node refuses proposals: ")
              + view.whyNotVoting();

      case NO_TIME -> "this node refuses proposals: " + ProposalCheck.NO_TIME;
      case NO_VERSIONS -> "the new group is about to rise to the versions of its machines";
      case NO_FULL_MEMBER -> "no full member works, and a witness cannot lead";
      case LAGS -> "this node has not caught up yet";
      case CHECKS_STATE ->
          "this release has a higher version. When the replica has executed its log and ended its"
              + " conversions, it checks the stored rows: "
              + group.checkedRows().orElse(0)
              + " so far";
      case HANGS -> "a call of a machine has not returned here, while another member executes";
      case MISSED ->
          "the group cannot spare another member, because this replica does not work: "
              + Objects.requireNonNullElse(
                  view.whyNotVoting(), "its machines have stopped or hang");
    };
  }

  private String whyNoMaster(ReadOnlyGroup group, GroupView view, GroupFacts facts) {
    if (facts.members().isEmpty()) {
      return "this node has not learned the members yet";
    } else if (!group.life().hasStarted()) {
      return "this node has just started, and waits for the answers of the members";
    }
    List<String> missing = missing(view, facts);
    if (Majority.isLostWithout(missing.size(), facts.members().size())) {
      return "no majority of the members is available: " + String.join("; ", missing);
    }
    String others = missing.isEmpty() ? "" : " (" + String.join("; ", missing) + ")";
    Predicate<ReplicaFacts> isAhead = each -> each.isUp() && each.chosenUpTo() > view.chosenUpTo();
    if (!group.isWitness()
        && facts.has(isAhead)
        && !facts.has(isAhead.and(each -> !each.isWitness()))) {
      return "no master; this node lacks values that only a witness has reported. If that lasts,"
          + " the witness has deleted them: start another full member, or recover the group"
          + others;
    }
    return reader.grants().waitEnd(reader.clock().nanos()) != Times.NEVER
        ? "no master; after its restart, this node waits for the end of the last lease" + others
        : "no master is elected yet" + others;
  }

  /** Describes the members that are known not to vote. */
  private List<String> missing(GroupView view, GroupFacts facts) {
    List<String> missing = new ArrayList<>();
    for (Member member : view.membership().members()) {
      int node = member.nodeId();
      if (!facts.has(each -> each.node() == node && !each.votes())) {
        continue;
      }
      ReplicaFacts replica = facts.on(node);
      if (node == self()) {
        missing.add("this node does not vote: " + view.whyNotVoting());
      } else if (!replica.isUp()) {
        Optional<String> failure = network.failure(node).map(why -> " is unreachable: " + why);
        missing.add("node " + member + failure.orElse(" does not answer"));
      } else if (replica.presence() != Presence.UNREPORTED) {
        missing.add("node " + member + " " + ReplicaCheck.whyNotCounted(replica));
      }
    }
    return missing;
  }
}

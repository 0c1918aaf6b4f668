package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.services.PeerFacts;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.protocol.heartbeats.StateCondition;
import io.github.skywalker.paxos.protocol.heartbeats.VersionReport;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Contact;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Progress;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Tenure;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.util.Clock;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the facts about replicas from the heartbeats, the local replicas and the catalog. It keeps
 * nothing, so a group costs nothing until a controller asks for it. Rules I1, I7. Thread: any.
 *
 * @param groups a view of the groups that are open on this node
 * @param isWitness tells the role of a node
 */
public record FactReader(
    int self,
    Map<Integer, ReadOnlyGroup> groups,
    PeerGroups peers,
    Grants grants,
    Clock clock,
    IntPredicate isWitness)
    implements PeerFacts {

  /** Returns a reader that takes the roles from the catalog, which also has the silent nodes. */
  public FactReader withWitnesses(IntPredicate inCatalog) {
    return new FactReader(self, groups, peers, grants, clock, inCatalog.or(isWitness));
  }

  @Override
  public List<Integer> nodes() {
    return peers.nodes();
  }

  @Override
  public boolean isUp(int node) {
    return node == self || (peers.isConnected(node) && grants.hears(node, clock.nanos()));
  }

  @Override
  public boolean hasRunSince(int node, int boot, long nanos) {
    return node == self || peers.wasHeardBefore(node, boot, nanos);
  }

  /** Returns whether this node still grants a lease to the process that owns a ballot. */
  boolean backs(Ballot ballot) {
    return grants.hears(ballot.node(), ballot.boot(), clock.nanos());
  }

  /** Returns whether a majority of the members is up. Requests ask this, so it builds no facts. */
  public boolean reachesMajority(Membership membership) {
    int up = 0;
    for (Member member : membership.members()) {
      up += isUp(member.nodeId()) ? 1 : 0;
    }
    return Majority.isReached(up, membership.members().size());
  }

  /** Returns the newest chosen instance that is known here. An ended replica learns of none. */
  long newestKnown(ReadOnlyGroup group) {
    long own = group.view().newestKnown();
    return group.life().isStopped()
        ? Math.max(own, highest(group.id(), Progress::chosenUpTo))
        : own;
  }

  /** See {@link io.github.skywalker.api.ClusterControl#lag}. */
  public long lag(int group, int node) {
    ReplicaFacts replica = find(node, group);
    if (!replica.isReported()) {
      return 0;
    }
    // The reports of running replicas differ by the age of their heartbeats.
    boolean isBehind =
        !replica.isUp() || replica.chosenUpTo() < highest(group, Progress::overdueUpTo);
    return isBehind ? highest(group, Progress::chosenUpTo) - replica.chosenUpTo() : 0;
  }

  private long highest(int group, ToLongFunction<Progress> instance) {
    return Stream.concat(nodes().stream(), Stream.of(self))
        .map(node -> find(node, group))
        .filter(ReplicaFacts::isReported)
        .map(ReplicaFacts::progress)
        .mapToLong(instance)
        .max()
        .orElse(0);
  }

  /** Returns the replicas of a group that is open on this node, without the catalog's knowledge. */
  public GroupFacts of(ReadOnlyGroup group) {
    return of(group, node -> Tenure.LASTING);
  }

  GroupFacts of(ReadOnlyGroup group, IntFunction<Tenure> tenure) {
    return of(group.id(), Members.idsOf(group.membership()), List.of(), tenure);
  }

  /** Returns the replicas of a group on its members, some targets, and this node. */
  public GroupFacts of(
      int group, List<Integer> members, List<Integer> targets, IntFunction<Tenure> tenure) {
    List<Integer> witnesses =
        members.stream().filter(node -> isWitness.test(node) && isUp(node)).toList();
    Function<Integer, ReplicaFacts> read = node -> find(node, group, tenure.apply(node), witnesses);
    Stream<Integer> others = Stream.concat(targets.stream(), Stream.of(self)).distinct();
    return new GroupFacts(
        members.stream().map(read).toList(),
        others.filter(node -> !members.contains(node)).map(read).toList());
  }

  @Override
  public ReplicaFacts find(int node, int group) {
    return find(node, group, Tenure.LASTING, List.of());
  }

  private ReplicaFacts find(int node, int group, Tenure tenure, List<Integer> witnesses) {
    ReadOnlyGroup own = groups.get(group);
    if (node == self && own != null) {
      GroupView view = own.status().view();
      long upTo = view.chosenUpTo();
      return new ReplicaFacts(
          node,
          Contact.UP,
          tenure,
          own.life().hasEnded() ? Presence.ENDED : presenceOf(view.participation()),
          isWitness.test(node) ? StateCondition.NONE : own.copy().condition(),
          own.life().stopReason() == null && !own.status().hangs(),
          view.leads(),
          own.versions(),
          new Progress(upTo, 0, 0, 0, true, true));
    }
    long now = clock.nanos();
    HostedReplica hosted = peers.find(node, group);
    StateCondition condition = hosted == null ? StateCondition.UNKNOWN : hosted.state().condition();
    return new ReplicaFacts(
        node,
        contactOf(node, witnesses),
        tenure,
        presenceOf(node, group, hosted, own),
        isWitness.test(node) ? StateCondition.NONE : condition,
        hosted != null && !hosted.state().machinesStopped(),
        hosted != null && hosted.state().hosting() == Hosting.LEADING,
        hosted == null ? VersionReport.NONE : hosted.state().versions(),
        new Progress(
            hosted == null ? 0 : hosted.chosenUpTo(),
            hosted == null ? 0 : hosted.storedUpTo(),
            hosted == null ? 0 : hosted.catchUpTo(),
            hosted == null ? 0 : peers.overdueUpTo(hosted, now),
            peers.isCurrent(node),
            grants.holds(node, now)));
  }

  private Contact contactOf(int node, List<Integer> witnesses) {
    if (isUp(node)) {
      return peers.isClosing(node) ? Contact.CLOSING : Contact.UP;
    }
    boolean isReached = witnesses.stream().anyMatch(witness -> peers.reaches(witness, node));
    return isReached ? Contact.BEHIND_WITNESS : Contact.DOWN;
  }

  private Presence presenceOf(
      int node, int group, @Nullable HostedReplica hosted, @Nullable ReadOnlyGroup own) {
    if (hosted != null) {
      boolean isStranger =
          own != null && own.status().view().hasOtherFounders(hosted.state().founders());
      return isStranger ? Presence.STRANGER : presenceOf(hosted.state().participation());
    } else if (!peers.lacks(node, group)) {
      return Presence.UNREPORTED;
    } else if (peers.cannotOpen(node, group)) {
      return Presence.CANNOT_OPEN;
    }
    boolean hasLeft = own != null && own.status().view().notVoting().contains(node);
    return hasLeft ? Presence.REMOVED : Presence.NOT_OPENED;
  }

  private static Presence presenceOf(Participation participation) {
    return switch (participation) {
      case VOTES -> Presence.VOTES;
      case LEARNS -> Presence.LEARNS;
      case ENDED -> Presence.ENDED;
    };
  }
}

package io.github.skywalker.paxos.controllers.health;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.StopCheck;
import io.github.skywalker.paxos.controllers.masters.Links;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.life.Copy;
import io.github.skywalker.paxos.protocol.life.GroupFacts;
import io.github.skywalker.paxos.protocol.life.Remainder;
import io.github.skywalker.paxos.protocol.life.Remainder.Reason;
import io.github.skywalker.paxos.protocol.life.Remainder.Step;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Contact;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.paxos.runtime.changes.Subscription;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the groups of this node with those of its peers and of its disk. It finds replicas that
 * are missing, and the groups that a stop of this node would stop. Thread: any.
 */
public final class ReplicaCheck {

  private static final String NOT_OPEN =
      "the data directory contains the group, but it is not open on this node. Add it to"
          + " NodeOptions.groups, or call createGroup";

  private static final String OVERDUE_QUERY =
      "a query from a snapshot still runs after GroupOptions.proposeTimeout, and further ones wait"
          + " behind it. Ask for less, or raise that timeout. If the query never ends, restart the"
          + " node";

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A check continues the comparisons of another one that has ended within this time. */
  private static final long GOAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The instances for whose comparison a check has waited in vain, by group. */
  private record Goals(Map<Integer, Long> instances, long checkedAt) {}

  private final int self;
  private final Labels labels;
  private final Map<Integer, ReadOnlyGroup> groups;
  private final FactReader reader;
  private final Supplier<Links> links;
  private final WorkList withWarnings;

  /** The groups in the log that were not opened since the start. */
  private final Set<Integer> unopened = ConcurrentHashMap.newKeySet();

  /** Null if the last check of a stop has not waited for a comparison. Thread: its loop. */
  private @Nullable Goals unfinished;

  public ReplicaCheck(
      FactReader reader, Supplier<Links> links, Subscription changes, Labels labels) {
    this.labels = labels;
    this.self = reader.self();
    this.groups = reader.groups();
    this.reader = reader;
    this.links = links;
    this.withWarnings = changes.list(id -> !warningsOf(id).isEmpty());
  }

  /** Notes a group that the log contains, and that is not open. */
  public void stored(int group) {
    unopened.add(group);
  }

  public void opened(int group) {
    unopened.remove(group);
  }

  /** See {@link Health#warnings}. */
  public List<Health.Problem> warnings() {
    Warnings found = new Warnings();
    unopened.forEach(group -> found.add(NOT_OPEN, group));
    withWarnings.nextRound().forEach(id -> warningsOf(id).forEach(why -> found.add(why, id)));
    return named(found);
  }

  private List<String> warningsOf(int id) {
    ReadOnlyGroup group = groups.get(id);
    if (group == null) {
      return List.of();
    }
    List<@Nullable String> found = new ArrayList<>();
    reader.nodes().forEach(node -> found.add(warning(group, reader.find(node, id))));
    found.add(lastFullMember(group));
    found.add(group.hasOverdueQuery() ? OVERDUE_QUERY : null);
    found.add(group.checkpointWarning());
    for (Links.Link link : links.get().cut()) {
      if (joins(group, link.low(), link.high()) || joins(group, link.high(), link.low())) {
        found.add(
            describe(link)
                + ", although both run. Masters move to the members that reach the most others."
                + " Check the routes and firewalls between the two");
      }
    }
    return found.stream().flatMap(Stream::ofNullable).toList();
  }

  /** Returns a warning if a group with a witness has only one working full member. */
  private @Nullable String lastFullMember(ReadOnlyGroup group) {
    List<Integer> working =
        group.status().roles().hasWitness() ? workingMembers(group, reader.of(group)) : List.of();
    return working.size() != 1
        ? null
        : name(working.get(0))
            + " is the only working full member, and a witness has no state. Keep that node"
            + " running, and start or add another full member";
  }

  /** Returns the members that work. A witness cannot help one that lacks values it has deleted. */
  public static List<Integer> workingMembers(ReadOnlyGroup group, GroupFacts facts) {
    long needed = group.isWitness() ? group.deletedUpTo() : 0;
    return facts.nodes(each -> each.works() && each.chosenUpTo() >= needed);
  }

  /** Whether one node is a member of a group, and the other one a member or a follower. */
  private boolean joins(ReadOnlyGroup group, int member, int other) {
    return group.membership().contains(member)
        && (other == self
            || group.membership().contains(other)
            || group.view().peers().containsKey(other));
  }

  /** Describes a link of this node to a member that is still cut; null if there is none. */
  @Nullable String cutToMember(GroupFacts facts) {
    for (Links.Link link : links.get().cut()) {
      int other = link.low() == self ? link.high() : link.low();
      if ((link.low() == self || link.high() == self)
          && facts.has(each -> each.node() == other && !each.isWitness() && !each.isUp())) {
        return describe(link);
      }
    }
    return null;
  }

  private String describe(Links.Link link) {
    return "the link between " + name(link.low()) + " and " + name(link.high()) + " is cut";
  }

  private @Nullable String warning(ReadOnlyGroup group, ReplicaFacts peer) {
    if (peer.presence() == Presence.STRANGER) {
      return name(peer.node())
          + " has another group with this id: its founding members differ. The two nodes ignore"
          + " each other in it. Give one of the groups a new id";
    }
    boolean isMissing = peer.isAbsent() || peer.presence() == Presence.CANNOT_OPEN;
    return isMissing && group.membership().contains(peer.node())
        ? name(peer.node())
            + " is a member, but the group is not open on it. If that lasts after its start, open"
            + " it there, or remove the node from the membership"
        : null;
  }

  private String name(int node) {
    return "node " + labels.ofNode(node);
  }

  /**
   * See {@link ClusterControl#checkStop}.
   *
   * @param loop runs the check, and completes the future
   * @param lease the time that the other members get to learn the values of this node, and to
   *     report that
   */
  public CompletableFuture<StopCheck> checkStop(RunLoop loop, Duration lease) {
    long deadline = reader.clock().nanos() + lease.toNanos();
    Map<Integer, Long> known = new HashMap<>();
    return CompletableFuture.completedFuture(known)
        .thenComposeAsync(empty -> checkStop(empty, openGoals(), deadline, loop), loop);
  }

  /** Comparisons can outlast a check. With new goals, no check of a busy node would pass then. */
  private Map<Integer, Long> openGoals() {
    Goals last = unfinished;
    return last == null || reader.clock().nanos() - last.checkedAt > GOAL_NANOS
        ? new HashMap<>()
        : new HashMap<>(last.instances);
  }

  /**
   * Repeats the check while other members only have to learn values, or to compare their states.
   * The number of values tells nothing: a few on a slow link can take minutes.
   *
   * @param known the last chosen instance of each group, at its first check
   * @param goals the instance of each group from which a comparison counts. Rule I10.
   */
  private CompletableFuture<StopCheck> checkStop(
      Map<Integer, Long> known, Map<Integer, Long> goals, long deadline, RunLoop loop) {
    Warnings found = new Warnings();
    boolean isLearning = false;
    boolean isComparing = false;
    for (ReadOnlyGroup group : groups.values()) {
      GroupView view = group.view();
      if (!view.membership().contains(self) || group.life().hasEnded()) {
        continue;
      }
      long needed = known.computeIfAbsent(group.id(), first -> view.chosenUpTo());
      // First, so that the facts contain each dispute that the comparison has begun.
      List<Integer> uncompared =
          group.demandComparison(goals.computeIfAbsent(group.id(), _ -> needed));
      GroupFacts facts = reader.of(group);
      long near = Math.max(view.membership().version(), view.chosenUpTo() - Replica.NEAR_INSTANCES);
      long goal = Math.max(near, needed);
      Reason reason = afterStop(facts, goal).obstacle(Step.STOP).orElse(null);
      if (reason != null) {
        // Under load, the others have never reported the newest values yet.
        Reason lasting = afterStop(facts, near).obstacle(Step.STOP).orElse(null);
        isLearning |= lasting == null;
        found.add(
            lasting == null ? explain(reason, facts, goal) : explain(lasting, facts, near),
            group.id());
      } else if (!uncompared.isEmpty()) {
        isComparing = true;
        found.add(explain(uncompared), group.id());
      }
    }
    unfinished = isComparing ? new Goals(goals, reader.clock().nanos()) : null;
    isLearning |= isComparing;
    if (!isLearning || reader.clock().nanos() - deadline >= 0) {
      return CompletableFuture.completedFuture(new StopCheck(named(found)));
    }
    Executor later = task -> loop.at(reader.clock().nanos() + POLL_NANOS, task);
    return CompletableFuture.completedFuture(known)
        .thenComposeAsync(same -> checkStop(same, goals, deadline, loop), later);
  }

  private Remainder afterStop(GroupFacts facts, long needed) {
    Set<Links.Link> cut = links.get().cut();
    return facts.afterStop(self, needed, (one, other) -> cut.contains(Links.Link.of(one, other)));
  }

  private String explain(List<Integer> uncompared) {
    return String.format(
        "the state of %s is not compared with those of the nodes %s yet, and may be the only right"
            + " one. Repeat the check",
        name(self), labels.ofNodes(uncompared));
  }

  private String explain(Reason reason, GroupFacts facts, long needed) {
    Remainder remainder = afterStop(facts, needed);
    if (reason != Reason.NO_MAJORITY) {
      boolean isLast = reason == Reason.LAST_STATE;
      String role = isLast ? " is the last full member that can serve: " : " is needed, because ";
      return name(self) + role + remainder.explain(reason, labels);
    }
    List<Integer> voters = facts.nodes(each -> each.node() != self && each.backsStop(needed));
    List<String> missing = new ArrayList<>();
    for (int node : facts.nodes(each -> each.node() != self && !each.backsStop(needed))) {
      missing.add(name(node) + " " + whyNotCounted(facts.on(node)));
    }
    links.get().cut().stream()
        .filter(link -> voters.contains(link.low()) && voters.contains(link.high()))
        .forEach(link -> missing.add(describe(link)));
    return String.format(
        "without node %s, only %s of %s members would vote%s",
        labels.ofNode(self),
        remainder.remaining().stream().filter(Copy::votes).count(),
        facts.members().size(),
        missing.isEmpty() ? "" : ": " + String.join("; ", missing));
  }

  /** Describes a peer on whose vote a group cannot rely. */
  static String whyNotCounted(ReplicaFacts peer) {
    if (!peer.isUp()) {
      return "does not answer";
    }
    return switch (peer.presence()) {
      case NOT_OPENED, CANNOT_OPEN, REMOVED -> "has not opened the group";
      case STRANGER -> "has another group with this id";
      case LEARNS -> "does not vote in the group";
      case ENDED -> "has halted the group";
      case UNREPORTED, VOTES ->
          peer.contact() == Contact.CLOSING
              ? "is closing"
              : peer.progress().isCurrent()
                  ? "has not caught up"
                  : "has not reported the group yet";
    };
  }

  /** See {@link ClusterControl#otherGroups}. */
  public SortedMap<Integer, SortedSet<Integer>> otherGroups() {
    SortedMap<Integer, SortedSet<Integer>> found = new TreeMap<>();
    for (int node : reader.nodes()) {
      for (int id : reader.peers().groupsOf(node)) {
        if (!groups.containsKey(id) || reader.find(node, id).presence() == Presence.STRANGER) {
          found.computeIfAbsent(id, none -> new TreeSet<>()).add(node);
        }
      }
    }
    return found;
  }

  private List<Health.Problem> named(Warnings found) {
    return found.list().stream().map(each -> NodeLabels.named(each, labels)).toList();
  }
}

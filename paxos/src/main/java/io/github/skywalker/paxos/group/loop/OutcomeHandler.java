package io.github.skywalker.paxos.group.loop;

import static io.github.skywalker.util.PrintableCopy.printable;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.MasterListener;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Callers;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.checkpoint.CheckpointLoader;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.log.CatchUpServer;
import io.github.skywalker.paxos.group.services.GroupChanges;
import io.github.skywalker.paxos.group.status.DisputeCodec;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.core.Outcome;
import io.github.skywalker.paxos.protocol.life.Decision;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.util.Interrupts;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.NotInlined;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the outcomes of a group's steps. Decided values go to the machines. Other outcomes go
 * to listeners, to the callers of requests, and to the node.
 *
 * <p>Thread: group loop.
 */
public final class OutcomeHandler {

  private static final Logger log = LoggerFactory.getLogger(OutcomeHandler.class);

  private static final String MASTER_LISTENER = "master listener";

  private final int node;
  private final GroupContext context;

  private final ReplicaParts parts;
  private final Applier applier;
  private final MachineResults results;
  private final NodeObserver observer;
  private final GroupChanges changes;
  private final @Nullable CheckpointScheduler checkpoints;
  private final @Nullable CheckpointLoader loader;

  /** Null until the application has a master listener. */
  private @Nullable MasterNotices masterNotices;

  private GroupOptions options;

  /** The master listeners of the application. */
  private List<MasterListener> masterListeners;

  private boolean machinesTrusted;

  /** Whether the halt was reported. If its step has failed, the life does not know of it. */
  private boolean hasHalted;

  /** Whether this node was a member after the last change. */
  private boolean isMember;

  /** The last instance that was decided or installed; 0 before the first one. */
  private long passedUpTo;

  public OutcomeHandler(ReplicaParts parts, MachineResults results) {
    this.context = parts.context();
    this.results = results;
    this.node = context.node();
    this.options = context.options();
    this.parts = parts;
    this.applier = parts.applier();

    this.observer = context.observer();
    this.changes = parts.services().changes();
    this.checkpoints = parts.checkpoints();
    GroupCheckpointing checkpointing = parts.checkpointing();
    this.loader = checkpointing == null ? null : checkpointing.loading();
    this.masterListeners = ofApplication(options.masterListeners());

    this.isMember = options.membership().stream().anyMatch(founding -> founding.contains(node));
  }

  /**
   * Sets whether machines that already hold the instance of a checkpoint need not load it. That
   * applies only to the own checkpoint at a start, and not if the node crashed while they were
   * loading one (Rule C6). A checkpoint of another node replaces values that were not compared
   * (Rule V6).
   */
  void trustMachines(boolean trust) {
    machinesTrusted = trust;
  }

  void carryOut(Outcome outcome) {
    switch (outcome) {
      case Outcome.Decided it -> decided(it);
      case Outcome.ReadIndex(var reads, long index) -> reads.indexFound(index);
      case Outcome.Installed it -> installed(it);
      case Outcome.Covered(var caller) -> applier.queue().covered(caller);
      case Outcome.Ended it -> ended(it);
      case Outcome.Answered it -> answered(it);
      case Outcome.MasterChanged _ -> masterChanged();
      case Outcome.MembershipChanged(var membership) -> membershipChanged(membership);
      case Outcome.Prepared it -> prepared(it);
      case Outcome.Serve it -> serve(it);
      case Outcome.Disagreed it -> disagreed(it);
      case Outcome.Agreed it -> agreed(it);
      case Outcome.BallotReused it -> ballotReused(it);
      case Outcome.Halted(var reason) -> halted(reason);
    }
  }

  @NotInlined
  private void decided(Outcome.Decided outcome) {
    Invariant.check(
        passedUpTo == 0 || outcome.instance() == passedUpTo + 1,
        "Instance %d is passed to the machines after instance %d",
        outcome.instance(),
        passedUpTo);
    passedUpTo = outcome.instance();
    Value value = outcome.value();
    // A witness executes only the built-in state. Rule W2.
    if (parts.isWitness()) {
      applier.queue().add(outcome.instance(), Value.NOOP, outcome.time(), List.of(), Callers.NONE);
    } else {
      // Before the value is added: outdated machines must not execute it.
      learn(Skips.in(value, outcome.verdicts()), outcome.instance() - 1);
      Decision decision = DisputeCodec.decisionIn(outcome.instance(), value, outcome.verdicts());
      if (decision != null) {
        parts.life().step(on -> on.decided(decision));
      }
      applier
          .queue()
          .add(outcome.instance(), value, outcome.time(), outcome.verdicts(), outcome.callers());
      parts.newMachines().decided(value, outcome.verdicts());
    }
    if (checkpoints != null) {
      checkpoints.decided(outcome.instance(), value.bytes().length, outcome.verdicts().size());
    }
    observer.decided(options.id(), outcome.instance(), outcome.verdicts().size());
    parts.advance().run();
    if (applier.feed().isUsed()) {
      context.progressed().run(); // The statistics show events and messages at once.
    }
  }

  private void learn(Skips decisions, long addedUpTo) {
    for (int i = 0; i < decisions.all().size(); i++) {
      Skip skip = decisions.all().get(i);
      long cleaned = parts.cleanedUpTo();
      parts.life().step(on -> on.skipLearned(skip, addedUpTo, cleaned));
    }
  }

  private void installed(Outcome.Installed outcome) {
    Invariant.check(
        outcome.instance() >= passedUpTo,
        "The checkpoint %d is installed after instance %d",
        outcome.instance(),
        passedUpTo);
    passedUpTo = outcome.instance();
    parts.life().step(on -> on.installed(outcome.instance()));
    Objects.requireNonNull(
            loader, "A checkpoint was installed in a group that is kept in memory only")
        .load(outcome.instance(), outcome.time(), machinesTrusted);
    parts.announce().run();
  }

  private void ended(Outcome.Ended outcome) {
    GroupView view = parts.view();
    boolean lacksState = outcome.status() == Status.TIMEOUT && view.awaitsState();
    String cause = lacksState ? "; this node does not vote: " + view.whyNotVoting() : "";
    ProposeResult result = ProposeResult.of(outcome.status(), outcome.detail() + cause);
    applier.queue().inOrder(() -> parts.proposals().answer(outcome.caller(), result));
  }

  private void answered(Outcome.Answered outcome) {
    ProposeResult result =
        new ProposeResult(
            outcome.status(),
            outcome.instance(),
            null,
            parts.view().master().map(Master::member),
            outcome.detail(),
            outcome.status() == Status.OK,
            false);
    Executor executor =
        outcome.caller() instanceof LibraryCallback ? context.loop() : context.callbacks();
    executor.execute(() -> outcome.caller().done(result));
  }

  private void masterChanged() {
    changes.masterChanged();
    tellLibraryOfMaster();
    checkMaster();
  }

  /** Tells the application if the master has changed, or the own lease has begun or ended. */
  void checkMaster() {
    if (!masterListeners.isEmpty()) {
      masterNotices()
          .update(
              parts
                  .status()
                  .ownMastership()
                  .or(() ->
                      parts
                          .view()
                          .masterForUsers()
                          .filter(other -> other.member().nodeId() != node)),
              toApplication());
    }
  }

  private MasterNotices masterNotices() {
    if (masterNotices == null) {
      masterNotices =
          new MasterNotices(
              node, task -> applier.queue().inOrder(MASTER_LISTENER, task), context.callbacks());
    }
    return masterNotices;
  }

  private Consumer<Optional<Master>> toApplication() {
    List<MasterListener> listeners = masterListeners;
    int id = options.id();
    return master ->
        tellAll(MASTER_LISTENER, listeners, listener -> listener.masterChanged(id, master));
  }

  /** Replaces the listeners by those of new machines, and tells them the present state. */
  public void renewListeners(GroupOptions next) {
    options = next;
    tellMembership(parts.view().membership());
    tellLibraryOfMaster();
    masterListeners = ofApplication(next.masterListeners());
    checkMaster();
    if (masterNotices != null) {
      masterNotices.repeat(toApplication());
    }
  }

  private void tellLibraryOfMaster() {
    for (MasterListener listener : options.masterListeners()) {
      if (listener instanceof LibraryCallback) {
        listener.masterChanged(options.id(), parts.view().master());
      }
    }
  }

  private static <L> List<L> ofApplication(List<L> listeners) {
    return listeners.stream().filter(each -> !(each instanceof LibraryCallback)).toList();
  }

  private void membershipChanged(Membership membership) {
    boolean isMemberNow = membership.contains(node);
    if (isMember && !isMemberNow && options.id() < Catalog.GROUP) { // Managed groups move often.
      log.warn(
          "Group {}: node {} is no longer a member, and only follows the group. Version {} of the"
              + " membership is {}.",
          context.groupLabel(),
          context.nodeLabel(),
          membership.version(),
          membership.members());
    }
    isMember = isMemberNow;
    changes.membersChanged(membership);
    tellMembership(membership);
  }

  private void tellMembership(Membership membership) {
    tell(
        "membership listener",
        options.membershipListeners(),
        listener -> listener.membershipChanged(options.id(), membership));
  }

  private void prepared(Outcome.Prepared outcome) {
    observer.prepared(options.id(), outcome.prepared());
    parts.announce().run(); // Followers get no release, and learn only from heartbeats who leads.
  }

  private void serve(Outcome.Serve outcome) {
    long readable = Math.min(outcome.upTo(), parts.readableUpTo());
    if (outcome.from() <= readable) {
      CatchUpServer server = parts.services().peers().catchUp();
      server.serve(parts.source(), outcome.node(), outcome.from(), readable);
    }
  }

  private void disagreed(Outcome.Disagreed outcome) {
    log.error(
        "Group {}, instance {}: {} a different value than node {} has executed. Until node {} knows"
            + " that a majority of the members holds its value, it does not vote, lead or answer"
            + " linearizable reads in the group.",
        context.groupLabel(),
        outcome.instance(),
        outcome.node() == node
            ? "the local log or vote count shows"
            : "node " + context.labels().ofNode(outcome.node()) + " holds",
        context.nodeLabel(),
        context.nodeLabel());
    parts.announce().run(); // Tells the peers that this node does not vote.
    if (loader != null) {
      loader.noteDisagreement(outcome.instance());
    }
  }

  private void agreed(Outcome.Agreed outcome) {
    log.error(
        "Group {}: a majority of the members holds the value of node {} at instance {}. It votes"
            + " again. Nodes {} hold a different value, so this node learns nothing from them:"
            + " their data directories were put back to earlier copies, or are damaged. Replace"
            + " them by new nodes with new ids and empty data directories, with"
            + " \"skywalker replace-member\" or control().changeEverywhere.",
        context.groupLabel(),
        context.nodeLabel(),
        outcome.instance(),
        context.labels().ofNodes(outcome.outvoted()));
    parts.announce().run(); // Tells the peers that this node votes again.
  }

  private void ballotReused(Outcome.BallotReused outcome) {
    log.error(
        "Group {}: node {} has proposed two values for instance {} in one ballot. Two processes"
            + " have run with its id and boot count, so its data directory was copied, or put back"
            + " to an earlier copy. Node {} does not vote in that ballot. Replace node {} by a new"
            + " node with a new id and an empty data directory, with"
            + " \"skywalker replace-member\" or control().changeEverywhere.",
        context.groupLabel(),
        context.labels().ofNode(outcome.node()),
        outcome.instance(),
        context.nodeLabel(),
        context.labels().ofNode(outcome.node()));
  }

  private void halted(String reason) {
    if (results.nodeLeaves()) {
      log.debug("Group {} halts because node {} halts.", context.groupLabel(), context.nodeLabel());
    } else {
      log.error(
          "Group {} halts on node {}: {}.", context.groupLabel(), context.nodeLabel(), reason);
    }
    parts.announce().run(); // Tells the peers that the group has ended on this node.
    parts.reads().end(Status.HALTED, reason);
    if (!parts.life().view().hasTold()) {
      tellHalted(reason);
    }
    hasHalted = true;
    applier
        .queue()
        .abandon(); // Values that are not in memory may never become readable in the log.
  }

  /**
   * Reports that the group only learns on this node, from its start on.
   *
   * @param why the damage for which it does not vote
   */
  void onlyLearns(String why) {
    log.error(
        "Group {} only learns and serves reads on node {}, and does not vote: {} Other groups and"
            + " nodes are not affected.",
        context.groupLabel(),
        context.nodeLabel(),
        why);
    parts.announce().run(); // Tells the peers that this node does not vote.
    tellHalted(why);
  }

  public void tellHalted(String reason) {
    if (hasHalted) {
      return;
    }
    tell(
        "group listener",
        options.groupListeners(),
        listener -> listener.halted(options.id(), reason));
  }

  /** Calls the listeners of one kind: those of users after all earlier values are applied. */
  private <L> void tell(String kind, List<L> listeners, Consumer<L> news) {
    listeners.stream().filter(LibraryCallback.class::isInstance).forEach(news);
    List<L> ofUsers = ofApplication(listeners);
    applier
        .queue()
        .inOrder(kind, () -> context.callbacks().execute(() -> tellAll(kind, ofUsers, news)));
  }

  private <L> void tellAll(String kind, List<L> listeners, Consumer<L> news) {
    Interrupts interrupts = new Interrupts();
    for (L listener : listeners) {
      tellOne(kind, listener, news);
      interrupts.clear();
    }
    interrupts.restore();
  }

  private <L> void tellOne(String kind, L listener, Consumer<L> news) {
    try {
      news.accept(listener);
    } catch (Throwable fault) {
      MemoryAlarm.check(fault);
      log.error("A {} of group {} failed.", kind, context.groupLabel(), printable(fault));
    }
  }
}

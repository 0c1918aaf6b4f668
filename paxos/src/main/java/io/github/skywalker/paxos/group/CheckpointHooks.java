package io.github.skywalker.paxos.group;

import static io.github.skywalker.paxos.protocol.life.ReplicaFacts.Presence.UNREPORTED;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.machine.Applier;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.paxos.group.checkpoint.CheckpointChecks;
import io.github.skywalker.paxos.group.checkpoint.CheckpointFetcher;
import io.github.skywalker.paxos.group.checkpoint.CheckpointLoader;
import io.github.skywalker.paxos.group.checkpoint.CheckpointPins;
import io.github.skywalker.paxos.group.checkpoint.CheckpointReceiver;
import io.github.skywalker.paxos.group.checkpoint.CheckpointScheduler;
import io.github.skywalker.paxos.group.checkpoint.CheckpointSender;
import io.github.skywalker.paxos.group.checkpoint.CheckpointTransport;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.group.checkpoint.LogCleaner;
import io.github.skywalker.paxos.group.checkpoint.LogHint;
import io.github.skywalker.paxos.group.checkpoint.NewMachines;
import io.github.skywalker.paxos.group.checkpoint.TrialTurns;
import io.github.skywalker.paxos.group.log.ReplicaLog;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.group.survey.StoredWaits;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts.Progress;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Connects the checkpoints of a replica with its log, its machines and its life. Thread: any.
 *
 * @param core steps the core on the group loop
 */
record CheckpointHooks(
    GroupContext context,
    NodeServices services,
    ReplicaStatus status,
    LifeLoop life,
    ReplicaLog log,
    Applier applier,
    Proposals proposals,
    GroupCheckpoints kept,
    CheckpointPins inUse,
    CheckpointChecks checks,
    Consumer<Event> core)
    implements LogHint, LogCleaner.Listener, GroupCheckpointing.Transfers {

  GroupCheckpointing create(
      Replica replica,
      NewMachines newMachines,
      Supplier<TrialTurns> turns,
      Consumer<IOException> logFailed) {
    NodeResources resources = services.resources();
    CheckpointTransport transport = services.peers().checkpoints();
    LogCleaner cleaner =
        new LogCleaner(
            context.options(),
            kept,
            resources.storage().log(),
            resources.writer(),
            this,
            logFailed);
    CheckpointScheduler scheduler =
        new CheckpointScheduler(
            context,
            kept,
            replica,
            applier,
            newMachines,
            cleaner,
            inUse,
            checks,
            this,
            turns,
            life,
            resources.world().seed());
    return new GroupCheckpointing(
        scheduler,
        new CheckpointLoader(
            context,
            kept,
            applier,
            newMachines,
            inUse,
            scheduler,
            transport.progress(),
            kept.newest()),
        cleaner,
        this);
  }

  @Override
  public CheckpointSender newSender(LogCleaner cleaner) {
    return new CheckpointSender(
        kept,
        inUse,
        cleaner,
        services.peers().network(),
        services.resources().options().maxFrameBytes() / 2,
        life::damaged,
        this::offersStateTo,
        context.isWitness(),
        node ->
            context.options().id() != Catalog.GROUP && services.peers().grants().isWitness(node));
  }

  @Override
  public boolean offersStateTo(int node) {
    int predecessor = services.facts().predecessorOf(node, context.options().id());
    LifeView now = life.view();
    return now.offersState(
        predecessor == context.node() || now.rescue().gives(context.node(), node));
  }

  @Override
  public CheckpointFetcher newFetcher() {
    CheckpointReceiver group =
        new CheckpointReceiver(
            context,
            status,
            life,
            applier,
            services.resources().storage().log(),
            services.peers().grants(),
            services.peers().facts()::isUp,
            () -> services.facts().predecessorOf(context.node(), context.options().id()),
            core);
    long retryNanos = context.options().retryPeriod().toNanos();
    return new CheckpointFetcher(group, kept, services.peers().checkpoints(), retryNanos);
  }

  /** Machines that lag read from the log, even if a received checkpoint covers the values. */
  @Override
  public long deletableUpTo() {
    long applied = life.view().needsMachines() ? status.view().chosenUpTo() : applier.appliedUpTo();
    return context.isWitness()
        ? Math.min(
            applied,
            services
                .peers()
                .witnessLog()
                .deletableUpTo(context.options().id(), status.view().membership()))
        : applied;
  }

  @Override
  public long unneededByPeers() {
    return new StoredWaits(context, services, status, life).mayLackOne()
        ? 0
        : services.peers().catchUp().readers().unneededUpTo(context.options().id());
  }

  /**
   * A member that was not heard since the start may be a witness. The chosen instances count until
   * that is known, because an idle group without a witness writes no hints.
   */
  @Override
  public long storedByMajority() {
    List<ReplicaFacts> members =
        Members.idsOf(status.view().membership()).stream()
            .map(node -> services.peers().facts().find(node, context.options().id()))
            .toList();
    boolean hasWitness = members.stream().anyMatch(ReplicaFacts::isWitness);
    List<ReplicaFacts> others =
        members.stream().filter(member -> member.node() != context.node()).toList();
    boolean isMember = others.size() < members.size();
    if (!isMember
        || others.isEmpty()
        || (!hasWitness && others.stream().noneMatch(each -> each.presence() == UNREPORTED))) {
      return Long.MAX_VALUE;
    }
    long[] stored =
        others.stream()
            .map(ReplicaFacts::progress)
            .mapToLong(hasWitness ? Progress::storedUpTo : Progress::chosenUpTo)
            .sorted()
            .toArray();
    return stored[members.size() - Majority.of(members.size())]; // With this node's checkpoint.
  }

  @Override
  public boolean areCheckpointsIntact() {
    return !kept.markers().unreadable().exists() && checks.areLinksIntact();
  }

  @Override
  public void cleaned(long upTo) {
    services.stepObserver().cleaned(context.options().id(), upTo);
    context.observer().cleaned(context.options().id(), upTo);
    context.progressed().run();
  }

  @Override
  public long storedUpTo() {
    return log.storedUpTo();
  }

  @Override
  public boolean isWriting() {
    return log.isWriting();
  }

  @Override
  public void writeSoon() {
    core.accept(new Event.WriteHint());
  }

  @Override
  public void fillNextInstance(Runnable then) {
    proposals.skip(Skip.NOTHING, result -> then.run());
  }
}

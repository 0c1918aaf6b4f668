package io.github.skywalker.paxos.node;

import com.google.common.collect.Sets;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.machine.feed.FullTargets;
import io.github.skywalker.network.Flow;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.controllers.health.HostedReplica;
import io.github.skywalker.paxos.controllers.health.PeerGroups;
import io.github.skywalker.paxos.controllers.masters.TieBreaker;
import io.github.skywalker.paxos.controllers.versions.VersionRaiser;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.HeartbeatState;
import io.github.skywalker.paxos.group.checkpoint.FetchProgress;
import io.github.skywalker.paxos.group.loop.GroupLoop;
import io.github.skywalker.paxos.group.services.PeerEvents;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.protocol.core.FastFailover;
import io.github.skywalker.paxos.protocol.heartbeats.FullDisks;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.Mailbox;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.HeartbeatCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Heartbeat;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.ThreadSafeQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends and answers the heartbeats of the node, for all its groups together. When grants of leases
 * begin or end, it wakes the groups that they may concern.
 *
 * <p>Thread: the heartbeat loop, which is one of the group loops, unless a method says otherwise.
 */
final class HeartbeatLoop {

  /** The first pause before a newly connected node that has granted nothing is asked again. */
  private static final long FIRST_PAUSE_NANOS = 10_000_000;

  private final NodeResources resources;
  private final int self;
  private final Heartbeats heartbeats;
  private final Grants grants;
  private final long periodNanos;
  private final Loops loops;
  private final RunLoop loop;
  private final Clock clock;
  private final Network network;
  private final Map<Integer, Group> groups;
  private final PeerGroups peerGroups;
  private final NodePeers peers;
  private final Runnable onBeat;
  private final BooleanSupplier cannotOpen;
  private final FetchProgress fetched;
  private final VersionRaiser raiser;
  private final IdleHints hints = new IdleHints();
  private final TieBreaker tieBreaker;
  private final PeerEvents events;

  /** The groups that have heard a peer while they had a machine that other nodes may lack. */
  private final Set<Integer> withNewMachines = new TreeSet<>();

  /** The groups whose progress the next heartbeat reports. */
  private final Queue<Group> changed = new ThreadSafeQueue<>();

  /** The groups whose machines or callbacks may be running. Only these are watched. */
  private final Set<Group> busy = new LinkedHashSet<>();

  /** The groups with news since the last heartbeat, which are not watched yet. */
  private final List<Group> fresh = new ArrayList<>();

  /** The timers of the peers whose grants have just changed. */
  private final Map<Integer, RunLoop.Timer> settling = new TreeMap<>();

  /** Fires when the next grant ends; null if no grant runs. */
  private RunLoop.@Nullable Timer lapse;

  private long lapseAt;

  /** The change number that {@link #informedPeers} asks for; 0 before its first call. */
  private long firstReport;

  private boolean stopped;

  /**
   * Creates the loop of a node. It sends nothing before {@link #start}.
   *
   * @param groups a view of the groups that are open on the node
   * @param onBeat runs after each heartbeat
   * @param cannotOpen whether this node has failed to open some of its managed groups
   * @param fetched the progress of the checkpoint transfers that is to be reported
   */
  HeartbeatLoop(
      NodeResources resources,
      NodePeers peers,
      Map<Integer, Group> groups,
      Runnable onBeat,
      BooleanSupplier cannotOpen,
      FetchProgress fetched,
      TieBreaker tieBreaker,
      PeerEvents events) {
    this.events = events;
    this.tieBreaker = tieBreaker;
    this.self = resources.nodeId();
    this.peers = peers;
    this.heartbeats = peers.heartbeats;
    this.grants = peers.grants;
    this.network = peers.network;
    this.peerGroups = peers.hosted;
    this.periodNanos = resources.options().heartbeatPeriod().toNanos();
    this.loops = resources.loops();
    this.loop = loops.ofHeartbeats();
    this.resources = resources;
    this.clock = resources.clock();
    this.groups = groups;
    this.onBeat = onBeat;
    this.cannotOpen = cannotOpen;
    this.fetched = fetched;
    this.raiser = new VersionRaiser(resources.nodeId(), groups);
    resources
        .changes()
        .onForget(isGone -> loop.execute(() -> heartbeats.groups().forgetEnded(isGone)));
  }

  /** Starts to send heartbeats. Thread: any. */
  void start() {
    loop.execute(() -> {
      beat();
      long wait = grants.waitEnd(clock.nanos());
      if (wait != Times.NEVER) {
        loop.at(wait, () -> events.givenGrantChanged(PeerEvents.ALL_PEERS));
      }
    });
  }

  /** Sends and answers no heartbeat from now on. Thread: any. */
  void stop() {
    loop.execute(() -> stopped = true);
  }

  /** Stops after a last heartbeat, which tells the peers that this node is closing. Rule G24. */
  void stopInOrder() {
    loop.execute(() -> {
      if (!stopped) {
        stopped = true;
        sendToAll();
      }
    });
  }

  /** Sends an extra heartbeat to all peers. Thread: any. */
  void beatNow() {
    loop.execute(() -> {
      if (!stopped) {
        sendToAll();
      }
    });
  }

  /**
   * Returns the peers that have acknowledged the groups as they were at the first call, which sends
   * an extra heartbeat. Rule J17. Thread: any.
   */
  CompletableFuture<Set<Integer>> informedPeers() {
    return CompletableFuture.supplyAsync(
        () -> {
          if (firstReport == 0 && !stopped) {
            collectChanges();
            firstReport = heartbeats.groups().lastNumber();
            sendToAll();
          }
          return firstReport == 0 ? Set.of() : heartbeats.peersThatKnow(firstReport);
        },
        loop);
  }

  private void sendToAll() {
    heartbeats.beat(clock.nanos()).forEach((node, beat) -> send(node, beat));
  }

  /** Lets the next heartbeat tell the progress or the state of a group. Thread: any. */
  void report(Group group, HeartbeatState.News news) {
    if (group.heartbeats().add(news)) {
      changed.add(group);
    }
  }

  private void beat() {
    if (stopped) {
      return;
    }
    try {
      sendAndControl();
    } finally {
      beatLater(); // A fault in a controller must not end the leases of all groups.
    }
  }

  private void sendAndControl() {
    collectChanges();
    sendToAll();
    heartbeats.setTransfers(transfers());
    onBeat.run();
    raiser.check();
    hints.beat();
    tieBreaker.beat();
    watchGroups();
    peers.directory.askForLost(clock.nanos());
  }

  private void watchGroups() {
    busy.removeIf(group -> !group.watch());
    for (Group group : fresh) {
      if ((busy.isEmpty() || !busy.contains(group)) && group.watch()) {
        busy.add(group);
      }
    }
    fresh.clear();
  }

  private void beatLater() {
    long next = clock.nanos() + periodNanos;
    loop.atFirst(
        next,
        () -> {
          loops.work().ranTaskDueAt(next);
          heartbeats.timerFired(clock.nanos() - next);
          beat();
        });
  }

  private Heartbeats.Transfers transfers() {
    Flow flow = network.flow();
    long leaseAgo = clock.nanos() - heartbeats.leaseNanos();
    if (flow.hasReceivedMuch(leaseAgo)) {
      return Heartbeats.Transfers.RECEIVING;
    }
    long judged = leaseAgo - heartbeats.leaseNanos(); // Rule N2 counts the answers of two leases.
    return flow.hasSentMuch(judged) || flow.hasReceivedMuch(judged)
        ? Heartbeats.Transfers.DELAYING
        : Heartbeats.Transfers.NONE;
  }

  private void send(int node, Heartbeats.Heartbeat beat) {
    if (!resources.founding().isAllowed()) {
      return; // A heartbeat ends the wait of the other founders. Rule S9.
    }
    FullDisks.Space space = peers.fullDisks.spaceOf(self);
    FullTargets full = peers.shortages.fullTargets(self);
    Heartbeat.Builder out =
        HeartbeatCodec.write(beat)
            .setSyncedBatch(resources.storage().log().syncedBatch())
            .setClockJumpMillis(peers.steadyClock.jumpMillis())
            .setDiskFull(space == FullDisks.Space.FULL)
            .setDiskTight(space == FullDisks.Space.TIGHT)
            .setDiskContents(peers.fullDisks.contentsOf(self))
            .setAllTargetsFull(full.isAll())
            .addAllFullTargets(full.checksums())
            .setCannotOpen(cannotOpen.getAsBoolean())
            .setIsLast(stopped)
            .putAllFetchedBytes(fetched.bytes())
            .addAllLoading(fetched.loading())
            .addAllWithdrawFrom(tieBreaker.withdrawalsOf(node));
    Envelope encoded = Envelope.newBuilder().setHeartbeat(out).build();
    // The peers hear which nodes this one has refused. Rule S1.
    network.sendFirst(node, peers.admission.addRefusals(encoded));
  }

  private void collectChanges() {
    long wallMillis = clock.wallMillis();
    for (Group group = changed.poll(); group != null; group = changed.poll()) {
      HeartbeatState.News news = group.heartbeats().take();
      if (group.hasNotableProgress(wallMillis)) {
        resources.changes().progressed(group.id());
      }
      if (news == HeartbeatState.News.STATE
          || !heartbeats
              .groups()
              .advanced(group.id(), group.view().chosenUpTo(), group.storedUpTo())) {
        heartbeats.groups().changed(stateOf(group));
        raiser.changed(group);
        passEndedPeers(group);
      }
      fresh.add(group);
      if (grants.knowsWitnesses()) {
        hints.progressed(group);
      }
    }
  }

  /**
   * Tells a replica with an open difference which peers have halted the group. They may have
   * reported that before the difference was found, and they answer no question. Rule V3.
   */
  private void passEndedPeers(Group group) {
    if (group.view().disagreement() == null) {
      return;
    }
    for (int node : peerGroups.nodes()) {
      HostedReplica hosted = peerGroups.find(node, group.id());
      if (hosted != null
          && hosted.state().participation() == Participation.ENDED
          && peerGroups.isCurrent(node)
          && !group.heartbeats().isStranger(node)) {
        pass(group, node, peerGroups.bootOf(node), hosted);
      }
    }
  }

  private Heartbeats.GroupProgress stateOf(Group group) {
    GroupView view = group.view();
    return new Heartbeats.GroupProgress(
        group.id(),
        view.chosenUpTo(),
        view.participation(),
        group.newMachines().told(),
        view.foundersHash(),
        hosting(group, view),
        group.options().useMaster() && group.options().fastFailover(),
        group.versions().report(),
        group.life().view().stopReason() != null || group.status().hangs(),
        group.copies().own().condition(),
        group.storedUpTo());
  }

  private Hosting hosting(Group group, GroupView view) {
    if (!groups.containsKey(group.id())) {
      return Hosting.REMOVED;
    }
    return view.prepared().isZero() ? Hosting.OPEN : Hosting.LEADING;
  }

  /** Called when a node was connected. Thread: any. */
  void connected(int node) {
    loop.execute(() -> {
      heartbeats.connected(node, clock.nanos());
      peerGroups.connected(node);
      heldGrantChanged(node); // No confirmations were asked for meanwhile.
      askForGrant(node, FIRST_PAUSE_NANOS);
    });
  }

  /**
   * Sends extra heartbeats to a newly connected node until it has granted a lease. Its answers are
   * lost until its own connection to this node is open. The pause doubles each time. When it
   * reaches the heartbeat period, the regular heartbeats are enough.
   */
  private void askForGrant(int node, long pause) {
    if (stopped) {
      return;
    }
    collectChanges();
    Heartbeats.Heartbeat beat = heartbeats.beat(node, clock.nanos());
    if (beat == null) {
      return; // The node is no longer connected.
    }
    send(node, beat);
    if (pause < periodNanos) {
      loop.at(
          clock.nanos() + pause,
          () -> {
            if (!grants.holds(node, clock.nanos())) {
              askForGrant(node, 2 * pause);
            }
          });
    }
  }

  /** Called when a node is no longer connected. Thread: any. */
  void disconnected(int node) {
    loop.execute(() -> {
      heartbeats.disconnected(node, clock.nanos());
      loop.at(
          clock.nanos() + FastFailover.graceNanos(heartbeats.leaseNanos()),
          () -> wakeGroupsOf(node));
      peerGroups.disconnected(node);
      withNewMachines.removeIf(id -> !keepsNewMachines(groups.get(id), node));
    });
  }

  /** Receives a heartbeat of another node. Thread: any. */
  void receivedHeartbeat(int from, int fromBoot, Envelope message)
      throws MessageCodec.MalformedMessageException {
    long cost = Mailbox.cost(message);
    Heartbeats.Heartbeat heartbeat = HeartbeatCodec.read(message.getHeartbeat());
    Heartbeat encoded = message.getHeartbeat();
    loops
        .mailboxOfHeartbeats()
        .offerFirst(from, cost, () -> answer(from, fromBoot, heartbeat, encoded));
  }

  /** Receives the answer to a heartbeat. Thread: any. */
  void receivedGrant(int from, int fromBoot, Envelope message)
      throws MessageCodec.MalformedMessageException {
    long cost = Mailbox.cost(message);
    Heartbeats.Grant grant = HeartbeatCodec.read(message.getGrant());
    loops
        .mailboxOfHeartbeats()
        .offerFirst(
            from,
            cost,
            () -> {
              if (heartbeats.granted(from, grant, clock.nanos())) {
                heldGrantChanged(from);
              }
              if (grants.holds(from, clock.nanos())) {
                peerGroups.answered(from);
              }
              setLapseTimer();
            });
  }

  /** Wakes the leaders now, and again when the grants of the peer have settled. Rule Q6. */
  private void heldGrantChanged(int peer) {
    events.heldGrantChanged(peer);
    long settledAt = clock.nanos() + heartbeats.leaseNanos() / 2;
    RunLoop.Timer earlier = settling.put(peer, loop.at(settledAt, () -> settled(peer)));
    if (earlier != null) {
      earlier.cancel();
    }
  }

  private void settled(int peer) {
    settling.remove(peer);
    events.stampSettled(peer);
  }

  private void answer(int from, int fromBoot, Heartbeats.Heartbeat heartbeat, Heartbeat encoded) {
    if (stopped) {
      return;
    }
    boolean isNew = !grants.hears(from, fromBoot, clock.nanos());
    // Before the grant, which the health check reads first.
    List<HostedReplica> named = peerGroups.heard(from, fromBoot, heartbeat, isNew, clock.nanos());
    peerGroups.heardOfNode(from, fromBoot, encoded);
    Heartbeats.Grant grant = heartbeats.answer(from, fromBoot, heartbeat, clock.nanos());
    if (grant == null) {
      return;
    }
    network.sendFirst(from, HeartbeatCodec.write(grant));
    setLapseTimer();
    if (isNew) {
      events.givenGrantChanged(from);
    }
    encoded.getWithdrawFromList().forEach(id -> withdraw(groups.get(id), from));
    passToReplicas(from, fromBoot, named);
  }

  private void passToReplicas(int from, int fromBoot, List<HostedReplica> named) {
    boolean isWitness = grants.isWitness(from);
    boolean isQueued = events.hasReports(); // A new report must replace one that still waits.
    Map<Integer, Runnable> steps = new LinkedHashMap<>();
    for (HostedReplica hosted : named) {
      Heartbeats.GroupProgress mark = hosted.state();
      Group group = groups.get(hosted.group());
      if (group == null) {
        continue;
      }
      GroupView view = group.view();
      group.heartbeats().heardFounders(view, from, mark.founders());
      if (group.heartbeats().isStranger(from)) {
        continue;
      }
      if (group.newMachines().isAnyNew()) {
        // A witness needs no machine.
        Set<Integer> machines = isWitness ? group.newMachines().told() : mark.machines();
        group.newMachines().heard(from, fromBoot, machines, view.membership());
      }
      if (group.newMachines().isAnyNew()) {
        withNewMachines.add(group.id());
      }
      if (isQueued || view.isNews(from, fromBoot, mark, hosted.chosenUpTo())) {
        steps.put(hosted.group(), () -> pass(group, from, fromBoot, hosted));
      } else {
        pass(group, from, fromBoot, hosted);
      }
    }
    events.reported(from, steps);
  }

  private void pass(Group group, int from, int fromBoot, HostedReplica hosted) {
    Heartbeats.GroupProgress mark = hosted.state();
    long chosenUpTo = hosted.chosenUpTo();
    boolean isNews = group.view().isNews(from, fromBoot, mark, chosenUpTo);
    if (!isNews
        && (mark.participation() == Participation.ENDED
            || group.view().knowsProgress(from, chosenUpTo))) {
      return;
    }
    GroupLoop replica = group.groupLoop();
    Runnable task =
        () -> {
          if (isNews || !replica.peerAdvanced(from, chosenUpTo)) {
            replica.step(
                new Event.PeerChosen(
                    from, fromBoot, chosenUpTo, mark.participation(), mark.fastFailover()));
          }
        };
    loops.mailboxOf(hosted.group()).offer(from, Mailbox.MESSAGE_OVERHEAD_BYTES, task);
  }

  /** The witness repeats its request, so the result does not matter. Rule W10. */
  private void withdraw(@Nullable Group group, int witness) {
    if (group != null
        && group.view().leads()
        && group.status().roles().witnesses().contains(witness)) {
      group.transferMaster(
          Event.Retire.UNREACHABLE, (ProposeCallback & LibraryCallback) result -> {});
    }
  }

  /** Sets the timer that wakes the groups when the next grant ends. */
  private void setLapseTimer() {
    long next = grants.nextLapse();
    if (next == Times.NEVER || (lapse != null && lapseAt - next <= 0)) {
      return; // The present timer fires early enough, and then sets the next one.
    }
    if (lapse != null) {
      lapse.cancel();
    }
    lapseAt = next;
    lapse = loop.at(next, this::lapsed);
  }

  private void lapsed() {
    lapse = null;
    long now = clock.nanos();
    Set<Integer> held = grants.lapseHeld(now);
    Set<Integer> given = grants.lapseGiven(now);
    given.forEach(events::givenGrantChanged);
    Sets.difference(held, given).forEach(events::heldGrantChanged);
    setLapseTimer();
  }

  /** Tells a group that a peer is disconnected. Returns whether it still has new machines. */
  private static boolean keepsNewMachines(@Nullable Group group, int peer) {
    if (group == null) {
      return false;
    }
    group.newMachines().disconnected(peer);
    return group.newMachines().isAnyNew();
  }

  /** Called when a connection may have stayed closed for long enough to fail over. Rule F1. */
  private void wakeGroupsOf(int master) {
    if (!stopped && grants.disconnectedFor(master, clock.nanos()) >= 0) {
      events.gone(master);
    }
  }
}

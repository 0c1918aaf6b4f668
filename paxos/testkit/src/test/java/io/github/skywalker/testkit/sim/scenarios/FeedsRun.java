package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.testkit.sim.checks.Booking;
import io.github.skywalker.testkit.sim.checks.Bookings;
import io.github.skywalker.testkit.sim.checks.CheckedListener;
import io.github.skywalker.testkit.sim.checks.ChosenLog;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.checks.GroupOracle;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.checks.TransferMachine;
import io.github.skywalker.testkit.sim.faults.FaultInjector;
import io.github.skywalker.testkit.sim.loads.BusyOperator;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.loads.Subscribers;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Adds transfers between groups and subscribers to a {@link ManagedRun} or a {@link MixedRun}. The
 * last task is a restore, or the outage and the recovery of a group, with transfers on their way.
 *
 * <p>Each proposal sends an amount to a group, which may refuse it, be deleted, or not exist. Nodes
 * have 2 KiB for their backlogs, so that some transfers are refused. Each execution emits an event,
 * and a group keeps 1 to 32 KiB of them. Nodes and a client subscribe to groups and to the type:
 * from now, from the oldest event, after a position or a query, or as a named consumer. Some
 * subscribers are slow or have a prefix, and the links of the client lose messages. The checks are:
 *
 * <ul>
 *   <li>The sum of all balances and transfers on their way never changes.
 *   <li>Each message and each reply is executed once and in order, and each reply is true.
 *   <li>Each subscription begins at the right position, and gets its events without a gap or a
 *       repetition. It ends only if its group is deleted, or if it is behind by about the kept size
 *       and no consumer holds its events.
 *   <li>A mirror of the type gets exactly the events that its pages lack, and never ends.
 *   <li>After the faults, all replies and events arrive. Without subscriptions, all groups then
 *       become silent.
 *   <li>During a recovery, messages to other groups continue. After it, subscriptions continue.
 *   <li>After a restore, a subscription after a lost position fails, also when the feed has grown
 *       beyond that position.
 *   <li>After both tasks, a mirror on the client has the state of each group, and a consumer that
 *       was down gets {@code HISTORY_CHANGED}.
 * </ul>
 *
 * <p>No directory is rolled back or copied, no event is deleted by its age, and no recovery loses
 * values.
 */
@NullMarked
final class FeedsRun {

  private static final int BURST = 3;

  /** A mixed run emits lost events again only up to this number, as an early backup loses many. */
  private static final int MAX_REGROWTH = 12;

  private static final String ABSENT_CONSUMER = "absent";

  private final Script script;
  private final Agenda agenda;
  private final Oracle oracle;
  private final FaultInjector faults;
  private final ManagedHosts managed;
  private final BusyOperator operator;
  private final RoutedClients clients;
  private final FeedOptions options;
  private final Bookings bookings;
  private final Subscribers subscribers;

  /** The ids of the groups that serve during the last task, by name. */
  private final Map<String, Integer> serving = new TreeMap<>();

  /** Whether the next message that is executed attracts a fault. */
  private boolean isFaultDue;

  FeedsRun(
      Script script,
      Agenda agenda,
      Oracle oracle,
      FaultInjector faults,
      ManagedHosts managed,
      BusyOperator operator,
      RoutedClients clients) {
    this.script = script;
    this.agenda = agenda;
    this.oracle = oracle;
    this.faults = faults;
    this.managed = managed;
    this.operator = operator;
    this.clients = clients;
    SplittableRandom random = agenda.draws().of("feed options");
    // The time of day jumps, so only sizes limit the feeds.
    this.options =
        FeedOptions.DEFAULT
            .withKeptTime(Duration.ofDays(36_500))
            .withKeptBytes(1L << random.nextInt(10, 16))
            .withHeldBytes(hasConsumer(script.swarm, random) ? 1 << 30 : 0);
    this.bookings = new Bookings(script.fabric, operator, this::received);
    this.subscribers = new Subscribers(script, agenda, operator, bookings, options);
  }

  private static boolean hasConsumer(Swarm swarm, SplittableRandom random) {
    return swarm.isMixed() ? swarm.has(Feature.CONSUMERS) : !random.nextBoolean();
  }

  TransferMachine machine(Host host, int group) {
    return new TransferMachine(host, clients.history(group), bookings, options);
  }

  /** Begins the subscribers, and the pauses of masters at the times that a test allows. */
  void begin(BooleanSupplier mayPause) {
    if (script.swarm.hasEvents()) {
      subscribers.begin();
    }
    agenda.recur("audit", 2 * script.swarm.leaseNanos, random -> bookings.audit());
    agenda.recur(
        "aim at a message",
        4 * script.swarm.leaseNanos,
        random -> isFaultDue = mayPause.getAsBoolean());
  }

  private void received(Booking receipt) {
    if (isFaultDue) {
      isFaultDue = false;
      script
          .fabric
          .scheduler()
          .after(0, () -> agenda.play("delay a reply", random -> delayReply(random, receipt)));
    }
  }

  /**
   * Pauses the master of a sender before it has the reply, so that the next master repeats the
   * delivery. Meanwhile, the target may be deleted. Random faults rarely hit this moment.
   */
  private void delayReply(SplittableRandom random, Booking receipt) {
    if (agenda.hasStopped()) {
      return;
    }
    for (Host master : oracle.group(receipt.transfer().sender()).leaders()) {
      faults.pause(random, master, false);
    }
    Host caller = script.hosts.get(random.nextInt(script.hosts.size()));
    if (caller.isOpen() && random.nextInt(6) == 0 && !script.swarm.isMixed()) {
      operator.groups().stream()
          .filter(group -> group.id == receipt.group() && !group.isDeleted)
          .forEach(group -> operator.delete(caller, group, group.id));
    }
  }

  /** Plays the rest of the run, after the cluster has converged. */
  void end(Runnable awaitSilence) {
    settle();
    awaitSilence.run();
    if (script.hasFailed() || serving.isEmpty()) {
      return;
    }
    String name = anyName();
    FeedPosition position = newest(name);
    script.call("a commit", () -> feedOf(name).commit(ABSENT_CONSUMER, position));
    if (script.random.nextBoolean()) {
      try (SimulatedBackup backup = backUp()) {
        restore(name, backup, () -> {});
      }
    } else {
      recover(name);
    }
    expectNewHistory(name, ABSENT_CONSUMER);
    expectNewHistory(name, "a consumer that the group has lost");
  }

  private GroupFeed feedOf(String name) {
    return Script.node(anyHost()).feeds().group(name);
  }

  /** A consumer that was down cannot know whether it has seen lost events. Rule O12. */
  private void expectNewHistory(String name, String consumer) {
    CompletableFuture<FeedException.Reason> reason = new CompletableFuture<>();
    FeedSubscription subscription =
        feedOf(name)
            .forConsumer(consumer)
            .deliverOn(task -> script.fabric.scheduler().after(0, task))
            .listen(event -> {});
    var _ =
        subscription
            .started()
            .whenComplete((none, failure) ->
                reason.complete(failure instanceof FeedException end ? end.reason() : null));
    script.await("the start of a consumer", reason::isDone);
    if (!script.hasFailed() && reason.join() != FeedException.Reason.HISTORY_CHANGED) {
      script
          .fabric
          .judge()
          .fail(CheckedListener.NO_GAP, "a consumer of an earlier history gets %s", reason.join());
    }
  }

  /** Waits for all results, replies, timers and events, and ends the subscriptions. */
  void settle() {
    noteGroups();
    script.await(
        "the end of all timers", () -> serving.keySet().stream().noneMatch(this::hasTimer));
    awaitArrivals();
    subscribers.closeAll();
  }

  private void noteGroups() {
    operator.groups().stream()
        .filter(group -> !group.isDeleted)
        .forEach(group -> serving.put(group.name, group.id));
  }

  String anyName() {
    return List.copyOf(serving.keySet()).get(script.random.nextInt(serving.size()));
  }

  private Host anyHost() {
    List<Host> open = script.hosts.stream().filter(Host::isOpen).toList();
    return open.get(script.random.nextInt(open.size()));
  }

  private Catalog catalog() {
    return Script.node(anyHost()).control().catalog();
  }

  /** Begins transfers in all groups that serve, and returns while some are on their way. */
  private void transfer() {
    for (int i = 0; i < BURST; i++) {
      serving.values().forEach(group -> clients.propose(anyHost(), group, 0, result -> {}));
      script.pass(
          script.random.nextLong(6 * (script.swarm.meanDelayNanos + script.swarm.diskNanos)));
    }
  }

  /** Waits for the replies to some transfers, except those of deleted groups. */
  private void awaitReplies(Predicate<Booking> isAwaited) {
    script.await(() ->
        bookings.audit().stream()
            .filter(sent ->
                serving.keySet().stream().anyMatch(name -> operator.idOf(name) == sent.group()))
            .filter(isAwaited)
            .findFirst()
            .map(sent -> "the reply to " + sent)
            .orElse(null));
  }

  private void awaitArrivals() {
    script.await(clients::unanswered);
    awaitReplies(sent -> true);

    script.await(subscribers::missing);
  }

  private boolean hasTimer(String name) {
    List<Booking> all = bookings.of(name);
    return !all.isEmpty() && all.get(all.size() - 1).wakeUpAt() != 0;
  }

  /**
   * Stops one of the two members of a group, which must not delay the other groups. The remaining
   * member has all chosen values, so messages and subscriptions continue after a recovery.
   */
  private void recover(String name) {
    script.fabric.figures().count("last task: recovery with transfers");
    int former = operator.idOf(name);
    GroupOracle group = oracle.group(former);
    script.call("the resize", () -> catalog().setReplicas(name, 2));
    script.await(
        "two members",
        () ->
            script.hosts.stream()
                .map(ManagedHosts::layout)
                .allMatch(layout ->
                    Evenness.flaw(layout) == null
                        && layout.group(name).orElseThrow().replicas().size() == 2));
    script.call("the pause", () -> catalog().pauseMoves());
    Set<Integer> members = group.chosen().members(group.chosen().version());
    List<Host> holders =
        script.hosts.stream().filter(host -> members.contains(host.nodeId())).toList();
    clients.write(anyHost(), former, 1);
    script.hosts.forEach(subscribers::followAll);
    subscribers.mirrorOnClient();
    transfer();

    group.end();
    oracle.ignoreLaterGroups();
    clients.continueHistory(former);
    Host lost = holders.get(script.random.nextInt(holders.size()));
    lost.kill();
    Map<String, Integer> all = new TreeMap<>(serving);
    serving.values().removeIf(id -> needs(oracle.group(id).chosen(), lost));
    transfer();
    awaitReplies(sent -> serving.containsKey(sent.partner()));
    script.fabric.figures().add("transfers on their way at a recovery", bookings.audit().size());

    script
        .call(
            "the recovery",
            () ->
                catalog()
                    .findGroup(name)
                    .thenCompose(id ->
                        id > former
                            ? CompletableFuture.completedFuture(id)
                            : catalog().recoverGroup(former)))
        .ifPresent(id -> all.put(name, id));
    lost.start();
    script.await(clients::unanswered); // Results have no order between the former and the new id.
    serving.putAll(all);
    script.call("the end of the pause", () -> catalog().resumeMoves());
    transfer();
    awaitArrivals();
  }

  /** Whether a group has no majority without a host. */
  private static boolean needs(ChosenLog log, Host host) {
    Set<Integer> members = log.members(log.version());
    return members.size() <= 2 && members.contains(host.nodeId());
  }

  /** Takes a backup during transfers. */
  SimulatedBackup backUp() {
    noteGroups();
    SimulatedBackup backup = new SimulatedBackup(script, this::transfer);
    try {
      backup.write();
    } catch (IOException failed) {
      script.fabric.judge().fail("liveness", "the backup fails: %s", failed);
    }
    return backup;
  }

  /**
   * Replaces the cluster by one from a backup.
   *
   * @param name the group in which a position is lost
   * @param beforeStart runs while all hosts are down
   */
  void restore(String name, SimulatedBackup backup, Runnable beforeStart) {
    if (script.hasFailed()) {
      return;
    }
    script.fabric.figures().count("last task: restore with transfers");
    clients.write(anyHost(), operator.idOf(name), 1);
    FeedPosition lost = script.swarm.hasEvents() ? newest(name) : FeedPosition.START;
    if (script.swarm.hasEvents()) {
      subscribers.mirrorOnClient();
    }
    awaitArrivals();
    subscribers.noteRestore();
    try {
      for (BackupManifest.Group group : backup.restore(managed).groups()) {
        bookings.rewind(group.id(), group.instance());
        clients.history(group.id()).rewind(group.instance());
      }
    } catch (IOException failed) {
      script.fabric.judge().fail("liveness", "the restore fails: %s", failed);
      return;
    }
    script.fabric.figures().add("transfers on their way at a restore", bookings.audit().size());
    oracle.ignoreAllGroups();
    beforeStart.run();
    script.hosts.forEach(Host::start);
    script.awaitReady(script.hosts);
    if (!script.swarm.hasEvents()) {
      serving.values().forEach(group -> clients.write(anyHost(), group, 1));
      awaitArrivals();
      return;
    }
    subscribers.followCluster(anyHost());
    subscribers.followAll(anyHost());
    awaitArrivals();
    expectEnd(name, lost);
    if (lost.number() - bookings.of(name).size() > MAX_REGROWTH && script.swarm.isMixed()) {
      return;
    }
    while (!script.hasFailed() && bookings.of(name).size() <= lost.number()) {
      transfer();
      awaitArrivals();
    }
    expectEnd(name, lost);
  }

  private FeedPosition newest(String name) {
    return script
        .call("the status of a feed", () -> Script.node(anyHost()).feeds().group(name).status())
        .map(FeedStatus::newest)
        .orElse(FeedPosition.START);
  }

  /** Subscribes after a position that the restore has lost. */
  private void expectEnd(String name, FeedPosition lost) {
    Judge judge = script.fabric.judge();
    CompletableFuture<Void> ended =
        Script.node(anyHost())
            .feeds()
            .group(name)
            .after(lost)
            .deliverOn(task -> script.fabric.scheduler().after(0, task))
            .listen(event ->
                judge.fail(
                    CheckedListener.NO_GAP,
                    "%s of %s follows the lost position %s",
                    event.position(),
                    name,
                    lost))
            .ended();
    script.await("the end of a subscription after the lost position " + lost, ended::isDone);
    FeedException.Reason reason = null;
    try {
      ended.getNow(null);
    } catch (CompletionException failed) {
      reason = failed.getCause() instanceof FeedException end ? end.reason() : null;
    }
    boolean isBehind =
        CheckedListener.exceed(bookings.of(name), lost.number(), options.keptBytes());
    if (reason != FeedException.Reason.HISTORY_CHANGED
        && !(isBehind && reason == FeedException.Reason.FELL_BEHIND)) {
      judge.fail(
          CheckedListener.NO_GAP,
          "a subscription after the lost position %s ends as %s",
          lost,
          ended);
    }
  }
}

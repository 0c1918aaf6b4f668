package io.github.skywalker.paxos.node;

import io.github.skywalker.api.Health;
import io.github.skywalker.api.Member;
import io.github.skywalker.machine.feed.BacklogBudget;
import io.github.skywalker.paxos.controllers.disk.VolumeKeeper;
import io.github.skywalker.paxos.controllers.disk.WitnessLog;
import io.github.skywalker.paxos.controllers.health.CertificateCheck;
import io.github.skywalker.paxos.controllers.health.GroupTotals;
import io.github.skywalker.paxos.controllers.health.HealthCheck;
import io.github.skywalker.paxos.controllers.health.ReadySignal;
import io.github.skywalker.paxos.controllers.health.ReplicaCheck;
import io.github.skywalker.paxos.controllers.health.ServiceMonitor;
import io.github.skywalker.paxos.controllers.health.SizeCheck;
import io.github.skywalker.paxos.controllers.health.StartProgress;
import io.github.skywalker.paxos.controllers.health.StatisticsReader;
import io.github.skywalker.paxos.controllers.health.Symptoms;
import io.github.skywalker.paxos.controllers.health.WarningLog;
import io.github.skywalker.paxos.controllers.health.Warnings;
import io.github.skywalker.paxos.controllers.masters.LinkWatch;
import io.github.skywalker.paxos.controllers.time.TimeCheck;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.log.LogReaders;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.changes.Breaks;
import io.github.skywalker.paxos.runtime.changes.ChangedGroups;
import io.github.skywalker.paxos.runtime.changes.WorkList;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.util.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks that observe a node and its groups. They change no group.
 *
 * <p>Thread: any, unless a method says otherwise.
 */
public final class NodeMonitors {
  private static final String HANGS =
      "a call of a machine has not returned for seconds, so this replica executes nothing. Find"
          + " the call in a thread dump. Restart or drain the node if it does not return";

  private static final int NAMED_TARGETS = 5;

  /** The time in which a program opens its static groups, and they learn their members. */
  private static final long SETTLING_NANOS = 5_000_000_000L;

  private interface GroupCheck {
    /** Returns one kind of warning about a group; null if it does not apply. */
    @Nullable String warningOf(ReadOnlyGroup group);
  }

  public final LinkWatch links;
  public final ReplicaCheck replicas;
  public final HealthCheck health;
  public final ReadySignal ready;
  public final StatisticsReader statistics;
  private final NodeResources resources;
  private final NodePeers peers;
  private final Clock clock;
  private final long settledAt;
  private final Breaks breaks;
  private final AtomicBoolean isExamining = new AtomicBoolean();
  private final CertificateCheck certificate;
  private final TimeCheck time;
  private final Supplier<List<Health.Problem>> clockWarnings;
  private final WarningLog warningLog;
  private final ServiceMonitor service;
  private final StartProgress start;
  private final SizeCheck size = new SizeCheck();
  private final VolumeKeeper volume;
  private final LogReaders readers;
  private final BacklogBudget backlogs;

  private final Map<Integer, ReadOnlyGroup> groups;

  private final List<GroupCheck> groupChecks;

  private final WorkList withWarnings;

  /**
   * Counts the heartbeats at which this node could not know which values it has missed: after its
   * start, a pause or a cut. Written by the heartbeat loop.
   */
  private final AtomicInteger blindBeats = new AtomicInteger();

  /** Whether the last heartbeat was such a one. */
  private volatile boolean isBlind = true;

  /** The value of {@link #blindBeats} after which this node has caught up; -1 if it has not. */
  private volatile int caughtUpAfter = -1;

  NodeMonitors(
      NodeServices services,
      NodePeers peers,
      Map<Integer, ReadOnlyGroup> groups,
      WitnessLog witnessLog,
      VolumeKeeper volume,
      Supplier<List<Health.Problem>> clockWarnings) {
    this.volume = volume;
    this.clockWarnings = clockWarnings;

    this.resources = services.resources();
    this.clock = resources.clock();
    this.breaks = new Breaks(clock);
    this.readers = services.peers().catchUp().readers();
    this.backlogs = services.limits().backlogs();
    this.groups = groups;
    this.peers = peers;
    this.links = new LinkWatch(resources, peers.heartbeats, peers.network);
    this.certificate = new CertificateCheck(resources);
    ChangedGroups changes = resources.changes();
    Supplier<?> facts =
        () ->
            List.of(
                peers.grants.running(clock.nanos()),
                peers.hosted.contacts(),
                links.links().cut(),
                witnessLog.isOverfull());
    this.groupChecks =
        List.of(
            ReadOnlyGroup::versionWarning,
            group -> group.life().warning(),
            group -> group.status().hangs() ? HANGS : null,
            witnessLog::warning);
    this.withWarnings =
        changes.subscribe("warnings").withProgress().dependingOn(facts).list(this::hasWarning);
    this.time = new TimeCheck(resources, groups, peers.steadyClock, peers.clocks);
    this.replicas =
        new ReplicaCheck(
            peers.facts,
            links::links,
            changes.subscribe("missing replicas").withProgress().dependingOn(facts),
            resources.labels());
    this.health =
        new HealthCheck(
            resources, facts, new Symptoms(peers.facts, replicas, peers.network), this::warnings);
    this.warningLog = new WarningLog(replicas::warnings, clock);
    this.ready = new ReadySignal(health, resources);
    this.service =
        new ServiceMonitor(health::findings, health::hasBeenFit, clock, resources.labels());
    this.start = new StartProgress(health::findings, groups::size, clock);
    this.settledAt = clock.nanos() + SETTLING_NANOS;
    this.statistics =
        new StatisticsReader(
            new GroupTotals(
                peers.facts, changes.subscribe("statistics").withProgress().dependingOn(facts)),
            services,
            health,
            certificate);
  }

  private List<Health.Problem> warnings() {
    return Stream.of(
            replicas.warnings(),
            time.warnings(),
            clockWarnings.get(),
            certificate.warnings(),
            groupWarnings(),
            SizeCheck.warnings(groups.size()),
            diskWarnings(),
            logWarnings(),
            readers.warnings(),
            resources.observer().skipped.warnings(),
            peers.outrunCopies.warnings(),
            backlogWarnings())
        .flatMap(List::stream)
        .toList();
  }

  private List<Health.Problem> diskWarnings() {
    String warning = volume.warning();
    return warning.isEmpty() ? List.of() : List.of(Health.Problem.ofNode(warning));
  }

  private List<Health.Problem> logWarnings() {
    LogStore log = resources.storage().log();
    LogStore.Condition condition = log.condition();
    if (condition == LogStore.Condition.INTACT) {
      return List.of();
    }
    String remedy =
        condition == LogStore.Condition.AWAITS_CLEANING
            ? " until checkpoints of these groups have replaced the lost values. Check the disk"
            : ", because it may have lost votes or promises. Replace the node before its disk is"
                + " full";
    return List.of(
        Health.Problem.of(
            new TreeSet<>(log.damage().keySet()),
            "the log is damaged, and frees no space" + remedy));
  }

  private List<Health.Problem> backlogWarnings() {
    List<String> full = backlogs.fullNames();
    if (full.isEmpty()) {
      return List.of();
    }
    String largest = full.subList(0, Math.min(full.size(), NAMED_TARGETS)).toString();
    return List.of(
        Health.Problem.ofNode(
            "the unanswered messages to "
                + largest.replaceAll("\\p{Cc}", "?")
                + (full.size() > NAMED_TARGETS
                    ? " and " + (full.size() - NAMED_TARGETS) + " more"
                    : "")
                + " have used up their part of NodeOptions.maxBacklogBytes, so the groups of this"
                + " node refuse further ones"
                + (backlogs.isUsedUp() ? ", also to all other targets" : "")
                + ". Check the health of the targets, and repair those that have failed. If"
                + " messages are only held or slow, wait"));
  }

  private boolean hasWarning(int id) {
    ReadOnlyGroup group = groups.get(id);
    return group != null && groupChecks.stream().anyMatch(check -> check.warningOf(group) != null);
  }

  private List<Health.Problem> groupWarnings() {
    List<ReadOnlyGroup> listed =
        withWarnings.nextRound().stream().map(groups::get).filter(Objects::nonNull).toList();
    return groupChecks.stream().flatMap(check -> groupWarnings(listed, check).stream()).toList();
  }

  private static List<Health.Problem> groupWarnings(List<ReadOnlyGroup> listed, GroupCheck check) {
    Warnings found = new Warnings();
    listed.forEach(group -> found.add(check.warningOf(group), group.id()));
    return found.list();
  }

  /** Called after each heartbeat. Thread: heartbeat loop. */
  void check() {
    noteContacts(clock.nanos());
    health.heartbeatSent();
    links.check(isCatchingUp());
    time.check();
    certificate.check();
    if (isExamining.compareAndSet(false, true)) {
      resources.loops().ofMonitors().execute(this::examineGroups);
    }
  }

  /**
   * The loss of one peer is no gap. But after a gap, each peer that answers must report. Rule N11.
   */
  private void noteContacts(long now) {
    Set<Integer> heard = peers.heartbeats.reports(now).keySet();
    Set<Integer> reached = peers.heartbeats.reached(now);
    isBlind =
        heard.stream().noneMatch(peers.hosted::showsMissedValues)
            || (isBlind
                && !heard.stream()
                    .filter(reached::contains)
                    .allMatch(peers.hosted::showsMissedValues));
    if (isBlind) {
      blindBeats.incrementAndGet();
    }
  }

  private boolean isCatchingUp() {
    return caughtUpAfter != blindBeats.get();
  }

  /** On the heartbeat loop, this would delay the grants, and so cause further outages. */
  private void examineGroups() {
    isExamining.set(false);
    if (!breaks.isOver()) {
      return;
    }
    long began = clock.nanos();
    int blind = blindBeats.get();
    if (isCatchingUp() || !health.hasBeenFit()) { // Otherwise progress causes no work.
      caughtUpAfter = isBlind || health.isCatchingUp() ? -1 : blind;
    }
    service.check();
    start.check();
    warningLog.check();
    readers.sweep();
    size.checkReplicas(groups.size());
    time.checkGroups();
    if (resources.options().managed().isEmpty() && clock.nanos() - settledAt > 0) {
      size.check(this::countMembers);
    }
    breaks.after(began);
  }

  private long countMembers() {
    return groups.values().stream()
        .flatMap(group -> group.membership().members().stream())
        .map(Member::nodeId)
        .distinct()
        .count();
  }
}

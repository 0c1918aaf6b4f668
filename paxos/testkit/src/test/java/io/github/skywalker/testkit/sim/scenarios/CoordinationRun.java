package io.github.skywalker.testkit.sim.scenarios;

import static io.github.skywalker.simulation.Scheduler.MILLIS;
import static io.github.skywalker.simulation.Scheduler.SECONDS;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Expiry;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.coordination.Holder;
import io.github.skywalker.coordination.Leader;
import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.testkit.sim.checks.Holds;
import io.github.skywalker.testkit.sim.loads.Contender;
import io.github.skywalker.testkit.sim.loads.SimulatedCoordination;
import io.github.skywalker.testkit.sim.world.ApplicationProcess;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.NetworkConditions;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The script for elections, locks and the map. Applications on nodes and clients work under random
 * faults and wrong clocks. Then the script measures hand-overs without faults, and may replace the
 * cluster. Rules Y1, Y2, Y3, Y4, Y5, Y6.
 *
 * <p>The faults are kills, pauses and cuts. A holder must be told of its loss before its successor
 * begins. Tokens must rise, also after a restore and in a new cluster.
 */
@NullMarked
final class CoordinationRun {
  private static final String GROUP = "jobs";
  private static final int CONTENDERS = 4;
  private static final int FAULTS = 6;

  /** The limit for a step that needs some messages and writes. It is below a period of renewals. */
  private static final long AT_ONCE = 200 * MILLIS;

  private final Script script;
  private final ManagedScript cluster;
  private final List<Host> hosts;
  private final SplittableRandom random;
  private final NetworkConditions links;
  private final Holds holds;
  private final long leaseNanos;
  private final List<Contender> contenders = new ArrayList<>();
  private Contender.Counter counter = new Contender.Counter();
  private int names;

  /** The most by which any clock has been ahead. */
  private long maxAheadMillis;

  CoordinationRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.hosts = script.hosts;
    this.random = script.random;
    this.links = script.fabric.conditions();
    this.holds = new Holds(script.fabric);
    this.leaseNanos = random.nextLong(2_000, 4_000) * MILLIS;
    cluster.machines = (place, options) -> options.machine(new SimulatedCoordination(place.host()));
  }

  void play() {
    cluster.play(
        List.of(
            this::found,
            this::workUnderFaults,
            this::checkRest,
            this::handOverLock,
            this::cutOffLeader,
            this::delayEndOfLease,
            this::handOverLeadership,
            this::expireEntry,
            this::replaceCluster,
            () -> contenders.forEach(each -> each.process.kill())));
  }

  private GroupHandle group() {
    return Script.node(cluster.anyOf(cluster.running())).group(GROUP);
  }

  private void found() {
    hosts.forEach(Host::start);
    script.awaitReady(hosts);
    cluster.call("the creation", () -> group().create(ManagedScript.TYPE, 3));
    cluster.settle();
  }

  /** Replaces the applications that have ended, and returns the new ones. */
  private List<Contender> fillUp() {
    contenders.removeIf(each -> !each.process.isAlive());
    List<Contender> added = new ArrayList<>();
    while (contenders.size() + added.size() < CONTENDERS) {
      Host host = cluster.anyOf(hosts);
      boolean isEmbedded = host.isOpen() && random.nextInt(3) > 0;
      ApplicationProcess process = new ApplicationProcess(script, isEmbedded ? host : null, GROUP);
      Duration lease = Duration.ofNanos(leaseNanos);
      added.add(new Contender(script.fabric, process, "app-" + names++, lease, holds, counter));
    }
    contenders.addAll(added);
    return added;
  }

  private Optional<Contender> leader() {
    return contenders.stream().filter(each -> each.leadership().isPresent()).findFirst();
  }

  private void pass(long nanos) {
    script.pass(nanos);
    cluster.endIfFailed();
  }

  private void workUnderFaults() {
    for (int i = 0; i < FAULTS; i++) {
      fillUp().forEach(Contender::work);
      pass(random.nextLong(leaseNanos));
      Runnable end = beginFault();
      pass(random.nextLong(leaseNanos / 2));
      if (random.nextInt(3) == 0) {
        setClocks();
      }
      pass(random.nextLong(leaseNanos));
      end.run();
    }
    cluster.settle();
  }

  /** Begins a fault, and returns its end. It often hits the leader. */
  private Runnable beginFault() {
    Contender any = contenders.get(random.nextInt(contenders.size()));
    Contender victim = random.nextBoolean() ? leader().orElse(any) : any;
    Host host = cluster.anyOf(hosts);
    switch (random.nextInt(9)) {
      case 0 -> victim.process.kill();
      case 1 -> {
        var _ = victim.coordination.closeAsync().thenRun(victim.process::kill);
        contenders.remove(victim);
      }
      case 2, 3 -> {
        victim.process.pause();
        return victim.process::resume;
      }
      case 4 -> {
        List<Host> down = random.nextInt(3) == 0 ? hosts : List.of(host);
        down.forEach(script::crash);
        return () -> down.forEach(Host::start);
      }
      case 5 -> {
        host.pause(false);
        return host::resume;
      }
      case 6 -> hosts.forEach(each -> cutClients(each, random.nextInt(4) > 0));
      case 7 -> {
        // The replies wait, and the commands continue to arrive.
        long until = script.fabric.scheduler().now() + random.nextLong(leaseNanos);
        hosts.forEach(other -> links.stall(other.id(), host.id(), until));
      }
      default -> cluster.part(List.of(host), cluster.runningExcept(List.of(host)));
    }
    return links::healAll;
  }

  private void cutClients(Host host, boolean isBothWays) {
    links.cut(host.id(), ClientProcess.HOST);
    if (isBothWays) {
      links.cut(ClientProcess.HOST, host.id());
    }
  }

  /** Groups follow a step of less than a minute at once, and a larger one after a restart. */
  private void setClocks() {
    long ahead = random.nextLong(-25_000, 25_000) * (random.nextInt(4) == 0 ? 100_000 : 1);
    maxAheadMillis = Math.max(maxAheadMillis, ahead);
    (random.nextInt(4) == 0 ? List.of(cluster.anyOf(hosts)) : hosts)
        .forEach(host -> host.clock().setAhead(ahead));
    script.fabric.figures().count("clocks set");
  }

  private List<Holder> holders() {
    return cluster.call("the holders", () -> Coordination.holders(group()));
  }

  /** After the faults, the group has exactly the claims and keys of the living applications. */
  private void checkRest() {
    fillUp();
    cluster.await(
        "the end of all calls",
        () -> contenders.stream().filter(each -> !each.rest()).toList().isEmpty());
    cluster.await("a leader", () -> leader().isPresent());
    List<String> living =
        contenders.stream().map(each -> Contender.LIVING + each.name).sorted().toList();
    SharedMap map = contenders.get(0).coordination.map();
    pass(2 * leaseNanos);
    cluster.await(
        "one leader, no lock, and the keys of " + living,
        () ->
            holders().stream().map(Holder::waiting).toList().equals(List.of(CONTENDERS - 1))
                && cluster.call("a list", () -> map.list(Contender.LIVING)).stream()
                    .map(SharedMap.Entry::key)
                    .toList()
                    .equals(living));
    cluster.await(
        "watches that know the leader and the counter",
        () ->
            contenders.stream()
                .allMatch(each ->
                    each.watchedCount() >= counter.known()
                        && each.watchedLeader()
                            .map(Leader::process)
                            .equals(leader().map(found -> found.name))));
  }

  private void within(long nanos, String promise, BooleanSupplier condition) {
    long end = script.fabric.scheduler().now() + nanos;
    while (!condition.getAsBoolean()) {
      cluster.require(
          script.fabric.scheduler().now() < end, promise, "not in %d ms", nanos / MILLIS);
      pass(5 * MILLIS);
    }
  }

  private void handOverLock() {
    List<CompletableFuture<Hold>> waits = new ArrayList<>();
    for (Contender each : contenders) {
      waits.add(each.coordination.lockAsync(Contender.LOCK, Duration.ofMinutes(1)));
      cluster.call("a write behind the claim", () -> each.coordination.map().put("key", ""));
    }
    waits.remove(1 + random.nextInt(2)).cancel(false);
    for (CompletableFuture<Hold> wait : waits) {
      within(AT_ONCE, "the next wait gets the lock at once", wait::isDone);
      wait.join().close();
    }
  }

  /** The leader gets its last reply late. Nobody asks its hold, because that would tell it. */
  private void cutOffLeader() {
    Contender cut = leader().orElseThrow();
    cut.process.replies.shut();
    pass(random.nextLong(leaseNanos / 2));
    cut.process.commands.shut();
    pass(leaseNanos / 8);
    cut.process.replies.open();
    within(
        leaseNanos + SECONDS / 2,
        "a leader that is cut off is replaced",
        () -> contenders.stream().anyMatch(each -> each != cut && each.leadership().isPresent()));
    pass(AT_ONCE);
    cut.process.commands.open();
  }

  /** The others propose the end of a lease. Its process renews it and takes a lock before. */
  private void delayEndOfLease() {
    Contender slow = contenders.get(0);
    List<Contender> others = contenders.subList(1, CONTENDERS);
    slow.process.commands.shut();
    pass(leaseNanos * 6 / 10);
    others.forEach(each -> each.process.commands.shut());
    pass(leaseNanos * 6 / 10);
    slow.process.commands.open();
    CompletableFuture<Holds.Term> first = lock(slow);
    within(leaseNanos, "a process continues with its lease", first::isDone);
    others.forEach(each -> each.process.commands.open());
    CompletableFuture<Holds.Term> second = lock(others.get(0));
    pass(AT_ONCE);
    first.join().unlock();
    within(leaseNanos, "a process continues with its lease", second::isDone);
    second.join().unlock();
    pass(leaseNanos / 2);
  }

  private CompletableFuture<Holds.Term> lock(Contender contender) {
    return contender
        .coordination
        .lockAsync(Contender.LOCK, Duration.ofMinutes(1))
        .thenApply(hold -> holds.told(contender.process, hold));
  }

  /** The node of the leader dies with it, if enough applications run elsewhere. */
  private void handOverLeadership() {
    Contender killed = leader().orElseThrow();
    pass(random.nextLong(leaseNanos / 5));
    killed.process.kill();
    Optional<Host> shared = killed.process.host();
    if (contenders.stream().filter(each -> !each.process.host().equals(shared)).count() >= 2) {
      shared.ifPresent(Host::kill);
    }
    contenders.removeIf(each -> !each.process.isAlive());
    within(leaseNanos + SECONDS / 2, "a dead leader is replaced", () -> leader().isPresent());
    hosts.forEach(Host::start);
    cluster.settle();

    Contender closed = leader().orElseThrow();
    var _ = closed.coordination.closeAsync().thenRun(closed.process::kill);
    contenders.remove(closed);
    within(AT_ONCE, "an orderly close hands over at once", () -> leader().isPresent());
    within(AT_ONCE, "a close ends", () -> !closed.process.isAlive());
    cluster.require(!has(Contender.LIVING + closed.name), "a close ends the keys", "one is left");
  }

  private boolean has(String key) {
    return cluster.call("a read", () -> contenders.get(0).coordination.map().get(key)).isPresent();
  }

  /** The time of the group may run at half speed. */
  private void expireEntry() {
    SharedMap map = contenders.get(0).coordination.map();
    cluster.call("a write", () -> map.put("timed", "", Expiry.after(Duration.ofSeconds(2))));
    cluster.require(has("timed"), "an entry stays for its time", "it is gone at once");
    pass(5 * SECONDS);
    cluster.require(!has("timed"), "an entry expires", "it is still there");
  }

  /** Continues from a backup that lacks some tokens, or in a new cluster, or does nothing. */
  private void replaceCluster() {
    long kind = script.swarm.seed.number() % 3;
    if (kind == 0) {
      return;
    }
    ManagedHosts managed = new ManagedHosts(script);
    try (SimulatedBackup backup = new SimulatedBackup(script, () -> {})) {
      if (kind == 1) {
        backup.write();
      }
      contenders.forEach(Contender::work);
      pass(leaseNanos);
      contenders.forEach(each -> each.process.kill());
      hosts.forEach(Host::kill);
      pass(leaseNanos);
      // The time of a group that is ahead runs by monotonic clocks, which may be fast.
      long lead = maxAheadMillis + script.fabric.scheduler().now() / MILLIS / 10;
      hosts.forEach(host -> host.clock().setAhead(lead));
      if (kind == 1) {
        hosts.forEach(host -> cluster.zones.put(host, managed.zone(host)));
        backup.restore(managed);
      } else {
        hosts.forEach(managed::emptyDisk);
      }
    } catch (IOException failed) {
      cluster.require(false, "liveness", "the backup or its restore fails: %s", failed);
    }
    found();
    counter = new Contender.Counter();
    fillUp().forEach(Contender::work);
    pass(2 * leaseNanos);
    checkRest();
  }
}

package io.github.skywalker.examples.torture.fault;

import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Disturbance;
import io.github.skywalker.examples.torture.cluster.Fault;
import io.github.skywalker.examples.torture.cluster.FaultyDisk;
import io.github.skywalker.examples.torture.cluster.MembershipClient;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.service.ledger.LedgerService;
import io.github.skywalker.examples.torture.service.managed.ManagedService;
import io.github.skywalker.examples.torture.workload.Workload;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Causes faults, one after the other, in a sequence that depends on the seed. Runs on the caller's
 * thread.
 */
public final class FaultInjector {

  private final RunSettings settings;
  private final Cluster cluster;
  private final Workload workload;
  private final MembershipClient membership;
  private final NodeRecovery recovery;
  private final Results results;
  private final FileDamage fileDamage;
  private final Random random;
  private final List<Fault> weightedFaults = new ArrayList<>();
  private volatile String now = "nothing";

  public FaultInjector(
      RunSettings settings,
      Cluster cluster,
      Workload workload,
      MembershipClient membership,
      NodeRecovery recovery,
      Results results) {
    this.settings = settings;
    this.cluster = cluster;
    this.workload = workload;
    this.membership = membership;
    this.recovery = recovery;
    this.results = results;
    this.random = new Random(settings.seed());
    this.fileDamage = new FileDamage(cluster, membership, recovery, results, random);
    for (Fault fault : settings.faults().isEmpty() ? List.of(Fault.values()) : settings.faults()) {
      if (!fault.fits(settings.service().kind())) {
        continue;
      }
      if (cluster.canHave(fault)) {
        weightedFaults.addAll(Collections.nCopies(fault.weight(), fault));
      } else {
        results.note("not supported on this machine: " + fault.words());
      }
    }
    if (weightedFaults.isEmpty()) {
      throw new IllegalArgumentException(
          "None of the selected faults can be caused here. Faults of disks need gcc and"
              + " --lose-unsynced. Select other faults with --faults.");
    }
  }

  /** Returns the name of the current fault. */
  public String now() {
    return now;
  }

  /**
   * Causes faults until a condition holds. The selected faults of a managed cluster first happen
   * once each, however long that takes, so that a short run on a slow machine omits none.
   */
  public void run(BooleanSupplier isOver) throws IOException, InterruptedException {
    Queue<Fault> first = new ArrayDeque<>();
    if (settings.service().kind().isManaged()) {
      settings.faults().stream().filter(cluster::canHave).forEach(first::add);
    }
    while (!first.isEmpty() || !isOver.getAsBoolean()) {
      causeAndRepair(first.isEmpty() ? anyFault() : first.remove());
    }
  }

  /** Causes one of the selected faults, and ends it. */
  public void causeAny() throws IOException, InterruptedException {
    causeAndRepair(anyFault());
  }

  private Fault anyFault() {
    return weightedFaults.get(random.nextInt(weightedFaults.size()));
  }

  private void causeAndRepair(Fault fault) throws IOException, InterruptedException {
    now = fault.words();
    boolean slowLinks = random.nextInt(4) == 0;
    if (slowLinks) {
      disturbAll(new Disturbance(false, 5, 20, 0, 0, 0));
    }
    cause(fault);
    results.happened(fault);
    now = "nothing";
    cluster.proxy.clear();
    recovery.restart(cluster.nodes());
    sleep(500, 3000);
  }

  private void cause(Fault fault) throws IOException, InterruptedException {
    switch (fault) {
      case KILL_ONE -> killAndRestart(randomNodes(1));
      case KILL_MINORITY -> killAndRestart(randomNodes(minority()));
      case KILL_MASTER -> killAndRestart(List.of(master()));
      case KILL_ALL -> killAndRestart(randomNodes(cluster.nodes().size()));
      case KILL_LOOP -> killLoop(randomNode());
      case ROLLING_RESTART ->
          new LedgerRestarts(cluster, (LedgerService) cluster.service, recovery)
              .inTurn(randomNodes(cluster.nodes().size()));
      case PAUSE_SHORT -> pause(randomNode(), 0.1, 0.8);
      case PAUSE_LONG -> pause(randomNode(), 1.2, 4);
      case PAUSE_MASTER -> pause(master(), 0.8, 4);
      case ISOLATE_ONE -> isolate(randomNode());
      case ISOLATE_MASTER -> isolate(master());
      case HALVES -> split(0);
      case BRIDGE -> split(1);
      case ONE_WAY -> oneWay(random.nextBoolean() ? randomNode() : master());
      case SILENCE -> disturbAllFor(Disturbance.BLOCKED, 300, 4 * settings.leaseMillis());
      case DELAYS ->
          disturbAllFor(new Disturbance(false, random.nextInt(100), 200, 0, 0, 0), 1000, 5000);
      case CUTS -> cuts();
      case GARBLED ->
          disturbAllFor(new Disturbance(false, 0, 10, 20_000, 20_000, 2_000), 1000, 5000);
      case FULL_DISK -> fullDisk(randomNode());
      case SYNC_ERROR -> diskErrors(randomNode(), true);
      case WRITE_ERROR -> diskErrors(randomNode(), false);
      case SLOW_DISKS -> slowDisks(10, 200, false);
      case POWER_CUT -> slowDisks(20, 400, true);
      case FLIPPED_BIT, CUT_FILE, DELETED_FILE, SWAPPED_FILE, DAMAGED_TABLE ->
          fileDamage.damageAndRestart(fault, randomNode());
      case LEAVE_AND_RETURN -> leaveAndReturn(randomNode());
      case REPLACE -> recovery.replace(randomNode());
      case RETIRE -> membership.retire(random.nextInt(settings.groups()));
      case KILL_ZONE -> killAndRestart(managed().anyZone());
      case LOSE_ZONE -> managed().loseZone();
      case EMPTY_DISK -> managed().emptyDisk();
      case EMPTY_ZONE -> managed().emptyZone();
      case EMPTY_JOIN_NODES -> managed().emptyJoinNodes();
      case DRAIN -> managed().drain();
    }
  }

  private ManagedFaults managed() {
    return new ManagedFaults(
        cluster, ((ManagedService) cluster.service).operator(), recovery, random);
  }

  /* Selection of nodes. */

  private List<Integer> nodes() {
    return new ArrayList<>(cluster.nodes());
  }

  private int randomNode() {
    return cluster.anyNode(random);
  }

  private List<Integer> randomNodes(int count) {
    List<Integer> all = nodes();
    Collections.shuffle(all, random);
    return all.subList(0, Math.min(count, all.size()));
  }

  private int minority() {
    return Math.max(1, (nodes().size() - 1) / 2);
  }

  private int master() {
    int master = membership.master(random.nextInt(settings.groups()));
    return master == 0 ? randomNode() : master;
  }

  private void sleep(int leastMillis, int mostMillis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(
        leastMillis + random.nextInt(Math.max(1, mostMillis - leastMillis)));
  }

  /* Faults of processes. */

  private void killAndRestart(List<Integer> victims) throws IOException, InterruptedException {
    recovery.kill(victims);
    restartInTurn(victims);
  }

  /** Starts the nodes at different times, so that the others work without them for a while. */
  private void restartInTurn(List<Integer> dead) throws IOException, InterruptedException {
    List<Integer> order = new ArrayList<>(dead);
    Collections.shuffle(order, random);
    for (int node : order) {
      sleep(0, 1500);
      recovery.start(node);
    }
    recovery.restart(order);
  }

  private void killLoop(int node) throws IOException, InterruptedException {
    int kills = 3 + random.nextInt(6);
    for (int i = 0; i < kills; i++) {
      recovery.kill(List.of(node));
      recovery.start(node);
      sleep(100, 2000);
    }
    recovery.restart(List.of(node));
  }

  private void pause(int node, double leastLeases, double mostLeases)
      throws IOException, InterruptedException {
    cluster.process(node).signal("STOP");
    sleep(
        (int) (leastLeases * settings.leaseMillis()), (int) (mostLeases * settings.leaseMillis()));
    cluster.process(node).signal("CONT");
  }

  /* Faults of the network. */

  private void disturbAll(Disturbance disturbance) {
    for (int from : nodes()) {
      for (int to : nodes()) {
        if (from != to) {
          cluster.proxy.set(from, to, disturbance);
        }
      }
    }
  }

  private void disturbAllFor(Disturbance disturbance, int leastMillis, int mostMillis)
      throws InterruptedException {
    disturbAll(disturbance);
    sleep(leastMillis, mostMillis);
  }

  /**
   * Waits for up to six leases, and then ends the network faults. Resets the connections first in
   * half of the cases.
   */
  private void waitAndRestore() throws InterruptedException {
    sleep(settings.leaseMillis(), 6 * settings.leaseMillis());
    if (random.nextBoolean()) {
      for (int from : nodes()) {
        for (int to : nodes()) {
          cluster.proxy.reset(from, to);
        }
      }
    }
    cluster.proxy.clear();
  }

  private void block(int one, int other) {
    cluster.proxy.set(one, other, Disturbance.BLOCKED);
    cluster.proxy.set(other, one, Disturbance.BLOCKED);
  }

  private void isolate(int node) throws InterruptedException {
    nodes().stream().filter(other -> other != node).forEach(other -> block(node, other));
    waitAndRestore();
  }

  private void split(int bridges) throws InterruptedException {
    List<Integer> order = randomNodes(nodes().size());
    int half = (order.size() - bridges) / 2;
    for (int one : order.subList(0, half)) {
      for (int other : order.subList(half, order.size() - bridges)) {
        block(one, other);
      }
    }
    waitAndRestore();
  }

  private void oneWay(int node) throws InterruptedException {
    boolean outgoing = random.nextBoolean();
    for (int other : nodes()) {
      if (other != node) {
        cluster.proxy.set(outgoing ? node : other, outgoing ? other : node, Disturbance.BLOCKED);
      }
    }
    waitAndRestore();
  }

  private void cuts() throws InterruptedException {
    disturbAll(new Disturbance(false, 0, 5, 0, 0, 5_000));
    int times = 2 + random.nextInt(6);
    for (int i = 0; i < times; i++) {
      sleep(50, 1000);
      cluster.proxy.reset(randomNode(), randomNode());
    }
  }

  /* Faults of disks. */

  private void fullDisk(int node) throws IOException, InterruptedException {
    cluster.incidents.diskFails(node);
    workload.setHeavy(true);
    if (cluster.memoryDisk(node).isPresent()) {
      cluster.memoryDisk(node).get().fill(random.nextBoolean() ? 0 : random.nextInt(12 << 20));
    } else {
      cluster.control(node).orElseThrow().noSpace(true);
    }
    sleep(4000, 8000);
    workload.setHeavy(false);
    if (cluster.memoryDisk(node).isPresent()) {
      cluster.memoryDisk(node).get().free();
    } else {
      cluster.control(node).orElseThrow().noSpace(false);
    }
    recovery.restartHalted();
  }

  private void diskErrors(int node, boolean onSync) throws IOException, InterruptedException {
    FaultyDisk.Control control = cluster.control(node).orElseThrow();
    cluster.incidents.diskFails(node);
    if (onSync) {
      control.failSyncs(true);
    } else {
      control.failWrites(true);
    }
    sleep(100, 3000);
    control.heal();
    sleep(0, 3000);
    recovery.restartHalted();
  }

  private void slowDisks(int leastMillis, int mostMillis, boolean thenKill)
      throws IOException, InterruptedException {
    for (int node : nodes()) {
      int millis = leastMillis + random.nextInt(mostMillis - leastMillis);
      cluster.control(node).orElseThrow().slowSyncs(millis);
    }
    sleep(1000, 3000);
    List<Integer> victims = thenKill ? randomNodes(nodes().size()) : List.of();
    recovery.kill(victims);
    for (int node : nodes()) {
      cluster.control(node).orElseThrow().slowSyncs(0);
    }
    restartInTurn(victims);
  }

  /* Membership changes. */

  private void leaveAndReturn(int node) throws InterruptedException {
    if (nodes().size() < 3) {
      return;
    }
    int millis = 20 * settings.leaseMillis();
    String left = membership.change(node, 0, millis);
    sleep(500, 3000);
    String returned = membership.change(0, node, millis);
    if (!left.isEmpty() || !returned.isEmpty()) {
      results.note(
          "node "
              + node
              + " was not completely removed and added again: "
              + left
              + "; "
              + returned);
    }
  }
}

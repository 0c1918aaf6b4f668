package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The script for the steps that end a group or a replica. An operator deletes groups and uses their
 * names again, and recovers healthy and lost groups. Machines fail on single nodes.
 *
 * <p>The steps run on five nodes, without other faults:
 *
 * <ul>
 *   <li>Groups are deleted while their members hear of it late or are cut off, and each next group
 *       gets the same name. After the call, the deleted group must answer nothing.
 *   <li>A deletion times out, and is repeated. The repetition must wait for the member.
 *   <li>The only member is cut off, and then drained. The name must be free, but the deletion may
 *       succeed only when the member has returned.
 *   <li>An operator recovers a healthy group, on a member that is cut off. The call must be
 *       refused.
 *   <li>The two newest replicas return after a recovery. They must answer nothing, and be set
 *       aside.
 *   <li>A majority is only cut off during a recovery, and acknowledges a value. Its replicas must
 *       be closed when they hear of the recovery, and be set aside.
 *   <li>A replica halts, or cannot be opened. It must be replaced and set aside.
 *   <li>Its replacements fail too. The cluster must give up, and continue after a repair.
 *   <li>The machine on the target of a move is late. The target may become a member only
 *       afterwards.
 * </ul>
 */
final class RepairsRun {

  /** Each step gives this name to a new group. */
  private static final String NAME = "tenant";

  private final Script script;
  private final ManagedScript cluster;

  RepairsRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
  }

  void play() {
    if (script.hosts.size() < 5) { // The shrinker has left out the spare hosts.
      return;
    }
    List<Runnable> steps =
        new ArrayList<>(
            List.of(
                this::deletions,
                this::deletionBehindCut,
                this::recoveryOfHealthyGroup,
                this::recoveryFromOldReplica,
                this::haltedReplica,
                this::unopenableReplica,
                this::failingReplacements,
                this::recoveryBehindCut,
                this::repeatedDeletion));
    Collections.rotate(steps, (int) (1 - script.swarm.seed.number() % steps.size()));
    steps.add(0, () -> cluster.start(script.hosts.subList(0, 5)));
    steps.add(this::slowTarget);
    steps.add(this::deletionDuringDrain);
    cluster.play(steps);
  }

  private List<Host> members() {
    cluster.settle();
    return cluster.members(script.hosts.get(0), NAME);
  }

  /* Deletions. Rule G10. */

  /** Sends requests to a group that has ended. The future is true if any of them succeeds. */
  private CompletableFuture<Boolean> answers(List<Host> hosts, int group) {
    return hosts.stream()
        .flatMap(
            host -> Stream.of(ManagedScript.propose(host, group), ManagedScript.count(host, group)))
        .map(request -> request.handle((result, failure) -> failure == null))
        .reduce((one, other) -> one.thenCombine(other, Boolean::logicalOr))
        .orElseThrow();
  }

  private void requireSilence(CompletableFuture<Boolean> answers, int group) {
    cluster.require(
        !cluster.succeeds("the end of group " + group, answers) || !answers.join(),
        "a group that has ended acknowledges nothing",
        "group %d has answered",
        group);
  }

  /** The members learn of each deletion later than the caller. */
  private void deletions() {
    for (int replicas : List.of(1, 2)) {
      int group = cluster.create(NAME, replicas);
      List<Host> members = members();
      members.forEach(member -> cluster.write(member, group));
      List<Host> others = cluster.runningExcept(members);
      Host caller = cluster.anyOf(others);
      long until = script.fabric.scheduler().now() + script.swarm.leaseNanos / 2;
      others.forEach(from ->
          members.forEach(to -> script.fabric.conditions().stall(from.id(), to.id(), until)));
      CompletableFuture<Void> deleted = ManagedScript.catalog(caller).deleteGroup(NAME);
      requireSilence(deleted.thenCompose(done -> answers(members, group)), group);
      cluster.require(
          !deleted.isCompletedExceptionally(),
          "liveness",
          "the deletion of group %d has failed",
          group);
    }
  }

  private void deletionBehindCut() {
    int group = cluster.create(NAME, 1 + script.random.nextInt(2));
    List<Host> members = members();
    List<Host> others = cluster.runningExcept(members);
    cluster.part(members, others);
    cluster.pass(3);
    requireSilence(
        ManagedScript.catalog(cluster.anyOf(others))
            .deleteGroup(NAME)
            .thenCompose(done -> answers(members, group)),
        group);
    cluster.heal();
    cluster.require(
        !members().isEmpty(), "a refused deletion changes nothing", "group %d is gone", group);
    cluster.delete(NAME);
  }

  /** A drain is the word of the operator that a silent member does not run. */
  private void deletionDuringDrain() {
    int group = cluster.create(NAME, 1);
    List<Host> members = members();
    List<Host> others = cluster.runningExcept(members);
    Catalog catalog = ManagedScript.catalog(cluster.anyOf(others));
    members.forEach(Host::kill);
    cluster.pass(2);
    cluster.call("the drain", () -> catalog.drain(members.get(0).nodeId()));
    cluster.require(
        cluster.succeeds("the deletion", catalog.deleteLostGroup(NAME, idsOf(members))),
        "a group on a stopped node can be deleted",
        "group %d is left",
        group);
    cluster.start(members);
    requireSilence(answers(members, group), group);
  }

  /** The only member is cut off just before the call, which cannot know that yet. */
  private void repeatedDeletion() {
    int group = cluster.create(NAME, 1);
    List<Host> members = members();
    List<Host> others = cluster.runningExcept(members);
    Host caller = cluster.anyOf(others);

    cluster.part(members, others);
    requireSilence(
        ManagedScript.catalog(caller)
            .deleteGroup(NAME)
            .thenCompose(done -> answers(members, group)),
        group);
    cluster.heal();
    cluster.call("the repeated deletion", () -> ManagedScript.catalog(caller).deleteGroup(NAME));
    requireSilence(answers(members, group), group);
  }

  /* Recoveries. */

  /** One member has lost its links to the two others, which serve. Rule G9. */
  private void recoveryOfHealthyGroup() {
    int group = cluster.create(NAME, 3);
    List<Host> members = members();
    Host lonely = cluster.anyOf(members);
    Host outsider = cluster.anyOf(cluster.runningExcept(members));
    cluster.part(List.of(lonely), members.stream().filter(member -> member != lonely).toList());
    cluster.await(
        "a master of the catalog that the cut member reaches",
        () -> !ManagedHosts.layout(lonely).group("").map(row -> row.master() == 0).orElseThrow());
    cluster.pass(2);
    cluster.write(outsider, group);
    Catalog catalog = ManagedScript.catalog(lonely);
    List<Catalog.Outage> outages = cluster.call("the outages", catalog::outages);
    boolean isRecovered = cluster.succeeds("the recovery", catalog.recoverGroup(group));
    cluster.require(
        !isRecovered && outages.isEmpty(),
        "a healthy group is not recovered",
        "host %d sees %s; recovered: %s",
        lonely.id(),
        outages,
        isRecovered);
    cluster.heal();
    cluster.delete(NAME);
  }

  /**
   * The two members with the newest values are down during the recovery, and return. Rules G10,
   * G11.
   */
  private void recoveryFromOldReplica() {
    int group = cluster.create(NAME, 3);
    List<Host> members = members();
    Host survivor = cluster.anyOf(members);
    List<Host> lost = members.stream().filter(member -> member != survivor).toList();
    cluster.call("the pause", () -> ManagedScript.catalog(survivor).pauseMoves());
    script.crash(survivor);
    lost.forEach(member -> cluster.write(member, group));
    lost.forEach(script::crash);
    survivor.start();
    cluster.await(
        "the replica of the survivor", () -> Script.node(survivor).groups().contains(group));
    int recovered =
        cluster.call(
            "the recovery", () -> ManagedScript.catalog(survivor).recoverGroup(group, idsOf(lost)));
    cluster.call("the end of the pause", () -> ManagedScript.catalog(survivor).resumeMoves());
    cluster.write(survivor, recovered);

    // The two reach each other well before they hear of the recovery.
    long until = script.fabric.scheduler().now() + 3 * script.swarm.leaseNanos / 2;
    cluster
        .running()
        .forEach(from ->
            lost.forEach(to -> script.fabric.conditions().stall(from.id(), to.id(), until)));
    lost.forEach(Host::start);
    requireSilence(answers(lost, group), group);
    for (Host host : lost) {
      awaitSetAside(host, group);
    }
    cluster.await(
        "the removal of the copied replica",
        () -> cluster.removed.contains(new ManagedScript.Place(survivor, group)));
    cluster.require(
        !isSetAside(survivor, group),
        "only newer replicas are set aside",
        "host %d",
        survivor.id());
    lost.forEach(host -> release(host, group));
    cluster.delete(NAME);
  }

  /**
   * The operator wrongly takes two members for lost, which are only cut off. They must close their
   * replicas when they hear of the recovery, and keep the values that they have acknowledged. Rules
   * G6, G11.
   */
  private void recoveryBehindCut() {
    int group = cluster.create(NAME, 3);
    List<Host> members = members();
    Host survivor = members.get(0);
    List<Host> cutOff = members.subList(1, 3);
    cluster.call("the pause", () -> ManagedScript.catalog(survivor).pauseMoves());
    cluster.part(cutOff, cluster.runningExcept(cutOff));
    cluster.require(
        !cluster.succeeds("the recovery", ManagedScript.catalog(survivor).recoverGroup(group)),
        "a majority that may run is not replaced without a confirmation",
        "group %d is recovered",
        group);
    cluster.call(
        "the recovery", () -> ManagedScript.catalog(survivor).recoverGroup(group, idsOf(cutOff)));
    cluster.write(cutOff.get(0), group);
    script.fabric.conditions().healAll();
    cluster.await(
        "the end of the former replicas",
        () -> cutOff.stream().noneMatch(host -> Script.node(host).groups().contains(group)));
    cluster.call("the end of the pause", () -> ManagedScript.catalog(survivor).resumeMoves());
    cutOff.forEach(host -> awaitSetAside(host, group));
    cutOff.forEach(host -> release(host, group));
    cluster.delete(NAME);
  }

  private static Set<Integer> idsOf(List<Host> hosts) {
    return hosts.stream().map(Host::nodeId).collect(Collectors.toSet());
  }

  /* Replicas that are set aside. */

  private static Path directory(int group) {
    return Path.of("/data/set-aside/" + group).toAbsolutePath();
  }

  private static boolean isSetAside(Host host, int group) {
    try {
      return host.disk().exists(directory(group));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Waits until a replica has left the log, and checks that its files are kept. */
  private void awaitSetAside(Host host, int group) {
    cluster.await(
        "the removal of group " + group + " from the log of host " + host.id(),
        () -> host.process().logged(group, 1) == null);
    cluster.pass(1);
    boolean areFilesDeleted = cluster.removed.contains(new ManagedScript.Place(host, group));
    cluster.require(
        isSetAside(host, group) && !areFilesDeleted,
        "a failed or newer replica is kept",
        "host %d, group %d; the files of the machine are deleted: %s",
        host.id(),
        group,
        areFilesDeleted);
  }

  /** Deletes the directory of a replica, as an operator does. */
  private void release(Host host, int group) {
    ManagedScript.Place place = new ManagedScript.Place(host, group);
    int before = cluster.removals.getOrDefault(place, 0);
    try {
      DurableFiles.deleteTree(host.disk(), directory(group));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    // The node may get the group again at once, and then has new files.
    cluster.await(
        "the deletion of the machine's files",
        () -> cluster.removed.contains(place) || cluster.removals.getOrDefault(place, 0) > before);
  }

  /* Failed replicas. Rule G12. */

  private void halt(Host host, int group) {
    cluster.misconfigured.add(new ManagedScript.Place(host, group));
    script.crash(host);
    host.start();
  }

  private void haltedReplica() {
    int group = cluster.create(NAME, 3);
    Host sick = cluster.anyOf(members());
    halt(sick, group);
    cluster.write(cluster.anyOf(cluster.runningExcept(List.of(sick))), group);
    requireReplacement(sick, group);
  }

  private void unopenableReplica() {
    int group = cluster.create(NAME, 3);
    Host sick = cluster.anyOf(members());
    cluster.unopenable.add(new ManagedScript.Place(sick, group));
    script.crash(sick);
    sick.start();
    requireReplacement(sick, group);
  }

  private void requireReplacement(Host sick, int group) {
    awaitSetAside(sick, group);
    cluster.require(
        members().size() == 3 && !members().contains(sick),
        "liveness",
        "host %d is not replaced",
        sick.id());
    cluster.write(sick, group);
    release(sick, group);
    cluster.delete(NAME);
  }

  /** The target of a move learns all values, but its machine is late. Rule G2. */
  private void slowTarget() {
    int group = cluster.create(NAME, 1);
    Host from = members().get(0);
    Host to = cluster.anyOf(cluster.runningExcept(List.of(from)));
    cluster.write(from, group);
    cluster.call(
        "the move",
        () -> {
          to.occupyMachines(8 * script.swarm.leaseNanos);
          return ManagedScript.catalog(from).moveReplica(NAME, from.nodeId(), to.nodeId());
        });
    cluster.pass(5);
    cluster.require(
        cluster.members(from, NAME).equals(List.of(from)),
        "a new member has caught up",
        "host %d is a member before its machine has executed a value",
        to.id());
    cluster.await("the end of the move", () -> cluster.members(from, NAME).equals(List.of(to)));
    cluster.delete(NAME);
  }

  /** The machine fails on one member and on both other nodes, until the fault is repaired. */
  private void failingReplacements() {
    int group = cluster.create(NAME, 3);
    List<Host> members = members();
    Host sick = members.get(0);
    Host witness = members.get(1);
    List<Host> others = cluster.runningExcept(members);
    halt(sick, group);
    cluster.misconfigured.add(new ManagedScript.Place(others.get(0), group));
    cluster.unopenable.add(new ManagedScript.Place(others.get(1), group));
    cluster.write(witness, group);
    cluster.await(
        "a report that the cluster has given up",
        () -> ManagedHosts.layout(witness).notes().toString().contains("given up"));
    cluster.pass(2);
    Layout.Group row = ManagedHosts.layout(witness).group(NAME).orElseThrow();
    cluster.require(
        row.move().isEmpty() && cluster.members(witness, NAME).equals(members),
        "failed replacements end",
        "%s",
        row);

    cluster.unopenable.clear();
    script.crash(others.get(1));
    others.get(1).start();
    awaitSetAside(sick, group);
    cluster.delete(NAME);
    release(sick, group);
    release(others.get(0), group);
  }
}

package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The script in which one of three nodes loses all announcements of chosen values, so that only
 * heartbeats tell it the progress of its groups. In every second seed, it is a witness. The other
 * scenarios lose messages at random, and a later proposal or election usually repairs that. Rules
 * C1, C2, W3.
 *
 * <ol>
 *   <li>The node learns the last values of idle groups, although it also loses the first heartbeat
 *       with their numbers, and the first answer to its request.
 *   <li>It learns them from the periodic report, if it has acknowledged the numbers and then
 *       dropped them.
 *   <li>If it gets no values, a stop of another member is refused. When it lacks many, it is
 *       unready and no successor of a master. That ends when it has caught up.
 *   <li>A witness deletes the values that both full members have, and stays within its limit.
 * </ol>
 */
@NullMarked
final class LossesRun {
  private static final int GROUPS = 6;
  private static final int ROUNDS = 3;
  private static final int LARGE_BYTES = 100 << 10;

  /** More than the default {@code learnPeriod} of ten seconds and its random half. */
  private static final int PERIODIC_LEASES = 9;

  /** The time in which the audit of a work list reports a threshold that was not published. */
  private static final int AUDIT_LEASES = 12;

  /** More than the instances by which a ready node may lag. */
  private static final int MANY_INSTANCES = 1_050;

  private final Script script;
  private final ManagedScript cluster;
  private final List<Host> hosts;
  private final Host victim;
  private final Host writer;
  private final List<Integer> groups = new ArrayList<>();

  /** The hosts whose next heartbeat with the numbers of a group is lost. */
  private final Set<Integer> withLostHeartbeat = new HashSet<>();

  /** The groups in which the next answer with chosen values is lost. */
  private final Set<Integer> withLostAnswer = new HashSet<>();

  /** The groups whose {@code Accept} and {@code Learn} messages are lost. */
  private final Set<Integer> withoutValues = new HashSet<>();

  private boolean dropsNumbers;

  LossesRun(Script script, ManagedScript cluster) {
    this.script = script;
    this.cluster = cluster;
    this.hosts = script.hosts.subList(0, 3);
    this.victim = hosts.get(2);
    this.writer = hosts.get(script.random.nextInt(2));
    cluster.witnesses = script.swarm.seed.number() % 2 == 0 ? List.of(victim) : List.of();
    cluster.machines =
        cluster.machines.andThen((place, options) -> options.maxProposalBytes(LARGE_BYTES));
  }

  void play() {
    cluster.play(
        List.of(
            this::found,
            this::heartbeatsAreLost,
            this::numbersAreDropped,
            this::valuesAreLost,
            this::witnessCleans));
  }

  private void found() {
    cluster.start(hosts);
    for (int i = 0; i < GROUPS; i++) {
      String name = "group-" + i;
      groups.add(
          cluster.call("a creation", () -> ManagedScript.create(writer, name, hosts.size())));
    }
    writeToAll(1);
    script.pass(script.swarm.timeoutNanos); // Masters are balanced, and groups no longer new.
    script.fabric.lose((from, to, message) ->
        to == victim.id()
            ? isLost(from, message)
            : message.hasLearn() && withoutValues.contains(message.getGroup()));
    script.fabric.teach((from, to, message) ->
        dropsNumbers && to == victim.nodeId() ? withoutNumbers(message) : message);
  }

  private boolean isLost(int from, Envelope message) {
    return switch (message.getMessageCase()) {
      case CHOSEN, ANNOUNCEMENTS -> true;
      case HEARTBEAT ->
          message.getHeartbeat().getAdvancedGroupsCount() > 0 && withLostHeartbeat.remove(from);
      case ACCEPT -> withoutValues.contains(message.getGroup());
      case LEARNED -> withLostAnswer.remove(message.getGroup());
      default -> false;
    };
  }

  /** Has the effect of a full mailbox, which drops a report after its acknowledgement. */
  private static Envelope withoutNumbers(Envelope message) {
    if (!message.hasHeartbeat()) {
      return message;
    }
    Envelope.Builder changed = message.toBuilder();
    changed
        .getHeartbeatBuilder()
        .clearAdvancedGroups()
        .clearAdvancedChosenUpTo()
        .clearAdvancedStoredUpTo();
    return changed.build();
  }

  /** A periodic report may fall into one round, but not into all. */
  private void heartbeatsAreLost() {
    for (int round = 0; round < ROUNDS; round++) {
      hosts.forEach(host -> withLostHeartbeat.add(host.id()));
      withLostAnswer.addAll(groups);
      writeToAll(1);
      awaitValues(1, "the values that heartbeats have named");
    }
  }

  private void numbersAreDropped() {
    dropsNumbers = true;
    writeToAll(1);
    cluster.pass(1);
    dropsNumbers = false;
    awaitValues(PERIODIC_LEASES, "the values that the periodic report has named");
  }

  private void valuesAreLost() {
    int group =
        groups.stream()
            .filter(each -> LocalReplica.of(Script.node(writer), each).isMaster())
            .findFirst()
            .orElseThrow();
    withoutValues.add(group);
    finish(write(group, 1, 1));
    cluster.require(
        !writerMayStop(), "a stop needs members with all values", "%s", report(victim, group));
    finish(write(group, MANY_INSTANCES, 1));
    cluster.await(1, "an unready member that lags", () -> !isReady(victim));
    for (int lease = 0; lease < AUDIT_LEASES; lease++) {
      cluster.pass(1);
      cluster.require(
          !isReady(victim), "a member that lags is unready", "%s", report(victim, group));
    }
    if (!victim.isWitness()) {
      Status status =
          cluster
              .call(
                  "a hand-over",
                  () -> Script.node(writer).control().moveMaster(group, victim.nodeId()))
              .status();
      cluster.require(status == Status.NOT_CAUGHT_UP, "a successor has caught up", "%s", status);
    }

    withoutValues.clear();
    awaitValues(PERIODIC_LEASES, "the values that were lost");
    cluster.await(1, "a ready member that has caught up", () -> isReady(victim));
    cluster.require(
        writerMayStop(), "a member that has caught up counts", "%s", report(writer, group));
  }

  /** The last values of the idle groups are in the oldest segment. */
  private void witnessCleans() {
    cluster.endIf(!victim.isWitness());
    writeToAll(LARGE_BYTES);
    for (int i = 0; i < 2 * OutagesRun.WITNESS_LOG_BYTES / LARGE_BYTES; i++) {
      withLostHeartbeat.add(cluster.anyOf(hosts).id());
      finish(write(groups.get(0), 1, LARGE_BYTES));
    }
    awaitValues(1, "the values that needed room in the log of the witness");
    GroupReport busy = report(victim, groups.get(0));
    cluster.require(
        busy.logInstances() * LARGE_BYTES < OutagesRun.WITNESS_LOG_BYTES,
        "a witness cleans its log",
        "%s",
        busy);
  }

  private void writeToAll(int bytes) {
    finish(
        CompletableFuture.allOf(
            groups.stream()
                .map(group -> write(group, 1, bytes))
                .toArray(CompletableFuture[]::new)));
  }

  /** Proposes values one after the other, so that each has its own instance. */
  private CompletableFuture<Void> write(int group, int count, int bytes) {
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (int i = 0; i < count; i++) {
      last =
          last.thenCompose(done -> Script.node(writer).propose(group, new byte[bytes]))
              .thenAccept(this::checkResult);
    }
    return last;
  }

  private void checkResult(ProposeResult result) {
    if (result.status() != Status.OK) {
      script.fabric.judge().fail("the writes continue", "%s; %s", result, script.healths());
    }
  }

  private void finish(CompletableFuture<Void> writes) {
    cluster.await("the results of the writes", writes::isDone);
  }

  /** Waits until the victim has all values, and then until the other nodes know that. */
  private void awaitValues(int leases, String goal) {
    cluster.await(leases, goal, () -> groups.stream().allMatch(this::hasValues));
    cluster.await(1, "the report of " + goal, () -> groups.stream().allMatch(this::isReported));
  }

  private boolean hasValues(int group) {
    return report(victim, group).chosenUpTo() == report(writer, group).chosenUpTo();
  }

  private boolean isReported(int group) {
    return Stream.of(hosts.get(0), hosts.get(1))
        .map(host -> report(host, group))
        .allMatch(
            report -> report.peers().getOrDefault(victim.nodeId(), 0L) == report.chosenUpTo());
  }

  private boolean writerMayStop() {
    return cluster
        .call("the check of a stop", () -> Script.node(writer).control().checkStop(writer.nodeId()))
        .isSafe();
  }

  private static GroupReport report(Host host, int group) {
    return LocalReplica.of(Script.node(host), group).report();
  }

  private static boolean isReady(Host host) {
    return Script.node(host).health().isReady();
  }
}

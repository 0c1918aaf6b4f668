package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.Divergences;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Gives any subset of the hosts wrong digests for a while, and ends the disputes when the health
 * says so. While all states are right, it names any member. After a divergence it names a right
 * state if one runs, with {@link Feature#WRONG_DECISIONS} only just after a wrong one. Rules H8 to
 * H10.
 */
@NullMarked
public final class DisputeOperator {

  private static final int PATIENCE_LEASES = 6;

  /** See {@link #singleOut}. */
  private record Outsider(Host host, int group, Runnable then) {}

  private final Script script;
  private final Agenda agenda;
  private final Divergences divergences;
  private final SplittableRandom decisions;

  /** Asks a host to finalize the upgrade, without which a decision is refused. */
  private final Consumer<Host> finalize;

  /** The time of the last decision in each group. */
  private final Map<Integer, Long> decidedAt = new HashMap<>();

  /** The groups in which a wrong state was named on purpose. */
  private final Set<Integer> mistaken = new HashSet<>();

  /** The process of the call that waits, for each group that has diverged. */
  private final Map<Integer, SimProcess> calls = new HashMap<>();

  /** The time until which the digests of each host are wrong. */
  private final Map<Host, Long> wrongUntil = new HashMap<>();

  private Optional<Outsider> outsider = Optional.empty();

  public DisputeOperator(
      Script script, Agenda agenda, Divergences divergences, Consumer<Host> finalize) {
    this.finalize = finalize;
    this.divergences = divergences;
    this.script = script;
    this.agenda = agenda;
    this.decisions = agenda.draws().of("decisions");
  }

  /** Returns the present error in the digests of a host; empty if the run has no digests. */
  public Optional<Byte> digestError(Host host) {
    boolean isWrong =
        !agenda.hasStopped()
            && !isCorrecting()
            && outsider
                .map(only -> only.host == host)
                .orElse(script.fabric.scheduler().now() < wrongUntil.getOrDefault(host, 0L));
    return hasDigests() ? Optional.of((byte) (isWrong ? 1 + host.id() % 2 : 0)) : Optional.empty();
  }

  /**
   * Whether a wrong decision awaits its correction. That call would also end a further dispute, and
   * then rightly succeeds for a node that has the wrong state already.
   */
  private boolean isCorrecting() {
    return mistaken.stream().map(calls::get).anyMatch(call -> call != null && call.isAlive());
  }

  /**
   * Gives only one host wrong digests, and names it in a group whose states are all equal.
   *
   * @param then runs when that decision has succeeded
   */
  public void singleOut(Host host, int group, Runnable then) {
    outsider = Optional.of(new Outsider(host, group, then));
  }

  /** Ends {@link #singleOut}, whose action then no longer runs. */
  public void singleOutNone() {
    outsider = Optional.empty();
  }

  private void nameOutsider(Host host, Outsider named) {
    Runnable decided =
        () -> {
          if (outsider.equals(Optional.of(named))) {
            singleOutNone();
            named.then.run();
          }
        };
    name(
        host,
        named.group,
        named.host.nodeId(),
        status -> {
          if (status == Status.OK) {
            script.fabric.scheduler().after(0, decided);
          }
        });
  }

  private boolean hasDigests() {
    return script.swarm.has(Feature.DISPUTES) || script.swarm.has(Feature.DIVERGING_RELEASES);
  }

  /** Begins the faults, at the times that a test allows, and the decisions, which outlast them. */
  public void begin(BooleanSupplier mayDiffer) {
    if (hasDigests()) {
      watch();
    }
    if (script.swarm.has(Feature.DIVERGING_RELEASES)) {
      agenda.recur("query the states", script.swarm.leaseNanos / 2, random -> queryAll());
    }
    if (!script.swarm.has(Feature.DISPUTES)) {
      return;
    }
    agenda.recur(
        "wrong digests",
        script.swarm.runNanos / 4,
        random -> {
          long end = script.fabric.scheduler().now() + random.nextLong(4 * script.swarm.leaseNanos);
          for (Host host : script.hosts) {
            if (random.nextBoolean() && mayDiffer.getAsBoolean()) {
              wrongUntil.put(host, end);
            }
          }
        });
  }

  private void queryAll() {
    for (Host host : script.hosts) {
      if (host.isOpen() && !host.isWitness()) {
        Script.node(host).groups().forEach(group -> divergences.query(host, group));
      }
    }
  }

  private void watch() {
    Host host = script.hosts.get(decisions.nextInt(script.hosts.size()));
    if (host.isOpen() && !host.isWitness()) {
      Node node = Script.node(host);
      node.groups().stream()
          .map(its -> LocalReplica.of(node, its).report())
          .filter(report -> needsDecision(host, report))
          .forEach(report -> decide(host, report));
    }
    script.fabric.scheduler().after(1 + decisions.nextLong(script.swarm.leaseNanos), this::watch);
  }

  /** The health cannot tell whether a named state is lost, or still on its way. */
  private boolean needsDecision(Host host, GroupReport report) {
    if (!report.membership().contains(report.nodeId()) || report.group() == Catalog.GROUP) {
      return false;
    }
    Set<Advice> named = Advice.of(host, report.group());
    return named.contains(Advice.NAME_STATE)
        || (named.contains(Advice.NAME_OTHER_STATE) && decisions.nextBoolean() && isStuck(report));
  }

  /** Each further decision would end the transfers of the last one. */
  private boolean isStuck(GroupReport report) {
    long waited = script.fabric.scheduler().now() - decidedAt.getOrDefault(report.group(), 0L);
    return report.fetching().isEmpty() && waited > PATIENCE_LEASES * script.swarm.leaseNanos;
  }

  private void decide(Host host, GroupReport report) {
    int group = report.group();
    if (outsider.isPresent() && outsider.get().group == group) {
      nameOutsider(host, outsider.get());
    } else if (divergences.isOpen(group)) {
      inspect(host, report);
    } else if (divergences.isCorrected(group)) {
      anyOf(divergences.holders(group, false))
          .or(() -> anyOf(divergences.storedRightOn(group)))
          .ifPresentOrElse(
              right -> name(host, group, right.nodeId(), status -> {}),
              () -> giveUpRightState(group));
    } else {
      name(host, group, anyMember(report), status -> {});
    }
  }

  /** After the faults, all hosts run, so a right state that none of them can use is lost. */
  private void giveUpRightState(int group) {
    if (agenda.hasStopped() && script.hosts.stream().allMatch(Host::isOpen)) {
      divergences.loseRightState(group);
    }
  }

  /** Returns any member in a dispute. For a stuck rebuild, it is a full member that runs. */
  private int anyMember(GroupReport report) {
    int member = anyOf(List.copyOf(report.membership().members())).orElseThrow().nodeId();
    boolean isUnfit =
        script.hosts.stream()
            .noneMatch(host -> host.isOpen() && !host.isWitness() && host.nodeId() == member);
    return isUnfit && report.dispute().isEmpty() ? report.nodeId() : member;
  }

  /** Decides with one call at a time, so that the last decision is known. */
  private void inspect(Host host, GroupReport report) {
    int group = report.group();
    if (calls.containsKey(group) && calls.get(group).isAlive()) {
      return;
    }
    SimProcess process = host.process();
    calls.put(group, process);
    var _ =
        process
            .api()
            .control()
            .dispute(group)
            .handle((dispute, failure) ->
                failure == null && dispute.filter(divergences::isShownBy).isPresent())
            .thenAccept(isShown -> process.after(0, () -> choose(process, report, isShown)));
  }

  private void choose(SimProcess process, GroupReport report, boolean isShown) {
    Host host = process.host();
    int group = report.group();
    Optional<Host> right = anyOf(divergences.holders(group, false));
    Optional<Host> wrong = anyOf(divergences.holders(group, true));

    if (right.isEmpty()) {
      name(host, group, anyMember(report), status -> calls.remove(group));
    } else if (isShown
        && wrong.isPresent()
        && script.swarm.has(Feature.WRONG_DECISIONS)
        && mistaken.add(group)) {
      int rightNode = right.get().nodeId();
      BooleanSupplier staysRight = divergences.staysRight(right.get(), group);
      long pause = decisions.nextBoolean() ? 0 : decisions.nextLong(script.swarm.leaseNanos / 4);
      name(
          host,
          group,
          wrong.get().nodeId(),
          status -> {
            script
                .fabric
                .figures()
                .add(Feature.WRONG_DECISIONS.figure(), status == Status.OK ? 1 : 0);
            process.after(pause, () -> nameRight(host, group, rightNode, staysRight));
          });
    } else {
      boolean isFinal = isShown && !mistaken.contains(group);
      nameRight(
          host,
          group,
          right.get().nodeId(),
          isFinal ? divergences.staysRight(right.get(), group) : () -> false);
    }
  }

  /**
   * Names the node with the right state.
   *
   * @param isFinal whether no replica may answer from a wrong state after a success
   */
  private void nameRight(Host host, int group, int node, BooleanSupplier isFinal) {
    name(
        host,
        group,
        node,
        status -> {
          calls.remove(group);
          if (status == Status.OK && isFinal.getAsBoolean()) {
            divergences.correct(group);
          }
        });
  }

  private <T> Optional<T> anyOf(List<T> all) {
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(decisions.nextInt(all.size())));
  }

  private void name(Host host, int group, int named, Consumer<Status> then) {
    if (!host.isOpen() || !Script.node(host).groups().contains(group)) {
      then.accept(Status.STOPPED);
      return;
    }
    Runnable hasNamed = divergences.naming(named, group);
    var _ =
        Script.node(host)
            .control()
            .resolveDispute(group, named)
            .whenComplete((result, failure) -> {
              Status status = failure == null ? result.status() : Status.UNAVAILABLE;
              script.fabric.figures().count("decision: " + status);
              script
                  .fabric
                  .trace()
                  .event(
                      host.id(),
                      "[%d] names node %d: %s",
                      group,
                      named,
                      failure == null ? result : failure);
              if (status == Status.OK) {
                decidedAt.put(group, script.fabric.scheduler().now());
                hasNamed.run();
              } else if (failure == null && result.detail().contains("no member has the log")) {
                giveUpRightState(group);
              } else if (failure == null && result.detail().contains("finalize-upgrade")) {
                script.fabric.scheduler().after(0, () -> finalize.accept(host));
              }
              then.accept(status);
            });
  }
}

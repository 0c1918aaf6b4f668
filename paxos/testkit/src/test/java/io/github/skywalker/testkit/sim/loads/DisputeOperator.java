package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Gives any subset of the hosts wrong digests for a while, and ends the disputes. All states are
 * right, so it names any member, and all other checks of the run apply. Rules H8, H9.
 */
@NullMarked
public final class DisputeOperator {

  private final Script script;
  private final Agenda agenda;
  private final SplittableRandom decisions;

  /** The time until which the digests of each host are wrong. */
  private final Map<Host, Long> wrongUntil = new HashMap<>();

  public DisputeOperator(Script script, Agenda agenda) {
    this.script = script;
    this.agenda = agenda;
    this.decisions = agenda.draws().of("decisions");
  }

  /** Returns the present digest of the machines on a host. */
  public Optional<StateDigest> digest(Host host) {
    boolean isWrong =
        !agenda.hasStopped() && script.fabric.scheduler().now() < wrongUntil.getOrDefault(host, 0L);
    byte[] digest = {(byte) (isWrong ? 1 + host.id() % 2 : 0)};
    return script.swarm.has(Feature.DISPUTES) ? Optional.of(() -> digest) : Optional.empty();
  }

  /** Begins the faults, which wait for the newest format, and the decisions, which outlast them. */
  public void begin(BooleanSupplier hasNewestFormat) {
    if (!script.swarm.has(Feature.DISPUTES)) {
      return;
    }
    agenda.recur(
        "wrong digests",
        script.swarm.runNanos / 4,
        random -> {
          long end = script.fabric.scheduler().now() + random.nextLong(4 * script.swarm.leaseNanos);
          for (Host host : script.hosts) {
            if (random.nextBoolean() && hasNewestFormat.getAsBoolean()) {
              wrongUntil.put(host, end);
            }
          }
        });
    watch();
  }

  private void watch() {
    Host host = script.hosts.get(decisions.nextInt(script.hosts.size()));
    if (host.isOpen() && !host.isWitness()) {
      Node node = Script.node(host);
      node.groups().stream()
          .map(node::report)
          .filter(this::needsDecision)
          .forEach(report -> decide(host, report));
    }
    script
        .fabric
        .scheduler()
        .after(1 + decisions.nextLong(2 * script.swarm.leaseNanos), this::watch);
  }

  /** A replica that is being rebuilt may wait for a named state that is lost. */
  private boolean needsDecision(GroupReport report) {
    return report.membership().contains(report.nodeId())
        && (report.dispute().isPresent()
            || (report.state() == GroupReport.State.REBUILDING && decisions.nextBoolean()));
  }

  private void decide(Host host, GroupReport report) {
    var members = List.copyOf(report.membership().members());
    int named = members.get(decisions.nextInt(members.size())).nodeId();
    var unused =
        Script.node(host)
            .control()
            .resolveDispute(report.group(), named)
            .thenAccept(
                result -> {
                  script.fabric.figures().count("decision: " + result.status());
                  script
                      .fabric
                      .trace()
                      .event(host.id(), "[%d] names node %d: %s", report.group(), named, result);
                });
  }
}

package io.github.skywalker.testkit.sim.loads;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.world.Bounds;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The masters of all groups in a {@link Script}, and proposals to them. */
@NullMarked
public final class Masters {

  private final Script script;

  public Masters(Script script) {
    this.script = script;
  }

  private IntStream groups() {
    return IntStream.range(0, script.swarm.groups);
  }

  public List<Host> members() {
    return script.hosts.subList(0, script.swarm.founders);
  }

  /** The newest master of each group that any node knows. */
  public List<Master> all() {
    return groups()
        .mapToObj(group ->
            script.hosts.stream()
                .filter(host -> Script.node(host).groups().contains(group))
                .flatMap(host -> LocalReplica.of(Script.node(host), group).master().stream())
                .max(Comparator.comparingLong(Master::version)))
        .flatMap(Optional::stream)
        .toList();
  }

  public long ledBy(int node) {
    return all().stream().filter(master -> master.member().nodeId() == node).count();
  }

  /** Waits until the nodes are ready and lead equal shares, and all hand-overs have ended. */
  public void awaitBalance() {
    script.awaitReady(script.hosts);
    script.await(
        "balanced masters ",
        () -> {
          LongSummaryStatistics shares =
              members().stream().mapToLong(host -> ledBy(host.id())).summaryStatistics();
          return shares.getMax() - shares.getMin() <= 1;
        });
    script.pass(2 * script.swarm.leaseNanos);
  }

  /** Fails the run if a master changes while a task lets time pass. */
  public void expectNoChange(String during, Runnable task) {
    List<Master> before = all();
    task.run();
    if (!before.equals(all())) {
      script.fabric.judge().fail("masters stay", "%s, %s became %s", during, before, all());
    }
  }

  /** Proposes a value in each group. The result counts those that were acknowledged. */
  public AtomicInteger propose(Host host, int bytes) {
    AtomicInteger acknowledged = new AtomicInteger();
    Bounds bounds = host.process().bounds();
    groups()
        .forEach(group -> {
          bounds.proposing(group, bytes);
          Script.node(host)
              .propose(
                  group,
                  Payload.of(1, bytes),
                  result -> {
                    bounds.proposalAnswered(group, bytes);
                    acknowledged.addAndGet(result.status() == Status.OK ? 1 : 0);
                  });
        });
    return acknowledged;
  }
}

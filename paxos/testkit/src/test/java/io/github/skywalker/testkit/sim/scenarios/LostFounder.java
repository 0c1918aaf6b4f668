package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Status;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ListMachine;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A cluster grows from one node. That node loses its disk, and is started with its old options. It
 * knows no peer then, and is a majority of its founding membership. Rule S5.
 */
@NullMarked
final class LostFounder {

  private static final String INVARIANT = "no second cluster";

  /** The time for which a sole founder waits at its first start, with the default options. */
  private static final long WAIT_NANOS = 300 * Scheduler.MILLIS;

  private final Script script;
  private final Host founder;
  private final List<Host> others;

  LostFounder(Script script) {
    this.script = script;
    this.founder = script.hosts.get(0);
    this.others = script.hosts.subList(1, script.hosts.size());
  }

  void play() {
    script.hosts.forEach(Host::start);
    script.write(founder, 1 + script.random.nextInt(5));
    others.forEach(this::add);
    script.write(founder, 1);
    script.await(
        "members that know each other", () -> script.hosts.stream().allMatch(this::knowsAll));
    founder.loseDisk();
    script.setStored(founder, new ListMachine.Stored());
    script.pass(script.random.nextLong(4 * script.swarm.leaseNanos));

    // Until a peer calls, the founder may acknowledge values, but not in its first moments.
    boolean isCutOff = script.random.nextBoolean();
    setCut(isCutOff);
    long started = founder.clock().nanos();
    founder.start();
    proposeFor(2 * WAIT_NANOS, () -> founder.clock().nanos() - started >= WAIT_NANOS);
    setCut(false);
    script.await("a founder that has halted", () -> Script.hasHalted(founder));
    proposeFor(script.swarm.longestNanos(), () -> false);

    // A service manager restarts the process, and no peer can call it.
    founder.kill();
    setCut(true);
    founder.start();
    proposeFor(2 * script.swarm.longestNanos(), () -> false);
    script.write(others.get(0), 1);
  }

  private void add(Host host) {
    MembershipChange change = new MembershipChange.Add(host.member());
    while (!script.hasFailed()
        && !LocalReplica.of(Script.node(founder), 0).membership().contains(host.id())) {
      CompletableFuture<?> done = Script.node(founder).control().changeEverywhere(change);
      script.await("a membership change", done::isDone);
      script.pass(script.swarm.retryNanos);
    }
  }

  private boolean knowsAll(Host host) {
    return LocalReplica.of(Script.node(host), 0).membership().members().size()
            == script.hosts.size()
        && host.process().network().isConnectedWithAll();
  }

  private void setCut(boolean isCut) {
    script.fabric.conditions().healAll();
    for (Host other : isCut ? others : List.<Host>of()) {
      script.fabric.conditions().cut(other.id(), founder.id());
      script.fabric.conditions().cut(founder.id(), other.id());
    }
  }

  /** Proposes values to the founder, and fails the run if it acknowledges one when it must not. */
  private void proposeFor(long nanos, BooleanSupplier mayAcknowledge) {
    int count = 4;
    for (int i = 0; i < count; i++) {
      script.fabric.figures().count("proposals to a founder without its disk");
      script.propose(
          founder,
          result -> {
            if (result.status() == Status.OK && !mayAcknowledge.getAsBoolean()) {
              script
                  .fabric
                  .judge()
                  .fail(INVARIANT, "the founder acknowledges a value with an empty directory");
            }
          });
      script.pass(nanos / count);
    }
  }
}

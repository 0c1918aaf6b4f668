package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Address;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Starts and stops instances as Kubernetes does. It knows only their readiness, SIGTERM and a grace
 * period, and calls no operation of the cluster.
 */
@NullMarked
final class Orchestrator {
  /** The name that stands for all running instances, ready or not. */
  static final Address NAME = new Address("instances", 7000);

  private static final long GRACE_NANOS = Duration.ofSeconds(30).toNanos();
  private static final int READY_LEASES = 60;

  private final Script script;
  private final ManagedScript cluster;
  private final boolean isEphemeral;

  /** Runs between two looks at the instances. */
  private final Runnable meanwhile;

  /** The instances that should run, the oldest first. One that is down has crashed. */
  private final List<Host> instances = new ArrayList<>();

  Orchestrator(Script script, ManagedScript cluster, boolean isEphemeral, Runnable meanwhile) {
    this.script = script;
    this.cluster = cluster;
    this.isEphemeral = isEphemeral;
    this.meanwhile = meanwhile;
    script.fabric.publish(
        NAME, () -> cluster.running().stream().map(host -> Address.of(host.member())).toList());
  }

  List<Host> instances() {
    return List.copyOf(instances);
  }

  List<Host> terminating() {
    return cluster.runningExcept(instances);
  }

  static boolean isReady(Host host) {
    return host.isOpen() && Script.node(host).health().isReady();
  }

  /** Starts or stops all instances of the difference at once. */
  void scale(int count) {
    note("scales to " + count);
    while (instances.size() < count) {
      add();
    }
    while (instances.size() > count) {
      Host host = cluster.anyOf(instances);
      instances.remove(host);
      terminate(host);
    }
    awaitTerminations();
    awaitReady();
  }

  /** Restarts each instance at its address, with its disk or with an empty one. */
  void restartAll(boolean wipes) {
    note(wipes ? "wipes all instances" : "restarts all instances");
    for (Host host : instances()) {
      instances.remove(host);
      terminate(host);
      awaitTerminations();
      if (wipes) {
        host.renewDisk();
      }
      instances.add(host);
      host.start();
      awaitReady();
    }
  }

  /**
   * Replaces each instance by one with a new address and an empty disk. As in a Deployment, the
   * next one starts while the former one still terminates.
   */
  void replaceAll(boolean surges) {
    note(surges ? "replaces all instances, with a surge" : "replaces all instances");
    for (Host old : instances()) {
      if (surges) {
        add();
        awaitReady();
      }
      instances.remove(old);
      terminate(old);
      if (!surges) {
        add();
        awaitReady();
      }
    }
    awaitTerminations();
  }

  private void add() {
    await("a free host", () -> !freeHosts().isEmpty());
    Host host = freeHosts().get(0);
    instances.add(host);
    startAnew(host);
  }

  private List<Host> freeHosts() {
    return script.hosts.stream().filter(host -> !host.isUp() && !instances.contains(host)).toList();
  }

  private void startAnew(Host host) {
    if (isEphemeral) {
      host.renewDisk();
      host.changeAddress();
    }
    host.start();
  }

  private void terminate(Host host) {
    SimProcess process = host.process();
    if (process == null) {
      return;
    }
    script.fabric.trace().event(host.id(), "gets SIGTERM");
    var scheduler = script.fabric.scheduler();
    var unused =
        process.closing().close().thenRun(() -> scheduler.after(0, () -> host.closed(process)));
    scheduler.after(
        GRACE_NANOS,
        () -> {
          if (process.isAlive()) {
            script
                .fabric
                .judge()
                .fail("a close ends within the grace period", "host %d", host.id());
          }
        });
  }

  private void awaitTerminations() {
    await("the end of the instances", () -> terminating().isEmpty());
  }

  /** Also restarts the instances that have crashed. */
  void awaitReady() {
    await(
        "ready instances",
        () -> {
          instances.stream().filter(host -> !host.isUp()).forEach(this::startAnew);
          return instances.stream().allMatch(Orchestrator::isReady);
        });
  }

  private void await(String goal, BooleanSupplier condition) {
    cluster.await(
        READY_LEASES,
        goal,
        () -> {
          meanwhile.run();
          return condition.getAsBoolean();
        });
  }

  private void note(String step) {
    script.fabric.trace().event(0, "%s", step);
  }
}

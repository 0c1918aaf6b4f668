package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.simulation.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster step by step, for scenarios that measure, or in which Paxos loses votes. The
 * {@code Oracle} assumes a single history of chosen values, so these scenarios have their own
 * checks.
 */
@NullMarked
public final class Script {

  /** The time limit of each step, in multiples of {@link Swarm#longestNanos}. */
  private static final int LIMIT_FACTOR = 60;

  public final Swarm swarm;
  public final Fabric fabric;
  public final List<Host> hosts;
  public final SplittableRandom random;

  private final Runnable step;
  private final Map<Host, ListMachine.Stored> stored = new HashMap<>();
  private long proposals;

  /**
   * Creates the script of a run.
   *
   * @param step runs the next event
   */
  public Script(
      Swarm swarm, Fabric fabric, List<Host> hosts, SplittableRandom random, Runnable step) {
    this.swarm = swarm;
    this.fabric = fabric;
    this.hosts = hosts;
    this.random = random;
    this.step = step;
  }

  /** Creates the machine for a new process of a host. */
  public StateMachine machine(Host host) {
    return new ListMachine(stored(host), host.disk());
  }

  public ListMachine.Stored stored(Host host) {
    return stored.computeIfAbsent(host, none -> new ListMachine.Stored());
  }

  public void setStored(Host host, ListMachine.Stored files) {
    stored.put(host, files);
  }

  public static Node node(Host host) {
    return host.process().api();
  }

  public static boolean hasHalted(Host host) {
    return LocalReplica.of(node(host), 0).report().phase() == GroupReport.Phase.HALTED;
  }

  public boolean hasFailed() {
    return fabric.judge().hasFailed();
  }

  /** Lets time pass. */
  public void pass(long nanos) {
    Scheduler scheduler = fabric.scheduler();
    long end = scheduler.now() + nanos;
    scheduler.at(end, () -> {});
    while (!hasFailed() && scheduler.next() <= end) {
      step.run();
    }
  }

  /** Lets time pass until a condition holds, and fails the run if that takes too long. */
  public void await(String goal, BooleanSupplier condition) {
    await(() -> condition.getAsBoolean() ? null : goal);
  }

  /**
   * Lets time pass until a goal is reached, and fails the run if that takes too long.
   *
   * @param goal describes what is missing; returns null when the goal is reached
   */
  public void await(Supplier<@Nullable String> goal) {
    long end = fabric.scheduler().now() + LIMIT_FACTOR * swarm.longestNanos();
    String missing;
    while (!hasFailed() && (missing = goal.get()) != null) {
      if (fabric.scheduler().now() > end) {
        fabric.judge().fail("liveness", "still missing: %s; %s", missing, healths());
      }
      pass(stepNanos());
    }
  }

  /** The time between two looks at a goal. */
  private long stepNanos() {
    if (swarm.isMixed()) {
      return swarm.leaseNanos / 12; // Most of its waits are short.
    }
    return swarm.seed.scenario().isManaged() ? swarm.leaseNanos / 4 : swarm.retryNanos / 2;
  }

  /** Repeats a call until it succeeds, and returns its result; empty if the run has failed. */
  public <T> Optional<T> call(String what, Supplier<CompletableFuture<T>> call) {
    List<CompletableFuture<T>> last = new ArrayList<>(List.of(call.get()));
    String[] failure = {"no result"};
    await(() -> {
      if (last.get(0).isCompletedExceptionally()) {
        failure[0] = last.get(0).handle((none, why) -> String.valueOf(why)).join();
        last.set(0, call.get());
      } else if (last.get(0).isDone()) {
        return null;
      }
      return what + ": " + failure[0];
    });
    return hasFailed() ? Optional.empty() : Optional.ofNullable(last.get(0).join());
  }

  /** Describes the health of the running nodes. */
  public List<String> healths() {
    return hosts.stream()
        .filter(Host::isUp)
        .map(host -> "node " + host.id() + ": " + node(host).health())
        .toList();
  }

  /** Waits until some nodes are ready, and use the newest format. */
  public void awaitReady(List<Host> some) {
    await(
        "nodes that are ready",
        () ->
            some.stream()
                .map(Script::node)
                .allMatch(
                    node -> node.health().problems().isEmpty() && node.formats().isFinalized()));
  }

  /** Proposes a new value, and does not wait. */
  public void propose(Host host, ProposeCallback callback) {
    propose(host, 0, Payload.MIN_BYTES, callback);
  }

  /** Proposes a new value of a given size in a group, and does not wait. */
  public void propose(Host host, int group, int bytes, ProposeCallback callback) {
    Bounds bounds = host.process().bounds();
    bounds.proposing(group, bytes);
    node(host)
        .propose(
            group,
            Payload.of(++proposals, bytes),
            result -> {
              bounds.proposalAnswered(group, bytes);
              callback.done(result);
            });
  }

  /** Proposes values, one after the other, until a number of them is acknowledged. */
  public void write(Host host, int count) {
    int[] acknowledged = new int[1];
    boolean[] waits = new boolean[1];
    await(
        count + " acknowledged values",
        () -> {
          if (!waits[0] && acknowledged[0] < count) {
            waits[0] = true;
            propose(
                host,
                result -> {
                  acknowledged[0] += result.status() == Status.OK ? 1 : 0;
                  waits[0] = false;
                });
          }
          return acknowledged[0] == count;
        });
  }

  /** Kills a process or cuts its power. Its machine sometimes loses its last execution. */
  public void crash(Host host) {
    if (random.nextBoolean()) {
      host.kill();
    } else {
      host.cutPower();
    }
    if (random.nextInt(4) == 0) {
      stored(host).loseLast();
    }
  }
}

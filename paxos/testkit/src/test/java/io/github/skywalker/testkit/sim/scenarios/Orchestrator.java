package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Address;
import io.github.skywalker.testkit.sim.checks.Build;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the instances of one deployment as Kubernetes does. It knows only their
 * readiness, SIGTERM and a grace period, and calls no operation of the cluster.
 */
@NullMarked
final class Orchestrator {

  /** The time from the begin of a close to the kill. */
  private static final long GRACE_NANOS = Duration.ofSeconds(30).toNanos();

  /** The longest time between SIGTERM and the close, with {@link Feature#LATE_CLOSES}. */
  private static final int MAX_DELAY_LEASES = 12;

  /** The longest time for which the name lists an address whose instance has ended. */
  private static final int MAX_STALE_LEASES = 8;

  /** The time after which the rollout of a faulty build counts as stuck. */
  private static final int PROGRESS_LEASES = 12;

  /** The application in the instances, and its checks. */
  interface Application {
    /** Called before a host starts with another build. */
    void install(Host host, Build build);

    /** Deletes the disk of a host that is down. */
    void wipe(Host host);

    /** Runs between two looks at the instances. */
    void meanwhile();

    /** Whether an operator restarts the next instance by hand, although a new one is unready. */
    default boolean needsManualRestart() {
      return false;
    }
  }

  private final Script script;
  private final ManagedScript steps;
  private final Address name;
  private final List<Host> listed;
  private final List<Host> hosts;
  private final Application application;
  private final boolean isEphemeral;

  /** The instances that should run, the oldest first. */
  private final List<Host> instances = new ArrayList<>();

  private final List<Host> terminating = new ArrayList<>();
  private final Map<Host, Build> builds = new HashMap<>();

  /** The time until which the name lists the address of each instance that has ended. */
  private final Map<Address, Long> listedUntil = new LinkedHashMap<>();

  private Build wanted;

  /**
   * Creates a deployment without instances.
   *
   * @param name the name that stands for all running instances, ready or not
   * @param listed the hosts under that name
   * @param hosts those of them that get instances, in the order of preference
   */
  Orchestrator(
      Script script,
      Address name,
      List<Host> listed,
      List<Host> hosts,
      Build first,
      Application application) {
    this.script = script;
    this.steps = new ManagedScript(script);
    this.name = name;
    this.listed = listed;
    this.hosts = new ArrayList<>(hosts);
    this.wanted = first;
    this.application = application;
    this.isEphemeral = script.swarm.has(Feature.EPHEMERAL_NODES);
    script.fabric.publish(name, this::addresses);
  }

  private List<Address> addresses() {
    listedUntil.values().removeIf(until -> until <= script.fabric.scheduler().now());
    return Stream.concat(
            listed.stream().filter(Host::isUp).map(host -> Address.of(host.member())),
            listedUntil.keySet().stream())
        .distinct()
        .toList();
  }

  List<Host> instances() {
    return List.copyOf(instances);
  }

  /** Returns the instances that have got SIGTERM, and still run. */
  List<Host> terminating() {
    return List.copyOf(terminating);
  }

  /** Returns the build of the newest rollout. */
  Build wanted() {
    return wanted;
  }

  /** Returns the build of the present or last instance on a host. */
  Build build(Host host) {
    return builds.getOrDefault(host, wanted);
  }

  static boolean isReady(Host host) {
    return host.isOpen() && Script.node(host).health().isReady();
  }

  /** Takes the running processes as the instances, and a build as that of all hosts. */
  void adopt(Build build) {
    wanted = build;
    instances.clear();
    hosts.stream().filter(Host::isUp).forEach(instances::add);
    for (Host host : listed) {
      builds.put(host, build);
      application.install(host, build);
    }
  }

  /** Gives the next instance the address of a host, if that is free. */
  void prefer(Host host) {
    hosts.remove(host);
    hosts.add(0, host);
  }

  /** Starts or stops all instances of the difference at once. */
  void scale(int count) {
    note("scales to " + count);
    while (instances.size() < count) {
      add();
    }
    while (instances.size() > count) {
      terminate(steps.anyOf(instances));
    }
    awaitTerminations();
    awaitReady();
  }

  /**
   * Replaces instances with other builds one by one, the unready ones first. It leaves the last
   * ones terminating, and stops if a faulty build does not become ready.
   *
   * @param most the largest number of instances that it replaces
   * @return whether the instances with the build are ready
   */
  boolean rollOut(Build build, int most) {
    note("rolls out " + build);
    wanted = build;
    for (int left = most; left > 0; left--) {
      Optional<Host> old =
          instances.stream()
              .filter(host -> build(host) != build)
              .min(Comparator.comparing(Orchestrator::isReady));
      if (old.isPresent() && !replace(old.get())) {
        note("is stuck");
        return false;
      }
    }
    return true;
  }

  /** Replaces an instance by one of the newest build, and returns whether that is ready. */
  boolean replace(Host old) {
    if (!isEphemeral) {
      return restart(old, false);
    }
    if (!script.swarm.has(Feature.SURGES)) {
      terminate(old);
      add();
      return awaitProgress();
    }
    add();
    if (!awaitProgress()) {
      return false;
    }
    script.fabric.figures().count(Feature.SURGES.figure());
    terminate(old);
    return true;
  }

  /** Restarts an instance at its address, with its disk or with an empty one. */
  boolean restart(Host host, boolean wipes) {
    terminate(host);
    awaitTerminations();
    if (wipes) {
      application.wipe(host);
    }
    start(host);
    return awaitProgress(() -> !wipes && host.isOpen() && isNextRestartedByHand());
  }

  private boolean isNextRestartedByHand() {
    return wanted.bug() == Build.Bug.NONE
        && instances.stream().anyMatch(each -> build(each) != wanted)
        && application.needsManualRestart();
  }

  /** Starts a further instance. An address is free if no deployment uses it. */
  void add() {
    Supplier<Optional<Host>> free =
        () ->
            hosts.stream()
                .filter(host -> script.fabric.at(host.id()) == null && !instances.contains(host))
                .filter(host -> !terminating.contains(host))
                .findFirst();
    await("a free address", () -> free.get().isPresent());
    Host host = free.get().orElseThrow();
    if (isEphemeral && !script.swarm.has(Feature.NEIGHBOURS)) {
      host.changeAddress();
    }
    start(host);
  }

  private void start(Host host) {
    builds.put(host, wanted);
    application.install(host, wanted);
    instances.add(host);
    host.start();
  }

  /** Sends SIGTERM to an instance. */
  void terminate(Host host) {
    long lease = script.swarm.leaseNanos;
    boolean isLate = script.swarm.has(Feature.LATE_CLOSES);
    script.fabric.figures().add(Feature.LATE_CLOSES.figure(), isLate ? 1 : 0);
    terminate(host, isLate ? script.random.nextLong(lease, MAX_DELAY_LEASES * lease) : 0);
  }

  /** Sends SIGTERM to an instance, which begins to close after a delay. */
  void terminate(Host host, long delayNanos) {
    script.fabric.trace().event(host.id(), "gets SIGTERM");
    instances.remove(host);
    terminating.add(host);
    script.fabric.scheduler().after(delayNanos, () -> close(host));
  }

  private void close(Host host) {
    var scheduler = script.fabric.scheduler();
    SimProcess process = host.process();
    if (process == null) {
      ended(host);
      return;
    }
    if (host.isPaused()) {
      scheduler.after(script.swarm.retryNanos, () -> close(host));
      return;
    }
    script.fabric.trace().event(host.id(), "begins to close");
    var _ =
        process
            .closing()
            .close()
            .thenRun(() ->
                scheduler.after(
                    0,
                    () -> {
                      host.closed(process);
                      ended(host);
                    }));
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

  private void ended(Host host) {
    terminating.remove(host);
    if (isEphemeral) {
      application.wipe(host);
    }
    if (script.swarm.has(Feature.NEIGHBOURS)) {
      long lease = script.swarm.leaseNanos;
      listedUntil.put(
          Address.of(host.member()),
          script.fabric.scheduler().now() + script.random.nextLong(MAX_STALE_LEASES * lease));
    }
  }

  void awaitTerminations() {
    await("the end of the instances", terminating::isEmpty);
  }

  void awaitReady() {
    await("ready instances", () -> instances.stream().allMatch(Orchestrator::isReady));
  }

  private boolean awaitProgress() {
    return awaitProgress(() -> false);
  }

  private boolean awaitProgress(BooleanSupplier continuesAnyway) {
    BooleanSupplier areReady =
        () ->
            instances.stream().allMatch(host -> build(host) != wanted || isReady(host))
                || continuesAnyway.getAsBoolean();
    long deadline =
        wanted.bug() == Build.Bug.NONE
            ? Long.MAX_VALUE
            : script.fabric.scheduler().now() + PROGRESS_LEASES * script.swarm.leaseNanos;
    await(
        "ready instances of " + wanted,
        () -> areReady.getAsBoolean() || script.fabric.scheduler().now() > deadline);
    // A second probe can differ, because it may notice a lease that has just ended.
    return wanted.bug() == Build.Bug.NONE || areReady.getAsBoolean();
  }

  private void await(String goal, BooleanSupplier condition) {
    await(() -> condition.getAsBoolean() ? null : goal + " at " + name);
  }

  /** Waits for a goal as {@link Script#await} does, and ends the script if the run fails. */
  void await(Supplier<@Nullable String> goal) {
    script.await(() -> {
      application.meanwhile();
      return goal.get();
    });
    steps.endIfFailed();
  }

  private void note(String step) {
    script.fabric.trace().event(0, "%s %s", name, step);
  }
}

package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.testkit.sim.checks.Evenness;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A managed cluster without random faults, and the steps that its scripts have in common. */
final class ManagedScript {

  /** The time after which a node that is down, or a replica that has failed, is replaced. */
  static final int REPLACE_LEASES = 3;

  /** The time for which a manual move pins its group. */
  static final int PIN_LEASES = 15;

  static final String TYPE = "counter";

  /** The only client that may use the groups whose names begin with "forbidden". */
  static final String ADMIN = "admin";

  /** The replica of a group on a host. */
  record Place(Host host, int group) {}

  /** The replicas whose machines throw at each execution. */
  final Set<Place> throwing = new HashSet<>();

  /** The replicas whose next machines have another id, so that they end at the first command. */
  final Set<Place> misconfigured = new HashSet<>();

  /** The replicas whose machines cannot be created. */
  final Set<Place> unopenable = new HashSet<>();

  /** The replicas whose type was told to delete the files of their machines. */
  final Set<Place> removed = new HashSet<>();

  /** How often the type was told so, also if the replica has been opened again since. */
  final Map<Place, Integer> removals = new HashMap<>();

  /** The zones of the next processes; one of three by default. */
  final Map<Host, String> zones = new HashMap<>();

  /** The join addresses of the next processes. */
  List<Host> join;

  /** The hosts that start without a type of groups. */
  List<Host> witnesses = List.of();

  /** The master priorities of the next processes; 0 by default. */
  final Map<Host, Integer> priorities = new HashMap<>();

  boolean mayFound = true;

  /** Changes the options of the next processes. */
  Consumer<ManagedOptions.Builder> moreOptions = options -> {};

  /** Runs after each execution on any replica. */
  Runnable onExecution = () -> {};

  /** Deletes the files of the machine of a replica. */
  Consumer<Place> onRemoved = place -> {};

  /** Adds the machine to the options of a replica. */
  BiConsumer<Place, GroupOptions.Builder> machines =
      (place, group) -> group.machine(new Counter(place));

  private final Script script;

  ManagedScript(Script script) {
    this.script = script;
    this.join = script.hosts.subList(0, 3);
  }

  /** Returns the options of a process, whose groups get some limits. */
  ManagedOptions options(Host host, UnaryOperator<GroupOptions.Builder> limits) {
    ManagedOptions.Builder options =
        ManagedOptions.builder()
            .address(ManagedHosts.address(host))
            .zone(zone(host))
            .maxClients(Integer.MAX_VALUE)
            .join(join.stream().map(ManagedHosts::address).toArray(String[]::new))
            .foundingDelay(Duration.ofNanos(script.swarm.leaseNanos / 2))
            .replaceAfter(Duration.ofNanos(REPLACE_LEASES * script.swarm.leaseNanos))
            .pinTime(Duration.ofNanos(PIN_LEASES * script.swarm.leaseNanos))
            .mayFound(mayFound);
    moreOptions.accept(options);
    if (witnesses.contains(host)) {
      return options.build();
    }
    ClientPolicy policy =
        (client, action, group) -> client.equals(ADMIN) || !group.startsWith("forbidden");
    return options
        .clientsMaySubscribe(true)
        .clientPolicy(policy.withMessages((sender, target) -> true))
        .groupType(
            TYPE,
            new GroupType() {
              @Override
              public void configure(GroupOptions.Builder group) {
                Place place = new Place(host, group.id());
                if (unopenable.contains(place)) {
                  throw new IllegalStateException("The machine cannot be created");
                }
                removed.remove(place); // A rebuilt replica has new files.
                machines.accept(place, limits.apply(group));
              }

              @Override
              public void removed(int group) {
                removed.add(new Place(host, group));
                removals.merge(new Place(host, group), 1, Integer::sum);
                onRemoved.accept(new Place(host, group));
              }
            })
        .build();
  }

  String zone(Host host) {
    return zones.getOrDefault(host, "zone-" + host.id() % 3);
  }

  /** Answers a query with the number of its executions. */
  private final class Counter implements QueryMachine {
    private final Place place;
    private final int id;
    private int count;

    Counter(Place place) {
      this.place = place;
      this.id = QueryMachine.super.machineId() + (misconfigured.contains(place) ? 1 : 0);
    }

    @Override
    public int machineId() {
      return id;
    }

    @Override
    public Object execute(Execution execution) {
      if (throwing.contains(place)) {
        throw new IllegalStateException("The machine fails on this host");
      }
      count++;
      onExecution.run();
      return null;
    }

    @Override
    public byte[] query(byte[] question) {
      return ByteBuffer.allocate(Integer.BYTES).putInt(count).array();
    }
  }

  /** Plays steps until one fails. */
  void play(List<Runnable> steps) {
    for (Runnable step : steps) {
      if (!script.hasFailed()) {
        try {
          step.run();
        } catch (Ended failed) {
          return;
        }
        script.fabric.figures().count("steps of managed scripts");
      }
    }
  }

  /** Ends the script, usually after the judge has noted a failure. */
  private static final class Ended extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Leaves out the rest of the script, if a condition holds. */
  void endIf(boolean condition) {
    if (condition) {
      throw new Ended();
    }
  }

  void endIfFailed() {
    endIf(script.hasFailed());
  }

  void require(boolean holds, String invariant, String format, Object... arguments) {
    if (!holds) {
      script.fabric.judge().fail(invariant, format, arguments);
    }
    endIfFailed();
  }

  /** Waits for a condition for at most a number of leases. */
  void await(int leases, String goal, BooleanSupplier condition) {
    long end = script.fabric.scheduler().now() + leases * script.swarm.leaseNanos;
    while (!condition.getAsBoolean()) {
      if (script.fabric.scheduler().now() > end) {
        require(false, "liveness", "still missing: %s; %s", goal, script.healths());
      }
      script.pass(script.swarm.leaseNanos / 8);
      endIfFailed();
    }
  }

  void await(String goal, BooleanSupplier condition) {
    await(40, goal, condition);
  }

  /** Waits for the end of a call, and returns whether it has succeeded. */
  boolean succeeds(String call, CompletableFuture<?> result) {
    await(100, "the result of " + call, result::isDone);
    return !result.isCompletedExceptionally();
  }

  /** Repeats a call until it succeeds. */
  <T> T call(String call, Supplier<CompletableFuture<T>> attempt) {
    for (int left = 10; ; left--) {
      CompletableFuture<T> result = attempt.get();
      if (succeeds(call, result)) {
        return result.join();
      }
      require(left > 0, "liveness", "%s fails: %s", call, result.handle((none, why) -> why).join());
      pass(1);
    }
  }

  void pass(int leases) {
    script.pass(leases * script.swarm.leaseNanos);
    endIfFailed();
  }

  static Catalog catalog(Host host) {
    return Script.node(host).control().catalog();
  }

  List<Host> running() {
    return script.hosts.stream().filter(Host::isUp).toList();
  }

  List<Host> runningExcept(List<Host> excluded) {
    return running().stream().filter(host -> !excluded.contains(host)).toList();
  }

  Host anyOf(List<Host> hosts) {
    return hosts.get(script.random.nextInt(hosts.size()));
  }

  /** Starts hosts, and waits until the cluster has settled. */
  void start(List<Host> hosts) {
    hosts.forEach(Host::start);
    settle();
  }

  /** Waits until all running nodes are ready, and know that all groups have their members. */
  void settle() {
    await("a settled cluster", () -> running().stream().allMatch(this::isSettled));
  }

  private boolean isSettled(Host host) {
    Layout layout = ManagedHosts.layout(host);
    return Script.node(host).health().problems().isEmpty()
        && layout.nodes().stream().filter(Layout.Host::isUp).count() == running().size()
        && layout.groups().stream()
            .allMatch(group ->
                group.replicas().size() == group.wantedReplicas()
                    && !group.lacksReplicas()
                    && group.move().isEmpty()
                    && group.master() != 0);
  }

  /** Creates a group with one value, and returns its id. */
  int create(String name, int replicas) {
    Host host = anyOf(running());
    int id = call("the creation of " + name, () -> create(host, name, replicas));
    write(host, id);
    return id;
  }

  static CompletableFuture<Integer> create(Host host, String name, int replicas) {
    return catalog(host).createGroup(name, TYPE, replicas);
  }

  void delete(String name) {
    Host host = anyOf(running());
    call("the deletion of " + name, () -> catalog(host).deleteGroup(name));
  }

  /** Proposes a value. The future fails unless it is acknowledged. */
  static CompletableFuture<Void> propose(Host host, int group) {
    return Script.node(host)
        .propose(group, new byte[1])
        .thenAccept(result -> {
          if (result.status() != Status.OK) {
            throw new NodeException(result.status(), result.detail());
          }
        });
  }

  void write(Host host, int group) {
    call("a proposal of host " + host.id(), () -> propose(host, group));
  }

  static CompletableFuture<Integer> count(Host host, int group) {
    return Script.node(host)
        .query(group, new byte[0], ReadConsistency.LINEARIZABLE)
        .thenApply(answer -> ByteBuffer.wrap(answer).getInt());
  }

  /** Returns the members of a group, as a host knows them. The catalog has the empty name. */
  List<Host> members(Host observer, String name) {
    List<Integer> ids =
        ManagedHosts.layout(observer).group(name).map(Evenness::members).orElse(List.of());
    return script.hosts.stream().filter(host -> ids.contains(host.nodeId())).toList();
  }

  /** Cuts all links between two sets of hosts. */
  void part(List<Host> some, List<Host> others) {
    for (Host one : some) {
      for (Host other : others) {
        script.fabric.conditions().cut(one.id(), other.id());
        script.fabric.conditions().cut(other.id(), one.id());
      }
    }
  }

  void heal() {
    script.fabric.conditions().healAll();
    settle();
  }
}

package io.github.skywalker.testkit.sim.scenarios;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RepairCause;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.testkit.sim.loads.TableMachine;
import io.github.skywalker.testkit.sim.loads.TableMachine.Bug;
import io.github.skywalker.testkit.sim.loads.TableMachine.Kind;
import io.github.skywalker.testkit.sim.scenarios.ManagedScript.Place;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/**
 * A managed group with a {@link TableMachine} on three nodes. Knows the rows that were
 * acknowledged, and checks that no repair deletes a copy of them too early. Rules H4, H5.
 */
@NullMarked
final class TableCluster {

  static final String NAME = "table";

  /** Returns the effect of a bug on a host, for the version of a command. */
  BiFunction<Host, Long, Bug> bugs = (host, version) -> Bug.NONE;

  /** Whether the disks may be too small for a second state. */
  boolean mayLackRoom;

  /** Whether machines are replaced for a skip. Their checkpoints and logs stay meanwhile. */
  boolean isSkipping;

  final Script script;
  final ManagedScript cluster;
  final List<Host> hosts;
  private final SortedMap<Integer, Long> rows = new TreeMap<>();

  /** The last instance with a command that the machine of each host has executed. */
  private final Map<Host, Long> executed = new HashMap<>();

  /** The hosts that have deleted their state, and have no other one yet. */
  private final Set<Host> empty = new HashSet<>();

  private int group;
  private long version;

  TableCluster(Script script, ManagedScript cluster, int keptInstances) {
    this.script = script;
    this.cluster = cluster;
    this.hosts = script.hosts.subList(0, 3);
    cluster.machines =
        (place, options) ->
            options
                .machine(new TableMachine(place.host().disk(), place.group(), replica(place)))
                .maxProposalBytes(100 << 10)
                .maxValueBytes(120 << 10)
                .balanceMaster(false)
                .checkpointInstances(1_000_000)
                .keptInstances(keptInstances);
    cluster.onRemoved = this::deleteFiles;
  }

  private TableMachine.Replica replica(Place place) {
    return new TableMachine.Replica() {
      @Override
      public Bug bugAt(long itsVersion) {
        return bugs.apply(place.host(), itsVersion);
      }

      @Override
      public void executed(long instance) {
        executed.put(place.host(), instance);
      }
    };
  }

  private void deleteFiles(Place place) {
    Host host = place.host();
    if (place.group() == group && !holds(host, executed.getOrDefault(host, 0L))) {
      checkDeletion(host);
    }
    try {
      TableMachine.deleteFiles(host.disk(), place.group());
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Whether a host has a complete checkpoint that may be loaded, with an instance. */
  private boolean holds(Host host, long instance) {
    return !exists(host, "damaged")
        && host.storage().checkpoints(group).stream().anyMatch(each -> each >= instance);
  }

  private void checkDeletion(Host host) {
    if (isSkipping || !empty.add(host)) {
      return;
    }
    script.fabric.figures().count("states deleted first");
    empty.removeIf(other -> other != host && holds(other, 0));
    if (!mayLackRoom || empty.size() > 1 || !hosts.stream().allMatch(Host::isUp)) {
      script
          .fabric
          .judge()
          .fail(
              "no repair lowers the number of copies",
              "host %d deletes its state; %d hosts have none, and %d run",
              host.id(),
              empty.size(),
              cluster.running().size());
    }
  }

  /** Notes that a host has lost the state after its checkpoint. Its log still has the values. */
  void noteCrash(Host host) {
    executed.remove(host);
  }

  /** Returns a file in the directory of the group. */
  Path file(String name) {
    return Path.of("/data")
        .toAbsolutePath()
        .resolve(GroupCheckpoints.relativeDirectory(group))
        .resolve(name);
  }

  boolean exists(Host host, String name) {
    try {
      return host.disk().exists(file(name));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  int group() {
    return group;
  }

  /** Returns the version of the next command. */
  long nextVersion() {
    return version + 1;
  }

  /** Starts the cluster, and creates the group. */
  void start() {
    cluster.start(hosts);
    script.awaitReady(hosts);
    group = cluster.call("the creation", () -> ManagedScript.create(hosts.get(0), NAME, 3));
    cluster.settle();
  }

  /** Proposes a command once, and does not wait. */
  CompletableFuture<ProposeResult> propose(Host host, Kind kind, int key, int bytes) {
    return Script.node(host).propose(group, TableMachine.command(kind, key, ++version, bytes));
  }

  /** Repeats a command until it is executed, and returns its result. */
  ProposeResult run(Host host, Kind kind, int key, int bytes) {
    for (int attempt = 0; ; attempt++) {
      ProposeResult result = tryOnce(host, kind, key, bytes);
      if (result.status() == Status.OK && result.isOutputKnown()) {
        return result;
      }
      cluster.require(attempt < 8, "liveness", "%s; %s", result, script.healths());
      cluster.pass(1);
    }
  }

  /** Proposes a command once, and waits for its result. */
  ProposeResult tryOnce(Host host, Kind kind, int key, int bytes) {
    CompletableFuture<ProposeResult> future = propose(host, kind, key, bytes);
    while (!future.isDone()) {
      script.pass(script.swarm.retryNanos / 10);
      cluster.endIfFailed();
    }
    ProposeResult result = future.join();
    if (result.status() == Status.OK && result.isOutputKnown() && !isRefusal(result)) {
      var _ = kind == Kind.DELETE ? rows.remove(key) : rows.put(key, version);
    }
    return result;
  }

  static boolean isRefusal(ProposeResult result) {
    return result.output() instanceof byte[] output && output.length > 0;
  }

  GroupReport report(Host host) {
    return LocalReplica.of(Script.node(host), group).report();
  }

  /** Returns the state of the replica of a running host. */
  GroupReport.State state(Host host) {
    return Script.node(host).groups().contains(group)
        ? report(host).state()
        : GroupReport.State.OPENING;
  }

  /** Returns the repairs that the present process of a host has begun. */
  long repairs(Host host, RepairCause cause) {
    return Script.node(host).statistics().repairs().begun().getOrDefault(cause, 0L);
  }

  void checkpoint(Host host) {
    cluster.call("a checkpoint", () -> Script.node(host).control().local().checkpoint(group));
  }

  /** Waits until all running replicas serve, and have exactly the acknowledged rows. */
  void awaitEqualStates() {
    for (Host host : cluster.running()) {
      cluster.await(
          "the acknowledged rows on host " + host.id(),
          () -> state(host) == GroupReport.State.SERVING && rows.toString().equals(read(host)));
    }
    empty.clear();
  }

  private String read(Host host) {
    CompletableFuture<byte[]> answer =
        Script.node(host).query(group, new byte[0], ReadConsistency.LOCAL);
    return cluster.succeeds("a query", answer) ? new String(answer.join(), UTF_8) : "";
  }
}

package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Sets;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three managed nodes, places for further ones, a client, and a group of counters with faults at
 * chosen places.
 */
final class FaultyCounters implements AutoCloseable {
  static final int DIGEST_INSTANCES = 10;

  /** A command at which all machines throw. */
  static final byte[] FATAL = "fatal".getBytes(UTF_8);

  static final byte[] COUNT = {1};

  private static final int PLACES = 7;

  /** The places whose machines throw at the command "bad". */
  final Set<Integer> throwing = new HashSet<>();

  /** The places whose machines throw when they load a checkpoint. */
  final Set<Integer> unloading = new HashSet<>();

  /** The places whose machines count each command twice. */
  final Set<Integer> doubling = new HashSet<>();

  /** The places whose machines count each command three times. */
  final Set<Integer> tripling = new HashSet<>();

  /** The places whose machines add one when they load a checkpoint. */
  final Set<Integer> misloading = new HashSet<>();

  /** The number of digests that all machines have computed. */
  int computedDigests;

  /** The places whose machines fail to write a checkpoint. */
  final Set<Integer> uncapturing = new HashSet<>();

  /** Whether the machines compute digests. A node that lags or is busy leaves them out. */
  boolean hasDigests = true;

  /** Whether the machines note each count in the history, with the key {@link #COUNT}. */
  boolean hasHistory;

  /** Changes the options of the group at the next start of a node. */
  Consumer<GroupOptions.Builder> groupOptions = _ -> {};

  final ManagedCluster cluster;
  final VirtualClient client;
  final int group;
  private final int keptInstances;
  private final int digestInstances;
  private final Counter[] machines = new Counter[PLACES];
  private final boolean isEphemeral;
  private final boolean hasCheckpoints;
  private final boolean skips;

  private final class Counter implements QueryMachine, StreamCheckpoint {
    private final int place;
    private long count;
    private HistorySource.@Nullable Notes notes;

    Counter(int place) {
      this.place = place;
    }

    @Override
    public byte[] execute(Execution command) {
      count += tripling.contains(place) ? 3 : doubling.contains(place) ? 2 : 1;
      byte[] value = command.copyValue();
      if (Arrays.equals(value, FATAL)
          || (throwing.contains(place) && ManagedCluster.text(value).equals("bad"))) {
        throw new IllegalStateException("a bug");
      }
      if (notes != null) {
        byte[] note = query(value);
        notes.append(COUNT, note, note.length);
      }
      return null;
    }

    @Override
    public Optional<HistorySource> historySource() {
      return hasHistory ? Optional.of(next -> notes = next) : Optional.empty();
    }

    @Override
    public byte[] query(byte[] question) {
      return Long.toString(count).getBytes(UTF_8);
    }

    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] held = query(new byte[0]);
      StateDigest digest =
          () -> {
            computedDigests++;
            return held;
          };
      return hasDigests ? Optional.of(digest) : Optional.empty();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return hasCheckpoints ? Optional.of(this) : Optional.empty();
    }

    @Override
    public StreamWriter captureStream() {
      long held = count;
      return out -> {
        if (uncapturing.contains(place)) {
          throw new IOException("a bug in the checkpoint");
        }
        out.writeLong(held);
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // The tests decide when a load fails.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      if (unloading.contains(place)) {
        throw new IllegalStateException("an unknown layout");
      }
      count = in.readLong() + (misloading.contains(place) ? 1 : 0);
    }
  }

  FaultyCounters(Path directory) throws IOException {
    this(directory, 5);
  }

  FaultyCounters(Path directory, int keptInstances) throws IOException {
    this(directory, keptInstances, false, true);
  }

  /** Starts ephemeral nodes. Place 0 has a world whose messages a test can lose. */
  static FaultyCounters ephemeral(Path directory) throws IOException {
    return new FaultyCounters(directory, 5, true, true);
  }

  static FaultyCounters ephemeralWithWholeLogs(Path directory) throws IOException {
    return new FaultyCounters(directory, 1000, true, true);
  }

  static FaultyCounters withoutCheckpoints(Path directory) throws IOException {
    return new FaultyCounters(directory, 5, false, false);
  }

  /** The replicas compare their states only on request, as in a young group with the defaults. */
  static FaultyCounters withoutRounds(Path directory) throws IOException {
    return new FaultyCounters(directory, 1000, false, true, Integer.MAX_VALUE, false);
  }

  /** Unlike the others, this group skips a command that throws everywhere. */
  static FaultyCounters skipping(Path directory) throws IOException {
    return new FaultyCounters(directory, 5, false, true, DIGEST_INSTANCES, true);
  }

  private FaultyCounters(
      Path directory, int keptInstances, boolean isEphemeral, boolean hasCheckpoints)
      throws IOException {
    this(directory, keptInstances, isEphemeral, hasCheckpoints, DIGEST_INSTANCES, false);
  }

  private FaultyCounters(
      Path directory,
      int keptInstances,
      boolean isEphemeral,
      boolean hasCheckpoints,
      int digestInstances,
      boolean skips)
      throws IOException {
    this.skips = skips;
    this.digestInstances = digestInstances;
    this.keptInstances = keptInstances;
    this.isEphemeral = isEphemeral;
    this.hasCheckpoints = hasCheckpoints;
    cluster = new ManagedCluster(directory, PLACES);
    if (isEphemeral) {
      cluster.worlds.put(0, new HookedWorld());
    }
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    for (int place = 0; place < 3; place++) {
      cluster.node(place).ready().join();
    }
    group = cluster.catalog(0).createGroup("g", "counter", 3).join();
    // A node that stops before it has opened a new group can be ready without it.
    Wait.seconds(30)
        .until(
            () -> cluster.runningNodes().stream().allMatch(node -> node.groups().contains(group)));
    client = VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2));
  }

  void start(int place) throws IOException {
    cluster.managedOptions =
        managed ->
            managed
                .ephemeral(isEphemeral)
                .join(joinAddresses(place))
                .replaceAfter(Duration.ofSeconds(20))
                .groupType(
                    "counter",
                    options -> {
                      machines[place] = new Counter(place);
                      options
                          .machine(machines[place])
                          .skipFailedCommands(skips)
                          .digestInstances(digestInstances)
                          .checkpointInstances(40)
                          .keptCheckpoints(1)
                          .keptInstances(keptInstances);
                      groupOptions.accept(options);
                    });
    cluster.start(place);
  }

  void startWitness(int place) throws IOException {
    cluster.witnesses = Sets.union(cluster.witnesses, Set.of(place)).immutableCopy();
    cluster.managedOptions = managed -> managed.join(joinAddresses(0));
    cluster.start(place);
  }

  /** A later ephemeral node must find the cluster when its founders have gone. */
  private String[] joinAddresses(int place) {
    return IntStream.range(0, isEphemeral ? Math.max(3, place) : 3)
        .mapToObj(cluster::address)
        .toArray(String[]::new);
  }

  void restart(int place) throws IOException {
    cluster.stop(place);
    start(place);
  }

  /** Restarts a node with a world whose messages a test can lose. */
  HookedWorld hook(int place) throws IOException {
    HookedWorld world = new HookedWorld();
    cluster.stop(place);
    cluster.worlds.put(place, world);
    start(place);
    cluster.node(place).ready().join();
    return world;
  }

  void moveMasterTo(int place) {
    Wait.seconds(30).until(() -> report(place).master().isPresent());
    ClusterControl control = cluster.node(place).control();
    assertEquals(Status.OK, control.moveMaster(group, cluster.id(place)).join().status());
  }

  void write(String command, int times) {
    for (int i = 0; i < times; i++) {
      assertEquals(Status.OK, client.group("g").propose(command.getBytes(UTF_8)).join().status());
    }
  }

  /** Reads through the node at a place, which may ask another replica. */
  long read(int place) {
    return Long.parseLong(
        ManagedCluster.text(
            cluster.node(place).query(group, new byte[0], ReadConsistency.LINEARIZABLE).join()));
  }

  long count(int place) {
    return machines[place].count;
  }

  GroupReport report(int place) {
    return LocalReplica.of(cluster.node(place), group).report();
  }

  void await(int place, GroupReport.State state) {
    Wait.seconds(90).until(() -> cluster.node(place).groups().contains(group));
    Wait.seconds(90).until(() -> report(place), report -> report.state() == state);
  }

  /** Waits until the first three nodes have the report of a new node, which may stay unready. */
  void awaitReportOf(int place) {
    Wait.seconds(30).until(() -> cluster.catalog(0).layout().nodes().size() > place);
    for (int old = 0; old < 3; old++) {
      PaxosNode node = TestBed.current().inside(cluster.node(old));
      Wait.seconds(30).until(() -> node.peers.facts.find(cluster.id(place), Catalog.GROUP).votes());
    }
  }

  void awaitCounts(long first, long second, long third) {
    Wait.seconds(90)
        .until(
            () -> IntStream.range(0, 3).mapToObj(place -> machines[place].count).toList(),
            List.of(first, second, third)::equals);
  }

  /** Lets one place count some commands twice, and waits for the dispute. */
  void beginDispute(int wrong, int commands) {
    long before = read(wrong);
    Wait.seconds(30).until(() -> machines[wrong].count == before);
    doubling.add(wrong);
    // Without a third state, the first comparison stops the group.
    hasDigests = runningFullMembers(wrong) > 2;
    write("x", commands - 1);
    Wait.seconds(30).until(() -> machines[wrong].count == before + 2L * (commands - 1));
    hasDigests = true;
    write("x", 1);
    Wait.seconds(30).until(() -> machines[wrong].count == before + 2L * commands);
    doubling.clear();
    Wait.seconds(30).until(() -> report(wrong).dispute().isPresent());
  }

  private long runningFullMembers(int place) {
    Membership members = report(place).membership();
    return cluster.runningNodes().stream()
        .map(node -> node.self().nodeId())
        .filter(id -> members.contains(id) && !cluster.witnesses.contains(cluster.placeOf(id)))
        .count();
  }

  ControlResult resolve(int at, int right) {
    return cluster.node(at).control().resolveDispute(group, cluster.id(right)).join();
  }

  long repairs(int place) {
    return cluster.node(place).statistics().repairs().begun().values().stream()
        .mapToLong(each -> each)
        .sum();
  }

  @Override
  public void close() {
    client.close();
    cluster.close();
  }
}

package io.github.skywalker.paxos;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Writes the data directories of a cluster of three nodes, and a description of the values in each
 * group, as input of {@link ReleasedDataTest}. It uses only the public API, so {@code
 * .ci/released-data} can run this file with the library of any released version.
 *
 * <p>Each group covers one part of the formats:
 *
 * <ul>
 *   <li>{@link #LOG} keeps its whole log. The log fills several segments, so most of its positions
 *       are only in the index. Node 2 was away for a part of the log, and has learned that part.
 *   <li>{@link #CLEANED} has checkpoints, and the log before them is deleted.
 *   <li>{@link #CHANGED} has removed node 3 from its membership.
 *   <li>{@link #REMOVED} has also removed node 3 from its membership, and was then removed from
 *       node 3.
 *   <li>{@link #RELEARNED} had a damaged record on node 3. The log shows that its value was chosen.
 *   <li>{@link #DAMAGED} had a damaged record on node 3. It may contain a vote that counts.
 * </ul>
 */
final class ReleasedDataWriter {

  static final int LOG = 0;
  static final int CLEANED = 1;
  static final int CHANGED = 2;
  static final int REMOVED = 3;
  static final int RELEARNED = 4;
  static final int DAMAGED = 5;
  static final int GROUPS = 6;

  static final String CLUSTER = "released";
  static final Duration LEASE = Duration.ofSeconds(1);

  /** The file with the result of {@link #facts}, next to the data directories. */
  static final String FACTS = "facts.properties";

  private static final int FIRST_PORT = 27_201;
  private static final int NODES = 3;

  /** The number of large values, which fill five segments of 1 MiB. */
  private static final int LARGE_VALUES = 150;

  private static final String LARGE = " and so on".repeat(3500);

  private final Path directory;
  private final Map<Integer, Member> members = new TreeMap<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Map<Integer, Integer> starts = new TreeMap<>();
  private final Map<List<Integer>, History> histories = new HashMap<>();

  /** The number of proposals of each node in the group {@link #CLEANED}, by boot count. */
  private final Map<Integer, NavigableMap<Integer, Integer>> proposals = new TreeMap<>();

  private ReleasedDataWriter(Path directory) {
    this.directory = directory;
    for (int id = 1; id <= NODES; id++) {
      members.put(id, new Member(id, "127.0.0.1", FIRST_PORT + id));
    }
  }

  /** The values of one group on one node, in the order of their execution. */
  static final class History implements StateMachine {
    final List<String> values = new CopyOnWriteArrayList<>();
    private final boolean hasCheckpoints;

    History(boolean hasCheckpoints) {
      this.hasCheckpoints = hasCheckpoints;
    }

    @Override
    public Object execute(Execution execution) {
      values.add(new String(execution.copyValue(), StandardCharsets.UTF_8));
      return values.size();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return hasCheckpoints ? Optional.of(new HistoryCheckpoint(values)) : Optional.empty();
    }
  }

  private record HistoryCheckpoint(List<String> values) implements Checkpoint {
    private static final String FILE = "values/all.txt";

    @Override
    public Snapshot capture() {
      List<String> now = List.copyOf(values);
      return new Snapshot() {
        @Override
        public void writeTo(Path to) throws IOException {
          Files.createDirectories(to.resolve(FILE).getParent());
          Files.write(to.resolve(FILE), now);
        }

        @Override
        public void close() {}
      };
    }

    @SuppressWarnings("MissingOverride") // Earlier releases lack the method.
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restore(long instance, Path from) throws IOException {
      values.clear();
      values.addAll(Files.readAllLines(from.resolve(FILE)));
    }
  }

  /** Fills the empty directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    ReleasedDataWriter writer = new ReleasedDataWriter(Path.of(arguments[0]));
    try {
      writer.run();
    } finally {
      writer.nodes.values().forEach(Node::close);
    }
  }

  private void run() throws Exception {
    for (int id = 1; id <= NODES; id++) {
      start(id);
    }
    for (int group = 0; group < GROUPS; group++) {
      write(group, 5, "", 1, 2, 3);
    }
    write(LOG, LARGE_VALUES, LARGE, 1, 2, 3);
    stop(2);
    for (int group = 0; group < GROUPS; group++) {
      write(group, 20, ", which node 2 has learned later", 1, 3);
    }
    start(2);
    write(CLEANED, 100, "", 1, 2, 3);
    removeNode3();
    damageNode3();
    for (int group = 0; group < GROUPS; group++) {
      write(group, 5, " at the end", 1, 2);
    }
    Properties facts = facts();
    for (int id = 1; id <= NODES; id++) {
      stop(id);
    }
    try (OutputStream to = Files.newOutputStream(directory.resolve(FACTS))) {
      facts.store(to, null);
    }
  }

  /** The options of a group, for this program and for the test. */
  static GroupOptions options(int group, Membership founding, History machine) {
    return GroupOptions.builder(group)
        .membership(founding)
        .machine(machine)
        .maxValueBytes(64 << 10)
        .maxProposalBytes(64 << 10)
        .checkpointInstances(30)
        .keptInstances(10)
        .build();
  }

  private void start(int id) throws IOException {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .clusterName(CLUSTER)
            .self(members.get(id))
            .dataDirectory(directory.resolve("node-" + id))
            .lease(LEASE)
            .segmentBytes(1 << 20)
            .diskReserveBytes(0);
    Membership founding = Membership.founding(members.values());
    for (int group = 0; group < GROUPS; group++) {
      if (id != 3 || group != REMOVED || !starts.containsKey(id)) {
        History history = new History(group == CLEANED);
        histories.put(List.of(id, group), history);
        options.group(options(group, founding, history));
      }
    }
    nodes.put(id, PaxosNode.start(options.build()));
    starts.merge(id, 1, Integer::sum);
  }

  private void stop(int id) {
    nodes.remove(id).close();
  }

  /**
   * Proposes values at the given nodes in turn, one after the other, and waits until all nodes have
   * executed them.
   */
  private void write(int group, int count, String text, int... proposers) throws Exception {
    for (int i = 0; i < count; i++) {
      int proposer = proposers[i % proposers.length];
      write(group, "value " + i + " of node " + proposer + text, proposer);
    }
    catchUp(group);
  }

  private void write(int group, String value, int proposer) throws Exception {
    ProposeResult result =
        nodes
            .get(proposer)
            .propose(group, value.getBytes(StandardCharsets.UTF_8))
            .get(30, TimeUnit.SECONDS);
    require(result.status() == Status.OK, result.toString());
    if (group == CLEANED) {
      proposals
          .computeIfAbsent(proposer, _ -> new TreeMap<>())
          .merge(starts.get(proposer), 1, Integer::sum);
    }
  }

  private void catchUp(int group) throws Exception {
    for (Node node : nodes.values()) {
      if (node.groups().contains(group)) {
        LocalReplica.of(node, group)
            .readBarrier(ReadConsistency.LINEARIZABLE)
            .get(30, TimeUnit.SECONDS);
      }
    }
  }

  private void removeNode3() throws Exception {
    for (int group : List.of(CHANGED, REMOVED)) {
      long version = LocalReplica.of(nodes.get(1), group).membership().version();
      ControlResult changed =
          nodes
              .get(1)
              .control()
              .changeMembership(group, version, List.of(new MembershipChange.Remove(3)))
              .get(30, TimeUnit.SECONDS);
      require(changed.status() == Status.OK, changed.toString());
      write(group, 5, " after the change", 1, 2);
    }
    boolean removed = false;
    while (!removed) {
      try {
        nodes.get(3).control().local().removeGroup(REMOVED).get(30, TimeUnit.SECONDS);
        removed = true;
      } catch (ExecutionException refused) {
        if (((NodeException) refused.getCause()).status() != Status.NOT_CAUGHT_UP) {
          throw refused;
        }
        write(REMOVED, 1, " which lets node 3 go", 1);
      }
    }
  }

  /**
   * Flips a bit in two values in the log of node 3. After the first value, the log contains enough
   * others to show that it was chosen. After the second value, there is only one. Node 3 must not
   * be master of the second group: a master hands over when it closes, and the records of that
   * would also show that the value was chosen.
   */
  private void damageNode3() throws Exception {
    if (LocalReplica.of(nodes.get(3), DAMAGED).isMaster()) {
      nodes.get(3).control().local().retireMaster(DAMAGED).get(30, TimeUnit.SECONDS);
    }
    await(() ->
        LocalReplica.of(nodes.get(1), DAMAGED).isMaster()
            || LocalReplica.of(nodes.get(2), DAMAGED).isMaster());
    Map<Integer, Integer> valuesBehind = Map.of(RELEARNED, 10, DAMAGED, 1);
    for (int group : List.of(RELEARNED, DAMAGED)) {
      String value = "the value of group " + group + " that is damaged on node 3";
      write(group, value, 1);
      catchUp(group);
      write(group, valuesBehind.get(group), " behind the damage", 1);
    }
    stop(3);
    for (int group : List.of(RELEARNED, DAMAGED)) {
      flipBit("the value of group " + group + " that is damaged on node 3");
    }
    start(3);
    await(() ->
        LocalReplica.of(nodes.get(3), DAMAGED).report().phase() == GroupReport.Phase.LEARNING);
    await(() ->
        LocalReplica.of(nodes.get(3), RELEARNED).report().phase() != GroupReport.Phase.LEARNING);
    require(
        LocalReplica.of(nodes.get(3), DAMAGED).report().haltReason().isPresent(),
        "group 5 is to learn for good");
    require(
        LocalReplica.of(nodes.get(3), RELEARNED).report().haltReason().isEmpty(),
        "group 4 is to vote again");
  }

  private void flipBit(String value) throws IOException {
    List<Path> segments;
    try (Stream<Path> files = Files.list(directory.resolve("node-3/log"))) {
      segments = files.filter(file -> file.toString().endsWith(".segment")).toList();
    }
    for (Path segment : segments) {
      byte[] bytes = Files.readAllBytes(segment);
      // Each byte becomes one char.
      int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value);
      if (at >= 0) {
        bytes[at] ^= 1;
        Files.write(segment, bytes);
        return;
      }
    }
    throw new IllegalStateException("No segment of node 3 holds: " + value);
  }

  /** The properties that the test compares with the opened directories. */
  private Properties facts() throws Exception {
    Properties facts = new Properties();
    starts.forEach((id, count) -> facts.setProperty("starts." + id, count.toString()));
    members.forEach((id, member) -> facts.setProperty("member." + id, member.toString()));
    for (Map.Entry<Integer, Node> node : nodes.entrySet()) {
      long instance =
          node.getValue().control().local().checkpoint(CLEANED).get(30, TimeUnit.SECONDS);
      facts.setProperty("checkpoint." + node.getKey(), Long.toString(instance));
    }
    proposals.forEach((id, each) -> facts.setProperty("origin." + id, each.lastEntry().toString()));
    for (int group = 0; group < GROUPS; group++) {
      facts.setProperty(
          "membership." + group, text(LocalReplica.of(nodes.get(1), group).membership()));
      List<String> values = histories.get(List.of(1, group)).values;
      Files.write(directory.resolve("values-" + group + ".txt"), values);
      for (int id = 2; id <= NODES; id++) {
        boolean hosted = nodes.get(id).groups().contains(group);
        require(!hosted || histories.get(List.of(id, group)).values.equals(values), "all equal");
      }
    }
    return facts;
  }

  /** The version of a membership and the ids of its members. */
  static String text(Membership membership) {
    return membership.version() + ": " + membership.members().stream().map(Member::nodeId).toList();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalStateException(message);
    }
  }

  private static void await(BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (!condition.getAsBoolean()) {
      require(System.nanoTime() - end < 0, "The condition has not come about within a minute");
      LockSupport.parkNanos(1_000_000);
    }
  }
}

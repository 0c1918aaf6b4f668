package io.github.skywalker.examples.torture.service.managed;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.NodeRequest;
import io.github.skywalker.examples.torture.service.LibraryService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * The processes of {@code torture node} as a managed cluster in three zones.
 *
 * <p>Each group has three replicas, and a node is replaced when it has been down for four leases.
 * Three of four requests use the {@code Client} of a process, and the others use its node. The
 * catalog keeps five members unless nodes are drained, so a node that is down stays in it if all
 * running nodes are members.
 */
public final class ManagedService extends LibraryService {
  /** The number of zones. The first node of each zone has a join address. */
  public static final int ZONES = 3;

  private final RunSettings settings;
  private final Addresses addresses;
  private final Operator operator;

  public ManagedService(RunSettings settings, Addresses addresses) {
    super(settings, addresses);
    this.settings = settings;
    this.addresses = addresses;
    this.operator = new Operator(settings, addresses);
  }

  public Operator operator() {
    return operator;
  }

  /** Returns the zone of a node, from 0. */
  public static int zoneOf(int node) {
    return (node - 1) % ZONES;
  }

  /** Returns the nodes at the join addresses. */
  public static List<Integer> joinNodes() {
    return IntStream.rangeClosed(1, ZONES).boxed().toList();
  }

  @Override
  protected List<String> joinOptions(int node, List<Integer> contacts) {
    return List.of("--seeds=" + addresses.members(joinNodes()), "--zone=zone-" + zoneOf(node));
  }

  @Override
  protected NodeRequest request(int group, Command command) {
    int target = command.key().hashCode() % 2 == 0 ? NodeRequest.SHARDS : group;
    return Operator.withAnyRoute(super.request(target, command), ThreadLocalRandom.current());
  }

  /** Gives the groups of the history their numbers. The others keep their ids, which are higher. */
  @Override
  public List<GroupStatus> status(int node, int answerMillis) throws IOException {
    return operator.status(node, answerMillis).groups().stream()
        .map(group -> status(operator.numberOf(group.group()), group))
        .toList();
  }

  /** Also describes a flaw of the placement. */
  @Override
  public String difference(SortedSet<Integer> nodes) throws IOException {
    String flaw = operator.flawOfPlacement();
    return flaw.isEmpty() ? super.difference(nodes) : flaw;
  }

  @Override
  public Background background(Cluster cluster, Results results) {
    Sequences sequences = new Sequences(settings, operator, results);
    TemporaryGroups temporary = new TemporaryGroups(settings, operator, results);
    Splits splits = new Splits(operator, results);
    return new Background() {
      @Override
      public void prepare() throws IOException, InterruptedException {
        operator.createGroupsOfHistory();
      }

      @Override
      public List<Activity> activities() {
        List<Activity> all = new ArrayList<>(sequences.senders());
        all.add(temporary::replaceOne);
        all.add(splits::doubleOnce);
        return all;
      }

      @Override
      public void check() throws IOException, InterruptedException {
        sequences.check();
        temporary.check();
        splits.check();
        results.note(operator.summary());
      }
    };
  }
}

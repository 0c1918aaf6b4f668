package io.github.skywalker.coordination;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.ReleasedNodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes the input of {@link ReleasedCoordinationTest}: three nodes that stop while processes hold
 * locks, lead elections and have keys. {@code .ci/released-data} runs it with a released version.
 */
final class ReleasedCoordinationWriter {

  static final String GROUP = "jobs";
  static final Duration LEASE = Duration.ofSeconds(30);
  static final Duration EXPIRY = Duration.ofHours(1);

  /** The file with the result of {@link #describe}. */
  static final String CONTENT = "content.txt";

  /** The file with the time at which the nodes have stopped. */
  static final String TIME = "time.txt";

  private static final List<String> ADDRESSES =
      List.of("127.0.0.1:27261", "127.0.0.1:27262", "127.0.0.1:27263");

  private ReleasedCoordinationWriter() {}

  /** Fills the empty directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    List<Node> nodes = new ArrayList<>();
    try {
      for (int place = 0; place < ADDRESSES.size(); place++) {
        Path data = directory.resolve("node-" + place + "-0"); // As in a ManagedCluster.
        nodes.add(
            PaxosNode.start(
                ReleasedNodes.options(
                    ADDRESSES, place, data, Coordination.TYPE, Coordination.groupType())));
      }
      for (Node node : nodes) {
        node.ready().get(1, TimeUnit.MINUTES);
      }
      Files.write(directory.resolve(CONTENT), fill(nodes));
    } finally {
      nodes.forEach(Node::close);
    }
    Files.writeString(directory.resolve(TIME), Instant.now().toString());
  }

  /**
   * The processes use the node that closes last. They then have no majority to release their locks.
   */
  private static List<String> fill(List<Node> nodes) throws Exception {
    GroupHandle group = nodes.get(nodes.size() - 1).group(GROUP);
    int id = group.create(Coordination.TYPE, nodes.size()).join();
    CoordinationOptions options = CoordinationOptions.DEFAULT.withLease(LEASE);
    Coordination first = Coordination.open(group, "first", options);
    Coordination second = Coordination.open(group, "second", options);

    write("checkpoint", group, first, second);
    for (Node node : nodes) {
      ReleasedNodes.await(() -> node.groups().contains(id));
      LocalReplica.of(node, id).readBarrier(ReadConsistency.LINEARIZABLE).join();
      node.control().local().checkpoint(id).join();
    }
    write("log", group, second, first);
    return describe(Coordination.holders(group).join(), first.map().list("").join());
  }

  private static void write(
      String name, GroupHandle group, Coordination holder, Coordination waiter) throws Exception {
    holder.lock(name + "/released", LEASE).release().join();
    var _ = holder.lock(name, LEASE);
    var _ = waiter.lockAsync(name, EXPIRY);
    Candidacy candidacy = holder.campaign(name);
    ReleasedNodes.await(() -> candidacy.leadership().isPresent());
    var _ = waiter.campaign(name);
    ReleasedNodes.await(
        () -> Coordination.holders(group).join().stream().allMatch(each -> each.waiting() == 1));

    SharedMap map = holder.map();
    map.compareAndSet(name + "/lasting", map.put(name + "/lasting", "old").join(), "new").join();
    map.put(name + "/leased", "address", Expiry.WITH_LEASE).join();
    map.put(name + "/expiring", "hour", Expiry.after(EXPIRY)).join();
    map.put(name + "/deleted", "gone").join();
    map.delete(name + "/deleted").join();
  }

  static List<String> describe(List<Holder> holders, List<SharedMap.Entry> entries) {
    List<String> lines = new ArrayList<>();
    for (Holder each : holders) {
      lines.add(
          "%s %s: %s with token %s, %s waiting"
              .formatted(
                  each.isLeader() ? "election" : "lock",
                  each.name(),
                  each.process(),
                  each.token(),
                  each.waiting()));
    }
    entries.forEach(each -> lines.add(each.key() + "=" + each.value() + " at " + each.version()));
    return lines;
  }
}

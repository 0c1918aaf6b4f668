package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ReleasedNodes.await;
import static io.github.skywalker.paxos.ReleasedNodes.bytes;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the input of {@link ReleasedRepairTest}: three managed nodes, of which the last one has
 * stopped in the middle of two repairs. From version 0.6.0 on, a different digest begins a dispute
 * in place of the second repair. {@code .ci/released-data} runs it with a released version.
 *
 * <p>Each value has a request id. The first half of them is in the checkpoints, and the second half
 * only in the logs.
 */
final class ReleasedRepairWriter {

  static final String TYPE = "compared";

  /** The group with a flipped bit in the only checkpoint of the faulty node. */
  static final String DAMAGED = "damaged";

  /** The group in which the faulty node has omitted a value, so that its digest differs. */
  static final String DIFFERENT = "different";

  /** The file with the time of all request ids, in milliseconds. */
  static final String TIME = "time.txt";

  static final int FAULTY = 2;
  static final int VALUES = 40;

  private static final List<String> ADDRESSES =
      List.of("127.0.0.1:27251", "127.0.0.1:27252", "127.0.0.1:27253");

  private final Path directory;
  private final Node[] nodes = new Node[ADDRESSES.size()];
  private final long millis = RequestId.create().millis();

  /** Keeps the repairs from ending, because they need a new checkpoint of an intact node. */
  private volatile boolean refusesCheckpoints;

  private ReleasedRepairWriter(Path directory) {
    this.directory = directory;
  }

  /** A history with a digest. */
  static class Compared extends ReleasedNodes.History {
    @Override
    public Optional<StateDigest> stateDigest() {
      byte[] all = query(bytes(ReleasedNodes.ALL));
      return Optional.of(() -> all);
    }

    void addTo(GroupOptions.Builder group) {
      group.machine(this).digestInstances(8).keptInstances(0);
    }
  }

  private final class WithFaults extends Compared {
    private final int place;

    WithFaults(int place) {
      this.place = place;
    }

    @Override
    public byte[] execute(Execution execution) {
      String value = ReleasedNodes.text(execution.copyValue());
      boolean isOmitted = place == FAULTY && value.equals(value(DIFFERENT, VALUES / 2 + 1));
      return isOmitted ? new byte[0] : super.execute(execution);
    }

    @Override
    public StreamWriter captureStream() {
      if (place == FAULTY || !refusesCheckpoints) {
        return super.captureStream();
      }
      return out -> {
        throw new IOException("The repair must stay incomplete");
      };
    }
  }

  /** Fills the empty directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    ReleasedRepairWriter writer = new ReleasedRepairWriter(Path.of(arguments[0]));
    try {
      writer.run();
    } finally {
      Stream.of(writer.nodes).filter(Objects::nonNull).forEach(Node::close);
    }
  }

  static String value(String group, int number) {
    return group + " " + number;
  }

  /** Proposes a value with its request id, and returns the output. */
  static String propose(Node node, String group, long millis, int number) {
    ProposeOptions once =
        ProposeOptions.DEFAULT
            .withRequestId(new RequestId(millis, number))
            .withTimeout(Duration.ofMinutes(1));
    ProposeResult result = node.group(group).propose(bytes(value(group, number)), once).join();
    if (result.status() != Status.OK) {
      throw new IllegalStateException(result.toString());
    }
    return ReleasedNodes.text((byte[]) result.output());
  }

  private void run() throws Exception {
    for (int place = 0; place < nodes.length; place++) {
      start(place);
    }
    for (Node node : nodes) {
      node.ready().get(1, TimeUnit.MINUTES);
    }
    Path damaged = createWithCheckpoints(DAMAGED);
    Path different = createWithCheckpoints(DIFFERENT);
    refusesCheckpoints = true;

    write(DAMAGED, VALUES / 2 + 1, VALUES);
    nodes[FAULTY].close();
    flipBit(damaged);
    start(FAULTY);
    await(() -> Files.exists(damaged.resolve("damaged")));

    nodes[FAULTY].group(DIFFERENT).query(bytes(ReleasedNodes.COUNT)).join();
    write(DIFFERENT, VALUES / 2 + 1, VALUES);
    await(() -> Files.exists(different.resolve("damaged")) || allKnowADispute(different));
    Files.writeString(directory.resolve(TIME), Long.toString(millis));
  }

  private boolean allKnowADispute(Path group) {
    return IntStream.range(0, nodes.length)
        .mapToObj(place -> data(place).resolve("groups").resolve(group.getFileName()))
        .allMatch(each -> Files.exists(each.resolve("different-states")));
  }

  /** Returns the directory of the group on the faulty node. */
  private Path createWithCheckpoints(String group) throws Exception {
    int id = nodes[0].group(group).create(TYPE, nodes.length).join();
    write(group, 1, VALUES / 2);
    for (Node node : nodes) {
      await(() -> node.groups().contains(id));
      LocalReplica.of(node, id).readBarrier(ReadConsistency.LINEARIZABLE).join();
      node.control().local().checkpoint(id).join();
    }
    return data(FAULTY).resolve("groups/" + id);
  }

  private void write(String group, int first, int last) {
    for (int number = first; number <= last; number++) {
      var _ = propose(nodes[0], group, millis, number);
    }
  }

  private static void flipBit(Path group) throws IOException {
    try (Stream<Path> files = Files.walk(group)) {
      Path file =
          files
              .filter(each -> each.getParent().getFileName().toString().startsWith("machine-"))
              .findAny()
              .orElseThrow();
      byte[] content = Files.readAllBytes(file);
      content[content.length / 2] ^= 1;
      Files.write(file, content);
    }
  }

  /** The names are those of a {@code ManagedCluster}. */
  private Path data(int place) {
    return directory.resolve("node-" + place + "-0");
  }

  private void start(int place) throws IOException {
    GroupType type = group -> new WithFaults(place).addTo(group);
    nodes[place] =
        PaxosNode.start(ReleasedNodes.options(ADDRESSES, place, data(place), TYPE, type));
  }
}

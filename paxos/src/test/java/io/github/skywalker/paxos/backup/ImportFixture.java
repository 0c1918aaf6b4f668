package io.github.skywalker.paxos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.proto.ImportStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The clusters, the machine and the states for tests of imports. */
abstract class ImportFixture {
  static final String TYPE = "counter";

  @TempDir Path directory;
  final Map<Integer, Node> statics = new TreeMap<>();
  final List<Member> founders = new ArrayList<>();
  UnaryOperator<GroupOptions.Builder> staticOptions =
      group -> group.machine(Counter::new).beginsFromState(true);

  /** Counts its commands. The file "count" may also order a mistake. */
  static class Counter implements QueryMachine, Checkpoint {
    long count;
    long index;

    @Override
    public int version() {
      return 2;
    }

    @Override
    public byte[] execute(Execution command) {
      return (++count + " in version " + command.version()).getBytes(UTF_8);
    }

    @Override
    public byte[] query(byte[] question) {
      return Long.toString(count).getBytes(UTF_8);
    }

    @Override
    public long executedUpTo() {
      return index;
    }

    @Override
    public boolean storesOwnState() {
      return false;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public Snapshot capture() {
      long captured = count;
      return new Snapshot() {
        @Override
        public void writeTo(Path to) throws IOException {
          Files.writeString(to.resolve("count"), Long.toString(captured));
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restore(long instance, Path from) throws IOException {
      String text = Files.readString(from.resolve("count"));
      switch (text) {
        case "keep the index" -> index = 1000;
        case "delete the file" -> Files.delete(from.resolve("count"));
        default -> count = Long.parseLong(text);
      }
    }
  }

  static final class Second extends Counter {
    @Override
    public int machineId() {
      return 1002;
    }
  }

  @AfterEach
  void closeStaticNodes() {
    VirtualBed.current().closeTogether(statics.values());
  }

  Path state(String name, String count) throws IOException {
    Path state = Files.createDirectories(directory.resolve(name));
    Files.writeString(state.resolve("count"), count);
    return state;
  }

  /** A state with several pieces, an empty file and a subdirectory. */
  Path largeState(String name, String count) throws IOException {
    Path state = state(name, count);
    Files.write(Files.createDirectories(state.resolve("more")).resolve("a"), new byte[1_500_000]);
    Files.createFile(state.resolve("empty"));
    return state;
  }

  ManagedCluster managed(int nodes, Integer... witnesses) throws IOException {
    ManagedCluster cluster = new ManagedCluster(directory.resolve("managed"), nodes);
    cluster.witnesses = Set.of(witnesses);
    for (int place = 0; place < nodes; place++) {
      boolean isWitness = cluster.witnesses.contains(place);
      cluster.managedOptions =
          options ->
              isWitness ? options : options.groupType(TYPE, group -> group.machine(Counter::new));
      cluster.start(place);
    }
    for (int place = 0; place < nodes; place++) {
      cluster.awaitLayout(
          place, all -> all.nodes().stream().filter(Layout.Host::isUp).count() == nodes);
      cluster.node(place).ready().join();
    }
    return cluster;
  }

  Node startStatic(int id) throws IOException {
    while (founders.size() < 3) {
      founders.add(new Member(founders.size() + 1, "127.0.0.1", VirtualBed.current().freePort()));
    }
    Node node =
        VirtualBed.current()
            .start(
                NodeOptions.builder()
                    .self(founders.get(id - 1))
                    .dataDirectory(directory.resolve("static-" + id))
                    .lease(Duration.ofSeconds(1))
                    .segmentBytes(4 << 20)
                    .diskReserveBytes(0)
                    .group(
                        staticOptions
                            .apply(GroupOptions.builder(0).foundingMembers(founders))
                            .build())
                    .build());
    statics.put(id, node);
    return node;
  }

  Node startStatics(int... ids) throws IOException {
    for (int id : ids) {
      startStatic(id);
    }
    for (int id : ids) {
      Wait.seconds(30).until(() -> IntStream.of(ids).allMatch(statics.get(id).control()::hears));
    }
    return statics.get(ids[0]);
  }

  static String countOn(Node node, int group) {
    node.ready().join();
    return new String(node.query(group, new byte[0], ReadConsistency.LINEARIZABLE).join(), UTF_8);
  }

  static String add(Node node, int group) {
    node.ready().join();
    return new String(node.propose(group, new byte[1]).join().outputBytes(), UTF_8);
  }

  static void assertFails(String text, Executable call) {
    String message = String.valueOf(assertThrows(IOException.class, call).getMessage());
    assertTrue(message.contains(text), message);
  }

  List<Path> stagedStates() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(path -> path.getFileName().toString().startsWith("state-")).toList();
    }
  }

  /** The end of the caller's process, which deletes nothing. */
  static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Passes steps to a node, until one of them meets a condition. */
  record Dying(Node node, Predicate<ImportStep> diesAt) implements ImportTarget, CallClock.Owner {
    @Override
    public byte[] run(byte[] step) throws IOException {
      if (diesAt.test(ImportStep.parseFrom(step))) {
        throw new Killed();
      }
      ImportChannel channel = ImportChannel.to(node);
      return channel.await(channel.sender().send(step)).toByteArray();
    }

    @Override
    public CallClock callClock() {
      return CallClock.of(node.control());
    }
  }

  static GroupImport killedAfter(int steps, Node node, Path state) {
    int[] left = {steps};
    return GroupImport.through(new Dying(node, step -> left[0]-- == 0), state);
  }
}

package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.StoredParts;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Two replicas of a managed group that a test drives without a node. */
final class SlotGroup implements AutoCloseable {

  private final Path directory;
  private final DatabaseDirectory files;
  final ManagedReplica[] replicas = new ManagedReplica[2];

  /** The server of each replica. */
  final List<ManagedReplica.Shared> servers =
      List.of(new ManagedReplica.Shared(), new ManagedReplica.Shared());

  /** All values that the group has executed. */
  final List<byte[]> log = new ArrayList<>();

  long time = 1_000_000;

  SlotGroup(Path directory) throws IOException {
    this.directory = directory;
    this.files = new DatabaseDirectory(directory, 1);
    open(0);
    open(1);
  }

  private void open(int replica) throws IOException {
    // Replica 1 has the cache of one among very many, so that it reads from the disk.
    int sharing = replica == 0 ? 1 : (int) (MemoryBudget.CACHE_BYTES / 100_000);
    replicas[replica] =
        ManagedReplica.open(files, replica, OptionalInt.empty(), sharing, servers.get(replica));
  }

  void restart(int replica) throws IOException {
    replicas[replica].database().close();
    open(replica);
  }

  /** Replaces the state of replica 1 with a checkpoint of replica 0. */
  void transfer() throws Exception {
    Path checkpoint = Files.createTempDirectory(directory, "checkpoint");
    try (Checkpoint.Snapshot snapshot = replicas[0].checkpoint().orElseThrow().capture()) {
      snapshot.writeTo(checkpoint);
    }
    replicas[1].checkpoint().orElseThrow().restore(replicas[0].executedUpTo(), checkpoint);
  }

  SlotState state() {
    return replicas[0].slots();
  }

  byte[] execute(byte[] value) throws IOException {
    log.add(value);
    byte[][] outputs = new byte[replicas.length][];
    EmittedEvents[] events = {new EmittedEvents(), new EmittedEvents()};
    for (int i = 0; i < outputs.length; i++) {
      outputs[i] = events[i].execute(replicas[i], value, time, MachineVersion.NEWEST.number());
    }
    assertEquals(events[0].end(), events[1].end(), "the events of the replicas");
    assertArrayEquals(outputs[0], outputs[1], "the outputs of the replicas");
    return outputs[0];
  }

  /** Executes a value of {@link SlotSteps}, and returns its refusal. */
  String step(byte[] value) throws IOException {
    return SlotSteps.decode(execute(value)).refusal();
  }

  /** Executes a proposal as a server has routed it. Returns null if the group returns it. */
  @Nullable Replies route(int scope, long fence, Proposal proposal) throws IOException {
    byte[] value =
        RoutedProposal.encode(List.of(new RoutedProposal.Part(scope, fence, proposal.encode())));
    return RoutedProposal.decode(execute(value), 1).results().get(0).replies();
  }

  @Nullable String run(int scope, String line) throws IOException {
    return shown(
        route(
            scope, state().fence(), new Proposal().add(Replica.words(line.split(" ", -1)), false)));
  }

  @Nullable String run(String line) throws IOException {
    return run(SlotScope.of(Replica.words(line.split(" ", -1))), line);
  }

  /** Asks a question. Returns null if the group does not answer it. */
  @Nullable String read(RoutedReads.Kind kind, int scope, String line) throws IOException {
    RoutedReads.Read read =
        new RoutedReads.Read(kind, scope, 0, Replica.words(line.split(" ", -1)));
    Replies replies =
        RoutedReads.decode(replicas[0].query(RoutedReads.encode(List.of(List.of(read)))))
            .series()
            .get(0)
            .replies();
    return replies.count() == 0 ? null : shown(replies);
  }

  private static @Nullable String shown(@Nullable Replies replies) {
    return replies == null
        ? null
        : replies.count() == 0 ? replies.toString() : Resp.parse(replies.toString()).toString();
  }

  void assertEqualReplicas() throws IOException {
    try (StateDigest one = replicas[0].stateDigest().orElseThrow();
        StateDigest other = replicas[1].stateDigest().orElseThrow()) {
      assertArrayEquals(one.compute(), other.compute(), "the digests of the replicas");
    }
    assertEquals(replicas[0].database().usage(), replicas[1].database().usage());
  }

  /** Counts the records of large values, which no command shows if they are left behind. */
  long parts() throws IOException {
    return replicas[0].database().withKeys(StoredParts::count);
  }

  @Override
  public void close() throws IOException {
    for (ManagedReplica replica : replicas) {
      replica.database().close();
    }
  }
}

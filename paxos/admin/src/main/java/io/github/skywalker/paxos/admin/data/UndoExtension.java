package io.github.skywalker.paxos.admin.data;

import io.github.skywalker.api.InspectedMachine;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeExtension;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.machine.tables.undo.Restore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Passes a {@link Restore.Request} to the history or a replica of a node. The answer is an output
 * of {@link Restore#SERVICE}. Thread: any.
 */
public final class UndoExtension implements NodeExtension {
  private static final String NAME = "undo";

  /** Creates the extension of one node. */
  public UndoExtension() {}

  @Override
  public String name() {
    return NAME;
  }

  /** Asks a node about a group, and waits for the answer. */
  static byte[] ask(Node door, int node, int group, Restore.Request request) {
    byte[] encoded = Restore.REQUESTS.encode(request);
    byte[] bytes =
        ByteBuffer.allocate(Integer.BYTES + encoded.length).putInt(group).put(encoded).array();
    return door.control().on(node).callExtension(NAME, bytes).join();
  }

  @Override
  public CompletableFuture<byte[]> answer(Node node, byte[] bytes) {
    int group = ByteBuffer.wrap(bytes).getInt();
    Restore.Request request;
    try {
      request = Restore.REQUESTS.decode(Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length));
    } catch (IOException ofLaterRelease) {
      return CompletableFuture.failedFuture(ofLaterRelease);
    }
    LocalReplica replica = LocalReplica.of(node, group);
    return switch (request) {
      case Restore.ReadNotes read -> readNotes(node, read);
      case Restore.Compare compare -> ask(replica, compare);
      case Restore.ReadRows read -> ask(replica, read);
      case Restore.Step step -> propose(replica, step);
    };
  }

  private static CompletableFuture<byte[]> readNotes(Node node, Restore.ReadNotes read) {
    return node.control()
        .readHistory(read.group(), read.key(), read.from(), read.sinceMillis())
        .thenApplyAsync(
            page -> {
              Optional<Long> since = page.sinceMillis().stream().boxed().findFirst();
              var notes = new Restore.Notes(page.pieces(), page.next(), since, page.isLast());
              return Restore.outputOf(() -> Restore.SERVICE.result(read, notes));
            },
            Thread::startVirtualThread);
  }

  private static CompletableFuture<byte[]> ask(LocalReplica replica, Query<?> query) {
    return replica.inspect(
        ReadConsistency.LINEARIZABLE,
        all -> {
          var reads = (Restore.Reads) mainOf(all).machine().machineTypes().orElseThrow();
          return Restore.outputOf(() -> reads.answer(query));
        });
  }

  private static CompletableFuture<byte[]> propose(LocalReplica replica, Restore.Step step) {
    byte[] command = Restore.commandOf(step);
    return replica
        .inspect(ReadConsistency.LOCAL, all -> mainOf(all).machine().machineId())
        .thenCompose(machine -> replica.proposeAsOperator(machine, command))
        .thenApply(ProposeResult::outputBytes);
  }

  private static InspectedMachine mainOf(List<InspectedMachine> all) {
    return all.stream()
        .filter(each -> each.machine().machineTypes().orElse(null) instanceof Restore.Reads)
        .findFirst()
        .orElseThrow(() -> new NodeException(Status.INVALID_NODE, "the group has no tables"));
  }
}

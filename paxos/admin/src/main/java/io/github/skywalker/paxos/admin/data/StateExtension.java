package io.github.skywalker.paxos.admin.data;

import com.google.gson.JsonObject;
import io.github.skywalker.api.InspectedMachine;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeExtension;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.machine.tables.StoredEntries;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Answers the requests of {@link StateReads} from the replicas of a node. Thread: any. */
public final class StateExtension implements NodeExtension {
  static final String NAME = "state";

  /** The field of an answer that has the fault of its request. No other node need be asked. */
  static final String INVALID = "invalid";

  /** Creates the extension of one node. */
  public StateExtension() {}

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public CompletableFuture<byte[]> answer(Node node, byte[] bytes) {
    JsonObject request = Json.parse(bytes);
    LocalReplica replica = LocalReplica.of(node, request.get("group").getAsInt());
    return CompletableFuture.supplyAsync(
        () -> Json.bytesOf(answer(replica, request)), Thread::startVirtualThread);
  }

  private static JsonObject answer(LocalReplica replica, JsonObject request) {
    ReadConsistency consistency =
        Json.text(request, "read").equals("types")
            ? ReadConsistency.LOCAL
            : ReadConsistency.LINEARIZABLE;
    String types =
        replica
            .inspect(consistency, all -> mainOf(all).flatMap(InspectedMachine::types).orElse(""))
            .join();
    // A replica never goes back, so the later steps are as recent as the first one.
    StoredEntries entries =
        (from, to, reader) -> {
          var _ =
              replica
                  .inspect(
                      ReadConsistency.LOCAL,
                      all -> {
                        Optional<StoredEntries> found =
                            mainOf(all).flatMap(StateExtension::entriesOf);
                        found.ifPresent(stored -> stored.scan(from, to, reader));
                        return true;
                      })
                  .join();
        };
    try {
      return new StateReads(types, entries).answer(request);
    } catch (IllegalArgumentException invalid) {
      return Json.of(INVALID, String.valueOf(invalid.getMessage()));
    }
  }

  /** Returns the first machine with tables, or else the first one with types. */
  private static Optional<InspectedMachine> mainOf(List<InspectedMachine> all) {
    return all.stream()
        .filter(each -> each.machine().machineTypes().isPresent())
        .min(Comparator.comparing(each -> entriesOf(each).isEmpty()));
  }

  private static Optional<StoredEntries> entriesOf(InspectedMachine inspected) {
    return inspected
        .machine()
        .machineTypes()
        .filter(StoredEntries.class::isInstance)
        .map(StoredEntries.class::cast);
  }
}

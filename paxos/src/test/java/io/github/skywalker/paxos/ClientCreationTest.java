package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.TYPE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups that clients create. */
@Tag("extended")
@Tag("real-time")
final class ClientCreationTest {
  @TempDir Path directory;

  private static void assertRefused(String text, CompletableFuture<Integer> call) {
    NodeException refusal =
        (NodeException) assertThrows(CompletionException.class, call::join).getCause();
    assertEquals(Status.CONFLICT, refusal.status());
    assertTrue(refusal.getMessage().contains(text), refusal.getMessage());
  }

  @Test
  void clientsCreateOnlyAllowedTypesUpToTheLimit() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 4)) {
      cluster.managedOptions =
          managed -> CorrespondentMachine.addType(managed).clientsMayCreate(TYPE, 3);
      cluster.startFirst(4);
      IntStream.range(0, 4).forEach(place -> cluster.node(place).ready().join());
      try (Client one = Client.connect(cluster.address(0));
          Client two = Client.connect(cluster.address(3))) {
        int id = two.createGroup("first", TYPE, 3).join();
        assertEquals(id, cluster.catalog(1).findGroup("first").join());
        assertEquals(Status.OK, one.group("first").propose(new byte[1]).join().status());
        assertRefused(
            "Set ManagedOptions.clientsMayCreate",
            one.createGroup("other", CorrespondentMachine.TYPE, 1));
        assertRefused("needs as many nodes", one.createGroup("wide", TYPE, 5));
        assertThrows(IllegalArgumentException.class, () -> one.createGroup("none", TYPE, 0));
        cluster.catalog(0).createGroup("other", CorrespondentMachine.TYPE, 1).join();
        assertRefused("exists with the type", one.createGroup("other", TYPE, 1));

        List<CompletableFuture<Boolean>> race =
            IntStream.range(0, 8)
                .mapToObj(i ->
                    (i % 2 == 0 ? one : two)
                        .createGroup("g" + i, TYPE, 1)
                        .handle((created, failure) -> failure == null))
                .toList();
        assertEquals(2, race.stream().filter(CompletableFuture::join).count());
        assertRefused("fewer than 3", one.createGroup("late", TYPE, 1));
        assertEquals(id, one.createGroup("first", TYPE, 3).join());

        cluster.catalog(0).deleteGroup("first").join();
        assertTrue(one.createGroup("late", TYPE, 1).join() > id);
        assertTrue(cluster.catalog(0).createGroup("of a node", TYPE, 1).join() > id);
      }
    }
  }

  @Test
  void thePermissionIsOffByDefaultAndNeedsAKnownType() {
    ManagedOptions.Builder options = ManagedOptions.builder().join("127.0.0.1:7001");
    assertEquals(Map.of(), options.build().clientsMayCreate());
    assertThrows(IllegalArgumentException.class, () -> options.clientsMayCreate(TYPE, 0));
    assertThrows(IllegalArgumentException.class, options.clientsMayCreate(TYPE, 1)::build);
  }
}

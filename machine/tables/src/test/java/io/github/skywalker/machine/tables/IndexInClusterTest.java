package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceGroup;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.paxos.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes get an index, and fill it while commands put rows and delete ranges. */
@Tag("extended")
final class IndexInClusterTest {
  private static final int ROWS = 30_000;
  private static final int OWNERS = 100;

  record Put(int from, int to, int shift) implements Command<Void> {}

  record Clear(int from, int to) implements Command<Void> {}

  /** Whether the index has exactly the rows of an owner. */
  record Compare(int owner) implements Query<Boolean> {}

  private static final Service SERVICE = Service.of(Put.class, Clear.class, Compare.class);

  private static final class Owners extends TableMachine {
    final Table<Integer, Integer> owners = table("owners", Integer.class, Integer.class);

    Owners(boolean hasIndex) {
      super(SERVICE);
      onVoidCommand(
          Put.class,
          put -> {
            for (int key = put.from; key < put.to; key++) {
              owners.put(key, (key + put.shift) % OWNERS);
            }
          });
      onVoidCommand(Clear.class, it -> owners.all().atLeast(it.from).below(it.to).delete());
      if (hasIndex) {
        Index<Integer, Integer, Integer> index = owners.index("by-owner", it -> it).addedIn(1);
        onQuery(
            Compare.class,
            query ->
                index
                    .equalTo(query.owner)
                    .list(ROWS)
                    .equals(
                        owners.all().stream().filter(it -> it.value() == query.owner).toList()));
      } else {
        onQuery(Compare.class, _ -> false);
      }
    }
  }

  @TempDir Path directory;

  private int round;

  private void change(ServiceGroup group) {
    int from = 7919 * ++round % (ROWS - 500);
    group.call(new Clear(from, from + 300)).join();
    group.call(new Put(from + 100, from + 400, round)).join();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIndexIsRefusedOrRightThroughARollbackARaiseAndARestart(boolean isOnDisk)
      throws IOException {
    try (Shops shops = new Shops(directory, isOnDisk)) {
      shops.groupOptions = group -> group.autoRaiseVersions(false).digestInstances(10);
      shops.startThree(() -> new Owners(false));
      int id = shops.cluster.node(1).group(Shops.NAME).create(Shops.NAME, 3).join();
      ServiceGroup group = SERVICE.on(shops.cluster.node(1).group(Shops.NAME));
      for (int from = 0; from < ROWS; from += 5000) {
        group.call(new Put(from, from + 5000, 0)).join();
      }
      for (boolean hasIndex : List.of(true, false, true)) {
        shops.rollOut(() -> new Owners(hasIndex), 0);
        change(group);
      }
      shops.rollOut(() -> new Owners(true), 1, 2);
      ServiceGroup upgraded = SERVICE.on(shops.cluster.node(1).group(Shops.NAME));
      Wait.seconds(30).until(() -> shops.cluster.node(1).control().raiseVersions(id).join().isOk());

      int refusals = 0;
      for (int answers = 0; answers < 5; ) {
        change(upgraded);
        try {
          assertTrue(upgraded.query(new Compare(round % OWNERS)).join());
          answers++;
        } catch (CompletionException refused) {
          assertEquals(RefusedException.class, refused.getCause().getClass());
          if (++refusals == 2) {
            assertTrue(shops.versionOn(1, id).conversion().contains("filling the index"));
            var _ = shops.restart(0, () -> new Owners(true));
          }
        }
      }

      assertTrue(refusals >= 2);
      for (int place = 0; place < 3; place++) {
        shops.cluster.node(place).ready().join();
        shops.awaitConverted(place, id);
        assertTrue(shops.cluster.node(place).control().dispute(id).join().isEmpty());
        assertEquals(List.of(), shops.cluster.node(place).health().problems());
      }
    }
  }
}

package io.github.skywalker.examples.files;

import static io.github.skywalker.examples.files.Request.SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.examples.files.Request.Audit;
import io.github.skywalker.examples.files.Request.Delete;
import io.github.skywalker.examples.files.Request.DeleteTenant;
import io.github.skywalker.examples.files.Request.Move;
import io.github.skywalker.examples.files.Request.Put;
import io.github.skywalker.examples.files.Request.Restore;
import io.github.skywalker.examples.files.Request.SetTenant;
import io.github.skywalker.examples.files.Request.Sums;
import io.github.skywalker.testkit.ServiceState;
import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationOptions;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the store on three shards in the test kit, with its faults. */
@Tag("extended")
final class TestKitTest {
  private final AtomicBoolean hasSeenFiles = new AtomicBoolean();

  private static byte[] anyCommand(RandomGenerator random) {
    String tenant = "t" + random.nextInt(4);
    String path = "/f" + random.nextInt(3);
    Command<?> command =
        switch (random.nextInt(20)) {
          case 0 -> new DeleteTenant(tenant);
          case 1, 2, 3, 4 -> new SetTenant(tenant, 200, Duration.ofSeconds(2));
          case 5, 6 -> new Delete(tenant, path);
          case 7 -> new Restore(tenant, random.nextInt(5));
          case 8, 9, 10, 11, 12 ->
              new Move(tenant, path, "t" + random.nextInt(5), "/f" + random.nextInt(6));
          default -> new Put(tenant, path, "ann", new byte[random.nextInt(100)]);
        };
    return SERVICE.codecs().command(command);
  }

  private void sumsAgree(ServiceState state) {
    for (Sums shard : state.queryAll(new Audit(""))) {
      assertEquals(
          new Sums(shard.files(), shard.trashed(), 0, shard.bytes(), shard.bytes(), shard.bytes()),
          shard);
      hasSeenFiles.compareAndSet(false, shard.files() > 0);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void theQuotasCountExactlyTheStoredBytes(long seed) {
    Simulation.run(
        seed,
        SimulationOptions.builder(FileTree::new, TestKitTest::anyCommand)
            .shards("files", 3)
            .invariant(SERVICE, this::sumsAgree)
            .build());

    assertTrue(hasSeenFiles.get());
  }
}

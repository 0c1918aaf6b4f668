package io.github.skywalker.examples.queue;

import static io.github.skywalker.examples.queue.Request.SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.examples.queue.Request.Acknowledge;
import io.github.skywalker.examples.queue.Request.Count;
import io.github.skywalker.examples.queue.Request.Discard;
import io.github.skywalker.examples.queue.Request.Enqueue;
import io.github.skywalker.examples.queue.Request.Lease;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.testkit.Simulation;
import io.github.skywalker.testkit.SimulationOptions;
import io.github.skywalker.testkit.SimulationReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the queue in the test kit. */
@Tag("extended")
final class TestKitTest {

  private static Enqueue enqueue(RandomGenerator random, int priority) {
    Duration delay = Duration.ofSeconds(random.nextInt(3));
    return new Enqueue(tenant(random), "job-" + random.nextInt(200), delay, 2, "work", priority);
  }

  private static String tenant(RandomGenerator random) {
    return "tenant-" + random.nextInt(2);
  }

  private static byte[] oldCommand(RandomGenerator random) {
    Duration time = Duration.ofMillis(random.nextInt(1, 2000));
    return bytes(random.nextBoolean() ? enqueue(random, 0) : new Lease(tenant(random), time));
  }

  private static byte[] newCommand(RandomGenerator random) {
    Discard discard = new Discard(tenant(random), "job-" + random.nextInt(200));
    return bytes(random.nextBoolean() ? enqueue(random, random.nextInt(1, 4)) : discard);
  }

  private static byte[] anyCommand(RandomGenerator random) {
    return random.nextInt(4) == 0 ? newCommand(random) : oldCommand(random);
  }

  private static byte[] bytes(Command<?> command) {
    return SERVICE.codecs().command(command);
  }

  /** A worker acknowledges two of three jobs. */
  private static Optional<byte[]> acknowledge(
      byte[] command, @Nullable Object output, RandomGenerator random) throws Exception {
    if (SERVICE.codecs().decodeCommand(command) instanceof Lease lease
        && output instanceof byte[] result
        && random.nextInt(3) > 0) {
      return SERVICE
          .resultOf(lease, result)
          .map(job -> bytes(new Acknowledge(lease.tenant(), job.id(), job.attempt())));
    }
    return Optional.empty();
  }

  private static SimulationReport run(long seed, SimulationOptions.Builder options) {
    SimulationReport report =
        Simulation.run(
            seed,
            options
                .nextCommand(TestKitTest::acknowledge)
                .queries(random -> SERVICE.codecs().query(new Count(tenant(random))))
                .shards("queues", 2)
                .build());
    assertEquals(List.of(), report.unchecked());
    assertTrue(report.wakeUps() > 0 && report.queries() > 0 && report.checkpointsLoaded() > 0);
    return report;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void bothReleasesAgreeInARollout(long seed) {
    SimulationReport report =
        run(
            seed,
            SimulationOptions.builder(
                    () -> new io.github.skywalker.examples.queue.first.Jobs(),
                    TestKitTest::oldCommand)
                .newRelease(() -> new Jobs())
                .newCommands(TestKitTest::newCommand));

    assertTrue(report.newCommands() > 0);
  }

  @Test
  void replicasAgreeInMemory() {
    var _ = run(1, SimulationOptions.builder(() -> new Jobs(), TestKitTest::anyCommand));
  }

  @Test
  void replicasAgreeOnRocksDb() throws Exception {
    try (RocksEngine engine = RocksEngine.builder().build()) {
      var _ =
          run(
              1,
              SimulationOptions.builder(
                  directory ->
                      new RocksTableMachine(engine.open(directory.resolve("jobs")), Jobs::new),
                  TestKitTest::anyCommand));
    }
  }
}

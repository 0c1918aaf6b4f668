package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkState;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.GroupImport;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the same rows into three nodes in this process: with the builder and an import, and with
 * proposals. The arguments are the megabytes of the rows, and the rows in a proposal for each run
 * with proposals. The files are in the temporary directory.
 *
 * <p>A row has a random key of 16 bytes, and a value of 984 bytes, half of which is random.
 */
final class ImportMeasurement implements AutoCloseable {
  private static final int KEY_BYTES = 16;
  private static final int ROW_BYTES = 1000;
  private static final int ROWS_IN_FLIGHT = 8192;
  private static final int CHECKED_ROWS = 100;

  private static final Codec<byte[]> BYTES =
      new Codec<>() {
        @Override
        public byte[] encode(byte[] value) {
          return value;
        }

        @Override
        public byte[] decode(byte[] bytes) {
          return bytes;
        }
      };

  private static final Codecs<byte[], byte[], byte[]> CODECS = new Codecs<>(BYTES, BYTES, BYTES);

  /** A command has whole rows, and a query is a key. */
  private static final class Rows extends RocksMachine<byte[], byte[], byte[]> {
    Rows(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected byte[] apply(byte[] rows, KeyValueStore state, Execution execution) {
      for (int at = 0; at < rows.length; at += ROW_BYTES) {
        state.put(keyAt(rows, at), valueAt(rows, at));
      }
      return new byte[0];
    }

    @Override
    protected byte[] answer(byte[] key, KeyValueReader state) {
      byte[] value = state.get(key);
      return value == null ? new byte[0] : value;
    }
  }

  private final Path directory = Files.createTempDirectory("import");
  private final List<RocksEngine> engines = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private final long rows;

  private ImportMeasurement(long rows, boolean isImport) throws IOException {
    this.rows = rows;
    List<Member> founders =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new Member(id, "127.0.0.1", FreePorts.find()))
            .toList();
    for (Member self : founders) {
      RocksEngine engine = RocksEngine.builder().build();
      engines.add(engine);
      GroupOptions group =
          GroupOptions.builder(0)
              .foundingMembers(founders)
              .machine(engine.machine(directory.resolve("rows-" + self.nodeId()), Rows::new))
              .balanceMaster(false)
              .beginsFromState(isImport)
              .build();
      Path data = directory.resolve("node-" + self.nodeId());
      nodes.add(
          PaxosNode.start(
              NodeOptions.builder().self(self).dataDirectory(data).group(group).build()));
    }
    for (Node node : nodes) {
      Await.slowly(60, "the start")
          .until(() -> isImport ? node.formats().isFinalized() : node.health().isReady());
    }
  }

  public static void main(String[] arguments) throws Exception {
    long rows = Long.parseLong(arguments[0]) * 1_000_000 / ROW_BYTES;
    double imported;
    try (ImportMeasurement run = new ImportMeasurement(rows, true)) {
      imported = run.byImport();
    }
    for (int i = 1; i < arguments.length; i++) {
      try (ImportMeasurement run = new ImportMeasurement(rows, false)) {
        double proposed = run.byProposals(Integer.parseInt(arguments[i]));
        System.out.printf("  the import is %.1f times as fast%n", proposed / imported);
      }
    }
  }

  private static byte[] rows(long first, int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count * ROW_BYTES);
    for (int i = 0; i < count; i++) {
      SplittableRandom random = new SplittableRandom(first + i);
      for (int at = 0; at < KEY_BYTES + (ROW_BYTES - KEY_BYTES) / 2; at += Long.BYTES) {
        bytes.putLong(i * ROW_BYTES + at, random.nextLong());
      }
    }
    return bytes.array();
  }

  private static byte[] keyAt(byte[] rows, int at) {
    return Arrays.copyOfRange(rows, at, at + KEY_BYTES);
  }

  private static byte[] valueAt(byte[] rows, int at) {
    return Arrays.copyOfRange(rows, at + KEY_BYTES, at + ROW_BYTES);
  }

  /** Returns the seconds from the first row until the group answers a query. */
  private double byImport() throws Exception {
    Path export = directory.resolve("export");
    long start = System.nanoTime();
    Phases phases = new Phases("sorting");
    try (RocksStateBuilder state = engines.get(0).newState(export)) {
      for (long i = 0; i < rows; i++) {
        byte[] row = rows(i, 1);
        state.put(keyAt(row, 0), valueAt(row, 0));
      }
      phases.enter("writing");
      state.finish();
    }
    GroupImport.of(nodes.get(0), export)
        .onProgress(progress -> phases.enter(progress.stage().name().toLowerCase(Locale.ROOT)))
        .createStaticGroup(0);
    phases.enter("first read");
    LocalReplica.of(nodes.get(0), 0).readBarrier(ReadConsistency.LINEARIZABLE).get();
    phases.enter("end");
    double seconds = report("builder, import and first read", start);
    check();
    return seconds;
  }

  /** Returns the seconds from the first row until the master has acknowledged the last one. */
  private double byProposals(int rowsInProposal) throws Exception {
    Node master =
        nodes.get(LocalReplica.of(nodes.get(0), 0).master().orElseThrow().member().nodeId() - 1);
    int places = Math.max(1, ROWS_IN_FLIGHT / rowsInProposal);
    Semaphore inFlight = new Semaphore(places);
    AtomicReference<@Nullable Object> failure = new AtomicReference<>();
    ProposeOptions patient = ProposeOptions.DEFAULT.withTimeout(Duration.ofMinutes(10));
    long start = System.nanoTime();
    for (long i = 0; i < rows && failure.get() == null; i += rowsInProposal) {
      inFlight.acquire();
      if (!LocalReplica.of(master, 0).hasRoom()) {
        LocalReplica.of(master, 0).awaitRoom().get();
      }
      master.propose(
          0,
          CODECS.command(rows(i, (int) Math.min(rowsInProposal, rows - i))),
          patient,
          result -> {
            if (result.status() != Status.OK) {
              failure.set(result);
            }
            inFlight.release();
          });
    }
    inFlight.acquire(places);
    checkState(failure.get() == null, "A proposal has failed: %s", failure.get());
    double seconds = report("proposals of " + rowsInProposal + " rows", start);
    check();
    return seconds;
  }

  private double report(String work, long start) {
    double seconds = (System.nanoTime() - start) / 1e9;
    System.out.printf("%s: %.1f s, %.1f MB/s%n", work, seconds, rows * ROW_BYTES / 1e6 / seconds);
    return seconds;
  }

  private void check() throws Exception {
    long chosen =
        nodes.stream()
            .mapToLong(node -> LocalReplica.of(node, 0).report().chosenUpTo())
            .max()
            .orElseThrow();
    for (Node node : nodes) {
      // After a long load, a member lags by more than the timeout of a read.
      Await.slowly(600, "the last rows")
          .until(() -> LocalReplica.of(node, 0).report().appliedUpTo() >= chosen);
      node.ready().get();
      for (long i = rows - 1; i >= 0; i -= Math.max(1, rows / CHECKED_ROWS)) {
        byte[] row = rows(i, 1);
        byte[] answer =
            node.query(0, CODECS.query(keyAt(row, 0)), ReadConsistency.LINEARIZABLE).get();
        checkState(Arrays.equals(valueAt(row, 0), CODECS.result(answer)), "Row %s is wrong", i);
      }
    }
  }

  @Override
  public void close() throws IOException {
    nodes.forEach(Node::close);
    engines.forEach(RocksEngine::close);
    DatabaseFiles.delete(directory);
  }
}

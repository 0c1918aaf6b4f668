package io.github.skywalker.machine.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the start of a machine with a feed after a crash. {@code -Dmegabytes} sets the size of
 * its state.
 */
@Tag("long")
@Tag("real-time")
@EnabledOnOs(OS.LINUX)
final class CrashStartTest {

  private static final long STATE_BYTES = Long.getLong("megabytes", 200) * 1_000_000;
  private static final int ROW_BYTES = 100_000;
  private static final int ROWS_AFTER_CHECKPOINT = 100;
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  @TempDir Path directory;
  private final String address = "127.0.0.1:" + FreePorts.find();

  /** Stores random bytes under each key, and emits the key. */
  private static final class Rows extends RocksMachine<String, String, String> {
    Rows(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    protected String apply(String command, KeyValueStore state, Execution execution) {
      byte[] key = command.getBytes(UTF_8);
      byte[] row = new byte[ROW_BYTES];
      new SplittableRandom(command.hashCode()).nextBytes(row);
      state.put(key, row);
      execution.effects().emit(key, new byte[0]);
      return "";
    }

    @Override
    protected String answer(String key, KeyValueReader state) {
      return String.valueOf(state.get(key.getBytes(UTF_8)) != null);
    }
  }

  private Node start(RocksEngine engine) throws IOException {
    RocksGroupType type =
        new RocksGroupType(
            engine,
            directory.resolve("rows"),
            (group, database) -> group.machine(new Rows(database)));
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .join(address)
            .foundingDelay(Duration.ZERO)
            .groupType("rows", type)
            .build();
    Node node =
        PaxosNode.start(
            NodeOptions.builder()
                .dataDirectory(directory)
                .segmentBytes(4 << 20)
                .managed(managed)
                .build());
    node.ready().join();
    return node;
  }

  private static String key(long number) {
    return String.format(Locale.ROOT, "%09d", number);
  }

  private static void write(Node node, int group, long from, long to) {
    for (long first = from; first < to; first += 50) {
      List<byte[]> commands =
          LongStream.range(first, Math.min(to, first + 50))
              .mapToObj(number -> CODECS.command(key(number)))
              .toList();
      List<CompletableFuture<ProposeResult>> results =
          commands.stream().map(command -> node.propose(group, command)).toList();
      for (int i = 0; i < commands.size(); i++) {
        ProposeResult result = results.get(i).join();
        while (result.status() != Status.OK) { // A bulk load can wait for compactions.
          result = node.propose(group, commands.get(i)).join();
        }
      }
    }
  }

  /** Leaves out compactions, which run beside a start and read for as long as it takes. */
  private static long bytesRead() throws IOException {
    long compacted = 0;
    for (Path thread : MoreFiles.listFiles(Path.of("/proc/self/task"))) {
      try {
        if (Files.readString(thread.resolve("comm")).startsWith("rocksdb:low")) {
          compacted += bytesRead(thread);
        }
      } catch (IOException failure) {
        if (Files.exists(thread)) { // Otherwise it has ended, which those of RocksDB never do.
          throw failure;
        }
      }
    }
    return bytesRead(Path.of("/proc/self")) - compacted;
  }

  private static long bytesRead(Path task) throws IOException {
    return Long.parseLong(Files.readAllLines(task.resolve("io")).get(0).replace("rchar: ", ""));
  }

  /**
   * Starts the node without the feed that an orderly close has kept, and returns the bytes read.
   */
  private long restart(RocksEngine engine, int group, long rows, String kind) throws IOException {
    MoreFiles.deleteRecursively(directory.resolve("groups/" + group + "/kept-feed"));
    long before = bytesRead();
    long began = System.nanoTime();
    try (Node node = start(engine)) {
      GroupFeed.Answer last =
          node.feeds()
              .group(group)
              .query(CODECS.query(key(rows - 1)), ReadConsistency.LINEARIZABLE)
              .join();
      long read = bytesRead() - before;
      System.out.printf(
          Locale.ROOT,
          "%s: %d MB of state, %d MB read, %d ms%n",
          kind,
          STATE_BYTES / 1_000_000,
          read / 1_000_000,
          (System.nanoTime() - began) / 1_000_000);
      assertEquals("true", CODECS.result(last.value()));
      assertTrue(last.position().number() >= rows, "The feed lacks events");
      return read;
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aStartReadsTheStateOnlyIfTheFilesOfTheMachineAreInDoubt() throws IOException {
    long rows = STATE_BYTES / ROW_BYTES;
    try (RocksEngine engine = RocksEngine.builder().build()) {
      int group;
      try (Node node = start(engine)) {
        group = node.control().catalog().createGroup("rows", "rows", 1).join();
        write(node, group, 0, rows - ROWS_AFTER_CHECKPOINT);
        node.control().local().checkpoint(group).join();
        write(node, group, rows - ROWS_AFTER_CHECKPOINT, rows);
      }
      assertTrue(restart(engine, group, rows, "after a crash") < 30_000_000 + STATE_BYTES / 100);

      Files.writeString(directory.resolve("groups/" + group + "/loading"), "0");
      assertTrue(restart(engine, group, rows, "after a crash during a load") > STATE_BYTES * 0.9);
    }
  }
}

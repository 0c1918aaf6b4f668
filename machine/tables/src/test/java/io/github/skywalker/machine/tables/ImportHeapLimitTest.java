package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.GroupImport;
import io.github.skywalker.paxos.backup.ImportProgress;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Imports states into a process with 128 MiB of heap, which ends if it runs out of memory. */
@Tag("extended")
@Tag("real-time")
final class ImportHeapLimitTest {
  private static final int SHARDS = 16;

  record Count() implements Query<Long> {}

  private static final Service SERVICE = Service.of(Count.class);

  private static final class Documents extends TableMachine {
    final Table<Integer, byte[]> rows = table("rows", Integer.class, byte[].class);

    Documents() {
      super(SERVICE);
      onQuery(Count.class, _ -> rows.all().stream().count());
    }
  }

  /** Takes 10 MiB of heap for a file of four bytes. */
  private static final class Expanding implements StateMachine, Checkpoint {
    private byte[][] state = {};

    @Override
    public byte[] execute(Execution command) {
      return new byte[0];
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public Snapshot capture() {
      int blocks = state.length;
      return new Snapshot() {
        @Override
        public void writeTo(Path directory) throws IOException {
          Files.writeString(directory.resolve("blocks"), Integer.toString(blocks));
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public void restore(long instance, Path directory) throws IOException {
      state = new byte[Integer.parseInt(Files.readString(directory.resolve("blocks")))][10 << 10];
    }
  }

  private static void write(Path directory, int shards, int rows, int bytes) throws IOException {
    Documents machine = new Documents();
    try (TableStateBuilder state = TableStateBuilder.inMemory(directory, shards)) {
      for (int i = 0; i < rows; i++) {
        state.shardOf("key" + i).put(machine.rows, i, new byte[bytes]);
      }
      state.finish();
    }
  }

  @Test
  void statesThatExceedTheHeapAreRefusedAndOthersAreNot(@TempDir Path data) throws Exception {
    write(data.resolve("large-rows"), SHARDS, 14_000, 10_000);
    write(data.resolve("small-rows"), 1, 2_200_000, 0);
    write(data.resolve("fitting"), SHARDS, 4_000, 10_000);
    for (int i = 0; i < SHARDS; i++) {
      Path shard = Files.createDirectories(data.resolve("expanding/shard-" + i + "-of-" + SHARDS));
      Files.writeString(shard.resolve("blocks"), "1024");
    }

    var _ =
        Jvm.of(SmallNode.class, data, FreePorts.find())
            .options("-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
            .run(data.resolve("log"));
  }

  static final class SmallNode {
    private SmallNode() {}

    public static void main(String[] words) throws Exception {
      Path data = Path.of(words[0]);
      String address = "127.0.0.1:" + words[1];
      try (Node node =
          PaxosNode.start(
              data.resolve("node"),
              ManagedOptions.builder()
                  .address(address)
                  .join(address)
                  .foundingDelay(Duration.ZERO)
                  .groupType("documents", group -> group.machine(Documents::new))
                  .groupType("expanding", group -> group.machine(Expanding::new))
                  .build())) {
        node.ready().get();
        assertRefused(() ->
            GroupImport.of(node, data.resolve("large-rows"))
                .createShards("a", "documents", SHARDS, 1));
        assertRefused(() ->
            GroupImport.of(node, data.resolve("small-rows")).createShards("a", "documents", 1, 1));
        assertRefused(() ->
            GroupImport.of(node, data.resolve("expanding"))
                .createShards("a", "expanding", SHARDS, 1));

        GroupImport.of(node, data.resolve("fitting"))
            .onProgress(SmallNode::leaveOldGarbage)
            .createShards("a", "documents", SHARDS, 1);
        List<Long> counts = SERVICE.on(node.shards("a")).queryAll(new Count()).get();
        assertEquals(4_000, counts.stream().mapToLong(Long::longValue).sum());
      }
    }

    private static void leaveOldGarbage(ImportProgress progress) {
      if (progress.stage() == ImportProgress.Stage.LOADING && progress.doneBytes() == 0) {
        List<byte[]> garbage = new ArrayList<>();
        while (garbage.size() < 8000) {
          garbage.add(new byte[10 << 10]);
        }
        System.gc(); // Moves it to the old generation.
        assertEquals(8000, garbage.size());
      }
    }

    private static void assertRefused(Executable call) {
      String reason = assertThrows(IOException.class, call).toString();
      assertTrue(reason.contains("the heap has no room"), reason);
    }
  }
}

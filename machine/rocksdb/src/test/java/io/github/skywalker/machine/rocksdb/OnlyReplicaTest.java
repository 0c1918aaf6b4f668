package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static io.github.skywalker.machine.rocksdb.Texts.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The closed database of a group with one replica loses its tables. */
@Tag("extended")
@Tag("real-time")
class OnlyReplicaTest {
  /** These suffice for at most four databases. */
  private static final int OPEN_FILES = 30;

  private static final int OTHER_GROUPS = 8;
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  private static final class Register extends RocksMachine<String, String, String> {
    Register(RocksDatabase database) {
      super(database, CODECS);
    }

    @Override
    protected String apply(String value, KeyValueStore state, Execution execution) {
      state.put(bytes("row"), bytes(value));
      return value;
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      // Unlike a single row, a range is never in the cache, so it needs the files.
      List<Row> rows = state.range(bytes("row"), null, 1);
      return rows.isEmpty() ? "" : text(rows.getFirst().value());
    }
  }

  @TempDir Path directory;

  private Node start(RocksEngine engine) throws IOException {
    String address = "127.0.0.1:" + FreePorts.find();
    RocksGroupType type =
        new RocksGroupType(
            engine,
            directory.resolve("rocks"),
            (group, database) -> group.machine(new Register(database)));
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .join(address)
            .foundingDelay(Duration.ZERO)
            .groupType("rows", type)
            .build();
    return PaxosNode.start(NodeOptions.builder().dataDirectory(directory).managed(managed).build());
  }

  /** The checkpoint opens the database, and so closes the one that has been idle longest. */
  private static int createWithTable(Node node, String name) {
    int group = node.control().catalog().createGroup(name, "rows", 1).join();
    assertEquals(name, CODECS.on(node.group(name)).propose(name).join());
    var _ = node.control().local().checkpoint(group).join();
    return group;
  }

  private static String read(Node node, String name) {
    return CODECS.on(node.group(name)).query("", ReadConsistency.LINEARIZABLE).join();
  }

  @Test
  void theNextOpeningRebuildsItAsAStartDoes() throws IOException {
    try (RocksEngine engine = RocksEngine.builder().openFiles(OPEN_FILES).build();
        Node node = start(engine)) {
      node.ready().join();
      int group = createWithTable(node, "victim");
      for (int other = 0; other < OTHER_GROUPS; other++) {
        var _ = createWithTable(node, "g" + other);
      }
      List<Path> tables =
          MoreFiles.listFiles(directory.resolve("rocks/group-" + group)).stream()
              .filter(file -> TableFiles.isTable(file.toString()))
              .toList();
      assertFalse(tables.isEmpty());
      for (Path table : tables) {
        Files.delete(table);
      }

      assertThrows(CompletionException.class, () -> read(node, "victim"));

      Await.slowly(30, "the rebuilt replica")
          .until(
              () -> LocalReplica.of(node, group).report(),
              report -> report.state() == GroupReport.State.SERVING && node.health().isReady());
      assertEquals("victim", read(node, "victim"));
    }
  }
}

package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.common.primitives.Longs;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.GroupImport;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** Moves the database of a single process to three nodes, as {@code api/docs/move.md} shows. */
@Tag("extended")
@Tag("real-time")
class DatabaseMoveTest {
  private static final int ACCOUNTS = 20_000;

  @TempDir Path data;
  private final String[] addresses =
      Stream.generate(() -> "127.0.0.1:" + FreePorts.find()).limit(3).toArray(String[]::new);
  private final List<Node> nodes = new ArrayList<>();

  @Test
  void threeNodesContinueWithTheDatabaseOfASingleProcess() throws Exception {
    Path database = data.resolve("old");
    Path export = data.resolve("export");
    try (RocksEngine engine = RocksEngine.builder().build()) {
      try (RocksDB old = RocksDB.open(database.toString())) {
        for (int i = 0; i < ACCOUNTS; i++) {
          old.put(("account-" + i).getBytes(UTF_8), Longs.toByteArray(i));
        }
        old.delete("account-7".getBytes(UTF_8));
      }
      Map<Path, String> before = contentOf(database);
      OldDatabase.export(database, engine, export);
      Map<Path, String> exported = contentOf(export);
      try {
        startNodes(engine);
        assertThrows(
            IOException.class,
            () -> GroupImport.of(nodes.get(0), database).createGroup("north", "bank", 3));
        int group = GroupImport.of(nodes.get(0), export).createGroup("north", "bank", 3);
        LocalReplica.of(nodes.get(0), group).readBarrier(ReadConsistency.LINEARIZABLE).get();
        OldDatabase.NewService bank =
            key -> {
              byte[] question = Bank.CODECS.query(new String(key, UTF_8));
              byte[] answer = nodes.get(0).query(group, question, ReadConsistency.LOCAL).join();
              return Longs.toByteArray(Bank.CODECS.result(answer).getValue());
            };
        assertEquals(ACCOUNTS - 1, OldDatabase.compare(database, bank));

        byte[] transfer = Bank.CODECS.command(new Transfer("account-100", "account-7", 30));
        assertEquals(
            30, Bank.CODECS.result(nodes.get(1).propose(group, transfer).get()).getValue());
        assertBalances(group);
        assertTrue(nodes.get(2).control().local().checkpoint(group).get() > 1);
        nodes.forEach(Node::close);
        RocksEngine.delete(data.resolve("node-0/banks/group-" + group));
        startNodes(engine);
        assertBalances(group);
      } finally {
        nodes.forEach(Node::close);
      }
      assertEquals(before, contentOf(database));
      assertEquals(exported, contentOf(export));
      assertFalse(Files.exists(data.resolve("node-0/banks/group-" + Integer.MAX_VALUE)));
    }
  }

  private void startNodes(RocksEngine engine) throws Exception {
    nodes.clear();
    for (int i = 0; i < addresses.length; i++) {
      Path own = data.resolve("node-" + i);
      ManagedOptions managed =
          ManagedOptions.builder()
              .address(addresses[i])
              .join(addresses)
              .foundingDelay(Duration.ofMillis(300))
              .groupType("bank", RocksGroupType.of(engine, own.resolve("banks"), Bank::new))
              .build();
      nodes.add(PaxosNode.start(NodeOptions.builder().dataDirectory(own).managed(managed).build()));
    }
    for (Node node : nodes) {
      node.ready().get();
      Await.slowly(60, "all nodes")
          .until(() -> node.control().catalog().layout().nodes().size() == addresses.length);
    }
  }

  private void assertBalances(int group) throws Exception {
    for (Node node : nodes) {
      LocalReplica.of(node, group).readBarrier(ReadConsistency.LINEARIZABLE).get();
      assertEquals(30, balance(node, group, 7));
      assertEquals(70, balance(node, group, 100));
      for (int account = ACCOUNTS - 1; account > 100; account -= 199) {
        assertEquals(account, balance(node, group, account));
      }
    }
  }

  private static long balance(Node node, int group, int account) throws Exception {
    byte[] question = Bank.CODECS.query("account-" + account);
    return Bank.CODECS.result(node.query(group, question, ReadConsistency.LOCAL).get()).getValue();
  }

  private static Map<Path, String> contentOf(Path directory) throws IOException {
    Map<Path, String> hashes = new TreeMap<>();
    for (Path file : MoreFiles.fileTraverser().depthFirstPreOrder(directory)) {
      if (Files.isRegularFile(file)) {
        hashes.put(file, MoreFiles.asByteSource(file).hash(Hashing.sha256()).toString());
      }
    }
    return hashes;
  }
}

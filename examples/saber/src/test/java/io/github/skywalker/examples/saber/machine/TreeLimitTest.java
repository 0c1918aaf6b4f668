package io.github.skywalker.examples.saber.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.saber.tree.Transaction;
import io.github.skywalker.examples.saber.tree.Tree;
import io.github.skywalker.examples.saber.tree.Znode;
import io.github.skywalker.examples.saber.wire.RequestException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Fills a tree up to its limit. */
class TreeLimitTest {

  private static final LocalClients NO_CLIENTS =
      new LocalClients() {
        @Override
        public Receiver find(long connection) {
          return null;
        }

        @Override
        public void closeAll(String reason) {}

        @Override
        public void changed(EventType type, Znode node, long zxid) {}
      };

  private final SaberMachine machine = new SaberMachine(NO_CLIENTS);
  private final Tree tree = machine.tree();
  private final Transaction writes = new Transaction(tree, 0, List.of());

  private void limit(int server, long bytes, Integer... members) throws IOException {
    byte[] command = Commands.limit(server, bytes, Set.of(members));
    machine.execute(Execution.of(0, 1, 1, ByteBuffer.wrap(command), Instant.EPOCH));
  }

  private void create(String path, int bytes) throws RequestException {
    writes.create(new CreateTTLRequest(path, new byte[bytes], Ids.OPEN_ACL_UNSAFE, 0, -1), 1);
  }

  private void assertRefused(Executable write) {
    long before = tree.footprint();
    assertEquals(Code.QUOTAEXCEEDED, assertThrows(RequestException.class, write).code());
    assertEquals(before, tree.footprint());
  }

  @Test
  void aFullTreeRefusesEachKindOfGrowthAndAcceptsAllOtherWrites() throws Exception {
    long empty = tree.footprint();
    create("/a", 1000);
    create("/b", 1000);
    limit(1, tree.footprint(), 1);

    assertRefused(() -> create("/c", 0));
    assertRefused(() -> writes.setData("/a", new byte[1001], -1));
    assertRefused(() -> writes.setAcl("/a", List.of(new ACL(1, new Id("ip", "10.0.0.1"))), -1));
    writes.setData("/a", new byte[1000], -1);
    writes.delete("/b", -1);
    create("/c", 1000);

    limit(1, 1, 1);
    writes.setData("/a", new byte[999], -1);
    writes.delete("/c", -1);
    writes.rollBack();
    assertEquals(empty, tree.footprint());
  }

  @Test
  void theSmallestLimitOfThePresentMembersCounts() throws IOException {
    assertEquals(Long.MAX_VALUE, tree.limit());
    limit(1, 900, 1, 2);
    limit(2, 500, 1, 2);
    limit(1, 700, 1, 2);
    assertEquals(500, tree.limit());
    assertFalse(machine.hasLimit(1, 700, Set.of(1)));
    limit(1, 700, 1);
    assertEquals(700, tree.limit());
  }

  @Test
  void aCheckpointKeepsTheLimitAndTheFootprint(@TempDir Path directory) throws Exception {
    create("/a", 200_000);
    limit(1, 900_000, 1);
    try (Checkpoint.Snapshot snapshot = machine.capture()) {
      snapshot.writeTo(directory);
    }
    SaberMachine restored = new SaberMachine(NO_CLIENTS);
    restored.restore(1, directory);
    assertEquals(900_000, restored.tree().limit());
    assertEquals(tree.footprint(), restored.tree().footprint());
  }
}

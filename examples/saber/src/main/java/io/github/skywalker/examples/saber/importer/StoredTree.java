package io.github.skywalker.examples.saber.importer;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.TxnLog;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.jspecify.annotations.Nullable;

/**
 * The nodes in the data directory of a ZooKeeper: its newest intact snapshot, and the transactions
 * after it. The files are only read.
 *
 * @param nodes all nodes except the ephemeral ones and {@code /zookeeper}, depth first
 * @param zxid the last transaction
 */
record StoredTree(List<SourceNode> nodes, int ephemerals, long zxid) {

  /** The owner of a TTL node is this mark, followed by the time to live. */
  private static final long TTL_MARK = 0xff0000;

  private static final int TTL_BITS = 40;
  private static final int TRANSACTIONS_PER_LINE = 200_000;

  /**
   * Reads the files.
   *
   * @param data {@code dataDir}, or its subdirectory {@code version-2}
   * @param logs the same for {@code dataLogDir}; null if the logs are beside the snapshots
   */
  static StoredTree read(Path data, @Nullable Path logs, PrintWriter out) throws IOException {
    Path snapshots = filesIn(data);
    Path transactions = logs == null ? snapshots : filesIn(logs);
    if (!has(transactions, "log.")) {
      throw new IOException(
          transactions
              + " has no files log.*, so the newest changes would be missing. If zoo.cfg sets"
              + " dataLogDir, give it as --from-log-dir.");
    }
    DataTree tree = new DataTree();
    out.printf("Reading the snapshot in %s ...%n", snapshots).flush();
    long zxid = replay(tree, transactions, loadSnapshot(tree, snapshots), out);
    return collect(tree, zxid);
  }

  private static Path filesIn(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new IOException(directory + " is not a directory. Give the one that zoo.cfg names.");
    }
    Path inner = directory.resolve("version-2");
    return Files.isDirectory(inner) ? inner : directory;
  }

  private static boolean has(Path directory, String prefix) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.anyMatch(file -> file.getFileName().toString().startsWith(prefix));
    }
  }

  /** Returns the zxid of the snapshot; -1 if there is none. */
  private static long loadSnapshot(DataTree tree, Path directory) throws IOException {
    try {
      return new FileSnap(directory.toFile()).deserialize(tree, new HashMap<>());
    } catch (IOException | RuntimeException failure) {
      throw unreadable("snapshots", directory, failure);
    }
  }

  /** Applies the transactions after a zxid, and returns the last one. */
  private static long replay(DataTree tree, Path directory, long after, PrintWriter out)
      throws IOException {
    long last = after;
    long behindGap = -1;
    try (FileTxnLog log = new FileTxnLog(directory.toFile());
        TxnLog.TxnIterator each = log.read(after + 1)) {
      for (long count = 1; each.getHeader() != null; count++) {
        long zxid = each.getHeader().getZxid();
        if (zxid > last) {
          if (!follows(last, zxid)) {
            behindGap = zxid;
            break;
          }
          tree.processTxn(each.getHeader(), each.getTxn());
          last = zxid;
        }
        if (count % TRANSACTIONS_PER_LINE == 0) {
          out.printf("Reading the logs: %,d transactions ...%n", count).flush();
        }
        if (!each.next()) {
          break;
        }
      }
    } catch (IOException | RuntimeException failure) {
      throw unreadable("logs", directory, failure);
    }
    if (behindGap >= 0 || last < 0) {
      throw incomplete(directory, last, behindGap);
    }
    return last;
  }

  /** Whether no transaction is missing between two zxids. The first one is -1 at the beginning. */
  private static boolean follows(long last, long zxid) {
    boolean beginsEpoch = ZxidUtils.getCounterFromZxid(zxid) <= 1;
    return last < 0
        ? beginsEpoch && ZxidUtils.getEpochFromZxid(zxid) <= 1
        : zxid == last + 1 || beginsEpoch;
  }

  private static IOException incomplete(Path directory, long last, long behindGap) {
    String problem =
        last < 0
            ? "There is no intact snapshot for the logs in " + directory
            : "The logs in %s lack the transactions between the zxids 0x%x and 0x%x"
                .formatted(directory, last, behindGap);
    return new IOException(
        problem + ". Nothing was copied. Give all files of one server, or those of another one.");
  }

  private static IOException unreadable(String files, Path directory, Exception failure) {
    return new IOException(
        ("Cannot read the %s in %s: %s. Nothing was copied. Use the files of another server. If"
                + " ZooKeeper ran with jute.maxbuffer, set it in SABER_JAVA_OPTS too.")
            .formatted(files, directory, failure.getMessage()),
        failure);
  }

  private static StoredTree collect(DataTree tree, long zxid) throws IOException {
    List<SourceNode> nodes = new ArrayList<>();
    int ephemerals = 0;
    Deque<SourceNode> open = new ArrayDeque<>(List.of(new SourceNode("/")));
    while (!open.isEmpty()) {
      SourceNode node = open.pop();
      DataNode stored = requireNonNull(tree.getNode(node.path));
      long owner = stored.stat.getEphemeralOwner();
      if (owner == EphemeralType.CONTAINER_EPHEMERAL_OWNER) {
        node.mode = CreateMode.CONTAINER;
      } else if (owner >>> TTL_BITS == TTL_MARK) {
        node.mode = CreateMode.PERSISTENT_WITH_TTL;
        node.ttl = owner & ((1L << TTL_BITS) - 1);
      } else if (owner != 0) {
        ephemerals++;
        continue;
      }
      node.data = stored.getData();
      node.acl = tree.getACL(stored);
      stored.copyStat(node.stat);
      node.checkAcl();
      nodes.add(node);
      stored.getChildren().stream()
          .map(node::childPath)
          .filter(path -> !path.equals("/zookeeper"))
          .map(SourceNode::new)
          .forEach(open::push);
    }
    return new StoredTree(nodes, ephemerals, zxid);
  }
}

package io.github.skywalker.examples.saber.importer;

import com.google.common.collect.Lists;
import io.github.skywalker.examples.saber.tree.Acl;
import io.github.skywalker.examples.saber.wire.ImportedStat;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/** Writes the nodes of a source to saber. */
record TreeWriter(ZooKeeper target, PrintWriter out) {

  private static final int WINDOW = 16;
  private static final int BATCH_BYTES = 64 << 10;

  /** The estimated size of one ACL entry, and of one operation without its path and data. */
  private static final int OVERHEAD_BYTES = 128;

  /** Fails unless the target is saber and allows an import. */
  void checkTarget() throws IOException, InterruptedException, KeeperException {
    try {
      probe(List.of());
    } catch (KeeperException.NoNodeException other) {
      throw new IOException("The target is not saber. Are --from and --to swapped?", other);
    }
  }

  /** Fails unless the settings of the target enable all schemes in the ACLs of the nodes. */
  void checkSchemes(List<SourceNode> nodes)
      throws IOException, InterruptedException, KeeperException {
    Set<String> unchecked = new HashSet<>(Acl.OPTIONAL_SCHEMES);
    for (SourceNode node : nodes) {
      for (ACL entry : node.acl) {
        String scheme = entry.getId().getScheme();
        if (unchecked.remove(scheme) && !accepts(entry)) {
          throw new IOException(
              "The ACL of %s has the scheme %s, which the settings of the target do not enable. Nothing was copied."
                  .formatted(node.path, scheme));
        }
      }
    }
  }

  private boolean accepts(ACL entry) throws InterruptedException, KeeperException {
    try {
      probe(List.of(entry));
      return true;
    } catch (KeeperException.InvalidACLException refused) {
      return false;
    }
  }

  /** Sends an import request that changes nothing. */
  private void probe(List<ACL> acl) throws InterruptedException, KeeperException {
    List<ACL> readable = new ArrayList<>(acl);
    readable.addAll(ZooDefs.Ids.READ_ACL_UNSAFE); // For the check that follows.
    try {
      // No node has the version -2, so the multi always fails.
      target.multi(List.of(ImportedStat.op("/", new Stat(), readable), Op.check("/", -2)));
    } catch (KeeperException.BadVersionException expected) {
      // Only the version check has failed, so the target accepts the import request.
    }
  }

  /**
   * Checks the target for top-level nodes that the source has as well. With {@code replace},
   * deletes them with their descendants; otherwise fails.
   */
  void makeRoom(List<SourceNode> entries, boolean replace)
      throws IOException, InterruptedException, KeeperException {
    Set<String> existing = new HashSet<>(target.getChildren("/", false));
    for (SourceNode entry : entries) {
      if (existing.contains(entry.path.substring(1))) {
        if (!replace) {
          throw new IOException(
              "The target already has "
                  + entry.path
                  + ". Nothing was copied. --replace deletes such nodes first.");
        }
        out.printf("Deleting %s in the target ...%n", entry.path).flush();
        if (!ZKUtil.deleteRecursive(target, entry.path, BATCH_BYTES / OVERHEAD_BYTES)) {
          throw new IOException(
              "Cannot delete all of "
                  + entry.path
                  + " in the target. Stop its clients, or give credentials with --to-auth-file.");
        }
      }
    }
  }

  /**
   * Creates the nodes with an open ACL. Then sets their stats and ACLs, children before their
   * parents.
   */
  void write(List<SourceNode> entries) throws IOException, InterruptedException {
    try {
      send(
          "Creating nodes",
          entries,
          entry ->
              entry.path.equals("/")
                  ? Op.setData("/", entry.data, -1)
                  : Op.create(
                      entry.path, entry.data, ZooDefs.Ids.OPEN_ACL_UNSAFE, entry.mode, entry.ttl),
          entry -> false);
      send(
          "Setting stats and ACLs",
          Lists.reverse(entries),
          entry -> ImportedStat.op(entry.path, entry.stat, entry.acl),
          SourceNode::canExpire);
    } catch (IOException failure) {
      throw new IOException(
          failure.getMessage()
              + " The copy is incomplete and may lack ACLs: repeat the import with --replace.",
          failure);
    }
  }

  /**
   * Sends an operation for each node, in batches.
   *
   * @param mayBeGone selects nodes that may have expired. Each has a batch of its own.
   */
  private void send(
      String step,
      List<SourceNode> entries,
      Function<SourceNode, Op> operation,
      Predicate<SourceNode> mayBeGone)
      throws IOException, InterruptedException {
    Requests requests = new Requests(step, WINDOW, out);
    int start = 0;
    while (start < entries.size()) {
      int end = start + 1;
      long bytes = size(entries.get(start));
      boolean isAlone = mayBeGone.test(entries.get(start));
      while (!isAlone
          && end < entries.size()
          && !mayBeGone.test(entries.get(end))
          && bytes + size(entries.get(end)) <= BATCH_BYTES) {
        bytes += size(entries.get(end++));
      }
      List<SourceNode> batch = entries.subList(start, end);
      String paths = batch.get(0).path + (batch.size() > 1 ? " or a node after it" : "");
      requests.begin(batch.size());
      target.multi(
          batch.stream().map(operation).toList(),
          (code, path, _, results) -> {
            boolean hasExpired = isAlone && Code.get(code) == Code.NONODE;
            requests.end(hasExpired ? Code.OK : Code.get(code), paths);
          },
          null);
      start = end;
    }
    requests.await();
  }

  private static long size(SourceNode entry) {
    return entry.path.length()
        + entry.stat.getDataLength()
        + (1L + entry.acl.size()) * OVERHEAD_BYTES;
  }
}

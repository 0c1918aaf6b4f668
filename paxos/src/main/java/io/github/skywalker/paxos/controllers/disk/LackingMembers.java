package io.github.skywalker.paxos.controllers.disk;

import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file in which a witness keeps the full members that lack its deleted values, so that its
 * warning outlasts a restart. It has a pair of a node and a group in each eight bytes. Rule W3.
 *
 * <p>Thread: heartbeat loop, unless a method says otherwise.
 */
final class LackingMembers {
  private static final Logger log = LoggerFactory.getLogger(LackingMembers.class);
  private static final String FILE = "lacking";

  private final Disk disk;
  private final Path file;
  private final Executor writer;
  private final long periodNanos;
  private final boolean isOnDisk;
  private long dueAt;

  /** The groups of each node. Replaced, not changed. */
  private volatile SetMultimap<Integer, Integer> stored = TreeMultimap.create();

  LackingMembers(NodeResources resources) throws IOException {
    NodeOptions options = resources.options();
    this.isOnDisk = options.witness() && options.storage() != NodeOptions.Storage.MEMORY;
    this.disk = resources.world().disk();
    this.file = isOnDisk ? options.dataDirectory().toAbsolutePath().resolve(FILE) : Path.of(FILE);
    this.writer = resources.loops().slowTasks();
    this.periodNanos = options.lease().toNanos() / 2;
    this.dueAt = resources.clock().nanos();
    byte[] content = isOnDisk ? DurableFiles.read(disk, file) : null;
    ByteBuffer pairs = ByteBuffer.wrap(content == null ? new byte[0] : content);
    while (pairs.remaining() >= 2 * Integer.BYTES) {
      stored.put(pairs.getInt(), pairs.getInt());
    }
  }

  /** Thread: any. */
  boolean contains(int node, int group) {
    return stored.containsEntry(node, group);
  }

  /** Returns true twice in a lease. */
  boolean isDue(long now) {
    boolean isDue = isOnDisk && now - dueAt >= 0;
    dueAt = isDue ? now + periodNanos : dueAt;
    return isDue;
  }

  /**
   * Stores the present members.
   *
   * @param hasReported whether a node has run since the start. The others keep their groups, which
   *     this witness may not have opened yet.
   */
  void update(SetMultimap<Integer, Integer> found, IntPredicate hasReported) {
    found.putAll(Multimaps.filterKeys(stored, node -> !hasReported.test(node)));
    if (found.equals(stored)) {
      return;
    }
    stored = found;
    ByteBuffer pairs = ByteBuffer.allocate(found.size() * 2 * Integer.BYTES);
    found.forEach((node, group) -> pairs.putInt(node).putInt(group));
    writer.execute(() -> {
      try {
        DurableFiles.write(disk, file, pairs.array());
      } catch (IOException failed) {
        log.warn("After a restart, this witness may not warn of members that lack values.", failed);
      }
    });
  }
}

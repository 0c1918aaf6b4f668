package io.github.skywalker.paxos.backup;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.checkpoint.BackupCheckpoints;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.paxos.operations.LayoutRows;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.runtime.GuardedControl;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A backup of all groups of a running node. It takes a checkpoint of one group after the other, and
 * copies its files. The state of each group is that of one instance, and contains everything that
 * was acknowledged before the backup began. Different groups are captured at different times.
 * Groups that are open only on other nodes are not in the backup: see {@link
 * BackupManifest#omittedGroups}.
 *
 * <p>The backup of a node of a managed cluster contains the catalog and all its groups. The node
 * reads each group from a node that holds it. If groups exchange messages, the backup adds their
 * logs up to instances at which they agree on these.
 *
 * <p>All state machines must support checkpoints. The node may be a master, another member or a
 * follower; a follower disturbs the cluster least. In a static cluster, it must not be a witness.
 *
 * <pre>{@code
 * BackupManifest content = ClusterBackup.of(node).writeTo(Path.of("/backups/monday"));
 * }</pre>
 *
 * <p>{@link Restore} or {@link ManagedRestore} makes a new cluster from the backup. Not
 * thread-safe.
 */
public final class ClusterBackup {

  /** The default of {@link #bytesPerSecond}. */
  public static final long DEFAULT_BYTES_PER_SECOND = 16L << 20;

  private static final int ID_BYTES = 16;

  private static final Logger log = LoggerFactory.getLogger(ClusterBackup.class);

  private final BackupSource source;
  private long bytesPerSecond = DEFAULT_BYTES_PER_SECOND;
  private Consumer<BackupProgress> progress = _ -> {};

  private @Nullable Path base;

  private ClusterBackup(BackupSource source) {
    this.source = source;
  }

  /** Creates a backup of a node in this process. */
  public static ClusterBackup of(Node node) {
    return new ClusterBackup(new NodeSource(node));
  }

  /** Creates a backup of a node that is read in another way. */
  public static ClusterBackup of(BackupSource source) {
    return new ClusterBackup(source);
  }

  /**
   * Limits the rate at which checkpoints are copied, so that enough disk bandwidth remains for the
   * cluster. Default: {@link #DEFAULT_BYTES_PER_SECOND}.
   *
   * @throws IllegalArgumentException if the number is less than 1
   */
  public ClusterBackup bytesPerSecond(long bytes) {
    if (bytes < 1) {
      throw new IllegalArgumentException("bytesPerSecond must be at least 1; got " + bytes);
    }
    this.bytesPerSecond = bytes;
    return this;
  }

  /**
   * Takes the {@linkplain io.github.skywalker.api.Checkpoint.Snapshot#isImmutable immutable files}
   * that an earlier backup contains from there, as hard links, and reads only the others from the
   * cluster. Both backups are complete, and either may be deleted. A file that is damaged or cannot
   * be linked, as on another volume, is read from the cluster. Default: no such backup.
   *
   * @param earlier the directory of a complete backup; it is not changed
   */
  public ClusterBackup base(Path earlier) {
    this.base = earlier.toAbsolutePath().normalize();
    return this;
  }

  /**
   * Sets the receiver of the progress. It is called after each piece of at most 256 KiB, on the
   * thread that calls {@link #writeTo}.
   */
  public ClusterBackup onProgress(Consumer<BackupProgress> receiver) {
    this.progress = receiver;
    return this;
  }

  /**
   * Takes a checkpoint of a group that contains everything that was acknowledged before the call.
   *
   * @return the instance of the checkpoint; 0 if the group has not executed anything. The future
   *     fails like {@link LocalReplica#readBarrier} and {@link
   *     io.github.skywalker.api.NodeControl#checkpoint}.
   */
  public static CompletableFuture<Long> checkpoint(Node node, int group) {
    return LocalReplica.of(node, group)
        .readBarrier(ReadConsistency.LINEARIZABLE)
        .thenApply(applied -> applied > 0 || LocalReplica.of(node, group).report().chosenUpTo() > 0)
        .exceptionallyCompose( // A group that waits at a command offers its log: Rule K6.
            failure ->
                ControlResult.ofFailure(failure).status() == Status.HALTED
                    ? CompletableFuture.completedFuture(true)
                    : CompletableFuture.failedFuture(failure))
        .thenCompose(
            hasState -> hasState ? take(node, group) : CompletableFuture.completedFuture(0L));
  }

  private static CompletableFuture<Long> take(Node node, int group) {
    NodeControl local = node.control().local();
    return GuardedControl.targetOf(local) instanceof BackupCheckpoints own
        ? own.checkpointForBackup(group)
        : local.checkpoint(group);
  }

  /**
   * Returns whether a node has the options for a managed cluster; see {@link
   * BackupSource#isManaged}.
   */
  public static boolean isManaged(Node node) {
    return LayoutRows.catalogOf(node).isPresent();
  }

  /**
   * Returns why a node cannot be the source of a backup; empty if it can. A witness has no state of
   * static groups. In a managed cluster, it reads the groups from their full replicas.
   */
  public static Optional<String> whyNoSource(Node node) {
    int id = node.self().nodeId();
    return node.control().isWitness(id) && !isManaged(node)
        ? Optional.of("Node " + id + " is a witness, which has no state. Back up a full node.")
        : Optional.empty();
  }

  /**
   * Writes the backup, and waits until it is complete. Do not call this method in a state machine
   * or a callback.
   *
   * @param directory an empty directory, or a new one. If the backup fails, its content is deleted;
   *     after a kill, the next backup does that. It may also hold an earlier backup of the same
   *     cluster, which serves as the {@link #base}, and is replaced only by a complete backup.
   * @return the content of the backup, which is also in the directory, as {@link
   *     BackupManifest#FILE}
   * @throws IncompleteBackupException if the backup of a managed cluster lacks groups. The
   *     directory then keeps the other groups.
   * @throws IOException if the directory cannot be used or has too little space, if the {@link
   *     #base} is no backup, or if the state of a group cannot be read; the message names the group
   */
  public BackupManifest writeTo(Path directory) throws IOException {
    if (base != null) {
      var _ = BackupManifest.read(base);
    }
    if (!Files.exists(directory.resolve(BackupManifest.FILE))) {
      return writeNew(directory);
    }
    try (BackupUpdate update = new BackupUpdate(directory)) {
      ClusterBackup newer =
          of(source)
              .bytesPerSecond(bytesPerSecond)
              .onProgress(progress)
              .base(base == null ? directory : base);
      try {
        return update.complete(newer.writeNew(update.begin(source)));
      } catch (IncompleteBackupException incomplete) {
        IOException refusal =
            update.refusal(
                "the groups " + incomplete.manifest().omittedGroups() + " cannot be read now");
        refusal.addSuppressed(incomplete);
        throw refusal;
      }
    }
  }

  private BackupManifest writeNew(Path directory) throws IOException {
    try (TargetDirectory target = TargetDirectory.openForBackup(directory)) {
      CallClock clock = CallClock.of(source);
      byte[] id =
          ByteBuffer.allocate(ID_BYTES).putLong(clock.randomId()).putLong(clock.randomId()).array();
      Instant began = GroupCopier.now();
      boolean isManaged = source.isManaged();
      SortedMap<Integer, BackupManifest.Group> groups = new TreeMap<>();
      SortedMap<Integer, String> omitted = new TreeMap<>();
      GroupCopier copier = new GroupCopier(source, target, base, bytesPerSecond, progress);
      IntPredicate isStatic = group -> true;
      if (isManaged) {
        ManagedCopy managed = new ManagedCopy(copier);
        managed.copyAll();
        new LogAlignment(copier, managed).run();
        isStatic = CatalogImages.staticGroups(managed.catalog());
        groups.putAll(managed.copied);
        omitted.putAll(managed.omitted);
      }
      List<Integer> ids = source.groups().stream().filter(isStatic::test).toList();
      int all = groups.size() + ids.size();
      for (int group : ids) {
        copier.announce(all, groups.size());
        groups.put(group, copier.copyNewest(group));
      }
      copier.announce(all, groups.size());
      source.otherGroups().stream()
          .filter(isStatic::test)
          .forEach(group ->
              omitted.put(group, "group " + group + " is static, and open only on other nodes"));
      BackupManifest manifest =
          new BackupManifest(
              HexFormat.of().formatHex(id),
              source.clusterName(),
              began,
              GroupCopier.now(),
              List.copyOf(groups.values()),
              new TreeSet<>(omitted.keySet()),
              isManaged);
      if (!omitted.isEmpty() && !isManaged) {
        log.warn(
            "The backup in {} lacks {}.",
            directory,
            Health.Problem.of(
                manifest.omittedGroups(),
                "they are open only on other nodes. Back up these nodes, too"));
      }
      DurableFiles.write(
          target.disk(), target.path().resolve(BackupManifest.FILE), manifest.encode());
      target.complete();
      if (!omitted.isEmpty() && isManaged) {
        throw new IncompleteBackupException(directory, manifest, omitted.values());
      }
      return manifest;
    }
  }
}

package io.github.skywalker.paxos.backup;

import com.google.common.collect.Sets;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.CatalogImages;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.StagedCheckpoint;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.SuspensionClocks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * reads each group from a node that holds it.
 *
 * <p>All state machines must support checkpoints. The node may be a master, another member or a
 * follower; a follower disturbs the cluster least.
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

  private static final int PIECE_BYTES = 256 << 10;

  /**
   * The most attempts to copy a group. An attempt can fail because the node deletes the checkpoint:
   * the node keeps it only for a limited time after each request for a piece.
   */
  private static final int ATTEMPTS = 3;

  /** The most rounds over the groups of a managed cluster that could not be read yet. */
  private static final int ROUNDS = 5;

  /** The pause after the first round. It doubles with each round. */
  private static final long FIRST_PAUSE_MILLIS = 200;

  private static final int ID_BYTES = 16;

  private static final Logger log = LoggerFactory.getLogger(ClusterBackup.class);

  private final BackupSource source;
  private long bytesPerSecond = DEFAULT_BYTES_PER_SECOND;
  private Consumer<BackupProgress> progress = unused -> {};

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
   *     fails like {@link Node#readBarrier} and {@link
   *     io.github.skywalker.api.NodeControl#checkpoint}.
   */
  public static CompletableFuture<Long> checkpoint(Node node, int group) {
    return node.readBarrier(group, ReadConsistency.LINEARIZABLE)
        .thenApply(applied -> applied > 0 || node.report(group).chosenUpTo() > 0)
        .exceptionallyCompose( // A group that waits at a command offers its log: Rule K6.
            failure ->
                ControlResult.ofFailure(failure).status() == Status.HALTED
                    ? CompletableFuture.completedFuture(true)
                    : CompletableFuture.failedFuture(failure))
        .thenCompose(
            hasState ->
                hasState
                    ? node.control().local().checkpoint(group)
                    : CompletableFuture.completedFuture(0L));
  }

  /**
   * Returns whether a node has the options for a managed cluster; see {@link
   * BackupSource#isManaged}.
   */
  public static boolean isManaged(Node node) {
    try {
      var unused = node.control().catalog();
      return true;
    } catch (NodeException isStatic) {
      return false;
    }
  }

  /**
   * Writes the backup, and waits until it is complete. Do not call this method in a state machine
   * or a callback.
   *
   * @param directory an empty directory, or a new one. If the backup fails, its content is deleted.
   *     It may also hold an earlier backup of the same cluster, which serves as the {@link #base},
   *     and is replaced only by a complete backup.
   * @return the content of the backup, which is also in the directory, as {@link
   *     BackupManifest#FILE}
   * @throws IncompleteBackupException if the backup of a managed cluster lacks groups. The
   *     directory then keeps the other groups.
   * @throws IOException if the directory cannot be used or has too little space, if the {@link
   *     #base} is no backup, or if the state of a group cannot be read; the message names the group
   */
  public BackupManifest writeTo(Path directory) throws IOException {
    if (base != null) {
      var unused = BackupManifest.read(base);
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
    try (TargetDirectory target = TargetDirectory.open(directory)) {
      byte[] id = new byte[ID_BYTES];
      new SecureRandom().nextBytes(id);
      Instant began = now();
      boolean isManaged = source.isManaged();
      SortedMap<Integer, BackupManifest.Group> groups = new TreeMap<>();
      SortedMap<Integer, String> omitted = new TreeMap<>();
      IntPredicate isStatic =
          isManaged
              ? CatalogImages.staticGroups(copyManaged(target, groups, omitted))
              : group -> true;
      List<Integer> ids = source.groups().stream().filter(isStatic::test).toList();
      int all = groups.size() + ids.size();
      for (int group : ids) {
        progress.accept(new BackupProgress(all, groups.size(), 0, 0));
        groups.put(group, copy(target, group, all, groups.size()));
      }
      progress.accept(new BackupProgress(all, groups.size(), 0, 0));
      source.otherGroups().stream()
          .filter(isStatic::test)
          .forEach(
              group ->
                  omitted.put(
                      group, "group " + group + " is static, and open only on other nodes"));
      BackupManifest manifest =
          new BackupManifest(
              HexFormat.of().formatHex(id),
              source.clusterName(),
              began,
              now(),
              List.copyOf(groups.values()),
              new TreeSet<>(omitted.keySet()),
              isManaged);
      if (!omitted.isEmpty() && !isManaged) {
        log.warn(
            "The backup in {} lacks {}.",
            directory,
            new Health.Problem(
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

  /**
   * Copies the catalog and its groups. If a group cannot be read, the next round begins with a
   * newer catalog, which shows whether the group was deleted or recovered meanwhile.
   *
   * @param copied receives the groups that are in the backup
   * @param omitted receives the reason for each group that exists and could not be read
   * @return the catalog in the backup
   */
  private CatalogImage copyManaged(
      TargetDirectory target,
      Map<Integer, BackupManifest.Group> copied,
      Map<Integer, String> omitted)
      throws IOException {
    Set<Integer> wanted = new HashSet<>();
    for (int round = 1; ; round++) {
      CatalogImage catalog = copyCatalog(target, copied);
      SortedMap<Integer, String> names = new TreeMap<>();
      for (CatalogGroup row : catalog.getGroupsList()) {
        // A static group may have been converted meanwhile.
        if (round == 1
            || row.getId() < Catalog.GROUP
            || wanted.contains(row.getId())
            || row.getFormerList().stream().anyMatch(wanted::contains)
            || (row.hasRecoveredFrom() && wanted.contains(row.getRecoveredFrom()))) {
          names.put(row.getId(), row.getName());
        }
      }
      wanted.addAll(names.keySet());
      for (int deleted : List.copyOf(Sets.difference(copied.keySet(), names.keySet()))) {
        copied.remove(deleted);
        discard(target, deleted);
      }
      omitted.clear();
      for (int group : List.copyOf(Sets.difference(names.keySet(), copied.keySet()))) {
        try {
          progress.accept(new BackupProgress(names.size(), copied.size(), 0, 0));
          copied.put(group, copyOnce(target, group, names.size(), copied.size()));
        } catch (UnreadableException failed) {
          discard(target, group);
          omitted.put(
              group, "\"" + names.get(group) + "\" (group " + group + "): " + failed.getMessage());
        }
      }
      if (omitted.isEmpty() || round == ROUNDS) {
        return catalog;
      }
      pause(FIRST_PAUSE_MILLIS << (round - 1));
    }
  }

  private CatalogImage copyCatalog(
      TargetDirectory target, Map<Integer, BackupManifest.Group> copied) throws IOException {
    discard(target, Catalog.GROUP);
    BackupManifest.Group catalog =
        copy(target, Catalog.GROUP, Math.max(1, copied.size()), copied.size());
    copied.put(Catalog.GROUP, catalog);
    return CatalogImages.read(
        GroupCheckpoints.openReadOnly(target.path(), Catalog.GROUP)
            .directoryOf(catalog.instance()));
  }

  private static void discard(TargetDirectory target, int group) throws IOException {
    GroupCheckpoints.open(target.disk(), target.path(), group).deleteAll();
  }

  private static void pause(long millis) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The backup was interrupted");
    }
  }

  private static Instant now() {
    return SuspensionClocks.timeOfDay().truncatedTo(ChronoUnit.SECONDS);
  }

  private BackupManifest.Group copy(TargetDirectory target, int group, int groups, int doneGroups)
      throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return copyOnce(target, group, groups, doneGroups);
      } catch (IOException failed) {
        if (attempt == ATTEMPTS
            || !(failed instanceof UnreadableException)
            || failed instanceof NoCheckpointException) {
          throw new IOException(
              (group == Catalog.GROUP && source.isManaged() ? "The catalog" : "Group " + group)
                  + " cannot be backed up: "
                  + failed.getMessage(),
              failed);
        }
      }
    }
  }

  private BackupManifest.Group copyOnce(
      TargetDirectory target, int group, int groups, int doneGroups) throws IOException {
    Instant taken = now();
    long instance;
    try {
      instance = source.checkpoint(group);
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (IOException failed) {
      throw new NoCheckpointException(failed);
    }
    return instance == 0
        ? new BackupManifest.Group(group, 0, taken, 0, 0, 0)
        : copy(
            target,
            group,
            instance,
            taken,
            (all, done) -> progress.accept(new BackupProgress(groups, doneGroups, all, done)));
  }

  /** Receives the progress of one group. */
  private interface Copied {
    void bytes(long all, long done);
  }

  private BackupManifest.Group copy(
      TargetDirectory target, int group, long instance, Instant taken, Copied copied)
      throws IOException {
    byte[] manifest = readManifest(group, instance);
    int checksum = Checksum.of(manifest);
    CheckpointManifest content = CheckpointManifest.decode(manifest);
    GroupCheckpoints place = GroupCheckpoints.open(target.disk(), target.path(), group);
    StagedCheckpoint staged =
        StagedCheckpoint.open(
            place,
            base == null ? place : GroupCheckpoints.openReadOnly(base, group),
            instance,
            checksum,
            manifest.length);
    try {
      staged.write(0, 0, manifest);
      while (!staged.isPlanned()) {
        var unused = copyPiece(group, instance, staged);
      }
      target.requireSpace(staged.lackedBytes());
      do {
        copyFiles(group, instance, staged, done -> copied.bytes(content.totalBytes(), done));
      } while (!staged.seal());
    } catch (DamagedException atSource) {
      throw new UnreadableException(atSource);
    } finally {
      staged.close();
    }
    return new BackupManifest.Group(
        group, instance, taken, content.files().size(), content.totalBytes(), checksum);
  }

  private void copyFiles(int group, long instance, StagedCheckpoint into, Consumer<Long> copied)
      throws IOException {
    Pace pace = new Pace(bytesPerSecond);
    while (!into.isComplete()) {
      int bytes = copyPiece(group, instance, into);
      copied.accept(into.doneBytes());
      pace.await(bytes);
    }
  }

  /** Copies the next piece, and returns its length. */
  private int copyPiece(int group, long instance, StagedCheckpoint into) throws IOException {
    int file = into.file();
    long offset = into.offset();
    int length = (int) Math.min(PIECE_BYTES, into.sizeOf(file) - offset);
    byte[] piece = read(group, instance, file, offset, length);
    if (!into.write(file, offset, piece)) {
      throw new UnreadableException(new IOException("the node has sent no data"));
    }
    return piece.length;
  }

  private byte[] readManifest(int group, long instance) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    byte[] piece;
    do {
      piece = read(group, instance, 0, bytes.size(), PIECE_BYTES);
      bytes.writeBytes(piece);
    } while (piece.length == PIECE_BYTES && bytes.size() <= CheckpointManifest.MAX_BYTES);
    return bytes.toByteArray();
  }

  private byte[] read(int group, long instance, int file, long offset, int length)
      throws IOException {
    try {
      return source.read(group, instance, file, offset, length);
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (IOException failed) {
      throw new UnreadableException(failed);
    }
  }

  /**
   * Thrown if a checkpoint cannot be read to its end, so that a newer one may be copied instead.
   */
  private static class UnreadableException extends IOException {

    private static final long serialVersionUID = 1L;

    UnreadableException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  /** Thrown if the source takes no checkpoint. An immediate repetition would fail too. */
  private static final class NoCheckpointException extends UnreadableException {

    private static final long serialVersionUID = 1L;

    NoCheckpointException(IOException cause) {
      super(cause);
    }
  }
}

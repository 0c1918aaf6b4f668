package io.github.skywalker.paxos.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.proto.LogPiece;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.StagedCheckpoint;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.SuspensionClocks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Takes checkpoints at the source of a backup, and copies them to its directory. Not thread-safe.
 */
final class GroupCopier {
  private static final int PIECE_BYTES = 256 << 10;

  /** The longest pause for the rate. A node keeps a checkpoint only while its pieces are read. */
  private static final int PIECE_SECONDS = 5;

  /**
   * The most attempts to copy a group. An attempt can fail because the node deletes the checkpoint:
   * the node keeps it only for a limited time after each request for a piece.
   */
  private static final int ATTEMPTS = 3;

  /** An instance that no log reaches. */
  private static final long BEYOND_LOG = 1L << 52;

  /** A checkpoint at the source. Its instance is 0 if the group has executed nothing. */
  record Taken(int group, long instance, Instant time) {}

  /** Work that must go on during a long copy. */
  interface Upkeep {
    void run() throws IOException;
  }

  private final BackupSource source;
  private final Waits waits;
  private final TargetDirectory target;
  private final @Nullable Path base;
  private final long bytesPerSecond;
  private final Consumer<BackupProgress> progress;

  /** The {@link BackupSource#stamp} before the first checkpoint; empty if the service has none. */
  private final String stamp;

  private int groups;
  private int doneGroups;

  GroupCopier(
      BackupSource source,
      TargetDirectory target,
      @Nullable Path base,
      long bytesPerSecond,
      Consumer<BackupProgress> progress)
      throws IOException {
    this.source = source;
    this.stamp = source.stamp();
    this.waits = Waits.of(source, "backup");
    this.target = target;
    this.base = base;
    this.bytesPerSecond = bytesPerSecond;
    this.progress = progress;
  }

  /** Reports the progress between two groups. */
  void announce(int all, int done) {
    groups = all;
    doneGroups = done;
    progress.accept(new BackupProgress(all, done, 0, 0));
  }

  /** Returns the directory of a group in the backup. */
  GroupCheckpoints placeOf(int group) throws IOException {
    return GroupCheckpoints.open(target.disk(), target.path(), group);
  }

  long nanos() {
    return waits.clock().nanos();
  }

  Disk disk() {
    return target.disk();
  }

  void pause(long millis) throws InterruptedIOException {
    waits.sleep(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  static Instant now() {
    return SuspensionClocks.timeOfDay().truncatedTo(ChronoUnit.SECONDS);
  }

  /** Takes and copies a checkpoint of a group without which the backup fails. */
  BackupManifest.Group copyNewest(int group) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return copy(take(group), () -> {});
      } catch (IOException failed) {
        if (attempt == ATTEMPTS
            || !(failed instanceof UnreadableException)
            || failed instanceof NoCheckpointException) {
          throw new IOException(
              (group == Catalog.GROUP && source.isManaged() ? "The catalog" : "Group " + group)
                  + " cannot be backed up: "
                  + ExceptionText.rawMessage(failed),
              failed);
        }
      }
    }
  }

  Taken take(int group) throws IOException {
    Instant time = now();
    try {
      long instance = source.checkpoint(group);
      String present = stamp.isEmpty() ? stamp : source.stamp();
      if (!present.equals(stamp)) {
        throw new IOException(
            String.format(
                "the service has moved data between its groups during the backup (first \"%s\", now"
                    + " \"%s\"). Repeat the backup.",
                stamp, present));
      }
      return new Taken(group, instance, time);
    } catch (InterruptedIOException interrupted) {
      throw interrupted;
    } catch (IOException failed) {
      throw new NoCheckpointException(failed);
    }
  }

  /**
   * Copies a checkpoint. It replaces the copy of an earlier instance, and shares its immutable
   * files.
   */
  BackupManifest.Group copy(Taken taken, Upkeep afterPiece) throws IOException {
    int group = taken.group();
    long instance = taken.instance();
    if (instance == 0) {
      return new BackupManifest.Group(group, 0, taken.time(), 0, 0, 0);
    }
    byte[] manifest = readManifest(group, instance);
    int checksum = Checksum.of(manifest);
    CheckpointManifest content = CheckpointManifest.decode(manifest);
    GroupCheckpoints place = placeOf(group);
    GroupCheckpoints earlier =
        base == null || place.newest() > 0 ? place : GroupCheckpoints.openReadOnly(base, group);
    StagedCheckpoint staged =
        StagedCheckpoint.open(place, earlier, instance, checksum, manifest.length);
    try {
      staged.write(0, 0, manifest);
      while (!staged.isPlanned()) {
        var _ = copyPiece(group, instance, staged);
      }
      target.requireSpace(staged.lackedBytes());
      do {
        copyFiles(group, instance, staged, content.totalBytes(), afterPiece);
      } while (!staged.seal(afterPiece::run));
    } catch (DamagedException atSource) {
      throw new UnreadableException(atSource);
    }
    place.keep(0, kept -> kept == instance);
    return new BackupManifest.Group(
        group, instance, taken.time(), content.files().size(), content.totalBytes(), checksum);
  }

  private void copyFiles(
      int group, long instance, StagedCheckpoint into, long totalBytes, Upkeep afterPiece)
      throws IOException {
    Pace pace = new Pace();
    while (!into.isComplete()) {
      int bytes = copyPiece(group, instance, into);
      progress.accept(new BackupProgress(groups, doneGroups, totalBytes, into.doneBytes()));
      afterPiece.run();
      pace.await(bytes);
    }
  }

  /** Returns the size of the largest piece that is followed by a pause. */
  int pacedBytes() {
    return (int) Math.min(PIECE_BYTES, (double) PIECE_SECONDS * bytesPerSecond);
  }

  /** Copies the next piece, and returns its length. */
  private int copyPiece(int group, long instance, StagedCheckpoint into) throws IOException {
    int file = into.file();
    long offset = into.offset();
    int length = (int) Math.min(pacedBytes(), into.sizeOf(file) - offset);
    byte[] piece = read(group, instance, file, offset, length);
    if (!into.write(file, offset, piece)) {
      throw new UnreadableException(new IOException("the node has sent no data"));
    }
    return piece.length;
  }

  /** Makes the node keep the log after a checkpoint for {@link CheckpointWithLog#KEPT_TIME}. */
  void keepLog(Taken taken) throws IOException {
    var _ = read(taken.group(), taken.instance(), ClusterControl.LOG_FILE, 0, 0);
  }

  /** Returns a piece without values, which tells the present end of the log. */
  LogPiece endOfLog(Taken taken) throws IOException {
    return parse(read(taken.group(), taken.instance(), ClusterControl.LOG_FILE, BEYOND_LOG, 1));
  }

  /**
   * Reads the next values of a group, within the limit of the rate.
   *
   * @param taken the last checkpoint of the group at the source
   */
  LogPiece readLog(Taken taken, long after, int length) throws IOException {
    byte[] piece = read(taken.group(), taken.instance(), ClusterControl.LOG_FILE, after, length);
    target.requireSpace(piece.length);
    progress.accept(new BackupProgress(groups, doneGroups, 0, 0));
    new Pace().await(piece.length);
    return parse(piece);
  }

  private static LogPiece parse(byte[] piece) throws UnreadableException {
    try {
      return LogPiece.parseFrom(piece);
    } catch (InvalidProtocolBufferException malformed) {
      throw new UnreadableException(malformed);
    }
  }

  /** Returns the place of the values of a group, until they become a part of its copy. */
  Path temporaryLogOf(int group) {
    return target.path().resolve("log-" + group + DurableFiles.TEMPORARY_SUFFIX);
  }

  /** Whether a file in the target directory has the name of the copied log of a group. */
  static boolean isLogFile(String name) {
    return name.matches("log-\\d+" + Pattern.quote(DurableFiles.TEMPORARY_SUFFIX));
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
  static class UnreadableException extends IOException {

    private static final long serialVersionUID = 1L;

    UnreadableException(IOException cause) {
      super(ExceptionText.rawMessage(cause), cause);
    }
  }

  /** Thrown if the source takes no checkpoint. An immediate repetition would fail too. */
  private static final class NoCheckpointException extends UnreadableException {

    private static final long serialVersionUID = 1L;

    NoCheckpointException(IOException cause) {
      super(cause);
    }
  }

  /** Limits the average rate of a copy by pausing after each piece. Not thread-safe. */
  private final class Pace {
    private long freeAt = nanos();

    /** Waits until the rate allows the next piece, after a piece of this size was copied. */
    void await(int bytes) throws InterruptedIOException {
      long now = nanos();
      freeAt = (freeAt - now > 0 ? freeAt : now) + (long) (bytes * 1e9 / bytesPerSecond);
      waits.sleep(freeAt - now);
    }
  }
}

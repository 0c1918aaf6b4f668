package io.github.skywalker.paxos.backup;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.FeedEntries;
import io.github.skywalker.machine.MalformedValueException;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.backup.GroupCopier.Taken;
import io.github.skywalker.paxos.backup.GroupCopier.UnreadableException;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.paxos.managed.messages.LogCut;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.LogPiece;
import io.github.skywalker.proto.SentMessages;
import io.github.skywalker.proto.StepCause;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.util.Checksum;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.TreeSet;

/**
 * The values after the copy of a group, which wait in a file until the backup knows how many of
 * them it needs. Not thread-safe.
 */
final class LogTail {
  /** The most answers in a row without a value. A node sends a value when its log has synced it. */
  private static final int MAX_EMPTY_PIECES = 100;

  private static final long EMPTY_PAUSE_MILLIS = 100;

  private static final int LEAST_PIECE_BYTES = 4 << 10;

  private final GroupCopier copier;
  private final Disk disk;
  private final int group;

  /** The instance of the copy; 0 if there is none. */
  private final long base;

  private final Path file;

  /** The other groups that the copy or the values name. */
  private final Set<Integer> partners = new TreeSet<>();

  private byte[] firstImage = new byte[0];
  private long upTo;

  /** The last instance to read. */
  private long end;

  /** An instance that was executed before the last copy of the catalog. */
  private long beforeCatalog;

  private long bytes;
  private boolean hasMessages;

  /** Whether the copy has a log, whose messages only the machines can compute. */
  private final boolean hidesMessages;

  /** Begins after a copy, whose messages are given. */
  LogTail(GroupCopier copier, int group, SavedMessages copy) throws IOException {
    this.copier = copier;
    this.disk = copier.disk();
    this.group = group;
    this.base = copy.instance();
    this.upTo = base;
    this.file = copier.temporaryLogOf(group);
    this.hasMessages = !copy.isEmpty();
    this.hidesMessages = copy.hasLog();
    copy.image().getSentList().stream()
        .filter(SentMessages::hasBound)
        .forEach(sent -> partners.add(sent.getBound()));
    copy.image().getReceivedList().forEach(got -> partners.add(got.getExecuted().getSender()));
    delete();
  }

  long base() {
    return base;
  }

  long upTo() {
    return upTo;
  }

  boolean hasMessages() {
    return hasMessages;
  }

  /** Whether the group may have exchanged a message that the copy of another group lacks. */
  boolean mayDisagree() {
    return hasMessages || hidesMessages;
  }

  Set<Integer> partners() {
    return partners;
  }

  /**
   * Moves the end to the last value that was executed before the call, unless the group has no
   * messages. It copies nothing.
   *
   * @param source the last checkpoint of the group at the source
   */
  void fixEnd(Taken source) throws IOException {
    LogPiece piece = copier.endOfLog(source);
    hasMessages |= piece.getHasMessages();
    end = Math.max(end, piece.getUpTo());
  }

  /** Notes that the catalog is copied next, so that no cut can precede the present end. */
  void precedeCatalog() {
    beforeCatalog = end;
  }

  /** Returns whether all values up to the end were read. */
  boolean isComplete() {
    return upTo >= end;
  }

  /**
   * Reads the values up to the end.
   *
   * @param cut gets the steps of messages that may follow its catalog
   */
  void read(Taken source, LogCut cut, GroupCopier.Upkeep afterPiece) throws IOException {
    int emptyPieces = 0;
    while (!isComplete()) {
      LogPiece piece = copier.readLog(source, upTo, nextLength());
      firstImage = upTo == 0 ? piece.getFirstImage().toByteArray() : firstImage;
      append(piece, cut);
      afterPiece.run();
      emptyPieces = piece.getValuesCount() > 0 ? 0 : emptyPieces + 1;
      if (emptyPieces == MAX_EMPTY_PIECES) {
        throw new UnreadableException(
            new IOException("its node has not written instance " + (upTo + 1)));
      } else if (emptyPieces > 0) {
        copier.pause(EMPTY_PAUSE_MILLIS);
      }
    }
  }

  /** Estimates the size of the remaining values, because a node fills a piece with later ones. */
  private int nextLength() {
    double perValue = upTo == base ? 0 : (double) bytes / (upTo - base);
    return (int) Math.min(copier.pacedBytes(), LEAST_PIECE_BYTES + perValue * (end - upTo));
  }

  private void append(LogPiece piece, LogCut cut) throws IOException {
    if (piece.getValuesCount() == 0) {
      return;
    }
    try (Disk.DiskFile open = disk.open(file)) {
      for (int i = 0; i < piece.getValuesCount() && !isComplete(); i++) {
        Value value = Value.decode(piece.getValues(i).toByteArray());
        byte[] record = CheckpointWithLog.recordOf(value);
        open.write(ByteBuffer.wrap(record), bytes);
        bytes += record.length;
        upTo++;
        noteSteps(value, cut);
      }
    } catch (MalformedValueException malformed) {
      throw new UnreadableException(
          new DamagedException(
              "instance " + (upTo + 1) + " is malformed: " + malformed.getMessage()));
    }
  }

  private void noteSteps(Value value, LogCut cut) {
    StepCause last = StepCause.getDefaultInstance();
    for (Entry entry : value.entries()) {
      FeedStep step = entry.machine() == Entry.FEED ? FeedEntries.stepOf(entry) : null;
      // The steps of one delivery have one cause.
      if (step != null && !(step.getCause().getInstance() > 0 && step.getCause().equals(last))) {
        last = step.getCause();
        notePartner(step);
        if (upTo > beforeCatalog) {
          cut.add(group, upTo, step);
        }
      }
    }
  }

  private void notePartner(FeedStep step) {
    if (step.hasDeliver()) {
      partners.add(step.getDeliver().getAnswered().getSender());
    } else if (step.getBind().hasTo()) {
      partners.add(step.getBind().getTo());
    }
  }

  /**
   * Makes the values up to an instance a part of the copy.
   *
   * @param last an instance above that of the copy
   */
  BackupManifest.Group attach(long last) throws IOException {
    GroupCheckpoints place = copier.placeOf(group);
    CheckpointManifest before = base == 0 ? null : place.manifest(base);
    boolean hasLog = before != null && CheckpointWithLog.describes(before);
    Path values = hasLog ? place.directoryOf(base).resolve(CheckpointWithLog.FILE) : file;
    CheckpointManifest.Item item;
    try (Disk.DiskFile tail = disk.open(file)) {
      tail.truncate(positionAfter(tail, last));
    }
    if (hasLog) {
      try (OutputStream earlier = Files.newOutputStream(values, StandardOpenOption.APPEND)) {
        Files.copy(file, earlier);
      }
      disk.rename(values, file);
    }
    try (Disk.DiskFile all = disk.open(file)) {
      all.force();
      item =
          new CheckpointManifest.Item(
              CheckpointWithLog.FILE,
              all.size(),
              MoreFiles.asByteSource(file).hash(Hashing.crc32c()).asInt());
    }
    CheckpointManifest manifest =
        before == null
            ? CheckpointWithLog.fromStart(group, firstImage, last, item)
            : CheckpointWithLog.extended(before, last, item);
    place.extend(base, file, item.name(), manifest);
    int checksum = Checksum.of(manifest.encode());
    return new BackupManifest.Group(
        group, last, GroupCopier.now(), manifest.files().size(), manifest.totalBytes(), checksum);
  }

  private long positionAfter(Disk.DiskFile tail, long last) throws IOException {
    long position = last == upTo ? bytes : 0;
    for (long instance = base + 1; instance <= last && position < bytes; instance++) {
      ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
      tail.read(length, position);
      position += Integer.BYTES + length.getInt(0);
    }
    return position;
  }

  /** Deletes the values that are no part of the copy. */
  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}

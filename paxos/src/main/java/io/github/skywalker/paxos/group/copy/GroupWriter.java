package io.github.skywalker.paxos.group.copy;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.Skip;
import io.github.skywalker.machine.Skips;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.group.copy.SavedGroup.SavedCheckpoint;
import io.github.skywalker.paxos.protocol.core.Write;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.Journal;
import io.github.skywalker.storage.JournalOptions;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.LogStore;
import io.github.skywalker.storage.LogWriter;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Progress;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Writes groups into the checkpoints and the log of a data directory. In each group, every instance
 * is chosen, nothing is promised, and the membership is the founding one. The state record of a
 * group is written last, so a group that has one is complete.
 *
 * <p>Not thread-safe.
 */
public final class GroupWriter {

  /** Appends records to the log. */
  public interface Appender {
    void append(List<LogRecord> records) throws IOException;
  }

  /** Writes the groups of a new data directory. */
  public interface Content {
    void writeTo(GroupWriter writer) throws IOException;
  }

  private final Disk disk;
  private final Path dataDirectory;
  private final LogStore log;
  private final Appender appender;
  private final long tokenBase;

  /** The records that are not appended to the log yet, and their size. */
  private final List<LogRecord> records = new ArrayList<>();

  private long recordBytes;

  /**
   * Creates a writer.
   *
   * @param tokenBase is stored in each copied checkpoint, and must be 0 before format 9
   */
  public GroupWriter(
      Disk disk, Path dataDirectory, LogStore log, Appender appender, long tokenBase) {
    this.disk = disk;
    this.dataDirectory = dataDirectory;
    this.log = log;
    this.appender = appender;
    this.tokenBase = tokenBase;
  }

  /** Creates the log of a new data directory, writes groups, and syncs the log. */
  public static void writeNewLog(
      Disk disk,
      Path directory,
      byte[] dataId,
      int segmentBytes,
      RunLoop background,
      Content groups)
      throws IOException {
    try (Journal journal =
        Journal.open(
            disk,
            directory.resolve(NodeDirectory.LOG),
            dataId,
            new JournalOptions(segmentBytes, 0, false),
            background,
            new MemoryIndex(),
            Progress.silent())) {
      GroupWriter writer =
          new GroupWriter(disk, directory, journal, journal::append, BuiltInState.IS_COPY);
      groups.writeTo(writer);
      writer.flush();
      journal.sync();
    }
  }

  /**
   * Writes a saved group.
   *
   * @param id the id of the new group
   * @param copied receives the copied bytes of the checkpoint before each file
   */
  public void write(SavedGroup group, int id, Membership founding, LongConsumer copied)
      throws IOException {
    SavedCheckpoint checkpoint = group.checkpoint();
    if (checkpoint != null) {
      copy(checkpoint, id, founding, copied);
    }
    writeLog(group, id, founding, group.firstValue() - 1);
  }

  /**
   * Writes a group that consists of a checkpoint of instance 1, in which one machine has one file.
   */
  public void write(int id, Membership founding, int machine, String file, byte[] content)
      throws IOException {
    GroupCheckpoints into = GroupCheckpoints.open(disk, dataDirectory, id);
    Path directory = into.begin(1, List.of(machine));
    DurableFiles.write(
        disk, GroupCheckpoints.machineDirectory(directory, machine).resolve(file), content);
    into.seal(1, GroupImage.ofFounders(1, founding, 0, MachineVersions.NONE).encode());
    writeLog(SavedGroup.empty(id, founding), id, founding, 1);
  }

  /** Appends the records that wait. */
  public void flush() throws IOException {
    if (!records.isEmpty()) {
      appender.append(List.copyOf(records));
    }
    records.clear();
    recordBytes = 0;
  }

  /** Copies a checkpoint, and replaces the built-in state in it. */
  private void copy(SavedCheckpoint from, int id, Membership founding, LongConsumer progress)
      throws IOException {
    long instance = from.image().instance();
    GroupCheckpoints into = GroupCheckpoints.open(disk, dataDirectory, id);
    Path directory = into.begin(instance, List.of());
    long copied = 0;
    for (Item item : from.manifest().files()) {
      progress.accept(copied);
      from.place().copy(from.manifest().instance(), item, disk, directory.resolve(item.name()));
      copied += item.size();
    }
    into.seal(instance, from.image().copyFor(founding, tokenBase).encode());
  }

  /**
   * Writes the values after the checkpoint, which has the instance {@code covered}, and the state.
   */
  private void writeLog(SavedGroup group, int id, Membership founding, long covered)
      throws IOException {
    long upTo = Math.max(covered, group.upTo());
    LogRecordCodec codec = new LogRecordCodec(id, new BuiltInState(founding));
    LogRecordCodec.Stamp stamp = new LogRecordCodec.Stamp(Ballot.ZERO, upTo, log.newestBatch());
    if (covered > 0) {
      add(codec.of(List.of(new Write.Covered(covered, upTo)), stamp));
    }
    ValueConverter converter = group.converter();
    Skips skips = Skips.NONE;
    for (long instance = covered + 1; instance <= upTo; instance++) {
      Value value = converter.convert(instance, group.values().read(instance));
      for (Entry entry : value.entries()) {
        Skip skip = Skip.of(entry);
        skips = skip == null || skip.decidedAt() != instance ? skips : skips.with(skip);
      }
      add(codec.of(List.of(new Write.Chosen(instance, value, upTo)), stamp));
    }
    if (!skips.isEmpty()) {
      GroupCheckpoints.open(disk, dataDirectory, id).markers().skipped().write(skips.encode());
    }
    add(codec.of(List.of(new Write.Promised(Ballot.ZERO, false, upTo)), stamp));
  }

  private void add(List<LogRecord> more) throws IOException {
    for (LogRecord record : more) {
      records.add(record);
      recordBytes += record.head().length + record.body().length;
    }
    if (recordBytes >= LogWriter.DEFAULT_MAX_BATCH_BYTES) {
      flush();
    }
  }
}

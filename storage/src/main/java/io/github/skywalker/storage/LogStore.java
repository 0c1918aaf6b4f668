package io.github.skywalker.storage;

import io.github.skywalker.storage.disk.DamagedException;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The log of all groups of a node. For each group it stores the newest {@link
 * LogRecord.Kind#STATE}, and for each instance the newest {@link LogRecord.Kind#VALUE} that was not
 * cleaned.
 *
 * <p><b>Cleaning.</b> A group may clean instances once their values are on disk elsewhere, for
 * example in a checkpoint. It does so by appending a record of the kind {@link
 * LogRecord.Kind#CLEAN}, for example with {@link LogWriter#append}. From then on {@link #read}
 * finds no value up to that instance, and {@link #cleanedUpTo} returns it. This also holds after a
 * restart if the record was synced.
 *
 * <p>The store frees disk space in {@link #upkeep}, which the log writer calls. It frees each
 * segment that no group needs, and deletes all but a few of the free files. If little of an old
 * segment is needed, it copies that part to the end of the log. So a group that never cleans holds
 * back only the records that it still needs.
 *
 * <p>Thread: the log writer, for {@link #append}, {@link #sync} and {@link #upkeep}. Thread: any,
 * for all other methods. They see all appended records, synced or not.
 */
public interface LogStore extends Closeable {

  /**
   * Writes a batch at the end of the log. The batch is durable only after {@link #sync}. After a
   * crash, the log contains the whole batch or nothing of it, and never a batch without all earlier
   * ones.
   *
   * @throws NoSpaceException if the disk has too little free space. Nothing was written, and the
   *     call can be repeated with the same list.
   * @throws IOException if the batch cannot be written. The content of the disk is then unknown, so
   *     the log refuses all later calls of this method and of {@link #sync}.
   */
  void append(List<LogRecord> batch) throws IOException;

  /**
   * Makes all appended batches durable.
   *
   * @throws IOException if the sync failed. The log then refuses all later calls of this method and
   *     of {@link #append}. The sync is not repeated, because a second one could succeed without
   *     the data.
   */
  void sync() throws IOException;

  /**
   * Returns records that the store itself wants to append. The caller must append them before any
   * other record, and then sync. They are copies of records in old segments. An empty list ends the
   * log with an empty batch. The size is bounded, so that other records do not wait long.
   *
   * @param idle whether no other record waits to be appended. If not, the store returns less.
   * @return the records; null if the store has nothing to do
   */
  default @Nullable List<LogRecord> upkeep(boolean idle) throws IOException {
    return null;
  }

  /**
   * Notes that the log has lost its end: batches up to a number were synced, and are missing. The
   * next start finds this damage, which affects every group. No record may be appended afterwards:
   * the next start would assume that it was written after all lost records, and could wrongly
   * conclude that no vote is missing.
   *
   * <p>Thread: the log writer.
   *
   * @param lastBatch the highest number of a batch that is known to have been synced
   */
  default void noteLoss(long lastBatch) throws IOException {}

  /**
   * Gives up the state of a group that has no values and no damage, so that it is not copied when
   * its segment is freed. Until then, a start finds the state again.
   */
  default void forget(int group) {}

  /** Returns the groups with a record in the log. */
  SortedSet<Integer> groups();

  /** Returns the newest state of a group; null if it has none. */
  @Nullable LogRecord state(int group) throws IOException;

  /** Returns the highest instance with a value of the group; 0 if there is none. */
  long last(int group);

  /**
   * Returns the highest instance up to which the group has cleaned; 0 if it has not. Never
   * decreases.
   */
  long cleanedUpTo(int group);

  /** Returns the value record of an instance; null if there is none. */
  @Nullable LogRecord read(int group, long instance) throws IOException;

  /**
   * Returns the groups that may have lost a record in a damaged batch. The text for each group
   * describes the damage and names the file. Such a group must not vote, unless the remaining
   * records prove that no vote is missing.
   */
  Map<Integer, String> damage();

  /**
   * Returns the description of the damage for one group, which may have no record in the log; null
   * if the group is not affected. If it is unknown which groups had records in a damaged part, all
   * groups are affected.
   */
  default @Nullable String damageOf(int group) {
    return damage().get(group);
  }

  /** Whether damage keeps a log from freeing its segments. */
  enum Condition {
    INTACT,
    /** The damage ends when the affected groups have cleaned their logs. */
    AWAITS_CLEANING,
    /** A group may need a lost record. */
    DAMAGED
  }

  /** Thread: any. */
  default Condition condition() {
    return Condition.INTACT;
  }

  /**
   * Notes that a damaged group lacks nothing but values up to an instance. When each affected group
   * has cleaned up to such an instance, the log forgets the damage. Rule X4. Thread: any.
   */
  default void boundLoss(int group, long instance) {}

  /**
   * Returns the groups that should clean their logs now, because the log is near its maximum size
   * or the disk is nearly full. Returns none if there is enough space, or if cleaning would free
   * none.
   */
  default Set<Integer> groupsToClean() {
    return Set.of();
  }

  /**
   * Sets the size of the newest part of the log that is worth keeping, and returns the groups that
   * have values in the older part.
   *
   * @return the same object as in the last call, unless the segments of the older part have changed
   */
  default SortedMap<Integer, OldValues> keepNewest(long bytes) {
    return Collections.emptySortedMap();
  }

  /**
   * The values of a group in the older part of the log.
   *
   * @param upTo their last instance
   * @param areMany whether they must be deleted to free a segment. Otherwise the log can copy them.
   */
  record OldValues(long upTo, boolean areMany) {}

  /**
   * Returns the last instance of a group in the segments that the {@link #groupsToClean} should
   * free; 0 if there is enough space.
   */
  default long lastInTheWay(int group) {
    return 0;
  }

  /**
   * Sets the free space that the log leaves to other files. Thread: any.
   *
   * @param earlyBytes the disk counts as nearly full before the log grows into this space
   * @param keptBytes a batch that would leave less is refused with {@link NoSpaceException}, unless
   *     it frees space. Machines may still store each record that is appended after this call, so
   *     its size is added. 0 for no such limit.
   */
  default void limitSpace(long earlyBytes, long keptBytes) {}

  /** Returns whether {@link #limitSpace} keeps any space. Thread: any. */
  default boolean keepsFree() {
    return false;
  }

  /**
   * The space of a log and its disk.
   *
   * @param freeBytes without the blocks that the files of the log will still use
   * @param cleanableBytes the part of {@code logBytes} that cleaning can free
   */
  record Space(long freeBytes, long logBytes, long cleanableBytes, boolean isNearlyFull) {}

  /**
   * Looks at the free space, which other files change too. This updates {@link #isDiskNearlyFull}
   * and {@link #groupsToClean}. Thread: any that may wait for the disk.
   */
  default Space measure() throws IOException {
    return new Space(Long.MAX_VALUE, 0, 0, false);
  }

  /**
   * Lets the next segment use a part of the reserve, because the checkpoint that frees space waits
   * for records. Thread: any.
   */
  default void lendReserve() {}

  /** Deletes most of the unused files that the log keeps for speed. Thread: any. */
  default void releaseUnusedFiles() throws IOException {}

  /** Returns whether the disk was nearly full when the log last looked. Thread: any. */
  default boolean isDiskNearlyFull() {
    return false;
  }

  /**
   * Returns the number of the newest appended batch. A record that contains this number was created
   * after all batches up to this number were appended.
   */
  long newestBatch();

  /** Returns the number of the newest batch that is known to be durable. Never decreases. */
  long syncedBatch();

  /** Returns the number of the newest batch in the log when it was opened; 0 for a new log. */
  long recoveredBatch();

  /**
   * Reads the remaining records of a group that {@link #damage} names. The visitor gets the states,
   * values and {@code DROP} records in the order of the log at the time when it was opened. Between
   * them, it learns where batches with records of the group are lost. A record that was copied
   * appears at the position of the copy.
   *
   * @throws DamagedException if a record can no longer be read that was readable when the log was
   *     opened
   */
  void readDamagedGroup(int group, DamagedGroupVisitor visitor) throws IOException;

  interface DamagedGroupVisitor {

    void record(LogRecord record) throws IOException;

    /** Reports that records are missing at this position. */
    void lost(long lastBatch);
  }

  /**
   * Returns how many bytes a checkpoint may use now, so that the log still has the disk blocks for
   * its present files, and half of the disk reserve stays free.
   */
  default long spareBytes() throws IOException {
    return Long.MAX_VALUE;
  }

  /** Returns the size of the files that hold records; 0 if there are none. */
  default long usedBytes() {
    return 0;
  }

  /** Ends the log with an empty batch, which marks its end, and closes all files. */
  @Override
  void close() throws IOException;
}

package io.github.skywalker.storage;

import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.IntMap;
import io.github.skywalker.util.Invariant;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index of a journal: the positions of all records in the open segment, and the
 * sealed segments that may contain the others.
 *
 * <p>The log writer updates it once for each batch. Thread: any for all lookups. No lock is held
 * while a file or the {@link SegmentIndex} is read.
 */
@SuppressWarnings("ReferenceEquality") // The identity is meant.
final class JournalIndex {

  /** The size of the array of recently used groups; a power of two. */
  private static final int RECENT_GROUPS = 64;

  /** Stands for each forgotten group while a segment has one of its records. It never changes. */
  private static final GroupIndex FORGOTTEN = new GroupIndex(0, Long.MAX_VALUE);

  final SegmentPositions segmentPositions;
  private final IntMap<GroupIndex> groups = new IntMap<>();

  /** The groups with a record in the open segment that {@link #openGroups} lacks. */
  private final List<GroupIndex> added = new ArrayList<>();

  /**
   * The groups that were used last, by the lowest bits of their ids. Saves a lookup in {@link
   * #groups}.
   */
  private final @Nullable GroupIndex[] recent = new @Nullable GroupIndex[RECENT_GROUPS];

  /** The sealed segments in use, the oldest first. */
  private Segment[] sealed = new Segment[0];

  private @Nullable Segment open;

  /** The sorted ids of the other groups with a record in the open segment. */
  private int[] openGroups = GroupSet.NONE;

  private long visits;
  private long deletions;

  JournalIndex(SegmentPositions segmentPositions) {
    this.segmentPositions = segmentPositions;
  }

  synchronized void clear() {
    groups.clear();
    added.clear();
    openGroups = GroupSet.NONE;
    Arrays.fill(recent, null);
    sealed = new Segment[0];
    open = null;
  }

  synchronized void open(Segment segment) {
    Invariant.check(open == null, "The log opens a segment before it has sealed the last one");
    open = segment;
  }

  /** Returns the groups with a record in the open segment. The caller must not change the array. */
  synchronized int[] openGroups() {
    if (!added.isEmpty()) {
      int[] ids = added.stream().mapToInt(GroupIndex::group).sorted().toArray();
      added.clear();
      visits += ids.length;
      openGroups = GroupSet.union(openGroups, ids);
    }
    return openGroups;
  }

  /** Returns how many records have deleted values. */
  synchronized long deletions() {
    return deletions;
  }

  /** Returns how many entries of groups were sorted or summed. Tests bound this work. */
  synchronized long visits() {
    return visits;
  }

  /** Adds a batch that was written to the open segment at this offset. */
  @NotInlined
  synchronized void put(Batch batch, int offset) {
    Segment segment = Objects.requireNonNull(open);
    for (int i = 0; i < batch.count(); i++) {
      int begin = batch.offset(i);
      int length = batch.offset(i + 1) - begin;
      int code = batch.code(i);
      int group = batch.group(i);
      GroupIndex groupIndex = indexOf(group);
      if (code == BatchFormat.VALUE && groupIndex.openSegment == segment) {
        // The fast path, for nearly all records.
        put(groupIndex, batch.instance(i), offset + begin, length);
      } else {
        put(segment, code, group, batch.instance(i), offset + begin, length);
      }
    }
  }

  /** Adds one record in the open segment. */
  synchronized void put(int code, int group, long instance, int offset, int length) {
    put(Objects.requireNonNull(open), code, group, instance, offset, length);
  }

  /** Adds groups whose records in the open segment were lost. */
  synchronized void lost(int[] affected) {
    Segment segment = Objects.requireNonNull(open);
    for (int group : affected) {
      addToOpenSegment(indexOf(group), segment);
    }
  }

  private void addToOpenSegment(GroupIndex groupIndex, Segment segment) {
    if (groupIndex.openSegment != segment) {
      groupIndex.openSegment = segment;
      groupIndex.open = new PositionList();
      added.add(groupIndex);
    }
  }

  private void put(Segment segment, int code, int group, long instance, int offset, int length) {
    GroupIndex groupIndex = indexOf(group);
    addToOpenSegment(groupIndex, segment);
    switch (code) {
      case BatchFormat.VALUE -> put(groupIndex, instance, offset, length);
      case BatchFormat.STATE -> setState(groupIndex, new RecordPosition(segment, offset, length));
      default -> {
        addToSums(group, -1);
        delete(groupIndex, segment, code, instance);
        addToSums(group, 1);
      }
    }
  }

  private static void setState(GroupIndex groupIndex, @Nullable RecordPosition state) {
    RecordPosition former = groupIndex.state;
    if (former != null && former.segment().neededBytes >= 0) {
      former.segment().neededBytes -= former.length();
    }
    groupIndex.state = state;
  }

  /** Adds the part of a group to each known {@link Segment#neededBytes}, or subtracts it. */
  private void addToSums(int group, int sign) {
    for (Segment segment : sealed) {
      int at = segment.neededBytes < 0 ? -1 : segment.find(group);
      if (at >= 0) {
        segment.neededBytes += sign * neededBytes(segment, at);
      }
    }
  }

  private void delete(GroupIndex groupIndex, Segment segment, int code, long instance) {
    deletions++;
    switch (code) {
      case BatchFormat.CLEAN -> {
        if (instance > groupIndex.cleanedUpTo) {
          groupIndex.cleanedUpTo = instance;
          groupIndex.cleanedIn = segment;
          groupIndex.cleanBase = segment.base;
          groupIndex.open.removeUpTo(instance);
          groupIndex.last = groupIndex.last <= instance ? 0 : groupIndex.last;
        }
      }
      case BatchFormat.CLEANED -> {
        if (instance >= groupIndex.cleanedUpTo) {
          groupIndex.cleanedUpTo = instance;
          groupIndex.cleanedIn = segment;
        }
      }
      case BatchFormat.DROP -> {
        groupIndex.dropBase = segment.base;
        groupIndex.open = new PositionList();
        groupIndex.last = 0;
        groupIndex.cleanedUpTo = 0;
        groupIndex.cleanedIn = null;
      }
      default -> throw new IllegalArgumentException("Unknown kind of record: " + code);
    }
  }

  private static void put(GroupIndex groupIndex, long instance, int offset, int length) {
    groupIndex.open.put(instance, offset, length);
    groupIndex.last = Math.max(groupIndex.last, instance);
  }

  private GroupIndex indexOf(int group) {
    int slot = group & (RECENT_GROUPS - 1);
    GroupIndex groupIndex = recent[slot];
    if (groupIndex == null || groupIndex.group() != group) {
      groupIndex = groups.computeIfAbsent(group, id -> new GroupIndex(id, 0));
      groupIndex = groupIndex == FORGOTTEN ? revive(group) : groupIndex;
      recent[slot] = groupIndex;
    }
    return groupIndex;
  }

  /** The log may have been copying the state of a group when that was forgotten. */
  private GroupIndex revive(int group) {
    GroupIndex revived = new GroupIndex(group, Objects.requireNonNull(open).base);
    revived.openSegment = GroupSet.contains(openGroups(), group) ? open : null;
    groups.put(group, revived);
    return revived;
  }

  /** Ends the open segment. */
  synchronized Segment seal(long lastBatch, int end) {
    Segment segment = Objects.requireNonNull(open);
    int[] present = openGroups();
    PositionList[] lists = new PositionList[present.length];
    for (int i = 0; i < present.length; i++) {
      GroupIndex groupIndex = Objects.requireNonNull(groups.get(present[i]));
      lists[i] = groupIndex.open;
      if (groupIndex != FORGOTTEN) {
        lists[i].trim();
        groupIndex.openSegment = null;
        groupIndex.open = new PositionList();
      }
    }
    openGroups = GroupSet.NONE;
    segment.seal(lastBatch, end, present, lists);
    open = null;
    Segment[] more = Arrays.copyOf(sealed, sealed.length + 1);
    more[sealed.length] = segment;
    sealed = more;
    return segment;
  }

  /** Writes the positions of a sealed segment to the disk, and frees those of older segments. */
  void moveOutOfMemory(Segment full) {
    segmentPositions.writeToIndex(full);
    segmentPositions.releaseOld(sealed());
  }

  /** Returns the sealed segments in use, the oldest first. The caller must not change the array. */
  synchronized Segment[] sealed() {
    return sealed;
  }

  synchronized void retireOldest() {
    Invariant.check(
        neededBytes(sealed[0]) == sumOfGroups(sealed[0]),
        "The log has miscounted the needed bytes of its oldest segment");
    int[] ofOldest = sealed[0].groups();
    for (int group : ofOldest) {
      RecordPosition state = state(group);
      Invariant.check(
          state == null || state.segment() != sealed[0],
          "The log frees a segment with the newest state record of a group");
    }
    sealed[0].retire();
    sealed = Arrays.copyOfRange(sealed, 1, sealed.length);
    for (int group : ofOldest) {
      removeIfUnused(group);
    }
  }

  /** See {@link LogStore#forget}. */
  synchronized void forget(int group) {
    GroupIndex groupIndex = groups.get(group);
    if (groupIndex != null
        && groupIndex != FORGOTTEN
        && groupIndex.last == 0
        && groupIndex.cleanedUpTo == 0) {
      setState(groupIndex, null);
      groups.put(group, FORGOTTEN);
      recent[group & (RECENT_GROUPS - 1)] = null;
      var _ = openGroups(); // Frees the object.
    }
  }

  private void removeIfUnused(int group) {
    if (groups.get(group) == FORGOTTEN
        && !GroupSet.contains(openGroups(), group)
        && Arrays.stream(sealed).allMatch(segment -> segment.find(group) < 0)) {
      groups.remove(group);
    }
  }

  synchronized SortedSet<Integer> groups() {
    SortedSet<Integer> present = new TreeSet<>();
    for (GroupIndex groupIndex : groups.values()) {
      if (!groupIndex.isEmpty()) {
        present.add(groupIndex.group());
      }
    }
    return present;
  }

  synchronized @Nullable RecordPosition state(int group) {
    GroupIndex groupIndex = groups.get(group);
    return groupIndex == null ? null : groupIndex.state;
  }

  synchronized long last(int group) {
    GroupIndex groupIndex = groups.get(group);
    return groupIndex == null ? 0 : groupIndex.last;
  }

  synchronized long cleanedUpTo(int group) {
    GroupIndex groupIndex = groups.get(group);
    return groupIndex == null ? 0 : groupIndex.cleanedUpTo;
  }

  /**
   * Returns whether a segment contains the newest record that stores how far a group has cleaned.
   */
  synchronized boolean isCleanedIn(int group, Segment segment) {
    GroupIndex groupIndex = groups.get(group);
    return groupIndex != null && groupIndex.cleanedIn == segment;
  }

  /** Estimates how many bytes of a sealed segment are still needed. */
  synchronized long neededBytes(Segment segment) {
    if (segment.neededBytes < 0) {
      segment.neededBytes = sumOfGroups(segment);
    }
    return segment.neededBytes;
  }

  private long sumOfGroups(Segment segment) {
    long sum = 0;
    for (int at = 0; at < segment.groups().length; at++) {
      sum += neededBytes(segment, at);
    }
    return sum;
  }

  /**
   * Estimates how many bytes of a group's records in a sealed segment are still needed.
   *
   * @param at the index of the group in {@link Segment#groups}
   */
  private long neededBytes(Segment segment, int at) {
    Segment.Holding holding = segment.holding(at);
    GroupIndex groupIndex = Objects.requireNonNull(groups.get(holding.group()));
    visits++;
    long needed = 0;
    if (groupIndex.state != null && groupIndex.state.segment() == segment) {
      needed += groupIndex.state.length();
    }
    if (groupIndex.cleanedIn == segment) {
      needed += BatchFormat.RECORD_HEADER_BYTES;
    }
    return needed + neededValueBytes(segment, at);
  }

  /** As {@link #neededBytes}, for values only. */
  synchronized long neededValueBytes(Segment segment, int at) {
    Segment.Holding holding = segment.holding(at);
    GroupIndex groupIndex = Objects.requireNonNull(groups.get(holding.group()));
    if (holding.last() == 0 || segment.base < groupIndex.dropBase) {
      return 0;
    }
    long first = holding.first();
    if (segment.base < groupIndex.cleanBase) {
      first = Math.max(first, groupIndex.cleanedUpTo + 1);
    }
    double part = (double) (holding.last() - first + 1) / (holding.last() - holding.first() + 1);
    return first > holding.last() ? 0 : Math.max(1, (long) (part * holding.bytes()));
  }

  /** Returns the position of the newest value of an instance; null if the log has none. */
  @Nullable RecordPosition find(int group, long instance) throws IOException {
    while (true) {
      Segment[] segments;
      long dropBase;
      long cleanBase;
      long cleanedUpTo;
      synchronized (this) {
        GroupIndex groupIndex = groups.get(group);
        if (groupIndex == null) {
          return null;
        }
        if (open != null && groupIndex.openSegment == open) {
          int at = groupIndex.open.find(instance);
          if (at >= 0) {
            return new RecordPosition(open, groupIndex.open.offset(at), groupIndex.open.length(at));
          }
        }
        segments = sealed;
        dropBase = groupIndex.dropBase;
        cleanBase = groupIndex.cleanBase;
        cleanedUpTo = groupIndex.cleanedUpTo;
      }
      boolean retired = false;
      for (int i = segments.length - 1; i >= 0 && !retired; i--) {
        Segment segment = segments[i];
        if (segment.base < dropBase || (segment.base < cleanBase && instance <= cleanedUpTo)) {
          break;
        }
        int at = segment.find(group);
        if (at >= 0 && segment.mayHold(at, instance)) {
          PositionList list = segmentPositions.positions(segment, at);
          if (list == null) {
            retired = true;
            continue;
          }
          int found = list.find(instance);
          if (found >= 0) {
            return new RecordPosition(segment, list.offset(found), list.length(found));
          }
        }
      }
      if (!retired) {
        return null;
      }
    }
  }
}

package io.github.skywalker.storage;

import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.ExceptionText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The positions of the values in sealed segments. The positions of the newest segments are in
 * memory, and the others in a {@link SegmentIndex}. If the index has lost some, they are rebuilt
 * from the journal.
 *
 * <p>An entry is used only if it has the checksum that its {@link Segment} remembers. A correct
 * checksum alone is not enough: a sealed segment can get more records after a crash, and the index
 * may return the entry from before.
 *
 * <p>After an error of the index, the index is not used any more. The log continues without it.
 */
final class SegmentPositions {

  /**
   * The number of sealed segments whose positions stay in memory. The newest records are read most
   * often.
   */
  private static final int SEGMENTS_IN_MEMORY = 2;

  /** The maximum number of cached positions that were read from the index. Each takes 16 bytes. */
  private static final int MAX_CACHED_POSITIONS = 1 << 20;

  private static final byte VERSION = 1;

  private static final Logger log = LoggerFactory.getLogger(SegmentPositions.class);

  private final SegmentIndex index;
  private final long dataIdHash;
  private final Map<Key, PositionList> cache = new LinkedHashMap<>(16, 0.75f, true);
  private long cachedPositions;
  private volatile boolean failed;

  private record Key(long segment, int group) {}

  SegmentPositions(SegmentIndex index, long dataIdHash) {
    this.index = index;
    this.dataIdHash = dataIdHash;
  }

  /** Writes the positions of a sealed segment to the index, unless the index has them. */
  void writeToIndex(Segment segment) {
    PositionList[] positions = segment.positions;
    if (failed || positions == null || segment.indexed || segment.retired()) {
      return;
    }
    try {
      int[] checksums = new int[positions.length];
      List<SegmentIndex.Entry> entries = new ArrayList<>();
      for (int i = 0; i < positions.length; i++) {
        byte[] entry = encode(segment, segment.groups()[i], positions[i]);
        checksums[i] = ByteBuffer.wrap(entry).getInt(entry.length - Integer.BYTES);
        if (positions[i].count() > 0) {
          entries.add(new SegmentIndex.Entry(segment.groups()[i], entry));
        }
      }
      byte[] summary = summary(segment, checksums);
      if (!Arrays.equals(summary, index.summary(segment.base))) {
        index.put(segment.base, entries, summary);
      }
      segment.entryChecksums = checksums;
      segment.indexed = true;
    } catch (IOException e) {
      fail(e);
    }
  }

  /** Releases the positions of all but the newest segments from memory, if the index has them. */
  void releaseOld(Segment[] sealed) {
    for (int i = 0; i < sealed.length - SEGMENTS_IN_MEMORY; i++) {
      if (sealed[i].indexed && !failed) {
        sealed[i].positions = null;
      }
    }
  }

  void forget(Segment segment) {
    if (failed) {
      return;
    }
    try {
      index.remove(segment.base);
    } catch (IOException e) {
      fail(e);
    }
  }

  /** Removes all other segments from the index. */
  void forgetOthers(Segment[] sealed) {
    Set<Long> known = Arrays.stream(sealed).map(each -> each.base).collect(Collectors.toSet());
    try {
      for (long base : index.segments()) {
        if (!known.contains(base)) {
          index.remove(base);
        }
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  /**
   * Returns the positions of the values of one group in a sealed segment.
   *
   * @param at the index of the group in {@link Segment#groups}
   * @return null if the segment was retired in the meantime
   */
  @Nullable PositionList positions(Segment segment, int at) throws IOException {
    PositionList[] inMemory = segment.positions;
    if (inMemory != null) {
      return inMemory[at];
    }
    if (segment.holding(at).last() == 0) {
      return new PositionList(); // The index has entries only for groups with values.
    }
    int group = segment.groups()[at];
    Key key = new Key(segment.base, group);
    synchronized (cache) {
      PositionList cached = cache.get(key);
      if (cached != null) {
        return cached;
      }
    }
    PositionList list = fromIndex(segment, at);
    if (list != null) {
      cache(key, list);
      return list;
    }
    if (segment.retired()) {
      return null;
    }
    log.warn("The index has no valid entry for {}. Rebuilding it from the journal.", segment.file);
    PositionList[] rebuilt = SegmentReplay.positions(segment);
    if (rebuilt == null) {
      return null;
    }
    segment.positions = rebuilt;
    segment.indexed = false;
    forget(segment);
    writeToIndex(segment);
    return rebuilt[at];
  }

  void close() throws IOException {
    failed = true;
    index.close();
  }

  private void cache(Key key, PositionList list) {
    synchronized (cache) {
      PositionList before = cache.put(key, list);
      cachedPositions += list.count() - (before == null ? 0 : before.count());
      var eldest = cache.entrySet().iterator();
      while (cachedPositions > MAX_CACHED_POSITIONS && cache.size() > 1) {
        cachedPositions -= eldest.next().getValue().count();
        eldest.remove();
      }
    }
  }

  private @Nullable PositionList fromIndex(Segment segment, int at) {
    if (failed) {
      return null;
    }
    try {
      int group = segment.groups()[at];
      byte[] bytes = index.entry(segment.base, group);
      if (bytes == null || bytes.length < Integer.BYTES) {
        return null;
      }
      ByteBuffer entry = ByteBuffer.wrap(bytes);
      int end = bytes.length - Integer.BYTES;
      int expected = segment.entryChecksums[at];
      if (entry.getInt(end) != expected || entryCrc(segment, group, bytes, end) != expected) {
        return null;
      }
      return PositionList.decode(entry);
    } catch (IOException e) {
      fail(e);
      return null;
    }
  }

  private byte[] encode(Segment segment, int group, PositionList list) {
    ByteBuffer entry = ByteBuffer.allocate(list.maxEncodedSize() + Integer.BYTES);
    list.encode(entry);
    int end = entry.position();
    entry.putInt(entryCrc(segment, group, entry.array(), end));
    return Arrays.copyOf(entry.array(), entry.position());
  }

  private int entryCrc(Segment segment, int group, byte[] entry, int end) {
    CRC32C crc = new CRC32C();
    crc.update(
        ByteBuffer.allocate(20).putLong(dataIdHash).putLong(segment.base).putInt(group).array());
    crc.update(entry, 0, end);
    return (int) crc.getValue();
  }

  /**
   * Returns a summary of a segment. Two segments with equal summaries have the same records at the
   * same positions.
   */
  private byte[] summary(Segment segment, int[] entryChecksums) {
    int[] groups = segment.groups();
    ByteBuffer summary = ByteBuffer.allocate(64 + groups.length * (5 + 3 * 10 + 4));
    summary
        .put(VERSION)
        .putLong(dataIdHash)
        .putLong(segment.base)
        .putLong(segment.lastBatch())
        .putInt(segment.end());
    GroupSet.encode(groups, summary);
    for (int i = 0; i < groups.length; i++) {
      Segment.Holding holding = segment.holding(i);
      Varint.put(summary, holding.first());
      Varint.put(summary, holding.last());
      Varint.put(summary, holding.bytes());
      summary.putInt(entryChecksums[i]);
    }
    int end = summary.position();
    summary.putInt(Checksum.of(summary.array(), end));
    return Arrays.copyOf(summary.array(), summary.position());
  }

  private void fail(IOException e) {
    if (!failed) {
      failed = true;
      log.warn(
          "The log continues without its index, because of an error: {}",
          ExceptionText.rawMessage(e));
    }
  }
}

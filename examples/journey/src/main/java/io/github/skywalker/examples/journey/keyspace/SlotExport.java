package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Ints;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of moving slots from one replica, while commands continue to change them. It
 * passes each record once, and again after each change. So a large collection that changes all the
 * time costs only its changed pages once the slots are frozen.
 *
 * <p>The records are opaque, apart from the id of a container, which is replaced with a number from
 * 1. The progress is only in memory: after a crash, the move begins again. Guarded by the
 * database's lock.
 */
public final class SlotExport implements Records.Observer {

  /** The limits of the slots that move together. One slot can exceed them. */
  private static final int RANGE_SLOTS = 1024;

  private static final int RANGE_KEYS = 8192;
  private static final int RANGE_BYTES = 4 << 20;

  private static final int BATCH_BYTES = 256 << 10;
  private static final int RECORD_OVERHEAD = 32;

  /** If the changes grow faster than they are sent, the slots are frozen at this size of names. */
  private static final long MAX_CHANGED_BYTES = 16 << 20;

  /** They are also frozen after this many batches more than the first pass has needed. */
  private static final int EXTRA_BATCHES = 16;

  /** Takes the records. A null stands for a record that does not exist any more. */
  public interface Receiver {
    void key(byte[] key, byte @Nullable [] entry, byte @Nullable [] body);

    void part(byte[] key, byte @Nullable [] value);

    /** The parts from one key up to another, which is excluded, do not exist any more. */
    void deletedParts(byte[] from, byte[] to);

    void script(byte[] sha, byte[] text);

    /** The copy is complete. */
    void seal(byte[] source);
  }

  private record Range(byte[] from, byte[] to) {}

  private final SlotMove move;
  private final Records observed;
  private final Set<String> sentScripts;

  /** The number of each container whose parts are sent, by its id. */
  private final Map<Long, Long> numbers = new HashMap<>();

  /** The id of the container that was sent last for each key. */
  private final Map<Bytes, Long> containers = new HashMap<>();

  /** The next part of each container whose first pass is incomplete. */
  private final Deque<byte[]> partCursors = new ArrayDeque<>();

  private final Set<Bytes> changedKeys = new LinkedHashSet<>();
  private final Set<Bytes> changedParts = new LinkedHashSet<>();
  private final List<Range> deletedRanges = new ArrayList<>();
  private byte @Nullable [] scriptCursor = Layout.start(Layout.SCRIPT);
  private byte @Nullable [] keyCursor;
  private long frozenFence = -1;
  private long changedBytes;
  private long firstPassBytes;
  private long room;
  private long batchesLeft = EXTRA_BATCHES;
  private boolean hasCaughtUp;
  private boolean isSealed;

  /**
   * Begins an export. The caller must pass each later change of a record to this observer.
   *
   * @param sentScripts the scripts that the target has; the export adds those that it sends
   */
  public SlotExport(Keyspace keys, SlotMove move, Set<String> sentScripts) {
    this.move = move;
    this.observed = keys.records;
    this.sentScripts = sentScripts;
    this.keyCursor = HiddenKeys.startOf(move.first());
  }

  /** Returns the last of the surplus slots that should move together with the first one. */
  public static int lastSlot(Keyspace keys, int first) {
    SlotState slots = requireNonNull(keys.slots());
    int end =
        Ints.min(
            first + RANGE_SLOTS,
            slots.plan.rangeOf(first).last() + 1,
            slots.owned.nextClearBit(first));
    var visitor =
        new Predicate<Row>() {
          int last = Math.max(first, end - 1);
          int count;
          long bytes;

          @Override
          public boolean test(Row row) {
            bytes += row.value().length;
            boolean fits = ++count <= RANGE_KEYS && bytes <= RANGE_BYTES;
            last = fits ? last : Math.max(first, HiddenKeys.slotOf(row.key()) - 1);
            return fits;
          }
        };
    keys.cache.writeBack();
    recordsOf(keys).visit(HiddenKeys.startOf(first), HiddenKeys.startOf(end), visitor);
    return visitor.last;
  }

  private static Records recordsOf(Keyspace keys) {
    return keys.databases.ofDatabase(0).records;
  }

  @Override
  public void changed(byte[] stored) {
    byte[] record =
        stored[0] == Layout.SPACE ? Arrays.copyOfRange(stored, 2, stored.length) : stored;
    if (record[0] == Layout.PART && numbers.containsKey(Layout.numberOf(record))) {
      note(changedParts, record);
    } else if (record[0] == Layout.ENTRY && move.contains(HiddenKeys.slotOf(record))) {
      // A body is always written together with its entry. Keys from the cursor on are sent anyway.
      if (keyCursor == null || Arrays.compareUnsigned(record, keyCursor) < 0) {
        note(changedKeys, Layout.keyOf(record));
      }
    }
  }

  @Override
  public void deleted(byte[] from, byte[] to) {
    // Whole containers are deleted with the seal.
    if (from[0] == Layout.PART
        && to[0] == Layout.PART
        && Layout.numberOf(from) == Layout.numberOf(to)
        && numbers.containsKey(Layout.numberOf(from))) {
      deletedRanges.add(new Range(from, to));
    }
  }

  private void note(Set<Bytes> changed, byte[] name) {
    changedBytes += changed.add(new Bytes(name)) ? weight(name) : 0;
  }

  private static int weight(byte[] name) {
    return name.length + 2 * RECORD_OVERHEAD;
  }

  /** Whether waiting longer would not shorten the time for which the slots are frozen. */
  public boolean shouldFreeze() {
    return hasCaughtUp || batchesLeft <= 0 || changedBytes > MAX_CHANGED_BYTES;
  }

  /** Returns a measure of the records that are not sent yet. Only its changes have a meaning. */
  public long backlog() {
    return changedBytes - firstPassBytes;
  }

  /**
   * Takes the fence with which the group has just frozen the slots. A replica that lags can still
   * show an earlier freeze, and lacks the changes since then, so it must not seal.
   */
  public void frozenAt(long fence) {
    frozenFence = fence;
  }

  public boolean isSealed() {
    return isSealed;
  }

  /**
   * Passes the next batch of records. If the slots are frozen and no record is left, it seals.
   *
   * @throws IllegalStateException if the attempt has ended, or the replica has loaded a checkpoint
   */
  @SuppressWarnings("ReferenceEquality") // Other records have not reported their changes.
  public void next(Keyspace keys, Receiver to) {
    SlotState slots = requireNonNull(keys.slots());
    SlotMove present = slots.outgoing;
    if (keys.records != observed
        || present == null
        || present.attempt() != move.attempt()
        || present.phase() == SlotMove.Phase.RELEASED) {
      throw new IllegalStateException("the attempt to move the slots has ended");
    }
    keys.cache.writeBack();
    keys.parts.writeBack();
    room = BATCH_BYTES;
    batchesLeft += keyCursor != null || !partCursors.isEmpty() ? 1 : -1;
    // These come first, because the other records are read in their present state.
    deletedRanges.forEach(range -> to.deletedParts(numbered(range.from()), numbered(range.to())));
    deletedRanges.clear();
    sendScripts(keys, to);
    if (changedBytes > MAX_CHANGED_BYTES / 2) {
      sendChanges(keys, to);
    }
    sendFirstPass(keys, to);
    sendChanges(keys, to);
    sendFirstPass(keys, to);
    hasCaughtUp = room > 0;
    if (hasCaughtUp && present.phase() == SlotMove.Phase.FROZEN && slots.fence == frozenFence) {
      Set<Long> used = new HashSet<>(containers.values());
      numbers.forEach((id, number) -> {
        if (!used.contains(id)) {
          to.deletedParts(Parts.start(number), Parts.start(number + 1));
        }
      });
      to.seal(SlotChanges.sealOf(keys));
      isSealed = true;
    }
  }

  private void sendChanges(Keyspace keys, Receiver to) {
    drain(changedKeys, key -> sendKey(keys, key, recordsOf(keys).get(Layout.entry(key)), to));
    drain(changedParts, part -> sendPart(part, keys.records.get(part), to));
  }

  private void sendScripts(Keyspace keys, Receiver to) {
    scriptCursor =
        send(
            keys.records,
            scriptCursor,
            Layout.end(Layout.SCRIPT),
            row -> {
              byte[] sha = Arrays.copyOfRange(row.key(), 1, row.key().length);
              // A script of EVAL would stay in the target for ever. Its clients send it again.
              if (!keys.scripts().isCached(Bytes.text(sha)) && sentScripts.add(Bytes.text(sha))) {
                use(sha, row.value());
                to.script(sha, row.value());
              }
            });
  }

  private void sendFirstPass(Keyspace keys, Receiver to) {
    keyCursor =
        send(
            recordsOf(keys),
            keyCursor,
            HiddenKeys.startOf(move.last() + 1),
            row -> sendKey(keys, Layout.keyOf(row.key()), row.value(), to));
    while (room > 0 && !partCursors.isEmpty()) {
      byte[] from = partCursors.remove();
      byte[] rest =
          send(
              keys.records,
              from,
              Parts.start(Layout.numberOf(from) + 1),
              row -> sendPart(row.key(), row.value(), to));
      if (rest != null) {
        partCursors.addFirst(rest);
      }
    }
  }

  /** Sends records while the batch has room. Returns the next cursor; null at the end. */
  private byte @Nullable [] send(
      Records records, byte @Nullable [] cursor, byte[] end, Consumer<Row> sender) {
    if (cursor == null || room <= 0) {
      return cursor;
    }
    byte[][] next = {cursor};
    records.visit(
        cursor,
        end,
        row -> {
          sender.accept(row);
          firstPassBytes += weight(row.key());
          next[0] = Layout.after(row.key());
          return room > 0;
        });
    return room > 0 ? null : next[0];
  }

  private void drain(Set<Bytes> changed, Consumer<byte[]> sender) {
    for (Iterator<Bytes> names = changed.iterator(); room > 0 && names.hasNext(); ) {
      byte[] name = names.next().array();
      names.remove();
      changedBytes -= weight(name);
      sender.accept(name);
    }
  }

  private void sendKey(Keyspace keys, byte[] key, byte @Nullable [] entry, Receiver to) {
    byte[] body =
        entry != null && KeyEntry.decode(key, entry).hasBody
            ? recordsOf(keys).get(Layout.body(key))
            : null;
    containers.remove(new Bytes(key));
    if (body != null && HiddenKeys.idOf(body) != 0) {
      long id = HiddenKeys.idOf(body);
      containers.put(new Bytes(key), id);
      if (numbers.putIfAbsent(id, numbers.size() + 1L) == null) {
        partCursors.add(Parts.start(id));
      }
      body = HiddenKeys.withId(body, requireNonNull(numbers.get(id)));
    }
    use(key, entry);
    use(Bytes.EMPTY, body);
    to.key(key, entry, body);
  }

  private void sendPart(byte[] key, byte @Nullable [] value, Receiver to) {
    use(key, value);
    to.part(numbered(key), value);
  }

  /** Returns the key of a part with the number of its container instead of the id. */
  private byte[] numbered(byte[] key) {
    return HiddenKeys.withId(key, requireNonNull(numbers.get(Layout.numberOf(key))));
  }

  private void use(byte[] key, byte @Nullable [] value) {
    room -= RECORD_OVERHEAD + key.length + (value == null ? 0 : value.length);
  }
}

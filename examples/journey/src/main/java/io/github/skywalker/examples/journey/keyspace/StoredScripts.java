package io.github.skywalker.examples.journey.keyspace;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Longs;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The texts of the scripts of a group, by their SHA-1. A script of SCRIPT LOAD stays. Of those that
 * only EVAL has brought, the most recently used ones stay, as in Redis 7.4. All uses of scripts are
 * in the log, so all replicas drop the same ones.
 *
 * <p>Until the group gets the {@link #NOTE}, all scripts stay, and none is counted.
 */
public final class StoredScripts {
  /** The note from which on a group counts and drops scripts. */
  public static final String NOTE = "script-cache";

  /**
   * The value of the {@link #NOTE} with which the present scripts do not count, so that an upgrade
   * evicts no key. The logs of release 0.7.0 have an empty value, with which they count.
   */
  public static final String FROM_NOW_ON = "from-now-on";

  /** The most scripts of EVAL. */
  public static final int MAX_CACHED = 500;

  /** The size with which a script counts in addition to its text: that of a key and its name. */
  private static final int OVERHEAD_BYTES = 64 + 40;

  private static final int KNOWN_SCRIPTS = 1000;

  private final Records records;
  private final Cache<String, Boolean> known =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(KNOWN_SCRIPTS).build();

  /** The scripts of EVAL with the numbers of their last uses, and the same in the order of use. */
  private final Map<String, Long> lastUses = new HashMap<>();

  private final TreeMap<Long, String> byLastUse = new TreeMap<>();

  private boolean isBounded;
  private Usage.Scripts totals = Usage.Scripts.NONE;

  StoredScripts(Records records) {
    this.records = records;
    reload();
  }

  /** Reads the records again, after an undo. */
  void reload() {
    known.invalidateAll();
    lastUses.clear();
    byLastUse.clear();
    byte[] stored = records.get(Layout.start(Layout.SCRIPT_TOTALS));
    isBounded = stored != null;
    totals = Usage.Scripts.NONE;
    if (stored != null) {
      totals = new Usage.Scripts(Bytes.getLong(stored, 0), Bytes.getLong(stored, Long.BYTES));
      records.forEach(
          Layout.start(Layout.SCRIPT_USE),
          Layout.end(Layout.SCRIPT_USE),
          row -> noteUse(shaOf(row), Longs.fromByteArray(row.value())));
    }
  }

  /** Takes the value of the {@link #NOTE}. The present scripts stay: their commands are unknown. */
  void beginBounds(String note) {
    if (!isBounded) {
      isBounded = true;
      if (!note.equals(FROM_NOW_ON)) {
        records.forEach(
            Layout.start(Layout.SCRIPT), Layout.end(Layout.SCRIPT), row -> count(row.value(), 1));
      }
      writeTotals();
    }
  }

  public boolean isBounded() {
    return isBounded;
  }

  Usage.Scripts totals() {
    return totals;
  }

  /** Returns true if a script is stored and was used recently. Thread: any. */
  public boolean isKnown(String sha) {
    return known.getIfPresent(sha) != null;
  }

  /** Whether a script is stored only until others displace it. */
  boolean isCached(String sha) {
    return lastUses.containsKey(sha);
  }

  /** Returns the text of a script, or null. */
  public byte @Nullable [] get(String sha) {
    byte[] text = records.get(key(Layout.SCRIPT, sha));
    if (text != null) {
      known.put(sha, true);
    }
    return text;
  }

  /** Stores a script until {@link #clear}. */
  public void load(String sha, byte[] text) {
    var _ = add(sha, text);
    forgetUse(sha);
  }

  /** Stores a script of EVAL. Returns the script that it has displaced, or null. */
  public @Nullable String cache(String sha, byte[] text) {
    if (!add(sha, text) || !isBounded) {
      return null;
    }
    writeUse(sha);
    if (lastUses.size() <= MAX_CACHED) {
      return null;
    }
    String oldest = byLastUse.firstEntry().getValue();
    count(Objects.requireNonNull(get(oldest)), -1);
    writeTotals();
    records.delete(key(Layout.SCRIPT, oldest));
    known.invalidate(oldest);
    forgetUse(oldest);
    return oldest;
  }

  /** Notes that a script is run. */
  public void use(String sha) {
    if (isCached(sha) && !byLastUse.lastEntry().getValue().equals(sha)) {
      writeUse(sha);
    }
  }

  /** Returns whether the script is new. */
  private boolean add(String sha, byte[] text) {
    if (get(sha) != null) {
      return false;
    }
    records.put(key(Layout.SCRIPT, sha), text);
    known.put(sha, true);
    if (isBounded) {
      count(text, 1);
      writeTotals();
    }
    return true;
  }

  private void count(byte[] text, int sign) {
    long bytes = (long) text.length + OVERHEAD_BYTES;
    totals = new Usage.Scripts(totals.count() + sign, totals.bytes() + sign * bytes);
  }

  private void writeTotals() {
    records.put(
        Layout.start(Layout.SCRIPT_TOTALS),
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(totals.count())
            .putLong(totals.bytes())
            .array());
  }

  private void writeUse(String sha) {
    long number = byLastUse.isEmpty() ? 1 : byLastUse.lastKey() + 1;
    noteUse(sha, number);
    records.put(key(Layout.SCRIPT_USE, sha), Longs.toByteArray(number));
  }

  private void noteUse(String sha, long number) {
    Long before = lastUses.put(sha, number);
    if (before != null) {
      byLastUse.remove(before);
    }
    byLastUse.put(number, sha);
  }

  private void forgetUse(String sha) {
    Long number = lastUses.remove(sha);
    if (number != null) {
      byLastUse.remove(number);
      records.delete(key(Layout.SCRIPT_USE, sha));
    }
  }

  public void clear() {
    known.invalidateAll();
    records.deleteRange(Layout.start(Layout.SCRIPT), Layout.end(Layout.SCRIPT));
    if (isBounded) {
      List.copyOf(lastUses.keySet()).forEach(this::forgetUse);
      totals = Usage.Scripts.NONE;
      writeTotals();
    }
  }

  private static byte[] key(byte type, String sha) {
    return Layout.named(type, Bytes.of(sha));
  }

  private static String shaOf(Row row) {
    return Bytes.text(Arrays.copyOfRange(row.key(), 1, row.key().length));
  }
}

package io.github.skywalker.examples.journey.keyspace;

import com.google.common.hash.Hashing;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Keeps the data of a group within its share of {@code maxmemory}.
 *
 * <p>All replicas must evict the same keys. So the choice uses neither the cache nor reads, which
 * are not in the log. Each round takes a sample of the stored keys, and evicts the quarter that was
 * written least recently. The samples of a database follow each other in the order of the records.
 */
public final class Eviction {

  /** The most rounds before one command. The master proposes further ones. */
  private static final int ROUNDS = 16;

  /** No further round begins after the samples have read this much, as with long strings. */
  private static final int READ_BYTES = 16 << 20;

  /** The size of a sample. The databases share it, but each contributes at least a few keys. */
  private static final int SAMPLE_KEYS = 48;

  private static final int SAMPLE_BYTES = 2 << 20;
  private static final int LEAST_KEYS = 5;

  /** A round frees up to this much beyond the need, so that the next commands need no sample. */
  private static final int RESERVE_BYTES = 64 << 10;

  /** A key in a sample. The lowest rank is evicted first. */
  private record Candidate(int database, byte[] key, long rank) {}

  private final Keyspace keys;
  private final Databases databases;
  private long readBytes;

  public Eviction(Keyspace keys) {
    this.keys = keys;
    this.databases = keys.databases;
  }

  /**
   * Evicts keys if the data exceeds the limit, for a bounded time.
   *
   * @return false if the data still exceeds the limit, and no further key may be evicted
   */
  public boolean makeRoom() {
    if (!isOverLimit()) {
      return true;
    }
    int selected = keys.database();
    readBytes = 0;
    for (int round = 0; round < ROUNDS && readBytes < READ_BYTES && isNeeded(); round++) {
      evictSome();
    }
    keys.select(selected);
    return !isOverLimit() || isNeeded();
  }

  private long limit() {
    SlotState slots = keys.slots();
    return slots == null
        ? databases.settings.maxBytes / keys.groups
        : slots.share(databases.settings.maxBytes);
  }

  private boolean isOverLimit() {
    return databases.settings.maxBytes != 0 && keys.usedBytes() > limit();
  }

  boolean isNeeded() {
    EvictionPolicy policy = databases.settings.policy;
    return isOverLimit()
        && policy != EvictionPolicy.NOEVICTION
        && (policy.isVolatile() ? keys.state.expiringKeys : keys.state.keys) > 0
        && keys.distribution() != Distribution.MOVING;
  }

  private void evictSome() {
    keys.cache.writeBack();
    List<Usage.Count> used = databases.counts();
    List<Candidate> sample = new ArrayList<>();
    if (databases.settings.policy != EvictionPolicy.VOLATILE_TTL) {
      used.forEach(each -> addNextKeys(each.database(), used.size(), sample));
    }
    if (sample.isEmpty()) { // Also if few keys expire, and the sample has none of them.
      used.forEach(each -> addFirstToExpire(each.database(), sample));
    }
    sample.sort(Comparator.comparingLong(Candidate::rank));
    int count =
        Math.min(Math.max(1, sample.size() / 4), Math.max(1, SAMPLE_KEYS / 4 / used.size()));
    long goal = limit() - Math.min(limit() / 128, RESERVE_BYTES);
    for (Candidate next : sample.subList(0, count)) {
      if (keys.usedBytes() > goal) {
        evict(next);
      }
    }
  }

  private void evict(Candidate candidate) {
    if (keys.slots() != null && !keys.owns(candidate.key())) {
      return; // The key is moving.
    }
    keys.select(candidate.database());
    if (keys.remove(candidate.key())) {
      databases.evictedKeys++;
      keys.events().report(EventClass.EVICTED, "evicted", candidate.key());
    } else {
      keys.removeIfExpired(candidate.key());
    }
    keys.endCommand();
  }

  /** Adds the keys at the cursor of a database. After the last key, it continues with the first. */
  private void addNextKeys(int database, int shares, List<Candidate> sample) {
    Space space = databases.ofDatabase(database);
    byte[] cursor = Layout.numbered(Layout.ENTRY, space.evictionCursor, Bytes.EMPTY);
    var visitor =
        new Predicate<Row>() {
          int count;
          long bytes;

          boolean wantsMore() {
            return count < LEAST_KEYS
                || (count < SAMPLE_KEYS / shares && bytes < SAMPLE_BYTES / shares);
          }

          @Override
          public boolean test(Row row) {
            KeyEntry entry = KeyEntry.decode(row);
            if (entry.expiry != Keyspace.NEVER || !databases.settings.policy.isVolatile()) {
              sample.add(new Candidate(database, entry.key, rank(entry)));
            }
            space.evictionCursor = Layout.numberOf(row.key()) + 1;
            count++;
            bytes += row.key().length + row.value().length;
            readBytes += row.key().length + row.value().length;
            return wantsMore();
          }
        };
    space.records.visit(cursor, Layout.end(Layout.ENTRY), visitor);
    if (visitor.wantsMore()) {
      space.records.visit(Layout.start(Layout.ENTRY), cursor, visitor);
    }
  }

  private long rank(KeyEntry entry) {
    if (entry.isExpiredAt(keys.now())) {
      return Long.MIN_VALUE;
    }
    return databases.settings.policy.isRandom()
        ? Hashing.murmur3_128().hashLong(Layout.checksum(entry.key) + keys.state.version).asLong()
        : entry.version;
  }

  private void addFirstToExpire(int database, List<Candidate> sample) {
    Space space = databases.ofDatabase(database);
    int first = sample.size();
    long[] bytes = {0};
    space.records.visit(
        Layout.numbered(Layout.EXPIRY, space.earliestExpiry, Bytes.EMPTY),
        Layout.end(Layout.EXPIRY),
        row -> {
          sample.add(new Candidate(database, Layout.keyOf(row.key()), Layout.numberOf(row.key())));
          bytes[0] += row.key().length;
          return sample.size() - first < SAMPLE_KEYS
              && bytes[0] < SAMPLE_BYTES / Keyspace.DATABASES;
        });
    if (sample.size() > first) {
      space.earliestExpiry = sample.get(first).rank();
    }
  }
}

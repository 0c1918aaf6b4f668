package io.github.skywalker.machine;

import io.github.skywalker.machine.BuiltInState.Verdict;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/**
 * The skipped commands of a group that a replica knows of. A decision follows its command in the
 * log, so the machines must get this list before they reach the command. Immutable.
 */
public record Skips(List<Skip> all) {
  private static final BitSet NO_INDEXES = new BitSet(0);

  /** The number of {@link #recent} decisions. */
  private static final int RECENT = 64;

  public static final Skips NONE = new Skips(List.of());

  /** Copies the list, in the order of the instances. */
  public Skips {
    all = all.stream().sorted(Comparator.comparingLong(Skip::instance)).toList();
  }

  public static Skips in(Value value, List<Verdict> verdicts) {
    Skips found = NONE;
    List<Entry> entries = value.entries();
    for (int i = 0; i < verdicts.size(); i++) {
      Skip skip = Skip.of(entries.get(i));
      if (skip != null && verdicts.get(i) == Verdict.EXECUTE) {
        found = found.with(skip);
      }
    }
    return found;
  }

  /** Reads the bytes that {@link #encode} has written. */
  public static Skips decode(byte[] bytes) throws MalformedValueException {
    List<Skip> all = new ArrayList<>();
    for (ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining(); ) {
      Skip next = rest.remaining() < Skip.BYTES ? null : Skip.read(rest);
      if (next == null) {
        throw new MalformedValueException("the list of skipped commands is invalid");
      }
      all.add(next);
    }
    return all.isEmpty() ? NONE : new Skips(all);
  }

  /** Returns the bytes for {@link #decode}. */
  public byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(all.size() * Skip.BYTES);
    all.forEach(skip -> bytes.put(skip.encode()));
    return bytes.array();
  }

  public Skips with(Skip skip) {
    if (all.contains(skip)) {
      return this;
    }
    List<Skip> more = new ArrayList<>(all);
    more.add(skip);
    return new Skips(more);
  }

  /** Returns the decisions that a replica needs for the values in a range of instances. */
  public Skips concerning(long first, long last) {
    return new Skips(
        all.stream().filter(skip -> skip.decidedAt() >= first && skip.instance() <= last).toList());
  }

  /**
   * Returns the decisions for the highest instances, which the answers to surveys carry. A replica
   * that waits at such a command accepts no checkpoint, and the logs may have lost the entry.
   */
  public Skips recent() {
    return all.size() <= RECENT ? this : new Skips(all.subList(all.size() - RECENT, all.size()));
  }

  /** Returns the {@link #recent} decisions, and those that the log after an instance needs. */
  public Skips keptAfter(long cleanedUpTo) {
    long firstRecent = all.isEmpty() ? 0 : recent().all.getFirst().decidedAt();
    return concerning(Math.min(cleanedUpTo + 1, firstRecent), Long.MAX_VALUE);
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** Whether any decision {@link Skip#spans} an instance. No checkpoint of it is valid: Rule K5. */
  public boolean span(long instance) {
    return !all.isEmpty() && all.stream().anyMatch(skip -> skip.spans(instance));
  }

  /**
   * Returns the indexes of the skipped {@link Commands} of a value, which have these verdicts. The
   * caller must not change them.
   */
  BitSet indexesIn(long instance, List<Verdict> verdicts) {
    int first = indexFrom(instance);
    int end = indexFrom(instance + 1);
    BitSet skipped = first == end ? NO_INDEXES : new BitSet();
    for (int k = first; k < end; k++) {
      Skip skip = all.get(k);
      for (int i = 0, command = 0; i < verdicts.size(); i++) {
        if (verdicts.get(i) == Verdict.EXECUTE && ++command == skip.command()) {
          skipped.set(i);
        }
      }
    }
    return skipped;
  }

  /** Returns the number of decisions about lower instances. */
  private int indexFrom(long instance) {
    int low = 0;
    for (int high = all.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (all.get(middle).instance() < instance) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}

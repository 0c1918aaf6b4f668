package io.github.skywalker.machine.tables;

import io.github.skywalker.machine.tables.Declarations.Stored;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Brings the stored entries to the version of the group, in steps. It moves the entries of replaced
 * forms, deletes those of removed tables, and rewrites the rows with removed fields, all in the
 * order of their stored keys. Thread: apply loop.
 */
final class Conversion implements Job {
  /** It affects the state, so all releases must agree on it. */
  private static final int STEP_ROWS = 256;

  private static final byte[] START = {};

  /**
   * The value of {@link Layout#CONVERSION}.
   *
   * @param done all entries have the forms of this version
   * @param target the version of the last step
   * @param entries the number of entries that were converted for the target
   * @param cursor the lower keys are converted to the target
   */
  record Progress(int done, int target, long entries, byte[] cursor) {
    private static final Progress NONE = new Progress(0, 0, 0, START);

    static Progress of(Store store) {
      byte[] stored = store.get(Layout.CONVERSION);
      if (stored == null) {
        return NONE;
      }
      ByteBuffer in = ByteBuffer.wrap(stored);
      return new Progress(
          in.getInt(),
          in.getInt(),
          in.getLong(),
          Arrays.copyOfRange(stored, in.position(), stored.length));
    }

    private byte[] toBytes() {
      return ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES + cursor.length)
          .putInt(done)
          .putInt(target)
          .putLong(entries)
          .put(cursor)
          .array();
    }

    /** A further raise begins anew, because it can end a form that lies before the cursor. */
    byte[] cursorIn(int version) {
      return target == version ? cursor : START;
    }
  }

  /** For the machines whose tables have never changed. */
  static final Conversion NONE = new Conversion(List.of());

  /** The forms that end or lose a field in any version, in the order of their stored keys. */
  private final List<Stored> sources;

  private Conversion(List<Stored> sources) {
    this.sources = sources;
  }

  static Conversion of(Collection<Stored> forms) {
    List<Stored> sources =
        forms.stream()
            .filter(source -> source.form().lastChangeUpTo(Integer.MAX_VALUE) > 0)
            .sorted(
                Comparator.comparing(source -> source.form().keys.prefix, Arrays::compareUnsigned))
            .toList();
    return sources.isEmpty() ? NONE : new Conversion(sources);
  }

  @Override
  public boolean isPending(Store stored, int version) {
    if (sources.isEmpty()) {
      return false;
    }
    int done = Progress.of(stored).done;
    return sources.stream().anyMatch(source -> source.form().lastChangeUpTo(version) > done);
  }

  @Override
  public Optional<String> describe(Store stored, int version) {
    if (!isPending(stored, version)) {
      return Optional.empty();
    }
    Progress progress = Progress.of(stored);
    return Optional.of(
        String.format(
            "converting to version %s: %s rows are done, and the group has %s",
            version, progress.target == version ? progress.entries : 0, stored.entries()));
  }

  @Override
  public void step(Transaction transaction) {
    int version = transaction.version;
    Progress before = transaction.progress();
    long earlier = before.target == version ? before.entries : 0;
    byte[] cursor = before.cursorIn(version);
    int entries = 0;
    long bytes = 0;
    for (Stored source : sources) {
      byte[] prefix = source.form().keys.prefix;
      if (source.form().lastChangeUpTo(version) <= before.done) {
        continue;
      }
      byte[] start = Layout.isBefore(prefix, cursor) ? cursor : prefix;
      for (Entries rest =
              new Entries(
                  transaction.stored, start, Layout.endOfPrefix(prefix), false, STEP_ROWS / 4);
          rest.hasNext();
          entries++) {
        Entry entry = rest.next();
        boolean isDeleted = transaction.store.deleted.hide(entry.key());
        Entry converted = isDeleted ? null : convert(source, entry, version);
        bytes += entry.key().length + entry.value().length;
        bytes += converted == null ? 0 : converted.key().length + converted.value().length;
        if (entries == STEP_ROWS
            || (entries > 0 && Math.max(bytes, transaction.changedBytes()) > STEP_BYTES)) {
          finish(transaction, new Progress(before.done, version, earlier + entries, entry.key()));
          return;
        }
        if (isDeleted) {
          source.table().remove(transaction, source.form(), entry);
        } else {
          replace(transaction, entry, converted);
        }
      }
    }
    finish(transaction, new Progress(version, version, earlier + entries, START));
  }

  /** Returns null for an entry of a removed table. */
  private static @Nullable Entry convert(Stored source, Entry entry, int version) {
    Form active = source.table().activeIn(version);
    return active == null
        ? null
        : new Entry(
            active.keyFrom(source.form(), entry.key()),
            active.valueFrom(source.form(), entry.value(), version));
  }

  private static void replace(Transaction transaction, Entry entry, @Nullable Entry converted) {
    boolean stays = converted != null && Arrays.equals(converted.key(), entry.key());
    if (!stays) {
      var _ = Forms.set(transaction, entry.key(), null);
    }
    if (converted != null && !(stays && Arrays.equals(converted.value(), entry.value()))) {
      boolean hasReplaced = Forms.set(transaction, converted.key(), converted.value());
      if (hasReplaced && !stays) {
        throw new IllegalStateException(
            "Two keys of \""
                + Layout.nameOf(entry.key())
                + "\" are converted to the same key. Correct the functions in its TableHistory");
      }
    }
  }

  private static void finish(Transaction transaction, Progress progress) {
    var _ = transaction.stored.replace(Layout.CONVERSION, progress.toBytes());
  }
}

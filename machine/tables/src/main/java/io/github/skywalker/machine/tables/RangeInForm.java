package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The place of a range of the last {@link Form} among the entries of any form. An earlier form is
 * in the order of the last one only by the first fields that all later forms keep.
 */
final class RangeInForm {
  private static final int ALL_FIELDS = Integer.MAX_VALUE;

  private final Transaction transaction;
  private final Form last;
  private final Form form;
  private final byte[] from;
  private final byte[] to;
  private final int kept;

  RangeInForm(Transaction transaction, Form last, Form form, byte[] from, byte[] to) {
    this.transaction = transaction;
    this.last = last;
    this.form = form;
    this.from = from;
    this.to = to;
    this.kept = keptFields(last, form);
  }

  @SuppressWarnings("ReferenceEquality") // Each form is one object.
  private static int keptFields(Form last, Form earlier) {
    int kept = ALL_FIELDS;
    for (Form form = last; form != earlier; form = requireNonNull(form.former)) {
      kept = form.stage.ofKeys() == null ? kept : Math.min(kept, form.stage.keptFields());
    }
    return kept;
  }

  /** Leaves out the converted rows, because RocksDB would step over each of their deletions. */
  byte[] start() {
    byte[] fields = keptOf(from);
    byte[] start = form.keys.withPrefix(fields == null ? from : fields);
    return form.hasEndedIn(transaction.version)
        ? Layout.higher(start, transaction.progress().cursorIn(transaction.version))
        : start;
  }

  byte[] end() {
    byte[] fields = keptOf(to);
    return form.keys.withPrefix(fields == null ? to : Layout.endOfPrefix(fields));
  }

  /** Returns null if the bound has no more than these fields, and so holds for all forms. */
  private byte @Nullable [] keptOf(byte[] bound) {
    return kept == ALL_FIELDS ? null : last.keys.firstFields(bound, kept);
  }

  /** Returns the start of a stored key that has the order of the last form. */
  byte @Nullable [] orderedFields(byte[] stored) {
    return kept == ALL_FIELDS ? stored : form.keys.firstFields(stored, kept);
  }

  /** Returns whether a key of the last form is in the range. */
  boolean contains(byte[] key) {
    return !Layout.isBefore(key, from) && Layout.isBefore(key, to);
  }

  /**
   * Passes on the bounds of each longest run of stored entries in the range. It reads only the
   * entries that share their kept fields with a bound that divides them.
   */
  void forEachRun(BiConsumer<byte[], byte[]> run) {
    byte[] start = start();
    byte[] end = end();
    byte[] lower = keptOf(from);
    byte[] upper = keptOf(to);
    byte[] innerStart =
        lower == null || Arrays.equals(lower, from)
            ? start
            : form.keys.withPrefix(Layout.endOfPrefix(lower));
    byte[] innerEnd =
        upper == null || Arrays.equals(Layout.endOfPrefix(upper), to)
            ? end
            : form.keys.withPrefix(upper);
    byte[] first = null;
    Entries entries = new Entries(transaction.store, start, end, false, 1);
    while (entries.hasNext()) {
      byte[] stored = entries.next().key();
      boolean isInner = !Layout.isBefore(stored, innerStart) && Layout.isBefore(stored, innerEnd);
      if (isInner || contains(last.keyFrom(form, stored))) {
        first = first == null ? stored : first;
        entries = isInner ? new Entries(transaction.store, innerEnd, end, false, 1) : entries;
      } else if (first != null) {
        run.accept(first, stored);
        first = null;
      }
    }
    if (first != null) {
      run.accept(first, end);
    }
  }
}

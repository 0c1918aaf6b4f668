package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The executed calls whose ids come from {@link RequestId#ofKey}: those of the present retention
 * period, and those of the one before. Rule E20.
 *
 * <p>Thread: one at a time. A {@link #copy} may be used by another one.
 */
@NullMarked
final class RequestKeys {
  /**
   * The most keys of a period, apart from the others in the same value. The log relies on this
   * number. A checkpoint has 40 bytes for each key.
   */
  static final int MAX_KEYS = 500_000;

  /**
   * The execution of a call.
   *
   * @param stored the id of its result in the {@link RequestTable}
   * @param command its {@link RequestTable#fingerprintOf fingerprint}
   */
  record Use(RequestId stored, long command) {}

  private RequestRows young;
  private RequestRows old;

  RequestKeys(RequestPages pages) {
    this(new RequestRows(pages), new RequestRows(pages));
  }

  private RequestKeys(RequestRows young, RequestRows old) {
    this.young = young;
    this.old = old;
  }

  @Nullable Use find(RequestId key) {
    Row row = young.get(key);
    row = row != null ? row : old.get(key);
    return row == null ? null : new Use(new RequestId(row.instance(), row.output()), row.command());
  }

  boolean isFull() {
    return young.size() >= MAX_KEYS;
  }

  void add(RequestId key, Use use) {
    young.put(new Row(key, use.stored.millis(), use.stored.random(), use.command));
  }

  /** Called with the number of retention periods that have begun since the last call. */
  void age(long periods) {
    for (int i = 0; i < Math.min(2, periods); i++) {
      RequestRows emptied = old;
      emptied.clear();
      old = young;
      young = emptied;
    }
  }

  boolean isEmpty() {
    return young.isEmpty() && old.isEmpty();
  }

  /** Forgets all keys, and frees their pages. */
  void clear() {
    young.clear();
    old.clear();
  }

  /* Checkpoints. */

  RequestKeys copy() {
    return new RequestKeys(young.copy(), old.copy());
  }

  void write(DataOutputStream out) throws IOException {
    young.write(out);
    old.write(out);
  }

  /** Fills empty tables with the bytes of {@link #write}. */
  void read(DataInputStream in) throws IOException {
    for (RequestRows rows : List.of(young, old)) {
      for (int left = in.readInt(); left > 0; left--) {
        rows.put(RequestRows.readRow(in));
      }
    }
  }
}

package io.github.skywalker.machine;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Rows in two generations, so that all old ones can be dropped at once.
 *
 * <p>Thread: one at a time. A {@link #copy} may be used by another one.
 */
@NullMarked
final class Generations {
  /** Takes the new rows. */
  RequestRows young;

  RequestRows old;

  Generations(RequestRows young, RequestRows old) {
    this.young = young;
    this.old = old;
  }

  List<RequestRows> both() {
    return List.of(young, old);
  }

  @Nullable Row get(RequestId key) {
    Row row = young.get(key);
    return row != null ? row : old.get(key);
  }

  /** Drops the old rows, and makes the young ones old. */
  void age() {
    RequestRows emptied = old;
    emptied.clear();
    old = young;
    young = emptied;
  }

  boolean isEmpty() {
    return young.isEmpty() && old.isEmpty();
  }

  /** Forgets all rows, and frees their pages. */
  void clear() {
    both().forEach(RequestRows::clear);
  }

  Generations copy() {
    return new Generations(young.copy(), old.copy());
  }
}

package io.github.skywalker.examples.journey.keyspace;

import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import io.github.skywalker.machine.rocksdb.RocksSnapshot;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A store of records that are sorted by their keys. Reads see all earlier changes. An array must
 * not be modified after it has been passed or returned. All methods throw {@link
 * java.io.UncheckedIOException} if the disk fails.
 */
public interface Records {

  byte @Nullable [] get(byte[] key);

  void put(byte[] key, byte[] value);

  void delete(byte[] key);

  /** Deletes the records from one key up to another, which is excluded. */
  void deleteRange(byte[] from, byte[] to);

  /**
   * Throws {@link Workspace.MustWait} if the thread must not wait for the disk, as all reads do.
   */
  void beforeDiskAccess();

  /** Announces that a record of this length is about to be read. */
  void beforeReading(int length);

  /**
   * Returns the first records from one key up to another, which is excluded. The page ends early
   * when it has about a megabyte. It is empty only if the range is empty.
   */
  List<Row> page(byte[] from, byte[] to, int limit);

  /**
   * Passes the records of a range to a visitor, until the visitor returns false. The visitor may
   * delete the records.
   */
  default void visit(byte[] from, byte[] to, Predicate<Row> visitor) {
    int limit = 16;
    List<Row> page = page(from, to, limit);
    while (!page.isEmpty()) {
      for (Row row : page) {
        if (!visitor.test(row)) {
          return;
        }
      }
      limit = Math.min(2 * limit, 4096);
      page = page(Layout.after(page.get(page.size() - 1).key()), to, limit);
    }
  }

  /** Passes all records of a range to an action. The action may delete the records. */
  default void forEach(byte[] from, byte[] to, Consumer<Row> action) {
    visit(
        from,
        to,
        row -> {
          action.accept(row);
          return true;
        });
  }

  /** All records of a database. */
  interface Stored extends Records {
    /** Captures the present records. It writes all changes first. The caller closes the result. */
    RocksSnapshot snapshot();
  }

  /** Receives the changes of records. */
  interface Observer {
    /** A record was written or deleted. */
    void changed(byte[] key);

    /** A range was deleted, and its records are not reported one by one. */
    void deleted(byte[] from, byte[] to);
  }
}

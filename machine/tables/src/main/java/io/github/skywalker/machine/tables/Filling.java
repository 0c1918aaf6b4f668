package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.machine.tables.IndexEntries.Decoded;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Adds the entries of the rows that are older than their index, in the order of their stored keys.
 * Calls keep the entries of all rows that they change meanwhile. It waits for a {@link Conversion},
 * which could move a row past it. Thread: apply loop.
 *
 * @param indexes all of the machine, in the order of their names
 */
record Filling(List<IndexEntries> indexes, Conversion conversion) implements Job {
  private static final int NOT_STOPPED = -1;
  private static final int FIRST_PAGE_ENTRIES = 16;
  private static final int SHOWN_CHARACTERS = 200;

  /**
   * The progress of one index.
   *
   * @param rows the number of rows that were read
   * @param stoppedIn the version in which the row at the cursor could not be added
   * @param cursor the stored rows with lower keys have their entries
   */
  private record Place(boolean isComplete, long rows, int stoppedIn, byte[] cursor) {
    static final Place START = new Place(false, 0, NOT_STOPPED, new byte[0]);
    static final Place END = new Place(true, 0, NOT_STOPPED, new byte[0]);

    /** A split can take the row away without a change of its table. */
    boolean isStopped(Store stored, int version) {
      return stoppedIn == version && stored.get(cursor) != null;
    }
  }

  /** The value of {@link Layout#FILLING}, by the names of the indexes. */
  static final class Progress {
    private final SortedMap<String, Place> places = new TreeMap<>();

    Progress(Store stored) {
      byte[] value = stored.get(Layout.FILLING);
      if (value != null) {
        ByteArrayDataInput in = ByteStreams.newDataInput(value);
        for (int count = in.readInt(); count > 0; count--) {
          String name = in.readUTF();
          Place place =
              new Place(in.readBoolean(), in.readLong(), in.readInt(), new byte[in.readInt()]);
          in.readFully(place.cursor);
          places.put(name, place);
        }
      }
    }

    boolean isComplete(IndexEntries index) {
      return of(index).isComplete;
    }

    private Place of(IndexEntries index) {
      return places.getOrDefault(index.name, Place.START);
    }

    private void set(Store stored, IndexEntries index, Place changed) {
      places.put(index.name, changed);
      ByteArrayDataOutput out = ByteStreams.newDataOutput();
      out.writeInt(places.size());
      places.forEach((name, place) -> {
        out.writeUTF(name);
        out.writeBoolean(place.isComplete);
        out.writeLong(place.rows);
        out.writeInt(place.stoppedIn);
        out.writeInt(place.cursor.length);
        out.write(place.cursor);
      });
      var _ = stored.replace(Layout.FILLING, out.toByteArray());
    }
  }

  /** Completes the index of an empty table at once, and lets a stopped one try again. */
  static void beforeChange(Transaction transaction, IndexEntries index) {
    Progress progress = transaction.filling();
    Place place = progress.of(index);
    if (place.stoppedIn != NOT_STOPPED) {
      progress.set(
          transaction.stored, index, new Place(false, place.rows, NOT_STOPPED, place.cursor));
    }
    if (!place.isComplete && index.table.isEmpty(transaction)) {
      progress.set(transaction.stored, index, Place.END);
    }
  }

  @Override
  public boolean isPending(Store stored, int version) {
    return canStep(stored, version, Integer.MAX_VALUE);
  }

  @Override
  public boolean canStep(Store stored, int version, int format) {
    return !indexes.isEmpty()
        && !waiting(stored, new Progress(stored), version, format).isEmpty()
        && !conversion.isPending(stored, version);
  }

  private List<IndexEntries> waiting(Store stored, Progress progress, int version, int format) {
    return indexes.stream()
        .filter(index -> index.isKeptIn(version, format) && !progress.isComplete(index))
        .filter(index -> !progress.of(index).isStopped(stored, version))
        .toList();
  }

  @Override
  public void step(Transaction transaction) {
    Progress progress = transaction.filling();
    int version = transaction.version;
    int rows = 0;
    long bytes = 0;
    for (IndexEntries index :
        waiting(transaction.stored, progress, version, transaction.cause().format())) {
      Form form = requireNonNull(index.table.activeIn(version));
      Place before = placeIn(form, progress.of(index));
      Place after = Place.END;
      Entries rest = rowsFrom(transaction, form, before);
      for (long done = before.rows; after.isComplete && rest.hasNext(); done++, rows++) {
        Entry row = rest.next();
        if (rows >= STEP_ENTRIES || Math.max(bytes, transaction.changedBytes()) >= STEP_BYTES) {
          after = new Place(false, done, NOT_STOPPED, row.key());
        } else if (!add(transaction, index, index.table.indexes.decode(form, row, version))) {
          after = new Place(false, done, version, row.key());
        }
        bytes += row.size();
      }
      progress.set(transaction.stored, index, after);
    }
  }

  /** Begins anew if a conversion has moved the rows to another form. */
  private static Place placeIn(Form form, Place place) {
    byte[] prefix = form.keys.prefix;
    return Arrays.equals(Arrays.copyOf(place.cursor, prefix.length), prefix)
        ? place
        : new Place(false, 0, NOT_STOPPED, prefix);
  }

  private static Entries rowsFrom(Transaction transaction, Form form, Place place) {
    byte[] end = Layout.endOfPrefix(form.keys.prefix);
    return new Entries(transaction.store, place.cursor, end, false, FIRST_PAGE_ENTRIES);
  }

  /** Returns false if the row cannot have its entry; {@link #obstacleOf} tells why. */
  private static boolean add(Transaction transaction, IndexEntries index, Decoded row) {
    byte[] entry;
    try {
      entry = index.entryOf(row);
    } catch (RuntimeException ofFunction) {
      return false;
    }
    if (entry != null) {
      if (index.rivalOf(transaction, entry) != null) {
        return false;
      }
      index.forms.put(transaction, entry, Indexes.NO_VALUE);
    }
    return true;
  }

  @Override
  public Optional<String> describe(Store stored, int version) {
    if (indexes.isEmpty()) {
      return Optional.empty();
    }
    Progress progress = new Progress(stored);
    List<String> texts = new ArrayList<>(0);
    for (IndexEntries index : indexes) {
      Place place = progress.of(index);
      if (index.existsIn(version) && !place.isComplete) {
        String obstacle =
            place.stoppedIn == version
                ? obstacleOf(new Transaction(stored, version, null), index, place)
                : null;
        texts.add(
            obstacle == null
                ? String.format(
                    "filling the index \"%s\": %s rows are done", index.name, place.rows)
                : String.format("the index \"%s\" cannot be filled: %s", index.name, obstacle));
      }
    }
    return texts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", texts));
  }

  /** The text is not stored, because it may differ between the replicas. */
  private static @Nullable String obstacleOf(
      Transaction transaction, IndexEntries index, Place place) {
    Form form = requireNonNull(index.table.activeIn(transaction.version));
    byte[] value = transaction.store.get(place.cursor);
    if (value == null) {
      return null;
    }
    Decoded row =
        index.table.indexes.decode(form, new Entry(place.cursor, value), transaction.version);
    byte[] entry;
    try {
      entry = index.entryOf(row);
    } catch (RuntimeException failed) {
      return String.format(
          "its function fails for the row %s with %s. Change or delete that row",
          shown(row.key()), shown(failed));
    }
    byte[] rival = entry == null ? null : index.rivalOf(transaction, entry);
    return rival == null
        ? null
        : String.format(
            "the rows %s and %s have the same value. Change or delete one of them",
            shown(index.table.last.keys.decode(rival)), shown(row.key()));
  }

  private static String shown(Object value) {
    String line = CharMatcher.javaIsoControl().replaceFrom(String.valueOf(value), ' ');
    return Ascii.truncate(line, SHOWN_CHARACTERS, "…");
  }
}

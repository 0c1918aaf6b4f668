package io.github.skywalker.machine.tables;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.machine.tables.undo.Restore.Compared;
import io.github.skywalker.machine.tables.undo.Restore.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Answers the queries with which the tool plans a restore. Thread: apply loop. */
record RestoreReads(Declarations declared, Calls calls) {
  /** A present value is returned up to this size. */
  private static final int SHOWN_BYTES = 512;

  private static final int FIRST_PAGE_ENTRIES = 16;

  Result answer(Query<?> query, Store stored) {
    Transaction transaction =
        new Transaction(calls.restores.forQueries(stored), calls.groupVersion, null);
    return switch (query) {
      case Restore.ReadRows read -> {
        transaction.scope = calls.scopes.ofRestore(read.key(), transaction.version);
        yield Restore.SERVICE.result(read, rows(read, transaction));
      }
      case Restore.Compare compare -> {
        transaction.scope = calls.scopes.ofRestore(compare.key(), transaction.version);
        yield Restore.SERVICE.result(compare, compareAll(compare, transaction));
      }
      default -> throw new RefusedException("A machine cannot answer this query");
    };
  }

  /** Returns the form of a row or a timer; null if the key is no such one of this release. */
  static Declarations.@Nullable Stored find(Declarations declared, byte[] key) {
    return key.length > 0 && (Layout.isRow(key) || Layout.isTimer(key)) && Layout.isKnown(key)
        ? declared.find(key)
        : null;
  }

  /** Returns the starts of the rows and timers of a key in all forms, in their order. */
  static List<byte[]> prefixesOf(Declarations declared, byte[] key) {
    byte[] field = StoredKeys.field(declared.service().key().orElseThrow().type(), key);
    return declared.tables().stream()
        .flatMap(table -> table.all.stream())
        .map(form -> Bytes.concat(form.keys.prefix, field))
        .sorted(Arrays::compareUnsigned)
        .toList();
  }

  private List<Slice> rows(Restore.ReadRows read, Transaction transaction) {
    List<Slice> slices = new ArrayList<>();
    int room = Restore.BATCH_BYTES;
    for (byte[] prefix : prefixesOf(declared, read.key())) {
      byte[] start = Layout.higher(prefix, read.from());
      Entries rest =
          new Entries(
              transaction.store, start, Layout.endOfPrefix(prefix), false, FIRST_PAGE_ENTRIES);
      while (rest.hasNext()) {
        Entry entry = rest.next();
        byte[] value = read.withValues() ? entry.value() : new byte[0];
        int from =
            Arrays.equals(entry.key(), read.from()) ? Math.min(read.offset(), value.length) : 0;
        int to = Math.min(value.length, from + Restore.BATCH_BYTES);
        room -= entry.key().length + to - from;
        if (!slices.isEmpty() && (room < 0 || slices.size() == Restore.BATCH_ROWS)) {
          return slices;
        }
        byte[] bytes = Arrays.copyOfRange(value, from, to);
        slices.add(new Slice(entry.key(), from, Optional.of(bytes), to == value.length));
        if (to < value.length) {
          return slices;
        }
      }
    }
    return slices;
  }

  /** Answers for the first rows only, if their conversions are large. */
  private List<Compared> compareAll(Restore.Compare request, Transaction transaction) {
    List<Compared> results = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < request.rows().size() && bytes < Restore.BATCH_BYTES; i++) {
      try {
        results.add(compare(request.rows().get(i), request.key(), transaction));
      } catch (IllegalStateException | IllegalArgumentException unfit) {
        throw new RefusedException("A row cannot be restored: " + unfit.getMessage());
      }
      Compared last = results.getLast();
      bytes += last.key().length + last.converted().map(value -> value.length).orElse(0);
      bytes += last.claims().stream().mapToInt(claim -> 2 * claim.value().length).sum();
    }
    return results;
  }

  private Compared compare(Restore.Wanted row, byte[] key, Transaction transaction) {
    int version = transaction.version;
    Declarations.Stored found = find(declared, row.key());
    if (found != null && found.table().last.hasEndedIn(version)) {
      return new Compared(new byte[0], Optional.empty(), Optional.empty(), false, List.of());
    }
    Form active = found == null ? null : found.table().activeIn(version);
    if (found == null || active == null || active.stage.since() < found.form().stage.since()) {
      throw new RefusedException(
          String.format(
              "The rows are of \"%s\", which the service lacks in its version %s. Deploy a release"
                  + " whose TableHistory has these types, or choose another time or backup",
              Layout.nameOf(row.key()), version));
    }
    Form form = found.form();
    if (row.isHash() && !form.equals(active)) {
      throw new RefusedException(
          "A row of \"" + form.stage.name() + "\" exceeds 256 KiB, and has former types");
    }
    Form last = found.table().last;
    byte[] stored = withKey(active.keyFrom(form, row.key()), key);
    byte[] given = row.isHash() ? null : row.value().orElse(null);
    byte[] wanted = given == null ? null : active.valueFrom(form, given, version);
    RestoreSteps.requireDecodable(active, stored, wanted, version);
    if (wanted != null) {
      found.table().requireConvertible(active, new Entry(stored, wanted), version);
    }
    byte[] inLast = found.table().get(transaction, last.keyFrom(active, stored));
    byte[] present = inLast == null ? null : last.valueIn(active, inLast, version);
    return new Compared(
        stored,
        Arrays.equals(wanted, given) ? Optional.empty() : Optional.ofNullable(wanted),
        Optional.ofNullable(present).map(value -> value.length > SHOWN_BYTES ? new byte[0] : value),
        row.isHash()
            ? !Arrays.equals(hashOf(present), row.value().orElse(new byte[0]))
            : !Arrays.equals(present, wanted),
        wanted == null
            ? List.of()
            : found.table().indexes.claimsOf(transaction, active, new Entry(stored, wanted)));
  }

  private static byte @Nullable [] hashOf(byte @Nullable [] value) {
    return value == null ? null : Hashing.sha256().hashBytes(value).asBytes();
  }

  /** Replaces the first field of a stored key. */
  private byte[] withKey(byte[] stored, byte[] key) {
    var type = declared.service().key().orElseThrow().type();
    int start = StoredKeys.startOfFields(stored);
    int end = start + StoredKeys.field(type, StoredKeys.keyOf(stored)).length;
    return Bytes.concat(
        Arrays.copyOf(stored, start),
        StoredKeys.field(type, key),
        Arrays.copyOfRange(stored, end, stored.length));
  }
}

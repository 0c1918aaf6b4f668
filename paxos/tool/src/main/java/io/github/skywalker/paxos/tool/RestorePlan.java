package io.github.skywalker.paxos.tool;

import io.github.skywalker.machine.tables.undo.HistoryWalk;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.paxos.admin.data.CommandText;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a key must get, from its history, another key or a backup. They are on the heap of
 * the tool. Not thread-safe.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
final class RestorePlan {
  /** The rank of a row that is kept unless the history has changed it. */
  private static final long OF_SOURCE = Long.MAX_VALUE - 1;

  /** The rank of the deletion of a row that the source lacks. */
  private static final long OF_TARGET = Long.MAX_VALUE;

  /**
   * A value of a stored row or timer, in the types of its time.
   *
   * @param value null if it must not exist
   * @param rank the lowest one counts. For a former value, it is the instance of the change.
   */
  private record Candidate(byte[] key, byte @Nullable [] value, long rank) {
    /** During a conversion, one write adds a row in its new form, and removes its old form. */
    boolean precedes(Candidate other) {
      return rank < other.rank || (rank == other.rank && other.value == null);
    }
  }

  /**
   * A row or timer that differs, in the present types.
   *
   * @param present null if it does not exist; no bytes if it is large
   * @param wanted null if it must not exist
   */
  record Change(byte[] key, byte @Nullable [] present, byte @Nullable [] wanted) {}

  /** By their stored keys. */
  private final NavigableMap<byte[], Candidate> candidates = new TreeMap<>(Arrays::compareUnsigned);

  /** Adds a row of the source, which is another key or a backup. */
  void keep(byte[] key, byte[] value) {
    add(new Candidate(key, value, OF_SOURCE));
  }

  /** Adds the deletion of a present row, unless the source has it. */
  void dropUnlessKept(byte[] key) {
    add(new Candidate(key, null, OF_TARGET));
  }

  /** Returns whether the plan has anything but deletions. */
  boolean hasRows() {
    return candidates.values().stream().anyMatch(candidate -> candidate.value != null);
  }

  /** Of two values with one rank, the first one stays. */
  private void add(Candidate next) {
    candidates.merge(next.key, next, (known, _) -> next.rank < known.rank ? next : known);
  }

  /** Takes back the changes of an instance that readers have seen from a time on. */
  void undo(HistoryWalk.Executed executed, long millis) throws IOException {
    for (Note note : executed.notes()) {
      if (note instanceof Note.Former former && former.lastMillis() >= millis) {
        if (former.firstMillis() < millis) {
          throw new IOException(
              String.format(
                  "The key had overlapping deletions from %s to %s, whose rows the history cannot"
                      + " tell apart. Choose the first time, or one after the second.",
                  CommandText.time(former.firstMillis()), CommandText.time(former.lastMillis())));
        }
        add(new Candidate(former.key(), former.value(), executed.instance()));
      }
    }
  }

  /** Lets the machine of a key convert the rows, and returns those that differ from its own. */
  List<Change> compareWith(RemoteKey target, RemoteKey.Renewal renewal) throws IOException {
    record Choice(Candidate candidate, @Nullable Change change, List<Restore.Claim> claims) {}
    NavigableMap<byte[], Choice> chosen = new TreeMap<>(Arrays::compareUnsigned);
    List<Candidate> all = List.copyOf(candidates.values());
    for (int done = 0; done < all.size(); ) {
      Restore.Compare request =
          new Restore.Compare(target.bytes, batch(all.subList(done, all.size())));
      for (Restore.Compared result :
          target.<List<Restore.Compared>, Restore.Compare>query(request)) {
        Candidate candidate = all.get(done++);
        Change change =
            result.differs()
                ? new Change(
                    result.key(),
                    result.present().orElse(null),
                    result.converted().orElse(candidate.value))
                : null;
        chosen.merge(
            result.key(),
            new Choice(candidate, change, result.claims()),
            (known, next) -> candidate.precedes(known.candidate) ? next : known);
      }
      target.progress("Comparing: " + done + " of " + all.size() + " rows.");
      renewal.renew();
    }
    List<Change> changes = new ArrayList<>();
    Set<byte[]> claimed = new TreeSet<>(Arrays::compareUnsigned);
    for (Choice choice : chosen.values()) {
      if (choice.change != null) {
        changes.add(choice.change);
      }
      for (Restore.Claim claim : choice.claims) {
        if (!claimed.add(claim.value()) || !claim.rival().map(chosen::containsKey).orElse(true)) {
          throw new IOException(
              "Two rows would have the same value in the unique index \""
                  + claim.index()
                  + "\", which is newer than they are. Choose a later time or backup.");
        }
      }
    }
    return changes;
  }

  private static List<Restore.Wanted> batch(List<Candidate> rest) {
    List<Restore.Wanted> batch = new ArrayList<>();
    long bytes = 0;
    for (int i = 0;
        i < Math.min(rest.size(), Restore.BATCH_ROWS) && bytes < Restore.BATCH_BYTES;
        i++) {
      Candidate next = rest.get(i);
      boolean isLarge = next.value != null && next.value.length > Restore.BATCH_BYTES;
      Optional<byte[]> value = Optional.ofNullable(next.value).map(it -> isLarge ? sha256(it) : it);
      batch.add(new Restore.Wanted(next.key, value, isLarge));
      bytes += next.key.length + value.map(it -> it.length).orElse(0);
    }
    return batch;
  }

  private static byte[] sha256(byte[] value) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(value);
    } catch (NoSuchAlgorithmException impossible) {
      throw new AssertionError("Each Java runtime has SHA-256", impossible);
    }
  }
}

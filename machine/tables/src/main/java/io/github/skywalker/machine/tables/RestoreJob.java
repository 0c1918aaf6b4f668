package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.machine.tables.undo.Restore.Phase;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes a restore through its {@link Phase}s, and keeps the other calls of its key away meanwhile.
 * Thread: apply loop.
 */
record RestoreJob(Declarations declared, Calls calls) implements Job {
  /** The delay of a timer whose key is locked. All releases must agree on it. */
  static final long TIMER_DELAY_MILLIS = 100;

  /** Leaves room for the largest row in a transaction of RocksDB. */
  private static final int APPLIED_BYTES = STEP_BYTES / 2;

  private static final int FIRST_PAGE_ENTRIES = 16;

  /** A reply that waits for the end of a restore. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Waiting(
      String target,
      byte[] command,
      MessageReply.Outcome outcome,
      byte[] output,
      Optional<byte[]> targetKey,
      Optional<byte[]> senderKey) {
    private static final RecordCodec<Waiting> CODEC = RecordCodec.of(Waiting.class);

    static Waiting of(MessageReply reply) {
      return new Waiting(
          reply.target(),
          reply.command(),
          reply.outcome(),
          reply.output(),
          reply.keys().map(MessageKeys::target),
          reply.keys().flatMap(MessageKeys::sender));
    }

    MessageReply reply() {
      return new MessageReply(
          target, command, outcome, output, targetKey.map(key -> new MessageKeys(key, senderKey)));
    }
  }

  /* The calls of the service. */

  /** Returns the restore that a call with a key, or without one, could disturb; else null. */
  @Nullable RestoreLock lockOn(byte @Nullable [] key, Store stored) {
    RestoreLock lock = declared.service().key().isEmpty() ? null : RestoreLock.of(stored);
    return lock != null && lock.concerns(key) ? lock : null;
  }

  /** Refuses a command that could change the restored rows. */
  void admit(Transaction command) {
    if (lockOn(command.scope.key(), command.stored) != null) {
      throw new RefusedException(
          RefusedException.BEING_RESTORED
              + (command.scope.key() == null ? "a key of this shard" : "this key")
              + ". Try again in a few seconds");
    }
  }

  /** Returns the store that queries read. */
  Store forQueries(Store stored) {
    return declared.service().key().isEmpty() ? stored : FormerEntries.forReaders(stored);
  }

  /** Returns whether a reply is executed now. Otherwise it is kept, since it cannot be refused. */
  boolean admit(MessageReply reply, Store stored) {
    RestoreLock lock = lockOn(reply.keys().flatMap(MessageKeys::sender).orElse(null), stored);
    if (lock == null) {
      return true;
    } else if (lock.phase() == Phase.STAGING) {
      lock.revised().store(stored);
      return true;
    }
    var _ =
        stored.replace(Layout.waitingReply(lock.count()), Waiting.CODEC.encode(Waiting.of(reply)));
    lock.at(lock.count() + 1, lock.millis()).store(stored);
    return false;
  }

  /* The steps. */

  @Override
  public boolean isPending(Store stored, int version) {
    return declared.service().key().isPresent() && stored.get(Layout.RESTORE) != null;
  }

  /** Other jobs would change the entries of the key behind the {@link FormerEntries}. */
  @Override
  public boolean excludesOthers(Store stored) {
    return forQueries(stored) instanceof FormerEntries;
  }

  @Override
  public Optional<String> describe(Store stored, int version) {
    return Optional.ofNullable(isPending(stored, version) ? RestoreLock.of(stored) : null)
        .map(lock ->
            String.format(
                "restoring a key: %s, %s rows are done",
                lock.phase().name().toLowerCase(Locale.ROOT), lock.rows()));
  }

  @Override
  public void step(Transaction transaction) {
    Store stored = transaction.stored;
    RestoreLock lock = requireNonNull(RestoreLock.of(stored));
    long silence = Math.abs(transaction.cause().time().toEpochMilli() - lock.millis());
    if (lock.phase() == Phase.CLEANING) {
      clean(lock, stored);
    } else if (!calls.scopes.owns(lock.key()) // After a split, the other shard continues.
        || (lock.phase() == Phase.STAGING && silence > Restore.PATIENCE_MILLIS)) {
      lock.in(Phase.CLEANING).store(stored);
    } else if (lock.phase() == Phase.APPLYING) {
      apply(lock, transaction);
    } else if (lock.phase() == Phase.REPLYING) {
      reply(lock, transaction);
    }
  }

  /** Writes the next staged rows. After the last one, readers see all of them. */
  void apply(RestoreLock lock, Transaction outer) {
    FormerEntries.Saving saving = new FormerEntries.Saving(outer.stored);
    Transaction transaction = new Transaction(saving, outer.version, outer.cause());
    transaction.isRestore = true;
    transaction.scope = calls.scopes.ofKey(Optional.of(lock.key()), outer.version);
    byte[] start = Layout.higher(lock.cursor(), Layout.STAGED);
    Entries staged = new Entries(outer.stored, start, Layout.STAGED_END, false, FIRST_PAGE_ENTRIES);
    calls.notes.begin(lock.key(), lock.millis());
    int rows = 0;
    while (rows < STEP_ENTRIES && staged.hasNext()) {
      saving.save(Layout.withoutKind(staged.peek().key()));
      long used = saving.bytes + transaction.changedBytes();
      // The former and the new value of a large row need a step each.
      if (used > APPLIED_BYTES || (rows > 0 && used + staged.peek().size() > APPLIED_BYTES)) {
        break;
      }
      write(staged.next(), transaction);
      rows++;
    }
    calls.notes.endSilently();
    if (staged.hasNext()) {
      lock.after(rows, staged.peek().key()).store(outer.stored);
    } else {
      outer.cause().effects().announceRestore(lock.key());
      lock.in(lock.count() > 0 ? Phase.REPLYING : Phase.CLEANING).store(outer.stored);
    }
    transaction.finish();
  }

  private void write(Entry staged, Transaction transaction) {
    byte[] stored = Layout.withoutKind(staged.key());
    Declarations.Stored found = requireNonNull(declared.find(stored));
    Form last = found.table().last;
    if (staged.value()[0] == RestoreSteps.INCOMPLETE || last.hasEndedIn(transaction.version)) {
      return;
    }
    byte[] key = last.keyFrom(found.form(), stored);
    byte[] value = FormerEntries.unwrap(staged.value());
    if (value == null) {
      var _ = found.table().delete(transaction, key);
    } else if (last.isTimers()) {
      long earliest = transaction.cause().time().toEpochMilli() + 1;
      long millis = Math.max(earliest, Longs.fromByteArray(value));
      found.table().put(transaction, key, Longs.toByteArray(millis));
    } else {
      found.table().put(transaction, key, last.valueFrom(found.form(), value, transaction.version));
    }
  }

  /** Executes the next waiting reply. Each may change as much as a command. */
  private void reply(RestoreLock lock, Transaction outer) {
    byte[] waiting = requireNonNull(outer.stored.get(Layout.waitingReply(lock.rows())));
    RestoreLock next = lock.after(1, lock.cursor());
    (next.rows() == next.count() ? next.in(Phase.CLEANING) : next).store(outer.stored);
    try {
      calls.executeReply(
          RestoreLock.decode(Waiting.CODEC, waiting).reply(), outer.cause(), outer.stored);
    } catch (RefusedException refusal) {
      throw new IllegalStateException(
          "The machine has refused a reply, which would lose its effect: " + refusal.getMessage(),
          refusal);
    }
  }

  /** Deletes the next saved values, staged rows and replies, and at last the lock. */
  private static void clean(RestoreLock lock, Store stored) {
    int rows = 0;
    long bytes = 0;
    for (byte[] kind : Arrays.asList(Layout.SAVED, Layout.STAGED, Layout.WAITING_REPLIES)) {
      byte[] start = Layout.higher(lock.cursor(), kind);
      Entries rest =
          new Entries(stored, start, Layout.endOfPrefix(kind), false, FIRST_PAGE_ENTRIES);
      for (; rest.hasNext(); rows++) {
        Entry entry = rest.next();
        if (rows == STEP_ENTRIES || bytes > STEP_BYTES) {
          lock.after(rows, entry.key()).store(stored);
          return;
        }
        bytes += entry.size();
        var _ = stored.replace(entry.key(), null);
      }
    }
    var _ = stored.replace(Layout.RESTORE, null);
  }
}

package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Bytes;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Validity;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.machine.tables.undo.Restore.Phase;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Executes the {@link Restore.Step}s of the tool. Thread: apply loop. */
record RestoreSteps(Declarations declared, Calls calls) {
  private static final RecordCodec<Restore.Committed> COMMITTED =
      RecordCodec.of(Restore.Committed.class);

  /** Begins a staged value whose further slices are missing. */
  static final byte INCOMPLETE = 2;

  /**
   * Adds the steps to the commands of a service. They fail the check of a new command, so only
   * {@code LocalReplica.proposeAsOperator} gets them executed.
   */
  record WithSteps(Codec<Command<?>> ofService) implements Codec<Command<?>> {
    @Override
    public byte[] encode(Command<?> command) {
      return ofService.encode(command);
    }

    @Override
    public Command<?> decode(byte[] bytes) throws IOException {
      return bytes.length > 0 && bytes[0] == Restore.PREFIX
          ? Restore.SERVICE.codecs().decodeCommand(Layout.withoutKind(bytes))
          : ofService.decode(bytes);
    }

    @Override
    public Command<?> decodeRequest(byte[] bytes) throws IOException {
      return ofService.decodeRequest(bytes);
    }

    @Override
    public boolean isThreadSafe() {
      return ofService.isThreadSafe();
    }
  }

  Result execute(Restore.Step step, Execution execution, Transaction transaction) {
    if (execution.validity() != Validity.VALID || execution.sender().isPresent()) {
      throw new RefusedException("Only an operator can restore a key");
    } else if (execution.format() < 9) {
      throw new RefusedException("A restore needs format 9; run skywalker finalize-upgrade");
    }
    transaction.scope = calls.scopes.ofRestore(step.key(), transaction.version);
    Store stored = transaction.stored;
    long now = execution.time().toEpochMilli();
    RestoreLock lock = RestoreLock.of(stored);
    switch (step) {
      case Restore.Begin begin
          when lock == null && lastOf(stored).filter(last -> last.id() == begin.id()).isEmpty() ->
          new RestoreLock(begin.id(), step.key(), Phase.STAGING, 0, 0, 0, now, new byte[0])
              .store(stored);
      case Restore.Stage stage
          when lock != null && stages(lock, stage.id()) && stage.number() == lock.count() + 1 -> {
        if (execution.isDiskFull() && !stage.rows().isEmpty()) {
          throw new RefusedException(RefusedException.DISKS_ARE_FULL);
        }
        stage.rows().forEach(slice -> stage(slice, transaction));
        lock.at(stage.number(), now).after(stage.rows().size(), lock.cursor()).store(stored);
      }
      case Restore.Commit commit
          when lock != null
              && stages(lock, commit.id())
              && commit.revision() == lock.revision() -> {
        var _ =
            stored.replace(
                Layout.LAST_RESTORE, COMMITTED.encode(new Restore.Committed(lock.id(), now)));
        new RestoreJob(declared, calls).apply(lock.at(0, now).in(Phase.APPLYING), transaction);
        calls.notes.begin(lock.key(), now);
        calls.notes.end(Note.Cause.RESTORE, "operator", commit.reason().getBytes(UTF_8), null);
      }
      case Restore.Cancel cancel when lock != null && stages(lock, cancel.id()) ->
          lock.in(Phase.CLEANING).store(stored);
      default -> {} // A look, a repetition, or a step of a restore that has ended.
    }
    return Restore.SERVICE.result(
        step,
        new Restore.State(
            execution.instance(),
            now,
            obstacle(step.key(), transaction),
            Optional.ofNullable(RestoreLock.of(stored))
                .map(it -> new Restore.Running(it.id(), it.phase(), it.revision(), it.rows())),
            lastOf(stored)));
  }

  private static boolean stages(RestoreLock lock, long id) {
    return lock.id() == id && lock.phase() == Phase.STAGING;
  }

  private static Optional<Restore.Committed> lastOf(Store stored) {
    return Optional.ofNullable(stored.get(Layout.LAST_RESTORE))
        .map(value -> RestoreLock.decode(COMMITTED, value));
  }

  /** Takes only rows in the types of the group's version, which all running releases have. */
  private void stage(Restore.Slice slice, Transaction transaction) {
    byte[] key = slice.key();
    Declarations.Stored found = RestoreReads.find(declared, key);
    if (found == null || !found.form().equals(found.table().activeIn(transaction.version))) {
      throw new RefusedException("The types have changed during the restore; repeat the command");
    }
    transaction.scope.requireWrite(key);
    byte[] staged = FormerEntries.wrap(slice.bytes().orElse(null));
    if (slice.offset() > 0) {
      byte[] start = transaction.stored.get(Layout.staged(key));
      if (start == null || start[0] != INCOMPLETE || start.length - 1 != slice.offset()) {
        throw new RefusedException("A part of a large row is missing");
      }
      staged = Bytes.concat(start, Layout.withoutKind(staged));
      staged[0] = 1;
    }
    if ((long) Transaction.ENTRY_BYTES + key.length + staged.length - 1 > Transaction.MAX_BYTES) {
      throw new RefusedException("A row exceeds 15 MiB");
    } else if (slice.isLast()) {
      byte[] value = FormerEntries.unwrap(staged);
      requireDecodable(found.form(), key, value, transaction.version);
      if (value != null) { // The function of an index must not fail after the decision.
        var _ = found.table().indexes.claimsOf(transaction, found.form(), new Entry(key, value));
      }
    } else {
      staged[0] = INCOMPLETE;
    }
    var _ = transaction.stored.replace(Layout.staged(key), staged);
  }

  /** Refuses a row that would stop the group when it is applied or read. */
  static void requireDecodable(Form form, byte[] key, byte @Nullable [] value, int version) {
    try {
      if (!Arrays.equals(form.keys.encodeToStore(form.keys.decode(key), version), key)
          || (value != null && form.isTimers() && value.length != Long.BYTES)) {
        throw new IllegalStateException("it has other fields");
      } else if (value != null && !form.isTimers()) {
        form.requireKnownIn(form.decode(value, version), version);
      }
    } catch (RuntimeException unfit) { // Also from a constructor.
      throw new RefusedException(
          "A row of \"" + form.stage.name() + "\" does not fit its types: " + unfit.getMessage());
    }
  }

  /** The rows of a deleted range enter the history only when they leave the store. */
  private String obstacle(byte[] key, Transaction transaction) {
    RestoreLock lock = RestoreLock.of(transaction.stored);
    if (lock != null && lock.concerns(key) && lock.phase() != Phase.STAGING) {
      return "a restore of the key";
    } else if (declared.conversion().isPending(transaction.stored, transaction.version)) {
      return "a conversion of the rows";
    }
    for (byte[] prefix : RestoreReads.prefixesOf(declared, key)) {
      if (transaction.store.deleted.overlapping(prefix, Layout.endOfPrefix(prefix), false)
          != null) {
        return "the removal of the key's deleted rows";
      }
    }
    return "";
  }
}

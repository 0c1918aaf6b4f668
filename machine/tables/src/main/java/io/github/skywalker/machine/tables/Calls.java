package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.base.CharMatcher;
import com.google.common.base.Suppliers;
import com.google.common.primitives.Bytes;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FiredTimers;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.records.ChangedValueException;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.util.NotInlined;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the functions of a {@link TableMachine}, each in a {@link Transaction} on the store that its
 * caller passes. Thread: apply loop.
 */
final class Calls {
  private static final Logger log = LoggerFactory.getLogger(Calls.class);

  // These numbers affect the state, so all releases must agree on them.
  private static final int TIMERS_PER_CALL = 10_000;
  private static final long RETRY_MILLIS = 60_000;

  /** The state of a machine during a wake-up. */
  interface Steps {
    <T> T read(Function<Store, T> reader);

    /** Runs a step. If it throws, its changes are dropped, and the exception is passed on. */
    void change(Consumer<Store> step) throws Exception;
  }

  final Declarations declared;

  final Scopes scopes;
  final KeyNotes notes;
  final RestoreJob restores;

  private final Supplier<Jobs> jobs;

  int groupVersion;

  /** The timers of the last wake-up. */
  List<FiredTimers> firedTimers = List.of();

  /** Null between the calls. */
  private @Nullable Transaction present;

  /** The size of the changes that the timers of the present wake-up have made or tried. */
  private long wakeUpBytes;

  /**
   * False if the last timer that was due lay in a deleted range, waits for a restore, or belonged
   * to another shard.
   */
  private boolean hasFired;

  Calls(Declarations declared) {
    this.declared = declared;
    this.scopes = new Scopes(declared);
    this.notes = new KeyNotes(declared);
    this.restores = new RestoreJob(declared, this);
    this.jobs =
        Suppliers.memoize(() ->
            new Jobs(
                List.of(
                    declared.conversion(),
                    new Deletion(declared),
                    declared.filling(),
                    declared.inheritance,
                    restores)));
  }

  Service service() {
    return declared.service();
  }

  /** Thread: any. */
  Jobs jobs() {
    return jobs.get();
  }

  /** Hides the entries that a split has left to another shard. */
  Store own(Store store) {
    return declared.inheritance.hideIn(store);
  }

  Transaction present() {
    checkState(
        present != null,
        "The state can be used only in the function of a command, query, timer or reply");
    return present;
  }

  @NotInlined
  Result execute(Command<?> command, Execution execution, Store store) {
    groupVersion = execution.version();
    Transaction transaction = new Transaction(own(store), groupVersion, causeOf(execution));
    if (command instanceof Restore.Step step) {
      return new RestoreSteps(declared, this).execute(step, execution, transaction);
    }
    declared.service().requireVersion(command, groupVersion);
    transaction.scope = scopes.of(command, groupVersion);
    notes.begin(transaction.scope.key(), execution.time().toEpochMilli());
    try {
      restores.admit(transaction);
      Result result = execute(command, execution, transaction);
      notes.end(execution, null);
      return result;
    } catch (RuntimeException failed) {
      notes.end(
          execution,
          failed instanceof RefusedException
              ? String.valueOf(failed.getMessage())
              : failed.toString());
      throw failed;
    }
  }

  private Result execute(Command<?> command, Execution execution, Transaction transaction) {
    present = transaction;
    try {
      Result result = declared.execute(command);
      if (execution.isDiskFull() && transaction.hasGrown()) {
        throw new RefusedException(RefusedException.DISKS_ARE_FULL);
      }
      transaction.finish();
      return result;
    } catch (ChangedValueException ofEventOrMessage) {
      throw new RefusedException(String.valueOf(ofEventOrMessage.getMessage()));
    } finally {
      present = null;
    }
  }

  @NotInlined
  Result answer(Query<?> query, Store store) {
    Transaction transaction = new Transaction(own(restores.forQueries(store)), groupVersion, null);
    transaction.scope = scopes.of(query, groupVersion);
    present = transaction;
    try {
      return declared.answer(query);
    } finally {
      present = null;
    }
  }

  void takeReply(MessageReply reply, Execution execution, Store store) {
    groupVersion = execution.version();
    if (restores.admit(reply, store)) {
      executeReply(reply, causeOf(execution), store);
    }
  }

  void executeReply(MessageReply reply, Transaction.Cause cause, Store store) {
    Transaction transaction = new Transaction(own(store), groupVersion, cause);
    transaction.scope = scopes.ofKey(reply.keys().flatMap(MessageKeys::sender), groupVersion);
    transaction.isReply = true;
    notes.begin(transaction.scope.key(), cause.time().toEpochMilli());
    byte[] command = reply.command().clone(); // The function owns the array.
    notes.message(Note.Step.ANSWERED, reply.target(), command);
    change(transaction, () -> declared.replies().take(reply));
    notes.end(Note.Cause.REPLY, reply.target(), command, null);
  }

  /** Deletes all rows and timers of a key in the present call. */
  void deleteKey(byte[] key) {
    Transaction transaction = present();
    var _ = transaction.cause();
    byte[] field = StoredKeys.field(service().key().orElseThrow().type(), key);
    for (Forms table : declared.tables()) {
      byte[] prefix = Bytes.concat(table.last.keys.prefix, field);
      if (!table.last.hasEndedIn(transaction.version)) {
        table.deleteRange(transaction, prefix, Layout.endOfPrefix(prefix));
      }
    }
  }

  private Transaction.Cause causeOf(Execution execution) {
    return new Transaction.Cause(
        execution.time(), execution.effects(), execution.sender(), execution.format(), notes);
  }

  private void change(Transaction transaction, Runnable function) {
    present = transaction;
    try {
      function.run();
      transaction.finish();
    } finally {
      present = null;
    }
  }

  /** Returns the time of the first timer, or of the next step of a job. */
  Optional<Instant> wakeUpTime(Store store) {
    Optional<Instant> timer =
        nextDue(store).map(due -> Instant.ofEpochMilli(Layout.millisOfDue(due)));
    Optional<Instant> step = jobs().nextStep(own(store), groupVersion);
    return step.isEmpty() || (timer.isPresent() && timer.get().isBefore(step.get())) ? timer : step;
  }

  private static Optional<byte[]> nextDue(Store store) {
    return Optional.ofNullable(store.get(Layout.NEXT_DUE));
  }

  /**
   * Fires the first timers that are due, each in a step of its own. After the last one, it makes a
   * step of each job.
   *
   * @return whether further ones must fire before any other call. In format 8, they wait for the
   *     next instance.
   */
  boolean wakeUp(Instant time, Effects effects, int format, Steps steps) throws Exception {
    Transaction.Cause cause = new Transaction.Cause(time, effects, Optional.empty(), format, notes);
    Map<String, FiredTimers> byName = new TreeMap<>();
    DueTimers ahead = new DueTimers(time.toEpochMilli());
    wakeUpBytes = 0;
    byte[] due = firstDue(time, steps);
    for (int fired = 0;
        due != null && fired < TIMERS_PER_CALL && wakeUpBytes < Transaction.MAX_BYTES;
        fired++) {
      byte[] timer = Layout.timerOfDue(due);
      String name = declared.timersOf(timer).table().last.stage.name();
      boolean isForeign = declared.inheritance.isForeign(timer);
      int savepoint = effects.savepoint();
      try {
        steps.change(store ->
            fire(
                timer,
                new Transaction(isForeign ? store : own(store), groupVersion, cause, ahead)));
        if (hasFired) {
          byName.merge(name, new FiredTimers(name, 1, 0, ""), FiredTimers::plus);
        }
      } catch (RefusedException refusal) {
        effects.rollBack(savepoint);
        notes.end(Note.Cause.TIMER, "", timer, String.valueOf(refusal.getMessage()));
        steps.change(
            store -> postpone(timer, new Transaction(own(store), groupVersion, cause, ahead)));
        String reason = String.valueOf(refusal.getMessage());
        byName.merge(name, new FiredTimers(name, 0, 1, reason), FiredTimers::plus);
      }
      due = firstDue(time, steps);
    }
    firedTimers = List.copyOf(byName.values());
    for (FiredTimers timers : firedTimers) {
      if (timers.refused() > 0) {
        log.warn(
            "{} timers \"{}\" of {} were refused, and fire again in a minute. The first reason: {}",
            timers.refused(),
            timers.name(),
            declared.machineName(),
            CharMatcher.javaIsoControl().replaceFrom(timers.firstRefusal(), ' '));
      }
    }
    if (due == null) {
      jobs().step(cause, groupVersion, steps, this::own);
    }
    return due != null && format >= 9;
  }

  private static byte @Nullable [] firstDue(Instant time, Steps steps) {
    byte[] next = steps.read(Calls::nextDue).orElse(null);
    return next != null && Layout.millisOfDue(next) <= time.toEpochMilli() ? next : null;
  }

  @NotInlined
  private void fire(byte[] timer, Transaction transaction) {
    if (declared.inheritance.isForeign(timer)) {
      hasFired = false;
      var _ = transaction.setTimer(timer, null);
      transaction.finish();
      return;
    }
    Declarations.Stored found = declared.timersOf(timer);
    byte[] key = notes.sourceIn(groupVersion).isPresent() ? notes.keyOf(timer) : null;
    long now = transaction.cause().time().toEpochMilli();
    if (key != null
        && restores.lockOn(key, transaction.stored) != null
        && transaction.store.get(timer) != null) {
      hasFired = false;
      var _ = transaction.setTimer(timer, now + RestoreJob.TIMER_DELAY_MILLIS);
      transaction.finish();
      return;
    }
    notes.begin(key, now);
    hasFired = transaction.setTimer(timer, null);
    try {
      if (!hasFired) {
        notes.endSilently();
        transaction.finish();
        return;
      }
      change(
          transaction,
          () -> requireNonNull(found.timers()).fire(found.form(), timer, groupVersion));
      notes.end(Note.Cause.TIMER, "", timer, null);
    } catch (ChangedValueException ofEventOrMessage) {
      throw new RefusedException(String.valueOf(ofEventOrMessage.getMessage()));
    } finally {
      wakeUpBytes += transaction.changedBytes();
    }
  }

  private static void postpone(byte[] timer, Transaction transaction) {
    var _ = transaction.setTimer(timer, transaction.cause().time().toEpochMilli() + RETRY_MILLIS);
    transaction.finish();
  }
}

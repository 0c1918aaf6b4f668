package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.CapturedQuery;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.CommandCheck;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FailedExecution;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.RefusingMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StateOwner;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.api.typed.TypedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A state machine whose whole state is in a {@link RocksDatabase}. A subclass has only commands and
 * queries, and keeps no state in fields. This class stores the executed instance, writes and loads
 * checkpoints, computes digests, and closes the database.
 *
 * <p>A subclass may override {@link #machineId}, {@link #version}, {@link #feedOptions} and {@link
 * #usesTime}. For work that is due at a time, it overrides {@link #wakeUpTime(KeyValueReader)} and
 * {@link #wakeUp(Instant, KeyValueStore, Effects)}. Thread: apply loop.
 *
 * @param <C> the type of the commands
 * @param <Q> the type of the queries
 * @param <R> the type of the results of both
 */
public abstract class RocksMachine<C, Q, R>
    implements QueryMachine, CloseableMachine, RefusingMachine {

  /**
   * A key and its value. The arrays must not be changed. {@code equals} compares their identities.
   *
   * <p>It is nested, so that a program can import all of this package and all of that of tables,
   * which has a {@code Row} too.
   *
   * @param key the key
   * @param value the value
   */
  public record Row(byte[] key, byte[] value) {}

  private static final Logger log = LoggerFactory.getLogger(RocksMachine.class);

  /** Above this size, the changes of earlier commands are written in the middle of an instance. */
  private static final long MAX_PENDING_BYTES = 16 << 20;

  private final TypedMachine<C, Q, R> typed;
  private final Optional<MachineReplacement> replacement;
  private final DeferredCommits commits;

  private final Codecs<C, Q, R> codecs;
  private final boolean wakesUp;
  private final boolean hasSnapshotQueries;
  private final boolean checksRows;

  /** Changed and used only with the lock of {@link #commits}, except to end its waits. */
  private volatile RocksDatabase database;

  private volatile boolean isClosing;

  /** Whether the last command has thrown in {@link #apply}, so that its changes are dropped. */
  private boolean hasDroppedChanges;

  /** A command of the instance that such an exception has interrupted; null if there is none. */
  private @Nullable Execution interrupted;

  /** The last result of {@link #digestIfClosed}, and its instance. */
  private byte @Nullable [] closedDigest;

  private long closedDigestAt;

  /**
   * Creates a machine with the state that a database has.
   *
   * @param database belongs to the machine from now on
   */
  protected RocksMachine(RocksDatabase database, Codecs<C, Q, R> codecs) {
    this(database, codecs, Optional.empty());
  }

  /**
   * Creates a machine that replaces another kind of machine in existing groups. Its {@link
   * #version} must exceed {@link EarlierCheckpoints#lastVersion}, or it keeps writing the earlier
   * checkpoints.
   *
   * @param database belongs to the machine from now on
   */
  protected RocksMachine(
      RocksDatabase database, Codecs<C, Q, R> codecs, EarlierCheckpoints earlier) {
    this(database, codecs, Optional.of(new MachineReplacement(requireNonNull(earlier, "earlier"))));
  }

  private RocksMachine(
      RocksDatabase database, Codecs<C, Q, R> codecs, Optional<MachineReplacement> replacement) {
    this.replacement = replacement;
    this.wakesUp = overrides("wakeUpTime", KeyValueReader.class);
    checkState(
        wakesUp == overrides("wakeUp", Instant.class, KeyValueStore.class, Effects.class),
        "%s must override both wakeUpTime and wakeUp, or neither",
        getClass().getName());
    this.database = requireNonNull(database, "database");
    this.commits = new DeferredCommits(database);
    this.typed = new Transactions(codecs);
    this.codecs = codecs;
    // A subclass with another type of queries has this method as a bridge.
    this.hasSnapshotQueries = overrides("answersFromSnapshot", Object.class);
    this.checksRows = overrides("areIntact", Iterator.class);
  }

  private boolean overrides(String name, Class<?>... parameters) {
    return Stream.<Class<?>>iterate(
            getClass(), type -> type != RocksMachine.class, Class::getSuperclass)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .anyMatch(method ->
            method.getName().equals(name) && Arrays.equals(method.getParameterTypes(), parameters));
  }

  /**
   * Executes a command. It must be deterministic, as described for {@link StateMachine}.
   *
   * @param execution the instance, time and version of the command
   * @throws RefusedException to refuse the command, and to drop its changes
   * @throws Exception any other exception is a fault, as in {@link StateMachine#execute}
   */
  protected abstract R apply(C command, KeyValueStore state, Execution execution) throws Exception;

  /**
   * Answers a query. It delays the next command, so it must be fast, unless {@link
   * #answersFromSnapshot} has chosen it.
   *
   * @throws RefusedException to refuse the query
   * @throws Exception any other exception fails the query, as in {@link QueryMachine#query}
   */
  protected abstract R answer(Q query, KeyValueReader state) throws Exception;

  /**
   * Returns whether a query takes long, such as one for a large range. {@link #answer} then gets a
   * snapshot of the state, and runs on another thread, at the same time as later commands and other
   * queries. So the machine and its codecs must be safe for that. An exception of this method fails
   * the query. Default: false.
   *
   * <p>Each such query first writes the waiting changes to RocksDB, so do not choose reads of
   * single keys. A replica answers these queries one at a time. One that has waited for half of its
   * timeout is also sent to another replica, and one that outlasts the {@code proposeTimeout} of
   * its group is a warning in the health.
   */
  protected boolean answersFromSnapshot(Q query) {
    return false;
  }

  /**
   * Takes the result of a message that this machine has sent. Its changes are stored also on a full
   * disk. Default: does nothing.
   *
   * @throws Exception halts the group, as in {@link StateMachine#execute}. So does a {@link
   *     RefusedException}, because the reply would be lost.
   */
  protected void replied(MessageReply reply, KeyValueStore state, Execution execution)
      throws Exception {}

  /**
   * Returns a digest that the machine keeps in its state and updates with each change. Default:
   * empty; all rows are then read and hashed for each digest.
   */
  protected Optional<byte[]> storedDigest(KeyValueReader state) {
    return Optional.empty();
  }

  /**
   * Returns whether the rows of a snapshot have the {@link #storedDigest} that is among them. The
   * engine calls it slowly in the background, some time after a change. Return false only on proof:
   * the database then counts as damaged, and its next use starts a repair. Thread: one of the
   * engine, at the same time as other calls. Default: no rows are read.
   *
   * @param rows all rows in the order of their keys. Let its exceptions pass.
   */
  protected boolean areIntact(Iterator<Row> rows) {
    return true;
  }

  /**
   * Decodes a row of an imported state, before its group is created. Thread: the loop of imports.
   *
   * @return whether the row counts as content. Default: true, without decoding.
   * @throws IOException if the machine cannot use the row. The import is then refused.
   */
  protected boolean verify(Row row) throws IOException {
    return true;
  }

  /** Returns null in the middle of an instance. Thread: any. */
  final @Nullable RocksSnapshot snapshotBetweenInstances() {
    commits.lock.lock();
    try {
      database.requireUsable();
      if (!commits.isBetweenInstances()) {
        return null;
      }
      commits.startCommit();
      return database.snapshot();
    } finally {
      commits.lock.unlock();
    }
  }

  private void onChanged() {
    if (checksRows) {
      database.rowChecks().onChanged(this);
    }
  }

  /**
   * Returns whether {@link #apply} decides itself which commands are refused while {@link
   * Execution#isDiskFull}. Default: false.
   *
   * <p>Otherwise a command that calls {@link KeyValueStore#put} is refused in that time, unless it
   * also deletes keys and makes the state smaller.
   */
  protected boolean handlesFullDisk() {
    return false;
  }

  /**
   * Returns whether this machine never changes the array of a value after it has stored or read it.
   * The state then does not copy these arrays. Default: false.
   */
  protected boolean sharesValues() {
    return false;
  }

  /** Runs each decoded command and query in a transaction of its own. */
  private final class Transactions extends TypedMachine<C, Q, R> {
    Transactions(Codecs<C, Q, R> codecs) {
      super(codecs);
    }

    @Override
    protected R apply(C command, Execution execution) throws Exception {
      Transaction state = new Transaction(database, sharesValues());
      try {
        R result;
        try {
          result = RocksMachine.this.apply(command, state, execution);
        } catch (RuntimeException failure) {
          hasDroppedChanges = !(failure instanceof RefusedException);
          throw failure;
        }
        if (execution.isDiskFull() && !isSharedWithEarlierMachine(execution)) {
          database.freeDeletedSpace();
          if (!handlesFullDisk()) {
            state.requireShrinking();
          }
        }
        state.apply();
        return result;
      } finally {
        state.end();
      }
    }

    @Override
    protected void replied(MessageReply reply, Execution execution) throws Exception {
      Transaction state = new Transaction(database, sharesValues());
      try {
        RocksMachine.this.replied(reply, state, execution);
        state.apply();
      } finally {
        state.end();
      }
    }

    @Override
    protected R answer(Q query) throws Exception {
      Transaction state = new Transaction(database, sharesValues());
      try {
        return RocksMachine.this.answer(query, state);
      } finally {
        state.end();
      }
    }
  }

  /** The earlier machine on other replicas would not refuse such a command for a full disk. */
  private boolean isSharedWithEarlierMachine(Execution execution) {
    return replacement.isPresent()
        && execution.version() <= replacement.get().earlier().lastVersion();
  }

  @Override
  public final Optional<CommandCheck> commandCheck() {
    return typed.commandCheck();
  }

  /** Returns the types of the codecs. Those of a service of records have some. */
  @Override
  public Optional<MachineTypes> machineTypes() {
    return typed.machineTypes();
  }

  /** Executes an instance that has a single command. */
  @Override
  public final byte[] execute(Execution execution) throws Exception {
    return (byte[]) requireNonNull(executeAll(List.of(execution))[0]);
  }

  /** Executes all commands of an instance, whose changes are stored atomically. */
  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public final @Nullable Object[] executeAll(List<Execution> executions) throws Exception {
    List<@Nullable Object> outputs = new ArrayList<>(executions.size());
    executeEach(executions, outputs::add);
    return outputs.toArray();
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the outputs in another module
  public final void executeEach(List<Execution> executions, Consumer<@Nullable Object> outputs)
      throws Exception {
    Execution first = executions.isEmpty() ? interrupted : executions.get(0);
    if (first == null) {
      return;
    }
    database.requireUsable();
    long instance = first.instance();
    checkState(
        interrupted == null || interrupted.instance() == instance,
        "%s is in the middle of an earlier instance than %s",
        database,
        instance);
    checkState(
        instance > executedUpTo(),
        "%s is at instance %s, and cannot execute instance %s",
        database,
        executedUpTo(),
        instance);
    commits.lock.lock();
    try {
      interrupted = null;
      hasDroppedChanges = false;
      for (Execution execution : executions) {
        limitPendingChanges(database);
        outputs.accept(executeOne(execution));
      }
      replacement.ifPresent(steps -> steps.recordVersion(database, first.version()));
      database.requireUsable(); // A command may have caught a failure of the disk.
      commits.onExecuted(instance, first.isDiskFull());
      onChanged();
    } catch (Exception | Error failure) {
      if (hasDroppedChanges && database.isUsable()) {
        interrupted = first;
        commits.onInterrupted();
      } else {
        database.abandon(failure);
      }
      throw failure;
    } finally {
      commits.lock.unlock();
    }
  }

  /** The changes of the commands before one that has thrown belong to no instance yet. */
  private void requireWholeInstance() {
    database.requireUsable();
    if (interrupted != null) {
      throw new UncheckedIOException(
          new IOException(database + " is in the middle of instance " + interrupted.instance()));
    }
  }

  /** Returns true after a {@link RuntimeException} of {@link #apply}. */
  @Override
  public final boolean hasUndoneFailure() {
    return interrupted != null;
  }

  private @Nullable Object executeOne(Execution execution) throws Exception {
    try {
      return typed.execute(execution);
    } catch (Exception | Error failure) {
      failure.addSuppressed(new FailedExecution(execution));
      throw failure;
    }
  }

  static void limitPendingChanges(RocksDatabase database) {
    if (database.pendingBytes() > MAX_PENDING_BYTES) {
      database.writeEarly();
    }
  }

  @Override
  public final byte[] query(byte[] question) throws Exception {
    commits.lock.lock();
    try {
      requireWholeInstance();
      byte[] answer = typed.query(question);
      database.requireUsable(); // The query may have caught a failure of the disk.
      commits.onAnswered();
      return answer;
    } finally {
      commits.lock.unlock();
    }
  }

  @Override
  public final Optional<CapturedQuery> captureQuery(byte[] question) throws IOException {
    Optional<Q> query = hasSnapshotQueries ? codecs.queryOf(question) : Optional.empty();
    if (query.isEmpty() || !answersFromSnapshot(query.get())) {
      return Optional.empty();
    }
    SnapshotQuery.Answering answering = state -> codecs.answer(() -> answer(query.get(), state));
    return afterCommit(() ->
        commits.isBetweenInstances()
            ? Optional.of(new SnapshotQuery(database, answering))
            : Optional.empty());
  }

  @Override
  public final long executedUpTo() {
    return commits.executedUpTo();
  }

  @Override
  public final void claimStoredState(StateOwner owner) throws IOException {
    commits.lock.lock();
    try {
      database.claim(owner);
    } finally {
      commits.lock.unlock();
    }
  }

  @Override
  public final boolean storesOwnState() {
    return true;
  }

  @Override
  public final void beforeDiscard() {
    database.beginStop();
  }

  @Override
  public final void discardStoredState() throws IOException {
    commits.lock.lock();
    try {
      if (executedUpTo() > 0
          || database.isIncomplete()
          || !database.isUsable()
          || database.handle().isStopping()) {
        use(database.clear());
        commits.onCleared(database);
      }
    } finally {
      commits.lock.unlock();
    }
  }

  @Override
  public boolean isRefusal(@Nullable Object output) {
    return typed.isRefusal(output);
  }

  /** Default: whether the subclass overrides {@link #wakeUpTime(KeyValueReader)}. */
  @Override
  public boolean usesTime() {
    return wakesUp;
  }

  /**
   * Returns the time of the next wake-up, like {@link StateMachine#wakeUpTime}. It is called after
   * every instance, so read at most one row, for example the first one of an index by time.
   */
  protected Optional<Instant> wakeUpTime(KeyValueReader state) {
    return Optional.empty();
  }

  @Override
  public final Optional<Instant> wakeUpTime() {
    return wakesUp ? readState(this::wakeUpTime) : Optional.empty();
  }

  /** Reads the state in a call that gets no reader, such as {@link MachineTypes#checkState}. */
  protected final <T> T readState(Function<KeyValueReader, T> reader) {
    commits.lock.lock();
    Transaction state = new Transaction(database, sharesValues());
    try {
      requireWholeInstance();
      T result = reader.apply(state);
      database.requireUsable(); // The subclass may have caught a failure of the disk.
      return result;
    } finally {
      state.end();
      commits.lock.unlock();
    }
  }

  /**
   * Does work that is due, like {@link StateMachine#wakeUp(Instant, Effects)}. The limits of a
   * command apply, so do at most some thousand items. The rest gets further calls, with pauses that
   * grow to a second, or at once if {@link #wakeUpStep} asks for them. The changes are stored also
   * on a full disk.
   *
   * <p>To let keys expire, keep an index by time, and override three methods:
   *
   * {@snippet :
   * protected Optional<Instant> wakeUpTime(KeyValueReader state) {
   *   return state.range(EXPIRIES, EXPIRIES_END, 1).stream().findFirst().map(row -> timeOf(row.key()));
   * }
   *
   * protected void wakeUp(Instant time, KeyValueStore state, Effects effects) {
   *   for (Row due : state.range(EXPIRIES, expiryKey(time.plusMillis(1)), 10_000)) {
   *     state.delete(due.key());
   *     state.delete(due.value()); // The key that expires.
   *   }
   * }
   *
   * public boolean wakeUpStep(Instant time, Effects effects, int format) throws Exception {
   *   wakeUp(time, effects);
   *   return wakeUpTime().filter(next -> !next.isAfter(time)).isPresent();
   * }
   * }
   *
   * @throws RefusedException drops the changes and effects of this call, and is logged
   * @throws Exception any other exception halts the group, as in {@link StateMachine#execute}
   */
  protected void wakeUp(Instant time, KeyValueStore state, Effects effects) throws Exception {}

  @Override
  public final void wakeUp(Instant time) {
    throw new UnsupportedOperationException("Call wakeUp of a RocksMachine with effects");
  }

  @Override
  public void wakeUp(Instant time, Effects effects) throws Exception {
    commits.lock.lock();
    Transaction state = new Transaction(database, sharesValues());
    int savepoint = effects.savepoint();
    try {
      database.requireUsable();
      limitPendingChanges(database);
      commits.onHalfInstance();
      wakeUp(time, state, effects);
      state.apply();
      database.requireUsable(); // The subclass may have caught a failure of the disk.
    } catch (RefusedException refusal) {
      effects.rollBack(savepoint);
      log.error("{}: a wake-up has no effect: {}", database, refusal.getMessage());
    } catch (Exception | Error failure) {
      database.abandon(failure);
      throw failure;
    } finally {
      state.end();
      commits.lock.unlock();
    }
  }

  @Override
  public final void afterWakeUp(long instance) {
    commits.lock.lock();
    try {
      database.requireUsable();
      if (instance > executedUpTo()) {
        commits.onExecuted(instance, false);
        onChanged();
      }
    } finally {
      commits.lock.unlock();
    }
  }

  @Override
  public final Optional<Checkpoint> checkpoint() {
    return Optional.of(
        new Checkpoint() {
          @Override
          public Snapshot capture() throws IOException {
            return afterCommit(RocksMachine.this::captureState);
          }

          @Override
          public boolean needsTrial() {
            return false; // The library links the files, and reads an earlier format back itself.
          }

          @Override
          public void restore(long instance, Path directory) throws IOException {
            commits.lock.lock();
            try {
              load(directory);
              if (checksRows && database.followsDamage()) { // The checkpoint may share it.
                database.rowChecks().requireIntact(RocksMachine.this, database);
              }
              commits.onRestored(database, instance); // Later instances may have had no command.
              database.startFlush();
            } catch (UncheckedIOException failure) {
              throw requireNonNull(failure.getCause());
            } finally {
              commits.lock.unlock();
            }
          }

          @Override
          public OptionalLong verify(Path directory) throws IOException {
            database.verifyFiles(directory);
            try (RocksSnapshot snapshot = afterCommit(database::snapshot)) {
              return OptionalLong.of(verifyRows(snapshot));
            } catch (UncheckedIOException failure) {
              throw requireNonNull(failure.getCause());
            }
          }
        });
  }

  private long verifyRows(RocksSnapshot snapshot) throws IOException {
    long count = 0;
    for (Row row : snapshot.rowsOfMachine()) {
      count += verify(row) ? 1 : 0;
    }
    if (checksRows && !areIntact(snapshot.rowsOfMachine().iterator())) {
      throw new IOException("The rows of the state do not have their stored digest");
    }
    return count;
  }

  private Checkpoint.Snapshot captureState() {
    checkState(
        !database.isIncomplete(),
        "%s is in the middle of an instance. A machine that wraps this one must pass afterWakeUp"
            + " on",
        database);
    return isTakingOver() ? replacement.orElseThrow().capture(database) : database.capture();
  }

  private void load(Path checkpoint) throws IOException {
    if (replacement.isEmpty() || RocksDatabase.isCheckpoint(checkpoint)) {
      use(database.restore(checkpoint));
    } else {
      use(database.clear());
      replacement.get().load(checkpoint, database);
    }
  }

  private void use(RocksDatabase next) {
    database = next;
    closedDigest = null;
    interrupted = null;
    if (isClosing) {
      next.beginStop();
    }
  }

  /** Returns whether other replicas may still run the earlier machine. */
  private boolean isTakingOver() {
    return replacement.isPresent() && replacement.get().isPending(database);
  }

  @Override
  public final Optional<StateDigest> stateDigest() throws IOException {
    commits.lock.lock();
    Transaction state = new Transaction(database, sharesValues());
    try {
      database.requireUsable();
      if (isTakingOver()) {
        return Optional.empty(); // It would differ from a digest of the earlier machine.
      }
      Optional<byte[]> known = storedDigest(state).or(this::digestIfClosed);
      return Optional.of(
          known.isPresent() ? known::get : new RowDigest(afterCommit(database::snapshot)));
    } catch (UncheckedIOException failure) {
      throw requireNonNull(failure.getCause());
    } finally {
      state.end();
      commits.lock.unlock();
    }
  }

  /**
   * A node with many groups compares each of them after a change, and after the start of a peer.
   */
  private Optional<byte[]> digestIfClosed() {
    if (!commits.isBetweenInstances() || database.handle().present() != null) {
      return Optional.empty();
    }
    if (closedDigest == null || closedDigestAt != executedUpTo()) {
      SortedMap<byte[], byte[]> rows = database.rowsIfClosed();
      closedDigest = rows == null ? null : RowDigest.of(rows);
      closedDigestAt = executedUpTo();
    }
    return Optional.ofNullable(closedDigest).map(byte[]::clone);
  }

  /** Runs a call that needs all executed instances in the last commit. */
  private <T> T afterCommit(Supplier<T> call) throws IOException {
    commits.lock.lock();
    try {
      commits.startCommit();
      return call.get();
    } catch (UncheckedIOException failure) {
      throw requireNonNull(failure.getCause());
    } finally {
      commits.lock.unlock();
    }
  }

  /** Ends digests, and waits for disk space. */
  @Override
  public final void beforeClose() {
    isClosing = true;
    database.beginStop();
  }

  @Override
  public final void close() {
    beforeClose(); // A commit must not wait for disk space.
    commits.lock.lock();
    try {
      database.rowChecks().forget(this);
      commits.finish();
      database.close();
    } finally {
      commits.lock.unlock();
    }
  }
}

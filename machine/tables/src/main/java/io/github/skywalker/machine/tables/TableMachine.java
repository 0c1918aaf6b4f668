package io.github.skywalker.machine.tables;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FiredTimers;
import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Splitting;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Result;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.TypeOf;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.api.typed.TypedMachine;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A state machine whose whole state is in {@link Table}s and {@link Timers}. A subclass declares
 * them, and one function for each command and query of its {@link Service}:
 *
 * <pre>{@code
 * class Counters extends TableMachine {
 *   record Add(String name, int amount) implements Command<Long> {}
 *
 *   static final Service SERVICE = Service.of(Add.class);
 *   final Table<String, Long> totals = table("totals", String.class, Long.class);
 *
 *   Counters() {
 *     super(SERVICE);
 *     onCommand(Add.class, add -> {
 *       long total = totals.get(add.name()).orElse(0L) + add.amount();
 *       totals.put(add.name(), total);
 *       return total;
 *     });
 *   }
 * }
 * }</pre>
 *
 * <p>The functions must be deterministic, as described for {@link StateMachine}. A command or timer
 * that throws {@link RefusedException} changes nothing, and emits and sends nothing. Any other
 * exception fails a query. A command is then undone, and {@linkplain StateMachine#execute skipped
 * if it throws everywhere}. An exception of a timer, message or reply halts the group. While {@link
 * Execution#isDiskFull}, a command that makes the state larger is refused.
 *
 * <p>This class keeps the state in memory, and provides checkpoints and digests. A {@link
 * RocksTableMachine} keeps the state of the same subclass on disk. A subclass may override {@link
 * #machineId} and {@link #feedOptions}. Its other fields must be {@code transient}, or final with a
 * type that is known to hold no state, such as a number, a text, a time or a record of these.
 * Thread: apply loop.
 *
 * <p>Such a field can also have an enum, a {@code UUID}, a {@code Pattern}, a logger of SLF4J, a
 * {@link Service}, a {@code RecordCodec}, {@code Codecs}, a {@link Range}, or an {@code Optional}
 * of these. A record must not be generic. Static fields, the fields of an enum and captured
 * variables are not checked, and must hold no state either.
 */
public abstract class TableMachine extends TypedMachine<Command<?>, Query<?>, Result> {
  private final Declarations declared;
  private final MemoryStore memory;

  final Calls calls;
  final StoredRows storedRows;

  /** Set by a command that has thrown, until the node has asked. */
  private boolean hasUndoneFailure;

  /** Creates an empty machine for the commands and queries of a service. */
  protected TableMachine(Service service) {
    super(service.codecs().withCommands(RestoreSteps.WithSteps::new));
    this.declared = new Declarations(getClass(), service);
    this.calls = new Calls(declared);
    this.storedRows = new StoredRows(declared, calls);
    this.memory = new MemoryStore(storedRows);
  }

  /* Declarations. */

  /**
   * Declares a table. A later release adds or changes one with a {@link TableHistory}.
   *
   * @param name up to 64 letters, digits, dots, hyphens and underscores; unique in the machine
   * @throws IllegalArgumentException if the name or a type is not allowed
   */
  protected final <K, V> Table<K, V> table(String name, Class<K> key, Class<V> value) {
    return table(TableHistory.ofTable(name, key, value));
  }

  /** Declares a table whose values have a generic type, such as a list. */
  protected final <K, V> Table<K, V> table(String name, Class<K> key, TypeOf<V> value) {
    return table(TableHistory.ofTable(name, key, value));
  }

  /** Declares a table that a version has added or changed. */
  protected final <K, V> Table<K, V> table(TableHistory<K, V> history) {
    Table<K, V> table = new Table<>(calls, history);
    declared.addTable(table.forms, null);
    return table;
  }

  /**
   * Declares timers. Their name and their keys are like those of a {@link #table}.
   *
   * @param onDue gets the key of each timer that fires
   */
  protected final <K> Timers<K> timers(String name, Class<K> key, Consumer<K> onDue) {
    return timers(TableHistory.ofTimers(name, key), onDue);
  }

  /** Declares timers that a version has added or changed. */
  protected final <K> Timers<K> timers(TableHistory<K, Void> history, Consumer<K> onDue) {
    Timers<K> timers = new Timers<>(calls, history, requireNonNull(onDue, "onDue"));
    declared.addTable(timers.forms, timers);
    return timers;
  }

  /** Declares the function that executes a command, and returns its result. */
  protected final <C extends Command<R>, R extends @Nullable Object> void onCommand(
      Class<C> type, Function<C, R> function) {
    declared.addCommand(type, requireNonNull(function, "function"));
  }

  /** Declares the function that executes a command without a result. */
  protected final <C extends Command<@Nullable Void>> void onVoidCommand(
      Class<C> type, Consumer<C> function) {
    requireNonNull(function, "function");
    declared.<C, @Nullable Void>addCommand(
        type,
        command -> {
          function.accept(command);
          return null;
        });
  }

  /** Declares the function that answers a query. It delays the next command, so it must be fast. */
  protected final <Q extends Query<R>, R extends @Nullable Object> void onQuery(
      Class<Q> type, Function<Q, R> function) {
    declared.addQuery(type, requireNonNull(function, "function"));
  }

  /**
   * Declares messages to other keys of this service. A machine that was released without {@link
   * #feedOptions} must override them, with the version that adds its first messages.
   *
   * @param type a command with a {@linkplain Service#withKey key}
   * @param onReply gets each command with its end. Later releases must keep it while replies can
   *     arrive.
   */
  protected final <C extends Command<R>, R extends @Nullable Object> Messages<C> messages(
      Class<C> type, BiConsumer<C, Receipt<R>> onReply) {
    return declared.addMessages(
        Messages.of(calls, null, declared.requests(), type, requireNonNull(onReply, "onReply")));
  }

  /**
   * Like the other {@code messages}, for the keys of other shards. Their machine takes messages if
   * it declares some itself, or overrides {@link #feedOptions}.
   *
   * @param shards the name of the shards, or of a single group with all keys
   */
  protected final <C extends Command<R>, R extends @Nullable Object> Messages<C> messages(
      String shards, Service service, Class<C> type, BiConsumer<C, Receipt<R>> onReply) {
    return declared.addMessages(
        Messages.of(
            calls, Shard.checkName(shards), service, type, requireNonNull(onReply, "onReply")));
  }

  /** Returns the default options if the machine declares {@link Messages}, and otherwise none. */
  @Override
  public Optional<FeedOptions> feedOptions() {
    return declared.replies().hasMessages() ? Optional.of(FeedOptions.DEFAULT) : Optional.empty();
  }

  /**
   * Declares the function that takes the results of the messages of {@link Effects#send}. It cannot
   * refuse a result: a {@link RefusedException} halts the group, like any other exception.
   */
  protected final void onReply(Consumer<MessageReply> function) {
    declared.setOnReply(requireNonNull(function, "function"));
  }

  /**
   * Returns the service with the types of all tables and timers, for its description. Thread: any.
   *
   * @throws IllegalStateException if a command or query has no function, or a field is refused
   */
  public final Service service() {
    return declared.service();
  }

  /* The present call. */

  /** Returns the {@linkplain Execution#time time of the group}. A query has none. */
  protected final Instant now() {
    return calls.present().cause().time();
  }

  /** Returns the {@linkplain Execution#version version of the group}, in any function. */
  protected final int groupVersion() {
    return calls.groupVersion;
  }

  /**
   * Returns the receiver of events and messages. A query has none. It throws {@link
   * RefusedException} for an event above {@link Effects#MAX_EVENT_BYTES}.
   */
  protected final Effects effects() {
    return new RefusingEffects(calls.present().cause().effects(), calls.notes);
  }

  /** Returns the {@linkplain Execution#sender group that has sent} the present command. */
  protected final Optional<String> sender() {
    return calls.present().cause().sender();
  }

  /**
   * Deletes all rows and timers of the {@linkplain Service#withKey key} of the present call,
   * however many they are, as {@link Range#delete} does.
   *
   * @throws IllegalStateException in a query, and in a call without a key
   */
  protected final void deleteKey() {
    byte[] key = calls.present().scope.key();
    if (key == null) {
      throw new IllegalStateException(
          "deleteKey needs a call with a key. Declare the key with Service.withKey, and give the"
              + " command that field");
    }
    calls.deleteKey(key);
  }

  /* The machine in memory. */

  /** Returns the {@linkplain Service#version version of the service}, including its rows. */
  @Override
  public final int version() {
    return service().version();
  }

  @Override
  public final Optional<MachineTypes> machineTypes() {
    return Optional.of(
        new TableTypes(storedRows) {
          @Override
          <T> T read(Function<Store, T> reader) {
            return reader.apply(memory);
          }
        });
  }

  @Override
  public final Optional<HistorySource> historySource() {
    return calls.notes.sourceIn(calls.groupVersion);
  }

  @Override
  public final Optional<Splitting> splitting() {
    return Optional.of(declared.inheritance.splitting(calls.jobs(), memory::heapBytes));
  }

  @Override
  public final void onGroupVersion(int version) {
    calls.groupVersion = version;
  }

  @Override
  public final void onGroupName(String name) {
    calls.scopes.setGroup(name);
  }

  @Override
  protected final Result apply(Command<?> command, Execution execution) {
    try {
      return memory.atomically(store -> calls.execute(command, execution, store));
    } catch (RuntimeException failure) {
      hasUndoneFailure = !(failure instanceof RefusedException);
      throw failure;
    }
  }

  @Override
  public final boolean hasUndoneFailure() {
    boolean result = hasUndoneFailure;
    hasUndoneFailure = false;
    return result;
  }

  @Override
  protected final Result answer(Query<?> query) {
    return calls.answer(query, memory);
  }

  @Override
  protected final void replied(MessageReply reply, Execution execution) {
    memory.change(store -> calls.takeReply(reply, execution, store));
  }

  /** Returns true, so that a later release can add timers. */
  @Override
  public final boolean usesTime() {
    return true;
  }

  @Override
  public final Optional<Instant> wakeUpTime() {
    return calls.wakeUpTime(memory);
  }

  @Override
  public final void wakeUp(Instant time) throws Exception {
    wakeUp(time, Effects.NONE);
  }

  /** Behaves as in format 8, because the caller may be executing an old log. */
  @Override
  public final void wakeUp(Instant time, Effects effects) throws Exception {
    var _ = wakeUpStep(time, effects, 8);
  }

  @Override
  public final boolean wakeUpStep(Instant time, Effects effects, int format) throws Exception {
    return calls.wakeUp(time, effects, format, memory);
  }

  @Override
  public final List<FiredTimers> firedTimers() {
    return calls.firedTimers;
  }

  @Override
  public final Optional<Checkpoint> checkpoint() {
    return Optional.of(memory);
  }

  @Override
  public final Optional<StateDigest> stateDigest() {
    byte[] digest = memory.digest();
    return Optional.of(() -> digest);
  }
}

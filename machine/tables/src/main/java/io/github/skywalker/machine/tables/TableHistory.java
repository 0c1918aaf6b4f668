package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.TypeOf;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of a table or of timers that have changed between the versions of a machine. It
 * begins with the first name and types, and lists the changes in the order of their versions:
 *
 * <pre>{@code
 * final Table<String, Account> accounts =
 *     table(
 *         TableHistory.ofTable("balances", String.class, Long.class)
 *             .rows(1, Account.class, Account::new, Account::balance)
 *             .renamed(2, "accounts"));
 * }</pre>
 *
 * <p>The functions of the machine see only the last types. Until the group has the version of a
 * change, the rows are stored in the former types, because other replicas may run the former
 * release. So each conversion has a function in both directions. Afterwards, the library converts
 * the stored rows through the log, in small steps between the commands.
 *
 * <p>The functions must be deterministic, and depend only on their argument. Later releases must
 * keep each change. Immutable: each method returns a copy, and throws {@link
 * IllegalArgumentException} for a name or a type that is not allowed, or a version that is lower
 * than an earlier one.
 *
 * <p>A step converts at most 256 rows or 1 MiB, and a group makes at most 100 steps in a second. A
 * conversion continues after a restart, a move or a restore.
 *
 * @param <K> the last type of the keys
 * @param <V> the last type of the values; {@code Void} for timers
 */
public final class TableHistory<K, V> {
  /** Converts to the types of a stage from those of the stage before it, and back. */
  record Functions(UnaryOperator<Object> forward, UnaryOperator<Object> back) {
    @SuppressWarnings("unchecked") // The methods of the history have checked the types.
    static <A, B> Functions of(Function<A, B> forward, Function<B, A> back) {
      requireNonNull(forward, "forward");
      requireNonNull(back, "back");
      return new Functions(former -> forward.apply((A) former), next -> back.apply((B) next));
    }
  }

  /**
   * The name and the types from one version on.
   *
   * @param values null for timers
   * @param ofKeys null if the keys have not changed; likewise {@code ofRows}
   * @param keptFields the number of first fields that {@code ofKeys} keeps
   */
  record Stage(
      int since,
      String name,
      Class<?> key,
      @Nullable RecordCodec<?> values,
      @Nullable Functions ofKeys,
      int keptFields,
      @Nullable Functions ofRows) {}

  final List<Stage> stages;

  /** 0 unless the table was removed. */
  final int removedIn;

  private TableHistory(List<Stage> stages, int removedIn) {
    this.stages = stages;
    this.removedIn = removedIn;
  }

  /**
   * Begins with the first name and types of a table.
   *
   * @param name up to 64 letters, digits, dots, hyphens and underscores
   */
  public static <K, V> TableHistory<K, V> ofTable(String name, Class<K> key, Class<V> value) {
    return of(name, key, RecordCodec.of(value));
  }

  /** Like the other {@code ofTable}, for values with a generic type. */
  public static <K, V> TableHistory<K, V> ofTable(String name, Class<K> key, TypeOf<V> value) {
    return of(name, key, RecordCodec.of(value));
  }

  /** Begins with the first name and key of timers. */
  public static <K> TableHistory<K, Void> ofTimers(String name, Class<K> key) {
    return of(name, key, null);
  }

  private static <K, V> TableHistory<K, V> of(
      String name, Class<K> key, @Nullable RecordCodec<?> values) {
    Layout.requireName(name);
    return new TableHistory<>(List.of(new Stage(0, name, key, values, null, 0, null)), 0);
  }

  /**
   * States the version that has added the table. In earlier ones it is empty, and a replica stops
   * at a command that stores a row in it. Call it before all other changes.
   */
  public TableHistory<K, V> addedIn(int version) {
    Stage first = stages.getFirst();
    checkArgument(
        stages.size() == 1 && first.since == 0 && removedIn == 0 && version > 0,
        "addedIn must be the first change of \"%s\", with a version above 0",
        first.name);
    return new TableHistory<>(
        List.of(new Stage(version, first.name, first.key, first.values, null, 0, null)), 0);
  }

  /**
   * Changes the type of the values.
   *
   * @param back must return the value that {@code forward} has got. It may throw for values that
   *     only the new version stores.
   */
  public <W> TableHistory<K, W> rows(
      int version, Class<W> value, Function<V, W> forward, Function<W, V> back) {
    return rows(version, RecordCodec.of(value), Functions.of(forward, back));
  }

  /** Like the other {@code rows}, for values with a generic type. */
  public <W> TableHistory<K, W> rows(
      int version, TypeOf<W> value, Function<V, W> forward, Function<W, V> back) {
    return rows(version, RecordCodec.of(value), Functions.of(forward, back));
  }

  private <W> TableHistory<K, W> rows(int version, RecordCodec<W> values, Functions functions) {
    Stage now = stageOf(version);
    checkArgument(now.values != null, "\"%s\" are timers, and have no rows", now.name);
    checkArgument(
        now.ofRows == null, "The rows of \"%s\" change twice in version %s", now.name, version);
    return with(
        new Stage(version, now.name, now.key, values, now.ofKeys, now.keptFields, functions));
  }

  /**
   * Changes the type of the keys.
   *
   * @param keptFields the number of first fields that have the same values in both keys, such as 1
   *     for a tenant. A record within the key counts with its fields. Until all rows are converted,
   *     a range reads all old rows that share these fields with its result.
   * @param back must return the key that {@code forward} has got. It may throw for keys that only
   *     the new version stores.
   */
  public <J> TableHistory<J, V> keys(
      int version, Class<J> key, int keptFields, Function<K, J> forward, Function<J, K> back) {
    Stage now = stageOf(version);
    checkArgument(
        now.ofKeys == null, "The keys of \"%s\" change twice in version %s", now.name, version);
    int most = Math.min(KeyField.of(now.key).leaves().size(), KeyField.of(key).leaves().size());
    checkArgument(
        keptFields >= 0 && keptFields <= most,
        "The keys of \"%s\" can keep 0 to %s fields; got %s",
        now.name,
        most,
        keptFields);
    return with(
        new Stage(
            version,
            now.name,
            key,
            now.values,
            Functions.of(forward, back),
            keptFields,
            now.ofRows));
  }

  /** Changes the name. No other table can have the first name afterwards. */
  public TableHistory<K, V> renamed(int version, String name) {
    Layout.requireName(name);
    Stage now = stageOf(version);
    return with(
        new Stage(version, name, now.key, now.values, now.ofKeys, now.keptFields, now.ofRows));
  }

  /**
   * Removes the table. From this version on, it is empty, and stores nothing. Timers do not fire.
   * The library deletes the stored rows.
   */
  public TableHistory<K, V> removedIn(int version) {
    Stage last = stages.getLast();
    checkArgument(
        removedIn == 0 && version > last.since,
        "\"%s\" can be removed once, in a version above %s; got %s",
        last.name,
        last.since,
        version);
    return new TableHistory<>(stages, version);
  }

  /** Returns the stage to which a change adds. The changes of one version are one stage. */
  private Stage stageOf(int version) {
    Stage last = stages.getLast();
    checkState(removedIn == 0, "\"%s\" is removed, and cannot change afterwards", last.name);
    int lowest = stages.size() == 1 ? last.since + 1 : last.since;
    checkArgument(
        version >= lowest,
        "A change of \"%s\" needs at least version %s; got %s",
        last.name,
        lowest,
        version);
    return version == last.since
        ? last
        : new Stage(version, last.name, last.key, last.values, null, 0, null);
  }

  private <J, W> TableHistory<J, W> with(Stage changed) {
    List<Stage> all = new ArrayList<>(stages);
    all.removeIf(stage -> stage.since == changed.since);
    all.add(changed);
    return new TableHistory<>(List.copyOf(all), 0);
  }
}

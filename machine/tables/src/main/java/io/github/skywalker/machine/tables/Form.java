package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.records.StoredTable;
import io.github.skywalker.machine.tables.TableHistory.Functions;
import io.github.skywalker.machine.tables.TableHistory.Stage;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rows or timers of one stage of a {@link TableHistory}. Each form has a stored name of its
 * own, so the key of an entry tells its types. Thread: apply loop.
 */
final class Form {
  /** Leaves room to delete the former row in the same step. */
  private static final int MAX_CONVERTED_BYTES = Transaction.MAX_BYTES - (64 << 10);

  final Stage stage;
  final KeyCodec<Object> keys;

  /** The version that replaces or removes this form; 0 if none does. */
  final int until;

  /** Null in the first form. */
  final @Nullable Form former;

  Form(Stage stage, @Nullable Form former, int until) {
    this(stage, keysOf(stage, former == null), former, until);
  }

  Form(Stage stage, KeyCodec<Object> keys, @Nullable Form former, int until) {
    this.stage = stage;
    this.keys = keys;
    this.former = former;
    this.until = until;
  }

  @SuppressWarnings("unchecked") // Only keys of the stage's type are passed.
  private static KeyCodec<Object> keysOf(Stage stage, boolean isFirst) {
    String name = isFirst ? stage.name() : stage.name() + "@" + stage.since();
    return new KeyCodec<>(
        stage.values() == null ? Layout.prefixOfTimers(name) : Layout.prefixOfTable(name),
        (Class<Object>) stage.key());
  }

  boolean isTimers() {
    return Layout.isTimer(keys.prefix);
  }

  /** Returns false for timers and indexes. */
  boolean hasRows() {
    return stage.values() != null;
  }

  String storedName() {
    return Layout.nameOf(keys.prefix);
  }

  StoredTable description() {
    return new StoredTable(
        storedName(),
        stage.key(),
        Optional.ofNullable(stage.values()).map(RecordCodec::type),
        stage.since(),
        until);
  }

  /** Returns whether a version has replaced or removed this form. */
  boolean hasEndedIn(int version) {
    return until != 0 && until <= version;
  }

  /** Returns the last version up to a given one after which stored entries must change; else 0. */
  int lastChangeUpTo(int version) {
    RecordCodec<?> values = stage.values();
    return hasEndedIn(version) ? until : values == null ? 0 : values.lastRemovalUpTo(version);
  }

  /** Returns the codec of the rows in a version of the group. */
  @SuppressWarnings("unchecked") // Only values of the stage's type are passed.
  RecordCodec<Object> values(int version) {
    return (RecordCodec<Object>) requireNonNull(stage.values()).forRows(version);
  }

  Object decode(byte[] value, int version) {
    try {
      return values(version).decode(value);
    } catch (IOException | RuntimeException unfit) { // Also a refusal by a constructor.
      throw new IllegalStateException(
          String.format(
              "A stored row of \"%s\" is no %s: %s. Start the node with a release that can read it",
              stage.name(), values(version).type().getTypeName(), unfit.getMessage()),
          unfit);
    }
  }

  /** Throws if a row uses an addition that the releases of a version lack. */
  void requireKnownIn(Object row, int version) {
    RecordCodec<Object> values = values(version);
    if (values.version() > version && values.versionOf(row) > version) {
      throw new IllegalStateException(
          String.format(
              "A row of \"%s\" needs version %s, and the group has version %s, so other replicas"
                  + " may be unable to read it. Check groupVersion() before you use a new field",
              stage.name(), values.versionOf(row), version));
    }
  }

  /* Conversions. The form of the argument is this one, or an earlier one. */

  /** Converts the key of an entry to this form. */
  @SuppressWarnings("ReferenceEquality") // Each form is one object.
  byte[] keyFrom(Form source, byte[] key) {
    if (source == this) {
      return key;
    }
    Form before = requireNonNull(former);
    byte[] old = before.keyFrom(source, key);
    Functions functions = stage.ofKeys();
    if (functions == null) {
      return keys.withPrefix(old);
    }
    byte[] converted = convertKey(before, old, functions.forward(), this);
    byte[] kept = before.keys.firstFields(old, stage.keptFields());
    checkState(
        kept != null
            && Arrays.equals(
                keys.withPrefix(kept), keys.firstFields(converted, stage.keptFields())),
        "Version %s changes one of the first %s fields of a key of \"%s\". Keep them, or lower"
            + " keptFields in its TableHistory",
        stage.since(),
        stage.keptFields(),
        stage.name());
    return converted;
  }

  /** Converts a key of this form back; null if no key of the earlier form leads to it. */
  byte @Nullable [] keyIn(Form earlier, byte[] key) {
    try {
      byte[] old = keyBack(earlier, key);
      return Arrays.equals(keyFrom(earlier, old), key) ? old : null;
    } catch (IllegalStateException onlyInLaterVersion) { // The contract of the functions allows it.
      return null;
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each form is one object.
  private byte[] keyBack(Form earlier, byte[] key) {
    if (earlier == this) {
      return key;
    }
    Form before = requireNonNull(former);
    Functions functions = stage.ofKeys();
    return before.keyBack(
        earlier,
        functions == null
            ? before.keys.withPrefix(key)
            : convertKey(this, key, functions.back(), before));
  }

  private byte[] convertKey(Form from, byte[] key, UnaryOperator<Object> function, Form to) {
    Object decoded = from.keys.decode(key);
    try {
      return to.keys.encodeToStore(function.apply(decoded), Integer.MAX_VALUE);
    } catch (RuntimeException failed) {
      throw failure("key", failed);
    }
  }

  /** Converts the value of an entry to this form, without the fields that a version has removed. */
  @SuppressWarnings("ReferenceEquality") // Each form is one object.
  byte[] valueFrom(Form source, byte[] value, int version) {
    if (source == this) {
      boolean isCurrent = !hasRows() || values(version).lastRemovalUpTo(version) == 0;
      return isCurrent ? value : convertValue(this, value, row -> row, this, version);
    }
    Form before = requireNonNull(former);
    byte[] old = before.valueFrom(source, value, version);
    Functions functions = stage.ofRows();
    return functions == null ? old : convertValue(before, old, functions.forward(), this, version);
  }

  /** Converts a value of this form back. */
  @SuppressWarnings("ReferenceEquality") // Each form is one object.
  byte[] valueIn(Form earlier, byte[] value, int version) {
    if (earlier == this) {
      return value;
    }
    Form before = requireNonNull(former);
    Functions functions = stage.ofRows();
    return before.valueIn(
        earlier,
        functions == null ? value : convertValue(this, value, functions.back(), before, version),
        version);
  }

  private byte[] convertValue(
      Form from, byte[] value, UnaryOperator<Object> function, Form to, int version) {
    Object decoded = from.decode(value, version);
    try {
      return to.values(version).encode(function.apply(decoded));
    } catch (RuntimeException failed) {
      throw failure("row", failed);
    }
  }

  /** A refusal would drop the step of a conversion, so each failure has one class. */
  private IllegalStateException failure(String part, RuntimeException cause) {
    return new IllegalStateException(
        String.format(
            "A %s of \"%s\" cannot be converted to or from version %s: %s. Correct the functions in"
                + " its TableHistory",
            part, stage.name(), stage.since(), cause),
        cause);
  }

  /**
   * Throws unless an entry can be converted to this form. Its conversion back must also give the
   * entry again, or the releases in a rollout would store different bytes.
   *
   * @param active the form in which the group stores new entries
   * @param version that of the group
   */
  void requireConvertible(Form source, Entry entry, Form active, int version) {
    byte[] key = keyFrom(source, entry.key());
    byte[] value = valueFrom(source, entry.value(), version);
    byte[] finalValue = valueFrom(source, entry.value(), Integer.MAX_VALUE);
    checkState(
        (long) key.length + Math.max(value.length, finalValue.length) <= MAX_CONVERTED_BYTES,
        "A row of \"%s\" is too large for its conversion. Divide it with the former release",
        stage.name());
    checkState(
        Arrays.equals(keyBack(source, key), entry.key())
            && Arrays.equals(
                valueIn(active, value, version), active.valueFrom(source, entry.value(), version)),
        "The functions in the TableHistory of \"%s\" lose a part of a key or a row: converting it"
            + " back does not give the stored one. Keep that part, and drop it with @Removed",
        stage.name());
  }
}

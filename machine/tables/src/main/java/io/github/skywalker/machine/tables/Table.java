package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.util.NotInlined;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rows that are sorted by their keys. A key that is a record sorts by its first field, then by its
 * second one, and so on. Texts sort by their code points, enums by their names, arrays by their
 * unsigned bytes, and a {@code UUID} like its text. Other types have their natural order.
 *
 * <p>A table stores the bytes of its keys and values, so each read returns new objects. Reads see
 * the earlier changes of their call. A method throws {@link RefusedException} if a key has a null
 * or exceeds 16 KiB, if a value cannot be encoded, or if the changes of the call exceed 15 MiB.
 *
 * <p>The fields of a key are integers, {@code float}, {@code double}, {@code boolean}, {@code
 * String}, {@code byte[]}, {@code UUID}, enums, {@code Instant}, {@code Duration}, {@code
 * LocalDate}, {@code LocalTime}, {@code LocalDateTime}, or records of these. To sort downwards by a
 * number, store its negative.
 *
 * <p>Among the changes of a call, a row or an entry of an index counts 128 bytes more than its
 * data. A timer counts three times as much as a row with its key.
 *
 * <p>Thread: apply loop, and only during a call of the machine. A query can only read.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class Table<K, V> {
  final Calls calls;
  final Forms forms;
  final KeyCodec<K> keys;

  @SuppressWarnings("unchecked") // The history ends with these types.
  Table(Calls calls, TableHistory<K, V> history) {
    this.calls = calls;
    this.forms = new Forms(history);
    this.keys = (KeyCodec<K>) forms.last.keys;
  }

  /**
   * Declares an {@link Index}, in a field or in the constructor of the machine.
   *
   * @param name like that of a table; unique in the table
   * @param function returns a value with one of the types of a key, or null to leave the row out.
   *     It must be deterministic, and depend only on its argument.
   * @param type pass nothing; the compiler passes the type of the function's values
   * @throws IllegalArgumentException if the name or that type is not allowed
   */
  @SafeVarargs
  @SuppressWarnings("varargs") // Only the class of the array is used.
  public final <I> Index<I, K, V> index(String name, Function<V, @Nullable I> function, I... type) {
    requireNonNull(function, "function");
    return declareIndex(name, (_, value) -> function.apply(value), type);
  }

  /** Like the other {@code index}, with a function of the key and the value of a row. */
  @SafeVarargs
  @SuppressWarnings("varargs") // Only the class of the array is used.
  public final <I> Index<I, K, V> index(
      String name, BiFunction<K, V, @Nullable I> function, I... type) {
    return declareIndex(name, requireNonNull(function, "function"), type);
  }

  @SuppressWarnings("unchecked") // The array has elements of that type.
  private <I> Index<I, K, V> declareIndex(
      String name, BiFunction<K, V, @Nullable I> function, I[] type) {
    checkArgument(type.length == 0, "The index \"%s\" takes only a name and a function", name);
    Class<I> ofValues = (Class<I>) type.getClass().getComponentType();
    Index<I, K, V> index = new Index<>(this, name, ofValues, function);
    calls.declared.addIndex(index);
    return index;
  }

  /** Returns the value of a key; empty if it has none. */
  public Optional<V> get(K key) {
    byte[] value = forms.get(calls.present(), keys.encode(key));
    return value == null ? Optional.empty() : Optional.of(decode(value));
  }

  /** Returns whether a key has a value. */
  public boolean contains(K key) {
    return forms.get(calls.present(), keys.encode(key)) != null;
  }

  /**
   * Sets the value of a key.
   *
   * @throws RefusedException if a {@linkplain Index#unique unique index} has another row with its
   *     value
   * @throws IllegalStateException if the table, the key or the value needs a higher version than
   *     the group has
   */
  public void put(K key, V value) {
    Transaction transaction = calls.present();
    int version = transaction.version;
    byte[] stored = forms.keyToStore(key, version);
    byte[] bytes = encode(value, version, transaction.cause().format() >= 9);
    if (forms.isLastActiveIn(version)) {
      forms.last.requireKnownIn(value, version);
    }
    forms.put(transaction, stored, bytes);
  }

  /** Deletes the row of a key, and returns whether it has existed. */
  public boolean delete(K key) {
    return forms.delete(calls.present(), keys.encode(key));
  }

  /** Returns all rows. */
  public Range<K, V> all() {
    return prefix();
  }

  /**
   * Returns the rows whose keys begin with some fields, for example {@code prefix(tenant)}. For a
   * field that is a record, pass the record or its first fields.
   *
   * @throws IllegalArgumentException if the values do not have the types of these fields
   */
  public Range<K, V> prefix(Object... firstFields) {
    return startingWith(keys.encodePrefix(firstFields, false));
  }

  /**
   * Like {@link #prefix}, but the last value is the start of a text. So {@code textPrefix(tenant,
   * "2027-")} has the rows of a tenant whose second field begins with {@code 2027-}.
   */
  public Range<K, V> textPrefix(Object... firstFields) {
    return startingWith(keys.encodePrefix(firstFields, true));
  }

  private Range<K, V> startingWith(byte[] prefix) {
    return new Range<>(this, forms, prefix, Layout.endOfPrefix(prefix), false);
  }

  /** Encodes a value for a group with the version of this release. */
  byte[] encodeAny(V value) {
    return encode(value, Integer.MAX_VALUE, false);
  }

  @NotInlined
  private byte[] encode(V value, int version, boolean limitsFields) {
    RecordCodec<Object> values = forms.last.values(version);
    try {
      return limitsFields ? values.encodeToStore(value, version) : values.encode(value);
    } catch (IllegalArgumentException invalid) {
      throw new RefusedException(
          "A row of \"" + forms.last.stage.name() + "\" cannot be stored: " + invalid.getMessage());
    }
  }

  @SuppressWarnings("unchecked") // The history ends with these types.
  @NotInlined
  V decode(byte[] value) {
    return (V) forms.last.decode(value, calls.groupVersion);
  }
}

package io.github.skywalker.machine.tables;

import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.typed.RefusedException;
import java.util.Optional;

/**
 * Rows that are sorted by their keys. A key that is a record sorts by its first field, then by its
 * second one, and so on. Texts sort by their code points, enums by their names, arrays by their
 * unsigned bytes, and a {@code UUID} like its text. Other types have their natural order.
 *
 * <p>A table stores the bytes of its keys and values, so each read returns new objects. Reads see
 * the earlier changes of their call. A method throws {@link RefusedException} if a key has a null
 * or exceeds 16 KiB, if a value cannot be encoded, or if the changes of the call exceed 15 MiB.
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
    return new Range<>(this, prefix, Layout.endOfPrefix(prefix), false);
  }

  /** Encodes a value for a group with the version of this release. */
  byte[] encodeAny(V value) {
    return encode(value, Integer.MAX_VALUE, false);
  }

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
  V decode(byte[] value) {
    return (V) forms.last.decode(value, calls.groupVersion);
  }
}

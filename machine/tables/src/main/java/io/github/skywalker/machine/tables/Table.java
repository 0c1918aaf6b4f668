package io.github.skywalker.machine.tables;

import io.github.skywalker.api.records.RecordCodec;
import io.github.skywalker.api.typed.RefusedException;
import java.io.IOException;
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
  private final Calls calls;
  private final String name;
  private final RecordCodec<V> values;

  final KeyCodec<K> keys;

  /** Counts the changes, so that an iterator can tell whether its page is current. */
  long changes;

  Table(Calls calls, String name, Class<K> key, RecordCodec<V> values) {
    this.calls = calls;
    this.name = name;
    this.keys = new KeyCodec<>(Layout.prefixOfTable(name), key);
    this.values = values;
  }

  /** Returns the value of a key; empty if it has none. */
  public Optional<V> get(K key) {
    byte[] value = transaction().store.get(keys.encode(key));
    return value == null ? Optional.empty() : Optional.of(decode(value));
  }

  /** Returns whether a key has a value. */
  public boolean contains(K key) {
    return transaction().store.get(keys.encode(key)) != null;
  }

  /**
   * Sets the value of a key.
   *
   * @throws IllegalStateException if the key or the value needs a higher version than the group has
   */
  public void put(K key, V value) {
    var _ = transaction().setRow(keys.encodeToStore(key, calls.groupVersion), encode(value));
    changes++;
  }

  /** Deletes the row of a key, and returns whether it has existed. */
  public boolean delete(K key) {
    changes++;
    return transaction().setRow(keys.encode(key), null);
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

  Transaction transaction() {
    Transaction transaction = calls.present();
    keys.checkStored(transaction.store);
    return transaction;
  }

  /** Encodes a value without regard to the version of a group. */
  byte[] encodeAny(V value) {
    return bytesOf(value, false);
  }

  private byte[] bytesOf(V value, boolean limitsFields) {
    try {
      return limitsFields ? values.encodeToStore(value, calls.groupVersion) : values.encode(value);
    } catch (IllegalArgumentException invalid) {
      throw new RefusedException(
          "A row of \"" + name + "\" cannot be stored: " + invalid.getMessage());
    }
  }

  private byte[] encode(V value) {
    byte[] bytes = bytesOf(value, calls.present().cause().format() >= 9);
    int version = calls.groupVersion;
    if (values.version() > version && values.versionOf(value) > version) {
      throw new IllegalStateException(
          String.format(
              "A row of \"%s\" needs version %s, and the group has version %s, so other replicas"
                  + " may be unable to read it. Check groupVersion() before you use a new field",
              name, values.versionOf(value), version));
    }
    return bytes;
  }

  V decode(byte[] value) {
    try {
      return values.decode(value);
    } catch (IOException | RuntimeException unfit) { // Also a refusal by a constructor.
      throw new IllegalStateException(
          String.format(
              "A stored row of \"%s\" is no %s: %s. Start the node with a release that can read it",
              name, values.type().getTypeName(), unfit.getMessage()),
          unfit);
    }
  }
}

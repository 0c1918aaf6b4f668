package io.github.skywalker.machine.tables;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Bytes;
import io.github.skywalker.api.LogFormat;
import io.github.skywalker.api.records.ChangedValueException;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the keys of one table, or of one set of timers, to the keys of a {@link Store}. */
final class KeyCodec<K> {
  final byte[] prefix;
  private final Class<K> type;
  private final KeyField key;
  private final boolean mayChange;

  /** Whether {@link #checkStored} has succeeded. */
  private boolean isChecked;

  KeyCodec(byte[] prefix, Class<K> type) {
    this(prefix, type, KeyField.of(type));
  }

  KeyCodec(byte[] prefix, Class<K> type, KeyField key) {
    this.prefix = prefix;
    this.type = type;
    this.key = key;
    this.mayChange = type.isRecord() && key.mayChange();
  }

  @NotInlined
  byte[] encode(K value) {
    KeyWriter out = new KeyWriter(prefix);
    key.write(value, out);
    return out.toBytes();
  }

  /** Encodes a key that is to be stored. Each release of the group's version must decode it. */
  @NotInlined
  byte[] encodeToStore(K value, int groupVersion) {
    KeyWriter out = new KeyWriter(prefix);
    key.write(value, out);
    if (out.version > groupVersion) {
      throw new IllegalStateException(
          String.format(
              "A key of \"%s\" needs version %s, and the group has version %s, so other replicas"
                  + " may be unable to read it. Check groupVersion() before you use a new constant,"
                  + " or a wider number",
              Layout.nameOf(prefix), out.version, groupVersion));
    }
    byte[] stored = out.toBytes();
    if (mayChange && LogFormat.present() >= 9) {
      requireReturn(value, stored);
    }
    return stored;
  }

  /** Refuses a key that a constructor or an accessor would change. */
  private void requireReturn(K value, byte[] stored) {
    IllegalStateException failure = null;
    try {
      if (key.coding().areSame().test(value, decode(stored))) {
        return;
      }
    } catch (IllegalStateException unreadable) {
      failure = unreadable;
    }
    String what = "A key of \"" + Layout.nameOf(prefix) + '"';
    throw new RefusedException(
        String.valueOf(new ChangedValueException(what, failure).getMessage()));
  }

  /**
   * Returns the start of all keys whose first fields have some values.
   *
   * @param endsInText whether the last value is only the start of a text
   */
  @NotInlined
  byte[] encodePrefix(Object[] values, boolean endsInText) {
    List<KeyField> fields = fieldsOf(values);
    checkArgument(
        values.length <= fields.size(),
        "The prefix has %s fields, and the key %s has only %s",
        values.length,
        key.path(),
        fields.size());
    checkArgument(
        !endsInText || (values.length > 0 && fields.get(values.length - 1).type() == String.class),
        "A text prefix must end at a field of the key %s that is a String",
        key.path());
    KeyWriter out = new KeyWriter(prefix);
    for (int i = 0; i < values.length; i++) {
      KeyField field = fields.get(i);
      if (!field.accepts(values[i])) {
        throw new IllegalArgumentException(
            String.format(
                "The key %s has the type %s, and the prefix has a %s",
                field.path(), field.type().getName(), values[i].getClass().getName()));
      }
      if (endsInText && i == values.length - 1 && values[i] instanceof String start) {
        out.put(KeyField.TEXT);
        out.putText(start);
      } else {
        field.write(values[i], out);
      }
    }
    return out.toBytes();
  }

  /** Returns the fields of the key. A record is divided unless its value is in the prefix. */
  private List<KeyField> fieldsOf(Object[] prefixValues) {
    List<KeyField> fields = new ArrayList<>(type.isRecord() ? key.parts() : List.of(key));
    for (int i = 0; i < Math.min(prefixValues.length, fields.size()); i++) {
      while (!fields.get(i).accepts(prefixValues[i]) && !fields.get(i).parts().isEmpty()) {
        fields.addAll(i, fields.remove(i).parts());
      }
    }
    return fields;
  }

  /** Returns the same fields under the name of this codec. */
  byte[] withPrefix(byte[] other) {
    int fields = Bytes.indexOf(other, (byte) 0) + 1;
    return Bytes.concat(prefix, Arrays.copyOfRange(other, fields, other.length));
  }

  /**
   * Returns the start of a key with so many fields, of which a record has several.
   *
   * @param start a key, or the bound of a range
   * @return null if it does not have these fields whole
   */
  byte @Nullable [] firstFields(byte[] start, int count) {
    KeyReader in = new KeyReader(start, prefix.length);
    try {
      var _ = key.skip(in, count);
    } catch (IllegalArgumentException incomplete) {
      return null;
    }
    return Arrays.copyOf(start, in.position());
  }

  @SuppressWarnings("unchecked") // Class.cast does not accept the box of a primitive type.
  @NotInlined
  K decode(byte[] stored) {
    try {
      KeyReader in = new KeyReader(stored, prefix.length);
      K value = (K) key.read(in);
      checkArgument(!in.hasMore(), "it has more fields");
      return value;
    } catch (RuntimeException unfit) {
      throw new IllegalStateException(
          String.format(
              "A stored key of \"%s\" is no %s: %s. The type of a key must not change; start the"
                  + " node with a release that has the former type",
              Layout.nameOf(prefix), type.getName(), unfit.getMessage()),
          unfit);
    }
  }

  /**
   * Decodes one stored key, at the first use. After a change of the type, a lookup would otherwise
   * miss all entries without an error.
   */
  void checkStored(Store store) {
    if (!isChecked) {
      for (Entry first : store.page(prefix, Layout.endOfPrefix(prefix), false, 1).entries()) {
        var _ = decode(first.key());
      }
      isChecked = true;
    }
  }
}

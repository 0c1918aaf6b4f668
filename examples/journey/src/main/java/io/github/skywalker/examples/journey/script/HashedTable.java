package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A table that places its keys as Lua 5.1 does, in an array and in hashed slots. The order of
 * iteration and the length of a table with gaps follow from these places, and so equal those in
 * Redis.
 *
 * <p>Keys are found through a map, not through chains of slots. So colliding keys cost no more time
 * than others.
 */
final class HashedTable extends Table {

  private static final int SLOT_BYTES = 4;
  private static final int NUMBER_BYTES = 16;

  /** The array holds only keys up to 2 to this power. */
  private static final int ARRAY_BITS = 26;

  private static final @Nullable Field[] NO_SLOTS = {};

  /** A key outside of the array. It stays after its removal, until its slot is needed. */
  private static final class Field {
    final Object key;
    final int hash;
    Object value;
    int slot;

    Field(Object key, int hash, Object value) {
      this.key = key;
      this.hash = hash;
      this.value = value;
    }
  }

  private Object[] array = Values.NONE;

  /** The length is 0 or a power of two. */
  private @Nullable Field[] slots = NO_SLOTS;

  /** Immutable while there are no slots. */
  private Map<Object, Field> fields = Map.of();

  /** No slot from this index on is free. */
  private int freeBelow;

  HashedTable(Run run, int elements, int fieldCount) {
    super(false);
    run.allocate(TABLE_BYTES);
    if (elements > 0 || fieldCount > 0) {
      resize(run, elements, fieldCount);
    }
  }

  /** Finds a value that is followed by nil, with a binary search. */
  @Override
  int length() {
    int present = 0;
    long missing = array.length;
    if (missing == 0 || array[array.length - 1] != NIL) {
      present = array.length;
      for (missing = present + 1L; at((int) missing) != NIL; missing *= 2) {
        present = (int) missing;
        if (2 * missing > Integer.MAX_VALUE - 2) {
          return firstGap(present);
        }
      }
    }
    while (missing - present > 1) {
      int middle = (int) ((present + missing) / 2);
      if (at(middle) == NIL) {
        missing = middle;
      } else {
        present = middle;
      }
    }
    return present;
  }

  /**
   * Ends the search in a table whose keys double up to 2^30. Lua then counts from 1, which no step
   * would pay for here. So the count is limited, and any other valid length follows it.
   */
  private int firstGap(int present) {
    for (int length = 0; length < Long.SIZE; length++) {
      if (at(length + 1) == NIL) {
        return length;
      }
    }
    return present;
  }

  @Override
  Object at(int index) {
    if (index >= 1 && index <= array.length) {
      return array[index - 1];
    }
    return slots.length == 0 ? NIL : field((double) index);
  }

  @Override
  Object field(Object key) {
    Field field = fields.get(key);
    return field == null ? NIL : field.value;
  }

  /** As in Lua, a new key takes a place even if its value is nil. */
  @Override
  void put(Run run, Object key, Object value) {
    int index = indexOf(key);
    if (index >= 1 && index <= array.length) {
      if (!countsAsNumber(run, array[index - 1]) && (!run.isWeighted || value instanceof Double)) {
        run.allocate(NUMBER_BYTES);
      }
      array[index - 1] = value;
      return;
    }
    Object normal = index == 0 ? (Object) 0.0 : key;
    Field field = fields.get(normal);
    if (field != null) {
      field.value = value;
      return;
    }
    run.allocate(FIELD_BYTES);
    if (!place(new Field(normal, hash(run, normal), value))) {
      rehash(run, index);
      put(run, key, value);
    }
  }

  @Override
  void setAll(Run run, int after, Object[] values) {
    if (after + values.length > array.length) {
      resize(run, after + values.length, slots.length);
    }
    run.allocate((long) NUMBER_BYTES * values.length);
    System.arraycopy(values, 0, array, after, values.length);
  }

  @Override
  Object[] next(Run run, Object key) {
    run.touch(key);
    int first = key == NIL ? 0 : indexOf(key);
    if (key != NIL && (first < 1 || first > array.length)) {
      Field field = fields.get(first == 0 ? (Object) 0.0 : key);
      if (field == null) {
        throw run.error("invalid key to 'next'");
      }
      first = array.length + field.slot + 1;
    }
    for (int i = first; i < array.length + slots.length; i++) {
      run.step((i - first) % 4 == 0 ? 1 : 0);
      Field field = i < array.length ? null : slots[i - array.length];
      if (i < array.length && array[i] != NIL) {
        return Values.several(i + 1.0, array[i]);
      } else if (field != null && field.value != NIL) {
        return Values.several(field.key, field.value);
      }
    }
    return Values.several(NIL);
  }

  /** Reports the size and the content of this table. */
  void addTo(Run run, LiveMemory memory) {
    memory.addBytes(TABLE_BYTES + (long) SLOT_BYTES * (array.length + slots.length));
    for (Object element : array) {
      memory.addBytes(countsAsNumber(run, element) ? NUMBER_BYTES : 0);
      memory.add(element);
    }
    for (Field field : slots) {
      memory.addBytes(field == null ? 0 : FIELD_BYTES);
      memory.add(field == null ? NIL : field.key);
      memory.add(field == null ? NIL : field.value);
    }
    memory.add(metatable == null ? NIL : metatable);
  }

  private static boolean countsAsNumber(Run run, Object element) {
    return run.isWeighted ? element instanceof Double : element != NIL;
  }

  /** Tables and functions are hashed by their addresses in Lua, so they have no defined order. */
  private static int hash(Run run, Object key) {
    return switch (key) {
      case String text -> {
        run.step(text.length() / 16);
        int hash = text.length();
        for (int i = text.length() - 1; i >= 0; i--) {
          hash ^= (hash << 5) + (hash >>> 2) + text.charAt(i);
        }
        yield hash;
      }
      case Double number -> {
        long bits = Double.doubleToLongBits(number);
        yield (int) bits + (int) (bits >>> Integer.SIZE);
      }
      case Boolean flag -> flag ? 1 : 0;
      default -> key == Values.Nil.JSON_NULL ? 0 : run.identityOf(key);
    };
  }

  /** Returns the slot that a field has unless another field with the same home is there. */
  private int home(Field field) {
    return field.key instanceof String || field.key instanceof Boolean
        ? field.hash & (slots.length - 1)
        : Integer.remainderUnsigned(field.hash, (slots.length - 1) | 1);
  }

  /** Gives a slot to a new field. Returns false if the slots are used up. */
  private boolean place(Field field) {
    if (slots.length == 0) {
      return false;
    }
    int slot = home(field);
    Field other = slots[slot];
    if (other != null && other.value == NIL) {
      fields.remove(other.key);
    } else if (other != null) {
      while (freeBelow > 0 && slots[freeBelow - 1] != null) {
        freeBelow--;
      }
      if (freeBelow == 0) {
        return false;
      } else if (home(other) == slot) {
        slot = freeBelow - 1;
      } else {
        other.slot = freeBelow - 1;
        slots[other.slot] = other;
      }
    }
    field.slot = slot;
    slots[slot] = field;
    fields.put(field.key, field);
    return true;
  }

  /**
   * Makes room for a new key. The array gets the largest power of two as its length at which more
   * than half of it is used.
   */
  private void rehash(Run run, int newIndex) {
    int[] keysByBits = new int[ARRAY_BITS + 1];
    int total = count(newIndex, keysByBits);
    for (int i = 0; i < array.length; i++) {
      total += array[i] == NIL ? 0 : count(i + 1, keysByBits);
    }
    for (Field field : slots) {
      total += field == null || field.value == NIL ? 0 : count(indexOf(field.key), keysByBits);
    }
    int length = 0;
    int elements = 0;
    for (int bits = 0, fitting = 0; bits <= ARRAY_BITS; bits++) {
      fitting += keysByBits[bits];
      if (keysByBits[bits] > 0 && fitting > (1 << bits) / 2) {
        length = 1 << bits;
        elements = fitting;
      }
    }
    resize(run, length, total - elements);
  }

  /** Counts a key by the lowest power of two that is not below it. Returns 1. */
  private static int count(int index, int[] keysByBits) {
    if (index >= 1 && index <= 1 << ARRAY_BITS) {
      keysByBits[Integer.SIZE - Integer.numberOfLeadingZeros(index - 1)]++;
    }
    return 1;
  }

  private void resize(Run run, int length, int fieldCount) {
    int slotCount = fieldCount <= 1 ? fieldCount : 2 * Integer.highestOneBit(fieldCount - 1);
    run.step((long) array.length / 8 + 2L * slots.length);
    run.allocate(
        (long) SLOT_BYTES * (length + slotCount)
            + (length < array.length ? (long) FIELD_BYTES * fieldCount : 0));
    Object[] oldArray = array;
    @Nullable Field[] oldSlots = slots;
    array = Arrays.copyOf(oldArray, length);
    Arrays.fill(array, Math.min(oldArray.length, length), length, NIL);
    slots = slotCount == 0 ? NO_SLOTS : new Field[slotCount];
    freeBelow = slotCount;
    fields = slotCount == 0 ? Map.of() : new HashMap<>(slotCount);
    for (int i = length; i < oldArray.length; i++) {
      if (oldArray[i] != NIL) {
        place(new Field(i + 1.0, hash(run, i + 1.0), oldArray[i]));
      }
    }
    for (int i = oldSlots.length - 1; i >= 0; i--) {
      Field field = oldSlots[i];
      if (field != null && field.value != NIL) {
        int index = indexOf(field.key);
        if (index >= 1 && index <= length) {
          array[index - 1] = field.value;
        } else {
          place(field);
        }
      }
    }
  }
}

package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.primitives.Ints;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the tree with a {@link TreeMap}. */
final class EntryTreeTest {
  private static final int KEYS = 30_000;

  private record Copy(EntryTree tree, NavigableMap<Integer, Integer> model) {}

  private final Random random = new Random(1);
  private final EntryTree tree = new EntryTree();
  private final NavigableMap<Integer, Integer> model = new TreeMap<>();
  private final List<Copy> copies = new ArrayList<>();

  @Test
  void copiesKeepTheirEntriesWhileTheTreeGrowsAndShrinks() {
    for (int percentOfPuts : new int[] {95, 50, 5, 70}) {
      for (int i = 0; i < 2 * KEYS; i++) {
        replace(random.nextInt(KEYS), random.nextInt(100) < percentOfPuts ? i : null);
      }
    }
    for (int key = 0; key < KEYS; key++) { // As a queue does.
      replace(key, null);
    }
    for (int key = 0; key < KEYS; key++) {
      replace(key, key);
    }
    for (int key = KEYS; key >= 0; key--) {
      replace(key, null);
    }

    copies.add(new Copy(tree, model));
    for (Copy copy : copies) {
      assertPage(copy, 0, KEYS, false, Integer.MAX_VALUE);
    }
  }

  @Test
  void keysThatShareStartsOfAnyLengthKeepTheirOrder() {
    NavigableMap<byte[], byte[]> sorted = new TreeMap<>(Arrays::compareUnsigned);
    for (int i = 0; i < 60_000; i++) {
      byte[] key = new byte[random.nextInt(14)];
      for (int k = 0; k < key.length; k++) {
        key[k] = (byte) (random.nextInt(4) > 0 ? 0 : random.nextInt(-1, 2));
      }
      byte[] value = random.nextInt(40_000) > i ? key : null;
      assertArrayEquals(
          value == null ? sorted.remove(key) : sorted.put(key, value), tree.replace(key, value));
      List<Entry> before = tree.page(new byte[0], key, true, 1);
      assertArrayEquals(sorted.lowerKey(key), before.isEmpty() ? null : before.getFirst().key());
    }
  }

  private void replace(int key, @Nullable Integer value) {
    Integer former = value == null ? model.remove(key) : model.put(key, value);
    assertArrayEquals(bytes(former), tree.replace(Ints.toByteArray(key), bytes(value)));
    if (random.nextInt(50) == 0) {
      int other = random.nextInt(KEYS);
      assertArrayEquals(bytes(model.get(other)), tree.get(Ints.toByteArray(other)));
      assertPage(
          new Copy(tree, model),
          other,
          Math.max(0, other + random.nextInt(-100, 2000)),
          random.nextBoolean(),
          random.nextInt(1, 80));
    }
    if (random.nextInt(20_000) == 0) {
      copies.add(new Copy(tree.copy(), new TreeMap<>(model)));
    }
  }

  private static void assertPage(Copy copy, int from, int to, boolean isDescending, int limit) {
    NavigableMap<Integer, Integer> range = copy.model.subMap(from, true, Math.max(from, to), false);
    assertEquals(
        (isDescending ? range.descendingMap() : range).entrySet().stream().limit(limit).toList(),
        copy.tree.page(Ints.toByteArray(from), Ints.toByteArray(to), isDescending, limit).stream()
            .map(
                each -> Map.entry(Ints.fromByteArray(each.key()), Ints.fromByteArray(each.value())))
            .toList());
  }

  private static byte @Nullable [] bytes(@Nullable Integer value) {
    return value == null ? null : Ints.toByteArray(value);
  }
}

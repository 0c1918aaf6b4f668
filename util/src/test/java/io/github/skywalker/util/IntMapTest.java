package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class IntMapTest {
  @ParameterizedTest
  @ValueSource(ints = {5, 40, 1_000})
  void itBehavesLikeAHashMapWhileItGrowsAndShrinks(int distinct) {
    SplittableRandom random = new SplittableRandom(distinct);
    int[] keys = random.ints(distinct).toArray();
    keys[0] = 0;
    IntMap<Integer> map = new IntMap<>();
    Map<Integer, Integer> model = new HashMap<>();
    for (int step = 0; step < 60_000; step++) {
      int key = keys[random.nextInt(distinct)];
      boolean grows = step / 10_000 % 2 == 0;
      assertEquals(model.get(key), map.get(key));
      if (grows == (random.nextInt(20) > 0)) {
        map.put(key, step);
        model.put(key, step);
      } else {
        assertEquals(model.remove(key), map.remove(key));
      }
      assertEquals(model.size(), map.size());
    }
    assertEquals(Set.copyOf(model.values()), Set.copyOf(map.values()));
  }
}

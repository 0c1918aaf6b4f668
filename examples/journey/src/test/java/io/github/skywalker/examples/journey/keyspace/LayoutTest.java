package io.github.skywalker.examples.journey.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LayoutTest {
  @Test
  void ranksAscendWithTheKeysAndTellMostEntriesApart() {
    Random random = new Random(1);
    List<byte[]> entries = new ArrayList<>();
    List<byte[]> records = new ArrayList<>();
    for (int i = 0; i < 5000; i++) {
      entries.add(Layout.entry(("key:" + i).getBytes(UTF_8)));
      byte[] other = new byte[random.nextInt(12)];
      random.nextBytes(other);
      records.add(other);
    }
    records.addAll(entries);
    records.sort(Arrays::compareUnsigned);

    long[] ranks = records.stream().mapToLong(Layout::rank).toArray();
    assertArrayEquals(Arrays.stream(ranks).sorted().toArray(), ranks);
    assertTrue(entries.stream().mapToLong(Layout::rank).distinct().count() > 4900);
  }
}

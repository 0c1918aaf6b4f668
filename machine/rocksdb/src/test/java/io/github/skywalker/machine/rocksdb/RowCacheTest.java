package io.github.skywalker.machine.rocksdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Ints;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The cache may forget a record, and never returns a former value or that of another owner. */
@SuppressWarnings("ReferenceEquality") // UNKNOWN is told by its identity.
final class RowCacheTest {
  private final RowCache cache = new RowCache(2 << 20);

  @AfterEach
  void close() {
    cache.close();
  }

  @Test
  void randomChangesOfTwoOwnersFillTheCacheManyTimes() {
    Random random = new Random(1);
    RowCache.Owner[] owners = {cache.newOwner(), cache.newOwner()};
    byte[][][] values = new byte[owners.length][6000][];
    int found = 0;
    int forgotten = 0;
    for (int i = 0; i < 200_000; i++) {
      int owner = random.nextInt(owners.length);
      int number = random.nextInt(values[owner].length);
      byte[] key = number < 24 ? new byte[] {(byte) number} : Ints.toByteArray(number);
      byte[] cached = owners[owner].get(key);
      if (cached == RowCache.UNKNOWN) {
        forgotten++;
      } else {
        found++;
        assertArrayEquals(values[owner][number], cached);
      }
      byte[] value = new byte[random.nextInt(random.nextInt(20) == 0 ? 5000 : 200)];
      random.nextBytes(value);
      values[owner][number] = random.nextInt(10) == 0 ? null : value;
      assertEquals(cached == null, owners[owner].put(key, values[owner][number]));
    }
    assertTrue(found > 50_000 && forgotten > 50_000, found + " found, " + forgotten + " forgotten");
  }

  @Test
  void recordsThatFitStayWhileTheyAreOverwritten() {
    RowCache.Owner owner = cache.newOwner();
    for (int i = 0; i < 100_000; i++) {
      owner.put(Ints.toByteArray(i % 2000), new byte[100]);
    }
    for (int i = 0; i < 2000; i++) {
      assertArrayEquals(new byte[100], owner.get(Ints.toByteArray(i)));
    }
  }

  @Test
  void theKeysOfSingleLettersDoNotDisplaceEachOther() {
    RowCache.Owner owner = cache.newOwner();
    for (byte letter = 'a'; letter <= 'z'; letter++) {
      owner.put(Transaction.stored(new byte[] {letter}), null);
    }
    for (byte letter = 'a'; letter <= 'z'; letter++) {
      assertNull(owner.get(Transaction.stored(new byte[] {letter})));
    }
  }

  @Test
  void aClosedCacheStaysEmpty() {
    RowCache.Owner owner = cache.newOwner();
    owner.put(new byte[3], null);
    assertNull(owner.get(new byte[3]));

    cache.close();
    owner.put(new byte[3], null);

    assertSame(RowCache.UNKNOWN, owner.get(new byte[3]));
  }
}

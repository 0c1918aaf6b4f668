package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.server.Conditions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class CacheSizeTest {
  @TempDir Path directory;

  @Test
  void aResizedCacheKeepsItsKeysAsFarAsTheyFit() throws Exception {
    try (Replica replica = new Replica(directory.resolve("0"), 8 << 20)) {
      for (int i = 0; i < 1000; i++) {
        replica.run("zadd scores " + i + " member" + i);
      }
      Database.Query<String> rank = database -> replica.read(false, "zrank", "scores", "member700");
      assertEquals("700", rank.ask(replica.database));
      replica.database.resizeCache(7 << 20);
      assertEquals("700", replica.database.askWithoutWaiting(rank));

      Conditions.await(
          "an emptied cache",
          () -> {
            replica.database.resizeCache(1000);
            return replica.database.askWithoutWaiting(rank) == null;
          });
      assertEquals("700", rank.ask(replica.database));
    }
  }

  @Test
  void aCacheShrinksInStepsAndGrowsAtOnce() {
    CacheSize cache = new CacheSize(800);
    cache.approach(100);
    assertEquals(700, cache.bytes());
    cache.approach(690);
    assertEquals(690, cache.bytes());
    cache.approach(5000);
    assertEquals(5000, cache.bytes());
  }

  @Test
  void writesAreSmallOnlyWhileSlotsMoveAndNeverWaitForThatReason() throws IOException {
    CacheSize cache = new CacheSize(300 << 20);
    long unwritten = 2 * CacheSize.MOVING_COMMIT_BYTES;
    try (SlotGroup group = new SlotGroup(directory)) {
      group.step(SlotSteps.found(1, 3));
      assertFalse(cache.isCommitDue(unwritten, group.state(), false));
      group.step(SlotSteps.request(2));
      assertTrue(cache.isCommitDue(unwritten, group.state(), false));
      assertFalse(cache.isCommitDue(unwritten, group.state(), true));
      assertTrue(cache.isCommitDue(100 << 20, group.state(), true));
    }
  }
}

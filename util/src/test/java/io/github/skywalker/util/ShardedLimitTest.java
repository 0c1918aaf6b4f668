package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
final class ShardedLimitTest {

  private final ShardedLimit limit = new ShardedLimit(1_000);

  private int fill(int shard) {
    int taken = 0;
    while (limit.take(shard, 1)) {
      taken++;
    }
    return taken;
  }

  @Test
  void oneShardGetsAllThatTheOthersLeave() {
    assertTrue(limit.take(1, 300));
    limit.giveBack(1, 100);

    assertFalse(limit.take(2, 801));
    assertEquals(800, fill(2));
    assertEquals(1_000, limit.taken());
  }

  @Test
  void aShardGetsNothingBackWhileTheLimitIsExceeded() {
    assertEquals(1_000, fill(1));
    limit.takeAnyway(160);

    limit.giveBack(1, 100);
    assertEquals(0, fill(1));
    limit.giveBack(1, 100);
    assertEquals(40, fill(1));
  }

  @Test
  void concurrentUsersNeverExceedTheLimitAndLoseNothing() throws Exception {
    AtomicLong held = new AtomicLong();
    List<Callable<Long>> users =
        IntStream.range(0, 4)
            .<Callable<Long>>mapToObj(shard -> () -> mostHeld(shard, held))
            .toList();
    ExecutorService threads = Executors.newFixedThreadPool(users.size());
    try {
      for (Future<Long> most : threads.invokeAll(users)) {
        assertTrue(most.get() <= 1_000);
      }
    } finally {
      threads.shutdown();
    }

    assertEquals(1_000, fill(0));
  }

  private long mostHeld(int shard, AtomicLong held) {
    long most = 0;
    for (int i = 0; i < 100_000; i++) {
      int amount = 1 + i % 900;
      if (limit.take(shard, amount)) {
        most = Math.max(most, held.addAndGet(amount));
        held.addAndGet(-amount);
        limit.giveBack(shard, amount);
      }
    }
    return most;
  }
}

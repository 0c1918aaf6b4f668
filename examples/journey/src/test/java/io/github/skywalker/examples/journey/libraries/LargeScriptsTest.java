package io.github.skywalker.examples.journey.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.store.RedisProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RMapCache;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Runs the scripts of BullMQ and Redisson that visit all jobs or entries, on the default cluster.
 * {@code -Djobs} sets their number, which must be a multiple of 1,000.
 */
@Tag("long")
@Tag("real-time")
@Timeout(3000)
class LargeScriptsTest {
  private static final int JOBS = Integer.getInteger("jobs", 200_000);
  private static final int BATCH = 1000;

  @TempDir Path directory;

  private RunningCluster startCluster() throws Exception {
    return new RunningCluster(directory.resolve("cluster"), "", List.of());
  }

  @Test
  void aQueueOfBullMqHasTheResultsOfRedisThroughRetentionAKillAndADrain() throws Exception {
    try (RedisProcess redis = new RedisProcess(directory, "--zset-max-listpack-entries", "128");
        RunningCluster cluster = startCluster()) {
      int master = cluster.awaitMasters("").get(0);
      int survivor = cluster.ports().get(cluster.ports().get(0) == master ? 1 : 0);

      compare(redis.port, survivor, "fill", "waiting " + JOBS + ",");
      compare(redis.port, survivor, "list", "listed " + JOBS);
      compare(redis.port, survivor, "complete", "completed " + JOBS + ",");
      compare(redis.port, survivor, "retain", "completed 100,");
      compare(redis.port, survivor, "fill", "waiting " + JOBS + ",");
      cluster.kill(master);
      compare(redis.port, survivor, "drain", "waiting 0, completed 100,");
      compare(redis.port, survivor, "retain", "waiting 0, completed 100, failed 0");
    }
  }

  private static void compare(int redis, int journey, String phase, String part) throws Exception {
    String expected = run(redis, phase);
    assertTrue(expected.contains(part), expected);
    assertEquals(expected, run(journey, phase), phase);
    System.out.print(phase + ": " + expected);
  }

  private static String run(int port, String phase) throws Exception {
    Process process =
        Programs.start(Map.of(), "node", "bullmq_large.js", "" + port, "" + JOBS, phase);
    var _ =
        process
            .onExit()
            .orTimeout(20, TimeUnit.MINUTES)
            .exceptionally(late -> process.destroyForcibly());
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }

  @Test
  void redissonReadsAWholeCache() throws Exception {
    try (RunningCluster cluster = startCluster()) {
      Config config = new Config().setNettyThreads(2);
      config
          .useSingleServer()
          .setAddress("redis://" + RunningCluster.HOST + ":" + cluster.awaitMasters("").get(0))
          .setTimeout(300_000)
          .setPingConnectionInterval(0)
          .setRetryAttempts(0);
      RedissonClient client = Redisson.create(config);
      try {
        RMapCache<String, String> cache = client.getMapCache("cache");
        Map<String, String> expected = new HashMap<>();
        while (expected.size() < JOBS) {
          Map<String, String> batch = new HashMap<>();
          for (int i = expected.size(); batch.size() < BATCH; i++) {
            batch.put("user:" + i, "user" + i + "@example.com");
          }
          cache.putAll(batch, 1, TimeUnit.DAYS);
          expected.putAll(batch);
        }
        assertTrue(expected.equals(cache.readAllMap()), "the entries differ");
      } finally {
        client.shutdown();
      }
    }
  }
}

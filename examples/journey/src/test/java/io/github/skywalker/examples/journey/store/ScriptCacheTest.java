package io.github.skywalker.examples.journey.store;

import static io.github.skywalker.examples.journey.keyspace.StoredScripts.MAX_CACHED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.StoredScripts;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.script.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group keeps the scripts of SCRIPT LOAD, and the recently used ones of EVAL. */
final class ScriptCacheTest {
  private static final int SCRIPT_BYTES = 104 + script(0).length();

  @TempDir Path directory;

  private Replica replica;

  @BeforeEach
  void open() throws IOException {
    replica = open("first");
  }

  private Replica open(String name) throws IOException {
    Replica opened = new Replica(directory.resolve(name), Replica.TINY_CACHE);
    opened.execute(Maintenance.found());
    return opened;
  }

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  private static void startCache(Replica replica) {
    replica.execute(Maintenance.note(StoredScripts.NOTE, StoredScripts.FROM_NOW_ON));
  }

  private static String script(int number) {
    return "return " + (100_000 + number);
  }

  private static String sha(int number) {
    return Script.sha(Bytes.of(script(number)));
  }

  private void evaluate(int from, int to) {
    IntStream.range(from, to).forEach(number -> replica.call("eval", script(number), "0"));
  }

  private boolean runs(int number) {
    return !replica.call("evalsha", sha(number), "0").startsWith("NOSCRIPT");
  }

  private Usage usage() {
    return replica.database.usage();
  }

  @Test
  void theLeastRecentlyUsedScriptOfEvalIsDropped() {
    startCache(replica);
    replica.call("script", "load", script(9_000));
    evaluate(0, MAX_CACHED);
    assertTrue(runs(0));
    evaluate(1, 2);
    replica.call("script", "load", script(2));
    evaluate(MAX_CACHED, MAX_CACHED + 2);

    assertFalse(runs(3));
    assertFalse(replica.database.knowsScript(sha(3)));
    assertTrue(runs(0) && runs(1) && runs(4));

    evaluate(1_000, 1_000 + MAX_CACHED);
    assertTrue(runs(9_000) && runs(2));
    assertEquals(MAX_CACHED + 2, usage().scripts().count());
    assertEquals((MAX_CACHED + 2L) * SCRIPT_BYTES, usage().usedBytes());
    replica.run("script flush");
    assertEquals(Usage.Scripts.NONE, usage().scripts());
  }

  @Test
  void theNoteOfRelease7StillCountsTheEarlierScriptsWhenItIsReplayed() {
    evaluate(0, MAX_CACHED + 10);
    assertEquals(0, usage().usedBytes());

    replica.execute(Maintenance.note(StoredScripts.NOTE, ""));
    evaluate(1_000, 1_001 + MAX_CACHED);

    assertTrue(runs(0));
    assertFalse(runs(1_000));
    assertEquals(2 * MAX_CACHED + 10, usage().scripts().count());
  }

  @ParameterizedTest
  @ValueSource(strings = {"allkeys-lru", "noeviction"})
  void theStartOfTheCacheEvictsNoKeyAndRefusesNoWriteBecauseOfEarlierScripts(String policy) {
    replica.run("config set maxmemory 2000 maxmemory-policy " + policy);
    String written = replica.run("set key value");
    String read = replica.run("get key");
    evaluate(0, MAX_CACHED + 10);

    startCache(replica);

    assertFalse(usage().needsEviction());
    assertEquals(written, replica.run("set other value"));
    assertEquals(read, replica.run("get key"));
    assertTrue(runs(0));
    assertEquals(Usage.Scripts.NONE, usage().scripts());
  }

  @Test
  void scriptsCountForMaxmemory() {
    startCache(replica);
    replica.run("set key value");
    replica.run("config set maxmemory 2000 maxmemory-policy allkeys-lru");
    evaluate(0, 20);

    assertTrue(replica.run("set other value").startsWith("OOM"));
    assertEquals(List.of(), usage().databases());
    String info = replica.call("eval", "return redis.call('info', 'memory')", "0");
    assertTrue(info.contains("number_of_cached_scripts:21"), info);
    assertTrue(info.contains("used_memory_dataset:0"), info);
    replica.run("script flush");
    assertEquals("OK", replica.run("set other value"));
  }

  @Test
  void aReplicaThatRestartsDropsTheSameScripts() throws IOException {
    try (Replica restless = open("second")) {
      startCache(replica);
      startCache(restless);
      Random random = new Random(1);
      for (int step = 1; step <= 3_000; step++) {
        int number = random.nextInt(2 * MAX_CACHED);
        String[] words =
            switch (random.nextInt(40)) {
              case 0 -> new String[] {"script", "load", script(number)};
              case 1, 2, 3, 4, 5, 6, 7, 8, 9 -> new String[] {"evalsha", sha(number), "0"};
              default -> new String[] {"eval", script(number), "0"};
            };
        assertEquals(replica.call(words), restless.call(words));
        if (step % 700 == 0) {
          restless.restart();
        }
      }
      assertEquals(usage(), restless.database.usage());
      assertEquals(replica.digest(), restless.digest());
    }
  }
}

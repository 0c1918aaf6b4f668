package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the processor time after which endless loops reach the limit of steps, and its ratio to
 * that of the first loop. Run it with {@code -Dtest=StepMeasurement -Dtest.compiler=}. {@code
 * -Dloops=REGEX} selects further loops than the first.
 */
class StepMeasurement {
  private static final String DATA =
      """
      for i = 1, 10000 do
        redis.call('zadd', 'zset', i, i) redis.call('sadd', 'set', i) redis.call('rpush', 'list', i)
        redis.call('hset', 'hash', i, i) redis.call('xadd', 'stream', '*', 'f', i)
      end
      redis.call('setbit', 'bits', 8e6, 1)
      """;

  private static final String LOOP =
      """
      local call, x, t, s, list = redis.call, 0, {}, ('ab '):rep(300), {}
      for i = 1, 1000 do list[i] = i end
      local function f(a) return a end
      local json, packed = cjson.encode(list), cmsgpack.pack(list)
      for i = 1, 1/0 do %s end
      """;

  @Test
  void endlessLoops(@TempDir Path directory) throws IOException {
    try (Replica replica = new Replica(directory, 32 << 20)) {
      replica.execute(Maintenance.found());
      replica.call("eval", DATA, "0");
      double first = 0;
      for (String body : CommandGenerator.lines("endless-loops.txt")) {
        if (first == 0 || body.matches(System.getProperty("loops", ".*"))) {
          long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
          String reply = replica.call("eval", LOOP.replace("%s", body), "0");
          double seconds =
              (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1e9;
          assertTrue(reply.contains(" steps"), body + ": " + reply);
          first = first == 0 ? seconds : first;
          System.out.printf("%6.2f s %5.1f  %s%n", seconds, seconds / first, body);
        }
      }
    }
  }
}

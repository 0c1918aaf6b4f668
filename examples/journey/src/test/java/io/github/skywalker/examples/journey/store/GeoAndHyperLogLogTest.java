package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.server.RawClient;
import io.github.skywalker.examples.journey.server.Resp;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the geospatial commands, HyperLogLog and OBJECT with those of redis-server 7.0. */
@Tag("extended")
@Tag("real-time")
class GeoAndHyperLogLogTest {
  private static final int COMMANDS = Integer.getInteger("commands", 3000);
  private static final long SEED = Long.getLong("seed", 1);

  @TempDir Path directory;
  private final Random random = new Random(SEED);
  private RedisProcess process;
  private RawClient redis;
  private Replica replica;

  @BeforeEach
  void start() throws IOException {
    process = new RedisProcess(directory);
    redis = RawClient.local(process.port);
    replica = new Replica(directory.resolve("0"), 50 * Replica.TINY_CACHE);
  }

  @AfterEach
  void stop() throws IOException {
    process.close();
    redis.close();
    replica.close();
  }

  private String compare(String... words) throws IOException {
    Resp expected = redis.ask(words);
    assertEquals(
        expected.bytes(),
        replica.raw(words),
        () -> Ascii.truncate(String.join(" ", words), 300, "..."));
    return expected.toString();
  }

  private String run(String line) throws IOException {
    return compare(line.split(" ", 0));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void generatedCommandsGetTheSameReplies(int protocol) throws IOException {
    redis.ask("hello", "" + protocol);
    replica.resp3 = protocol == 3;
    CommandGenerator generator =
        new CommandGenerator(SEED * 10 + protocol, false, "geo-and-hyperloglog-templates.txt");
    for (int i = 0; i < COMMANDS; i++) {
      String[] words = generator.next();
      // The encoding that Redis has chosen for these keys depends on their history.
      if (!(words[0].equalsIgnoreCase("object") && List.of(words).contains("other"))) {
        compare(words);
      }
    }
  }

  @Test
  void hyperLogLogsHaveTheSameBytesAndEstimatesAtAllSizes() throws IOException {
    for (int count = 1; count < 100_000; count += 1 + count / 8) {
      String key = "u" + random.nextInt(4);
      run(
          "pfadd "
              + key
              + repeat(
                  1 + count / 4, () -> " " + "e".repeat(random.nextInt(20)) + random.nextInt()));
      run("get " + key);
      run("pfcount " + key + " " + key); // With one key, Redis would write its cache.
      run("pfcount u0 u1 u2 u3");
      run("pfmerge merged" + random.nextInt(30) + " " + key);
      run("pfmerge all u0 u1");
      run("mget all merged" + random.nextInt(30));
    }
    redis.ask("pfcount", "all");
    compare("set", "imported", redis.ask("get", "all").toString());
    assertTrue(Long.parseLong(run("pfcount imported")) > 10_000);
    run("pfadd imported" + repeat(1000, () -> " " + random.nextInt()));
    run("pfcount imported");
  }

  @Test
  void damagedHyperLogLogsAreRefusedAndStayUnchanged() throws IOException {
    run("pfadd intact" + repeat(30, () -> " " + random.nextInt()));
    String intact = run("get intact");
    for (int i = 0; i < 300; i++) {
      StringBuilder value = new StringBuilder(intact);
      value.setCharAt(random.nextInt(value.length()), (char) random.nextInt(256));
      value.setLength(i % 5 == 0 ? random.nextInt(value.length()) / 2 * 2 : value.length());
      compare("set", "u", value.toString());
      run("pfcount u intact");
      run("pfmerge target u");
      if (replica.raw("pfadd", "u", "a", "b", "c").startsWith("-")) {
        assertEquals(value.toString(), replica.call("get", "u"));
      }
    }
  }

  @Test
  void searchesFindTheSameMembersInTheSameOrder() throws IOException {
    // Clusters of all sizes, also at the date line and near the poles.
    double[][] centers = {{13.4, 52.5}, {179.99, 0}, {-179.9, -70}, {0, 84.9}, {-0.001, 0.001}};
    Supplier<String> position =
        () -> {
          double[] center = centers[random.nextInt(centers.length)];
          double spread = Math.pow(10, random.nextDouble(-2, 2.5));
          double longitude = Math.IEEEremainder(center[0] + spread * random.nextDouble(-1, 1), 360);
          double latitude = center[1] + spread * random.nextDouble(-1, 1);
          return " "
              + longitude
              + " "
              + (Math.abs(latitude) < 85 ? latitude : random.nextDouble(-85, 85));
        };
    for (int i = 0; i < 500; i++) {
      run("geoadd g" + position.get() + " m" + i);
    }
    Supplier<String> size = () -> " " + Math.pow(10, random.nextDouble(-1, 4.5));
    List<String> options =
        List.of(
            "",
            " asc withdist",
            " desc withhash count 5",
            " count 3 any withcoord",
            " count 9 any desc");
    int found = 0;
    for (int i = 0; i < COMMANDS / 4; i++) {
      String member = " m" + random.nextInt(500);
      String search =
          (random.nextBoolean() ? " frommember" + member : " fromlonlat" + position.get())
              + (random.nextBoolean() ? " byradius" : " bybox" + size.get())
              + size.get()
              + " km";
      found +=
          run("geosearch g" + search + options.get(random.nextInt(options.size()))).equals("[]")
              ? 0
              : 1;
      run("geohash g" + member);
      run("geodist g m0" + member + " ft");
      run("geosearchstore near g" + search + " count 1 storedist");
      compareStoredDistance();
    }
    assertTrue(found > COMMANDS / 8, found + " searches have a result");
  }

  /** The sine of the C library can differ from that of StrictMath in the last bit. */
  private void compareStoredDistance() throws IOException {
    for (Resp member : redis.ask("zrange", "near", "0", "-1").elements()) {
      double expected =
          Double.parseDouble(redis.ask("zscore", "near", member.toString()).toString());
      assertEquals(
          expected,
          Double.parseDouble(replica.call("zscore", "near", member.toString())),
          expected * 1e-12);
    }
  }

  @Test
  void encodingsChangeAtTheDefaultLimitsOfRedis() throws IOException {
    redis.ask(
        "config set hash-max-listpack-entries 512 hash-max-listpack-value 64 zset-max-listpack-entries 128 zset-max-listpack-value 64"
            .split(" ", 0));
    for (int i = 1; i <= 513; i++) {
      String text = "x".repeat(i);
      for (String write :
          List.of(
              "set s " + text,
              "sadd e " + i,
              "sadd texts " + text,
              "hset h " + i + " v",
              "hset values f " + text,
              "zadd z 0 " + i,
              "zadd names 0 " + text)) {
        run(write);
        if (i < 130 || i > 510) {
          run("object encoding " + write.split(" ", 0)[1]);
        }
      }
    }
  }

  private static String repeat(int count, Supplier<String> part) {
    return Stream.generate(part).limit(count).collect(Collectors.joining());
  }
}

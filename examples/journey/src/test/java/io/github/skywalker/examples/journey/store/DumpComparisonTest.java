package io.github.skywalker.examples.journey.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.libraries.Contents;
import io.github.skywalker.examples.journey.libraries.Sample;
import io.github.skywalker.examples.journey.rdb.Payloads;
import io.github.skywalker.examples.journey.server.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exchanges the payloads of DUMP with redis-server 7.0, which validates them completely. */
@Tag("extended")
@Tag("real-time")
class DumpComparisonTest {

  @TempDir Path directory;

  private RedisProcess process;
  private RawClient connection;
  private Replica replica;
  private Contents.Caller redis;
  private Contents.Caller journey;

  @BeforeEach
  void start() throws Exception {
    String options = " --sanitize-dump-payload yes --enable-debug-command yes";
    process = new RedisProcess(directory, (Sample.DEFAULT_ENCODINGS + options).split(" ", 0));
    connection = RawClient.local(process.port);
    replica = new Replica(directory.resolve("0"), 50 * Replica.TINY_CACHE);
    replica.time = System.currentTimeMillis();
    redis = words -> DumpRestoreTest.flatten(connection.askWithoutWaiting(words));
    journey = DumpRestoreTest.caller(replica);
  }

  @AfterEach
  void stop() throws IOException {
    process.close();
    connection.close();
    replica.close();
  }

  /** Replaces the keys of one server by those of the other, and compares them. */
  private static void copy(Contents.Caller from, Contents.Caller to) throws IOException {
    to.call("flushall");
    for (String key : from.call("keys", "*")) {
      String expiry = from.call("pexpiretime", key).get(0).replace("-1", "0");
      String payload = from.call("dump", key).get(0);
      assertEquals(List.of("OK"), to.call("restore", key, expiry, payload, "absttl"), key);
    }
    Contents.assertSame(Contents.read(from), Contents.read(to));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "config set rdbcompression yes",
        "config set rdbcompression no list-max-listpack-size 100000 stream-node-max-entries 3",
        "config set list-compress-depth 1 list-max-listpack-size 5",
        "debug quicklist-packed-threshold 100"
      })
  void theEncodingsOfRedisGoToJourneyAndBack(String setting) throws IOException {
    assertEquals("OK", connection.ask(setting.split(" ", 0)).toString());
    Sample.fill(words -> DumpRestoreTest.flatten(connection.ask(words)));
    copy(redis, journey);
    copy(journey, redis);
  }

  @Test
  void redisReadsTheOldEncodingsAsJourneyDoes() throws IOException {
    for (var encoding : Payloads.OLD_ENCODINGS.entrySet()) {
      String payload = Payloads.of(encoding.getKey());
      assertEquals(List.of("OK"), redis.call("restore", "k", "0", payload, "replace"));
      assertEquals(encoding.getValue(), Contents.value(redis, "k"));
    }
  }

  @Test
  void theResultsOfGeneratedCommandsGoInBothDirections() throws IOException {
    CommandGenerator generator = new CommandGenerator(Long.getLong("seed", 1));
    for (int round = 0; round < 30; round++) {
      Contents.Caller writer = round % 2 == 0 ? redis : journey;
      for (int i = 0; i < 150; i++) {
        writer.call(generator.next());
      }
      copy(writer, round % 2 == 0 ? journey : redis);
    }
  }

  @Test
  void theOptionsOfRestoreHaveTheEffectsAndErrorsOfRedis() throws IOException {
    String valid = Payloads.of("00 01'a");
    List<String> payloads =
        List.of(
            valid,
            valid,
            valid,
            valid + "x",
            "",
            Payloads.of("02 01 01'b 00"),
            Payloads.of("02 00"));
    List<String> times =
        List.of("0", "0", "4102444800000", "-1", "x", "9223372036854775807", "900000");
    List<String> options =
        List.of(
            "replace",
            "REPLACE",
            "absttl",
            "idletime 5",
            "idletime -1",
            "idletime",
            "freq 255",
            "freq 256",
            "freq x",
            "other");
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      List<String> words =
          new ArrayList<>(List.of("restore", "k", pick(times, random), pick(payloads, random)));
      for (int count = random.nextInt(4); count > 0; count--) {
        words.addAll(List.of(pick(options, random).split(" ", 0)));
      }
      String[] command = i % 7 == 0 ? new String[] {"del", "k"} : words.toArray(String[]::new);
      // journey adds the reason to the error for a damaged value.
      String reply = journey.call(command).get(0).replaceFirst("(?<=Bad data format):.*", "");
      assertEquals(redis.call(command).get(0), reply, words::toString);
      assertEquals(redis.call("dump", "k"), journey.call("dump", "k"), words::toString);
      assertEquals(magnitude(redis), magnitude(journey), words::toString);
    }
  }

  /**
   * Returns the digits of the time to live of the key k, because the servers have different clocks.
   */
  private static double magnitude(Contents.Caller server) throws IOException {
    long millis = Long.parseLong(server.call("pttl", "k").get(0));
    return millis < 0 ? (double) millis : Math.rint(Math.log10((double) millis));
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}

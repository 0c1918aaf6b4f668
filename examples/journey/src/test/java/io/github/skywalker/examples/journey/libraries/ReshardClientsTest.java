package io.github.skywalker.examples.journey.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.JoinedServers;
import io.github.skywalker.examples.journey.server.RawClient;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.slots.ClusterSlotsParser;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;

/** Real cluster clients count in many slots while 3 servers with 1 group become 6 with 12. */
@Tag("long")
@Tag("real-time")
class ReshardClientsTest {

  private static final int KEYS = Integer.getInteger("keys", 50_000);
  private static final int MEMBERS = Integer.getInteger("members", 200_000);
  private static final int COUNTERS = 64;

  /** After a timeout, a client repeats its command, which is then executed twice. */
  private static final int TIMEOUT_MILLIS = 60_000;

  /** A key in the last slots, which move. */
  private static final String LARGE = "{a}large";

  @TempDir Path directory;

  /** Increments counters in turn. Each reply must be the number of the round. */
  private static Callable<Long> inTurn(String prefix, Function<String, Long> increment) {
    AtomicLong calls = new AtomicLong();
    return () -> {
      long call = calls.getAndIncrement();
      return (increment.apply(prefix + call % COUNTERS) - 1) * COUNTERS + call % COUNTERS + 1;
    };
  }

  /** A pipeline of Jedis follows no redirection, and reports errors only in its replies. */
  private static boolean setsAllKeys(redis.clients.jedis.RedisClusterClient jedis) {
    List<Response<String>> replies;
    try (var pipeline = jedis.pipelined()) {
      replies =
          IntStream.range(0, KEYS)
              .mapToObj(i -> pipeline.set("key" + i, "%0100d".formatted(i)))
              .toList();
    }
    try {
      return replies.stream().map(Response::get).allMatch("OK"::equals);
    } catch (JedisDataException refused) {
      System.out.println("The keys are set again after " + refused);
      jedis.get("key0"); // This call follows the redirection, and so updates the slots.
      return false;
    }
  }

  @Test
  void noRequestFailsOrIsExecutedTwice() throws Exception {
    try (JoinedServers servers = new JoinedServers(directory, 3, 1, true);
        Closer closer = Closer.create()) {
      try (RawClient first = servers.connect(0)) {
        for (int server = 1; server < 3; server++) {
          String address = "127.0.0.1:" + servers.address(server).getPort() + "@";
          Conditions.await("announced ports", () -> first.call("CLUSTER NODES").contains(address));
        }
      }
      int port = servers.address(0).getPort();
      var jedis =
          redis.clients.jedis.RedisClusterClient.builder()
              .nodes(Set.of(new HostAndPort("127.0.0.1", port)))
              .clientConfig(
                  redis.clients.jedis.DefaultJedisClientConfig.builder()
                      .timeoutMillis(TIMEOUT_MILLIS)
                      .build())
              .build();
      closer.register(jedis::close);
      Conditions.await("all keys are acknowledged", () -> setsAllKeys(jedis));
      for (int first = 0; first < MEMBERS; first += 1000) {
        jedis.zadd(
            LARGE,
            IntStream.range(first, first + 1000)
                .boxed()
                .collect(Collectors.toMap(i -> "member" + i, Integer::doubleValue)));
      }
      RedisClusterClient lettuceClient = RedisClusterClient.create("redis://127.0.0.1:" + port);
      closer.register(lettuceClient::shutdown);
      var lettuce = lettuceClient.connect().sync();
      Config config = new Config();
      config
          .useClusterServers()
          .addNodeAddress("redis://127.0.0.1:" + port)
          .setScanInterval(1000)
          .setTimeout(TIMEOUT_MILLIS);
      RedissonClient redisson = Redisson.create(config);
      closer.register(redisson::shutdown);

      for (int added = 0; added < 3; added++) {
        servers.connect(servers.add()).close();
      }
      List<Counting> clients =
          List.of(
              new Counting("Jedis", inTurn("jedis", jedis::incr)),
              new Counting("Lettuce", inTurn("lettuce", lettuce::incr)),
              new Counting(
                  "Redisson",
                  inTurn("redisson", key -> redisson.getAtomicLong(key).incrementAndGet())),
              new Counting("large set", () -> (long) jedis.zincrby(LARGE, 1, "member0")));
      clients.forEach(client -> closer.register(client::close));
      long began = System.nanoTime();
      servers.reshard(12);
      System.out.printf(Locale.ROOT, "resharded in %.1f s%n", (System.nanoTime() - began) / 1e9);
      clients.forEach(Counting::awaitProgress);
      clients.forEach(Counting::close);
      clients.forEach(System.out::println);
      clients.forEach(client -> client.check(true));

      assertEquals(MEMBERS, jedis.zcard(LARGE));
      for (int i = 0; i < KEYS; i += 97) {
        assertEquals("%0100d".formatted(i), jedis.get("key" + i));
      }
      Conditions.await(
          "slots on all six servers",
          () ->
              ClusterSlotsParser.parse(lettuce.clusterSlots()).stream()
                      .flatMap(range ->
                          Stream.concat(
                              Stream.of(range.getUpstream()), range.getReplicaNodes().stream()))
                      .map(node -> node.getNodeId())
                      .distinct()
                      .count()
                  == 6);
    }
  }
}

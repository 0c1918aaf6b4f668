package io.github.skywalker.examples.journey.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.UnifiedJedis;

/**
 * Uses redis-cli, redis-benchmark, Jedis, Lettuce and Redisson, and then kills the master of their
 * keys. Prints the failed requests of each client, and its longest time without a success.
 */
@Tag("extended")
@Tag("real-time")
class RealClientsTest {

  private static final String HOST = RunningCluster.HOST;
  private static final String PASSWORD = "secret";

  /** A hash tag of group 0. */
  private static final String TAG = "{b}";

  /** Longer than an election, also on a busy machine. */
  private static final int TIMEOUT_MILLIS = 10_000;

  @TempDir Path directory;

  private final Closer closer = Closer.create();
  private boolean isCluster;
  private int port;

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  @ParameterizedTest(name = "cluster mode: {0}")
  @ValueSource(booleans = {false, true})
  @Timeout(600)
  void noClientLosesAnAcknowledgedWriteWhenTheMasterIsKilled(boolean clusterMode) throws Exception {
    isCluster = clusterMode;
    RunningCluster cluster =
        new RunningCluster(
            directory,
            "-XX:TieredStopAtLevel=1",
            List.of("--requirepass", PASSWORD, "--groups=3", "--redirect=" + isCluster));
    closer.register(cluster::close);
    List<Integer> masters = cluster.awaitMasters(PASSWORD);
    port = masters.get(1);
    UnifiedJedis jedis = jedis();
    RedisClusterCommands<String, String> lettuce = lettuce();
    RedissonClient redisson = redisson();
    Callable<Boolean> areRenewed = holdLocks(redisson, jedis);
    useTools();
    useJedis(jedis);
    useLettuce(lettuce);
    useRedisson(redisson);
    Conditions.await("the renewal of locks", areRenewed);

    RLock lock = redisson.getLock(TAG + "held");
    assertTrue(lock.tryLock(0, 10, TimeUnit.MINUTES));
    List<Counting> clients =
        List.of(
            new Counting("redis-cli", () -> Long.parseLong(cli("incr " + TAG + "cli"))),
            new Counting("redis-benchmark", this::countShortBenchmark),
            new Counting("subscriber", messages(port, masters.get(2))),
            new Counting("Jedis", () -> jedis.incr(TAG + "jedis")),
            new Counting("Lettuce", () -> lettuce.incr(TAG + "lettuce")),
            new Counting("Redisson", redisson.getAtomicLong(TAG + "redisson")::incrementAndGet));
    clients.forEach(client -> closer.register(client::close));
    clients.forEach(Counting::awaitProgress);
    cluster.kill(masters.get(0));
    clients.forEach(Counting::awaitProgress);
    for (Counting client : clients) {
      client.close();
      System.out.println((isCluster ? "cluster mode: " : "single mode:  ") + client);
      client.check(!isCluster);
    }
    assertTrue(lock.isHeldByCurrentThread());
    lock.unlock();
  }

  /** Takes locks in different groups. Redisson renews several locks with one script if it can. */
  private static Callable<Boolean> holdLocks(RedissonClient redisson, UnifiedJedis jedis) {
    Map<String, Long> expiries = new HashMap<>();
    for (String name : List.of("{a}renewed", "{c}renewed")) {
      assertTrue(redisson.getLock(name).tryLock());
      expiries.put(name, jedis.pexpireTime(name));
    }
    return () ->
        expiries.keySet().stream().allMatch(name -> jedis.pexpireTime(name) > expiries.get(name));
  }

  /** Publishes rising numbers on one server, and receives them on another. */
  private Callable<Long> messages(int from, int to) throws IOException {
    RawClient publisher = connect(from);
    RawClient subscriber = connect(to);
    subscriber.call("SUBSCRIBE numbers");
    AtomicLong last = new AtomicLong();
    return () -> {
      publisher.call("PUBLISH numbers " + last.incrementAndGet());
      String message = subscriber.read();
      return Long.parseLong(message.substring(message.lastIndexOf(' ') + 1));
    };
  }

  private RawClient connect(int to) throws IOException {
    RawClient client = new RawClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), to));
    closer.register(client::close);
    assertEquals("+OK", client.call("AUTH " + PASSWORD));
    return client;
  }

  private String cli(String arguments) throws Exception {
    return Programs.run(
        "redis-cli --no-auth-warning" + (isCluster ? " -c" : "") + target() + arguments);
  }

  private String benchmark(String arguments) throws Exception {
    return Programs.run(benchmarkCommand() + arguments);
  }

  /** Runs a few requests of redis-benchmark, and returns the number of such runs. */
  private long countShortBenchmark() throws Exception {
    if (isCluster) {
      // The program chooses the hash tags itself. It may never end if it connects to a killed
      // master.
      Programs.run(benchmarkCommand() + "-n 9 -c 3 -t incr", Duration.ofSeconds(5));
    } else {
      benchmark("-n 9 -c 3 incr " + TAG + "load");
    }
    return Long.parseLong(cli("incr " + TAG + "runs"));
  }

  private String benchmarkCommand() {
    return "redis-benchmark --csv" + (isCluster ? " --cluster" : "") + target();
  }

  private String target() {
    return " -h " + HOST + " -p " + port + " -a " + PASSWORD + " ";
  }

  private UnifiedJedis jedis() {
    var config =
        DefaultJedisClientConfig.builder()
            .password(PASSWORD)
            .socketTimeoutMillis(TIMEOUT_MILLIS)
            .build();
    HostAndPort address = new HostAndPort(HOST, port);
    UnifiedJedis jedis =
        isCluster
            ? redis.clients.jedis.RedisClusterClient.builder()
                .nodes(Set.of(address))
                .clientConfig(config)
                .maxTotalRetriesDuration(Duration.ofSeconds(10))
                .build()
            : redis.clients.jedis.RedisClient.builder()
                .hostAndPort(address)
                .clientConfig(config)
                .build();
    closer.register(jedis::close);
    return jedis;
  }

  private RedisClusterCommands<String, String> lettuce() {
    RedisURI uri = RedisURI.create("redis://" + PASSWORD + "@" + HOST + ":" + port);
    uri.setTimeout(Duration.ofMillis(TIMEOUT_MILLIS));
    if (!isCluster) {
      RedisClient client = RedisClient.create(uri);
      closer.register(client::close);
      return client.connect().sync();
    }
    RedisClusterClient client = RedisClusterClient.create(uri);
    closer.register(client::close);
    client.setOptions(
        ClusterClientOptions.builder()
            .nodeFilter(node -> !node.is(RedisClusterNode.NodeFlag.FAIL))
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .enablePeriodicRefresh(Duration.ofSeconds(1))
                    .build())
            .build());
    return client.connect().sync();
  }

  private RedissonClient redisson() {
    Config config =
        new Config().setPassword(PASSWORD).setNettyThreads(2).setLockWatchdogTimeout(12_000);
    String address = "redis://" + HOST + ":" + port;
    if (isCluster) {
      config
          .useClusterServers()
          .addNodeAddress(address)
          .setScanInterval(1000)
          .setTimeout(TIMEOUT_MILLIS);
    } else {
      config.useSingleServer().setAddress(address).setTimeout(TIMEOUT_MILLIS);
    }
    RedissonClient client = Redisson.create(config);
    closer.register(client::shutdown);
    return client;
  }

  private void useTools() throws Exception {
    assertTrue(
        Programs.run("redis-cli -h " + HOST + " -p " + port + " journey node")
            .startsWith("NOAUTH"));
    assertEquals("OK", cli("-3 set a 1"));
    assertEquals("1", cli("get a"));
    String check = cli("--cluster check " + HOST + ":" + port);
    assertTrue(check.contains("All 16384 slots covered"), check);
    String results = benchmark("-n 30 -c 3" + (isCluster ? " -t set,get,lpush,zadd,mset" : ""));
    assertTrue(results.contains("\"MSET (10 keys)\"") && !results.contains("WARN"), results);
  }

  private void useJedis(UnifiedJedis jedis) {
    try (var pipeline = jedis.pipelined()) {
      for (int i = 0; i < 100; i++) {
        pipeline.hset("user:" + i, "id", Integer.toString(i));
      }
    }
    assertEquals(Map.of("id", "7"), jedis.hgetAll("user:7"));
    assertEquals(
        "8",
        jedis.evalsha(jedis.scriptLoad("return redis.call('hget', KEYS[1], 'id')"), 1, "user:8"));
    if (!isCluster) {
      try (var transaction = jedis.multi()) {
        transaction.incr("{t}1");
        transaction.decr("{t}2");
        assertEquals(List.of(1L, -1L), transaction.exec());
      }
    }
  }

  private static void useLettuce(RedisClusterCommands<String, String> lettuce) {
    assertEquals(
        100, ScanIterator.scan(lettuce, ScanArgs.Builder.matches("user:*")).stream().count());
    assertEquals(3, lettuce.del("user:1", "user:2", "user:3"));
    assertEquals(1, lettuce.zadd("scores", 1.5, "one"));
    assertEquals(1.5, lettuce.bzpopmin(1, "scores").getValue().getScore());
    assertEquals(
        16_384,
        ClusterPartitionParser.parse(lettuce.clusterShards()).stream()
            .mapToInt(node -> node.getSlots().size())
            .sum());
  }

  private static void useRedisson(RedissonClient redisson) throws Exception {
    assertNull(redisson.getMap("map").put("k", "v"));
    assertEquals("v", redisson.getMap("map").get("k"));

    RLock lock = redisson.getLock("lock");
    assertTrue(lock.tryLock(0, 10, TimeUnit.MINUTES));
    long otherThread = -2;
    assertFalse(lock.tryLockAsync(otherThread).get());
    var next = lock.lockAsync(otherThread);
    lock.unlock();
    next.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    lock.unlockAsync(otherThread).get();

    var job = redisson.getBlockingQueue("jobs").takeAsync();
    redisson.getBlockingQueue("jobs").add("job");
    assertEquals("job", job.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));

    for (var topic : List.of(redisson.getTopic("news"), redisson.getShardedTopic("shard"))) {
      CompletableFuture<String> received = new CompletableFuture<>();
      topic.addListener(String.class, (channel, message) -> received.complete(message));
      topic.publish("hello");
      assertEquals("hello", received.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    }
  }
}

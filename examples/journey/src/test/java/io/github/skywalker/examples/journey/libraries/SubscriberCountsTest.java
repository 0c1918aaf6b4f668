package io.github.skywalker.examples.journey.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Joiner;
import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.server.Conditions;
import io.github.skywalker.examples.journey.server.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RMapCache;
import org.redisson.api.RedissonClient;
import org.redisson.api.WorkerOptions;
import org.redisson.api.map.event.EntryExpiredListener;
import org.redisson.config.Config;

/** Runs libraries that rely on the numbers of subscribers, with clients on different servers. */
@Tag("extended")
@Tag("real-time")
class SubscriberCountsTest {
  private static final int ENTRIES = 50;

  @TempDir Path directory;
  private final Closer closer = Closer.create();
  private RunningCluster cluster;
  private List<Integer> ports;

  @AfterEach
  void close() throws IOException {
    closer.close();
  }

  @Test
  @Timeout(600)
  void librariesFindTheClientsOfAllLiveServers() throws Exception {
    cluster = new RunningCluster(directory, "-XX:TieredStopAtLevel=1", List.of());
    closer.register(cluster::close);
    int master = cluster.awaitMasters("").get(0);
    ports = cluster.ports();

    socketIoFindsAllUsers();
    try (Closer clients = Closer.create()) {
      RedissonClient one = redisson(ports.get(0), clients);
      RedissonClient other = redisson(ports.get(1), clients);
      aMapCacheReportsEachExpiry(one, other);
      other.getExecutorService("jobs").registerWorkers(WorkerOptions.defaults().workers(3));
      Conditions.await(
          "the workers", () -> one.getExecutorService("jobs").countActiveWorkers() == 3);
    }
    theClientsOfAKilledServerGoAway(master, ports.get(ports.get(0) == master ? 1 : 0));
  }

  private void socketIoFindsAllUsers() throws Exception {
    Path program = Path.of(getClass().getResource("/software/socketio.js").toURI());
    String modules = "NODE_PATH=" + Programs.run("npm root --global");
    assertEquals(
        "3 users, 3 acknowledgements, 2 other servers",
        Programs.run(
            Joiner.on(' ').join("env", modules, "node", program, Joiner.on(' ').join(ports)),
            Duration.ofMinutes(3)));
  }

  /** The script that removes expired entries stops publishing if a message has no receiver. */
  private static void aMapCacheReportsEachExpiry(RedissonClient writer, RedissonClient listener)
      throws Exception {
    Set<Integer> expired = ConcurrentHashMap.newKeySet();
    listener
        .<Integer, String>getMapCache("cache")
        .addListener((EntryExpiredListener<Integer, String>) event -> expired.add(event.getKey()));
    RMapCache<Integer, String> cache = writer.getMapCache("cache");
    cache.putAll(
        IntStream.range(0, ENTRIES).boxed().collect(Collectors.toMap(key -> key, key -> "value")),
        1,
        TimeUnit.MILLISECONDS);
    Conditions.await("all events", () -> expired.size() == ENTRIES);
  }

  private void theClientsOfAKilledServerGoAway(int killed, int survivor) throws Exception {
    RawClient client = connect(survivor);
    connect(survivor).call("SUBSCRIBE news");
    connect(killed).call("SUBSCRIBE news");
    connect(killed).send("BLMOVE queue active LEFT RIGHT 0\r\n");
    RawClient observer = connect(killed);
    Conditions.await("the worker", () -> observer.info("blocked_clients") == 1);
    assertEquals(":2", client.call("PUBLISH news 1"));

    cluster.kill(killed);
    Conditions.await("a push", () -> client.call("RPUSH queue job").startsWith(":"));
    Conditions.await("one subscriber", () -> client.call("PUBSUB NUMSUB news").endsWith(":1"));
    Conditions.await("no stranded job", () -> client.call("LLEN active").equals(":0"));
    Conditions.await("the job", () -> client.call("LINDEX queue 0").equals("$3 job"));
  }

  private RawClient connect(int port) throws IOException {
    RawClient client = RawClient.local(port);
    closer.register(client::close);
    return client;
  }

  private static RedissonClient redisson(int port, Closer closer) {
    Config config = new Config().setNettyThreads(2).setMinCleanUpDelay(1).setMaxCleanUpDelay(1);
    config
        .useSingleServer()
        .setAddress("redis://" + RunningCluster.HOST + ":" + port)
        .setConnectionMinimumIdleSize(1)
        .setSubscriptionTimeout(60_000)
        .setTimeout(60_000);
    RedissonClient client = Redisson.create(config);
    closer.register(() -> client.shutdown(0, 10, TimeUnit.SECONDS));
    return client;
  }
}

package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import com.google.common.reflect.Reflection;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the requests that the servers of a managed cluster send to its groups. */
@Tag("extended")
@Tag("real-time")
class JoinedIdleTest {

  private static final Set<String> REQUESTS =
      Set.of("propose", "query", "read", "readBarrier", "status", "listen", "subscribe");

  @TempDir Path data;

  private final Closer closer = Closer.create();
  private final AtomicLong requests = new AtomicLong();
  private JoinedServers servers;

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  @Test
  void waitingClientsCauseNoRequestsAndStillGetTheirEvents() throws Exception {
    servers =
        new JoinedServers(
            data, 1, 3, false, options -> counting(Node.class, PaxosNode.start(options)));
    closer.register(servers::close);
    servers.reshard(3);
    int joined = servers.add();
    RawClient subscriber = connect(joined);
    subscriber.call("SUBSCRIBE news");
    RawClient cache = connect(joined);
    String id = cache.call("CLIENT ID").substring(1);
    cache.call("SUBSCRIBE __redis__:invalidate");
    RawClient worker = connect(joined);
    assertEquals("+OK", worker.call("CLIENT TRACKING on BCAST PREFIX key REDIRECT " + id));
    RawClient observer = connect(joined);
    worker.send("BLPOP jobs 0\r\n");
    Conditions.await("the worker", () -> observer.info("blocked_clients") == 1);
    RawClient writer = connect(0);

    AtomicLong idle = new AtomicLong();
    Await.slowly(30, "no request for two seconds")
        .during(Duration.ofSeconds(2))
        .until(() -> idle.getAndSet(requests.get()) == idle.get());

    writer.call("PUBLISH news 1");
    assertEquals("*3 $7 message $4 news $1 1", subscriber.read());
    writer.call("RPUSH jobs a");
    assertEquals("*2 $4 jobs $1 a", worker.read());
    writer.call("SET key 1");
    // A slow server can also invalidate all keys.
    Conditions.await("the invalidation", () -> cache.read().endsWith("*1 $3 key"));
    writer.call("CONFIG SET slowlog-max-len 7");
    Conditions.await(
        "the setting", () -> observer.call("CONFIG GET slowlog-max-len").endsWith("$1 7"));
    assertTrue(requests.get() > idle.get(), "requests are counted");
  }

  private RawClient connect(int server) throws Exception {
    RawClient client = servers.connect(server);
    closer.register(client::close);
    return client;
  }

  /** Counts the requests through a node, and through the feeds and replicas that it returns. */
  private <T> T counting(Class<T> type, Object real) {
    return Reflection.newProxy(
        type,
        (proxy, method, arguments) -> {
          if (REQUESTS.contains(method.getName())) {
            requests.incrementAndGet();
          }
          Class<?> returned = method.getReturnType();
          try {
            Object result = method.invoke(real, arguments);
            return Set.of(
                        Feeds.class,
                        Feed.class,
                        GroupFeed.class,
                        ClusterControl.class,
                        LocalReplica.class)
                    .contains(returned)
                ? counting(returned, result)
                : result;
          } catch (InvocationTargetException failure) {
            throw failure.getCause();
          }
        });
  }
}

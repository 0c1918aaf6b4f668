package io.github.skywalker.examples.saber.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.Closer;
import io.github.skywalker.examples.saber.testing.Await;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.atomic.AtomicValue;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.TreeCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.data.Stat;

/** Uses Curator's recipes from several clients, and checks the promise of each recipe. */
final class Recipes implements Closeable {

  private final Closer closer = Closer.create();
  private final Map<String, AtomicInteger> holders = new ConcurrentHashMap<>();
  private final Set<Long> counted = ConcurrentHashMap.newKeySet();
  private final Set<String> unconsumed = ConcurrentHashMap.newKeySet();
  private final AtomicInteger disconnections = new AtomicInteger();
  private final AtomicLong names = new AtomicLong();

  /** Starts the recipes on a client. Some of them also use a client of another server. */
  void start(Workers workers, CuratorFramework client, CuratorFramework other) throws Exception {
    InterProcessMutex mutex = new InterProcessMutex(client, "/mutex");
    workers.repeat("mutex", () -> lock(mutex, "mutex", 1, 1));
    InterProcessReadWriteLock shared = new InterProcessReadWriteLock(client, "/shared");
    workers.repeat(
        "read-write lock",
        () -> {
          lock(shared.readLock(), "shared", 1, 3);
          lock(shared.writeLock(), "shared", 3, 3);
        });
    InterProcessSemaphoreV2 semaphore = new InterProcessSemaphoreV2(client, "/semaphore", 2);
    workers.repeat(
        "semaphore",
        () -> {
          Lease lease = semaphore.acquire();
          hold("semaphore", 1, 2);
          lease.close();
        });
    workers.repeat(
        "leader latch",
        () -> {
          try (LeaderLatch latch = new LeaderLatch(client, "/latch")) {
            latch.start();
            latch.await();
            hold("latch", 1, 1);
          }
        });
    workers.repeat("leader selector", selector(client));
    workers.repeat("cache", cache(client, other));
    workers.repeat("queue", queue(client));
    workers.repeat("barrier", () -> barrier(client, other));
    DistributedAtomicLong counter =
        new DistributedAtomicLong(client, "/counter", new RetryForever(5));
    workers.repeat(
        "counter",
        () -> {
          AtomicValue<Long> value = counter.increment();
          assertTrue(
              value.succeeded() && counted.add(value.postValue()), "a number was given twice");
        });
  }

  private void lock(InterProcessLock lock, String resource, int shares, int limit)
      throws Exception {
    lock.acquire();
    hold(resource, shares, limit);
    lock.release();
  }

  /** Uses shares of a resource for a moment, and fails if more than the limit are in use. */
  private void hold(String resource, int shares, int limit) throws InterruptedException {
    AtomicInteger used = holders.computeIfAbsent(resource, first -> new AtomicInteger());
    try {
      assertTrue(used.addAndGet(shares) <= limit, resource + " has too many holders");
      Thread.sleep(20);
    } finally {
      used.addAndGet(-shares);
    }
  }

  private Workers.Task selector(CuratorFramework client) {
    BlockingQueue<Future<?>> terms = new LinkedBlockingQueue<>();
    LeaderSelector selector =
        new LeaderSelector(
            client,
            "/selector",
            new LeaderSelectorListenerAdapter() {
              @Override
              public void takeLeadership(CuratorFramework leader) {
                FutureTask<Void> term =
                    new FutureTask<>(() -> {
                      hold("selector", 1, 1);
                      return null;
                    });
                term.run();
                terms.add(term);
              }
            });
    selector.autoRequeue();
    closer.register(selector).start();
    return () -> terms.take().get();
  }

  /** One cache uses a persistent watch, and the other one uses one-time watches. */
  @SuppressWarnings("deprecation") // Many programs still use TreeCache.
  private Workers.Task cache(CuratorFramework reader, CuratorFramework writer) throws Exception {
    String path = writer.create().forPath("/cache-" + names.incrementAndGet());
    CuratorCache cache = closer.register(CuratorCache.build(reader, path));
    cache.start();
    TreeCache treeCache = closer.register(new TreeCache(reader, path)).start();
    return () -> {
      Stat written = writer.setData().forPath(path, new byte[1]);
      Predicate<ChildData> isCurrent = cached -> cached != null && cached.getStat().equals(written);
      Await.until("CuratorCache is current", () -> isCurrent.test(cache.get(path).orElse(null)));
      Await.until("TreeCache is current", () -> isCurrent.test(treeCache.getCurrentData(path)));
    };
  }

  private Workers.Task queue(CuratorFramework client) throws Exception {
    Messages messages = new Messages();
    client.getConnectionStateListenable().addListener(messages);
    DistributedQueue<String> queue =
        QueueBuilder.builder(client, messages, messages, "/queue")
            .putInBackground(false)
            .buildQueue();
    closer.register(queue).start();
    return () -> {
      String message = "message " + names.incrementAndGet();
      unconsumed.add(message);
      queue.put(message);
      for (String item : client.getChildren().forPath("/queue")) {
        String path = "/queue/" + item;
        Await.until(path + " is taken", () -> client.checkExists().forPath(path) == null);
      }
    };
  }

  /** The queue drops a message if the reply to its deletion is lost: one for each disconnection. */
  void awaitMessages() throws Exception {
    Await.until("all messages are consumed", () -> unconsumed.size() <= disconnections.get());
  }

  private final class Messages implements QueueConsumer<String>, QueueSerializer<String> {
    @Override
    public void consumeMessage(String message) {
      unconsumed.remove(message);
    }

    @Override
    public byte[] serialize(String message) {
      return message.getBytes(UTF_8);
    }

    @Override
    public String deserialize(byte[] bytes) {
      return new String(bytes, UTF_8);
    }

    @Override
    public void stateChanged(CuratorFramework client, ConnectionState state) {
      if (state == ConnectionState.SUSPENDED) {
        disconnections.incrementAndGet();
      }
    }
  }

  private void barrier(CuratorFramework waiter, CuratorFramework opener) throws Exception {
    String path = "/barrier-" + names.incrementAndGet();
    DistributedBarrier barrier = new DistributedBarrier(waiter, path);
    barrier.setBarrier();
    assertFalse(barrier.waitOnBarrier(20, MILLISECONDS));
    new DistributedBarrier(opener, path).removeBarrier();
    barrier.waitOnBarrier();
  }

  @Override
  public void close() throws IOException {
    closer.close();
  }
}

package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.RemoteNode;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.BackupProgress;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Fills a cluster, and then writes small values to it until it is closed. */
final class BackupLoad implements AutoCloseable {
  private static final int CLIENTS = 32;
  private static final int FILLING_CLIENTS = 8;
  private static final int MILLIS = 120_000;

  private final AtomicLong written = new AtomicLong();
  private final CompletableFuture<Void> warm = new CompletableFuture<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Void>> load = new ArrayList<>();
  private final List<InetSocketAddress> servers;
  private final int mebibytes;
  private final int warmUpWrites;
  private volatile boolean stopped;

  BackupLoad(LocalCluster cluster, int mebibytes, int warmUpWrites) {
    this.servers = cluster.plan().clientAddresses();
    this.mebibytes = mebibytes;
    this.warmUpWrites = warmUpWrites;
  }

  /** Returns when the cluster is filled, and has acknowledged the writes of the warm-up. */
  void start() {
    run(FILLING_CLIENTS, client -> fill(client, servers.get(client % servers.size())))
        .forEach(CompletableFuture::join);
    load.addAll(run(CLIENTS, client -> write(client, servers.get(client % servers.size()))));
    CompletableFuture.anyOf(warm, CompletableFuture.anyOf(load.toArray(CompletableFuture[]::new)))
        .join();
  }

  /** Returns the number of small writes that were acknowledged. */
  long written() {
    return written.get();
  }

  /** Backs up all groups, at the default rate. */
  BackupManifest backup(Path to, Consumer<BackupProgress> progress) throws IOException {
    try (RedisClient client = RedisClient.connect(servers.get(2), MILLIS)) {
      return ClusterBackup.of(new RemoteNode(client)).onProgress(progress).writeTo(to);
    }
  }

  /** Ends the writes, and throws if one has failed. */
  @Override
  public void close() {
    stopped = true;
    threads.shutdown();
    load.forEach(CompletableFuture::join);
  }

  private List<CompletableFuture<Void>> run(int clients, IntConsumer work) {
    return IntStream.range(0, clients)
        .mapToObj(client -> CompletableFuture.runAsync(() -> work.accept(client), threads))
        .toList();
  }

  private void fill(int client, InetSocketAddress server) {
    byte[] value = new byte[1 << 20];
    Random random = new Random(client);
    try (RedisClient connection = RedisClient.connect(server, MILLIS)) {
      for (int i = client; i < mebibytes; i += FILLING_CLIENTS) {
        random.nextBytes(value);
        set(connection, "large " + i, value);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void write(int client, InetSocketAddress server) {
    try (RedisClient connection = RedisClient.connect(server, MILLIS)) {
      byte[] value = new byte[100];
      for (int i = 0; !stopped; i++) {
        set(connection, client + " " + i % 1000, value);
        if (written.incrementAndGet() == warmUpWrites) {
          warm.complete(null);
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static void set(RedisClient client, String key, byte[] value) throws IOException {
    List<byte[]> words = List.of(bytes("SET"), bytes(key), value);
    Answer answer = client.call(words, MILLIS);
    while (answer instanceof Answer.Failure failure && failure.mayBeRepeated()) {
      answer = client.call(words, MILLIS);
    }
    assertEquals(new Answer.Simple("OK"), answer);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}

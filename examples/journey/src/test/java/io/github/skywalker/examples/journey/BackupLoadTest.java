package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.RemoteNode;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how much a backup slows a loaded cluster down. The groups are backed up one after the
 * other, with pauses of ten seconds, so that other work on the computer affects both parts alike.
 * {@code -Dmebibytes=1024} sets the size of the data.
 */
@Tag("long")
@Tag("real-time")
class BackupLoadTest {

  private static final int MEBIBYTES = Integer.getInteger("mebibytes", 1024);
  private static final int CLIENTS = 32;
  private static final int FILLING_CLIENTS = 8;
  private static final int ATTEMPTS = 5;
  private static final int MILLIS = 120_000;
  private static final long PAUSE_SECONDS = 10;

  @TempDir Path directory;

  private final AtomicLong written = new AtomicLong();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile boolean stopped;

  /** The number of writes in some time. */
  private record Part(long writes, long nanos) {
    Part plus(Part other) {
      return new Part(writes + other.writes, nanos + other.nanos);
    }

    double perSecond() {
      return writes * 1e9 / nanos;
    }
  }

  @AfterEach
  void endThreads() {
    stopped = true;
    threads.shutdown();
  }

  @Test
  void aBackupCostsLessThanAFifthOfTheThroughput() throws Exception {
    try (LocalCluster cluster = new LocalCluster(directory.resolve("data"), null, false)) {
      cluster.start();
      List<InetSocketAddress> servers = cluster.plan().clientAddresses();
      run(FILLING_CLIENTS, client -> fill(client, servers.get(client % servers.size())))
          .forEach(CompletableFuture::join);
      List<CompletableFuture<Void>> load =
          run(CLIENTS, client -> write(client, servers.get(client % servers.size())));
      measure(() -> TimeUnit.SECONDS.sleep(PAUSE_SECONDS));
      Part pauses = measure(() -> TimeUnit.SECONDS.sleep(PAUSE_SECONDS));
      Part backups = new Part(0, 0);
      long bytes = 0;
      for (int group = 0; group < cluster.plan().groups(); group++) {
        BackupManifest[] content = new BackupManifest[1];
        int each = group;
        backups = backups.plus(measure(() -> content[0] = backup(servers.get(2), each)));
        bytes += content[0].totalBytes();
        pauses = pauses.plus(measure(() -> TimeUnit.SECONDS.sleep(PAUSE_SECONDS)));
      }
      stopped = true;
      load.forEach(CompletableFuture::join);
      double ratio = backups.perSecond() / pauses.perSecond();
      String figures =
          String.format(
              "%d MiB in %d s; %.0f writes per second during the backups, %.0f in the pauses; ratio"
                  + " %.2f",
              bytes >> 20,
              TimeUnit.NANOSECONDS.toSeconds(backups.nanos()),
              backups.perSecond(),
              pauses.perSecond(),
              ratio);
      System.out.println(figures);
      assertTrue(bytes >> 20 >= MEBIBYTES, figures);
      assertTrue(ratio > 0.8, figures);
    }
  }

  private interface Work {
    void run() throws Exception;
  }

  private Part measure(Work work) throws Exception {
    long from = written.get();
    long began = System.nanoTime();
    work.run();
    return new Part(written.get() - from, System.nanoTime() - began);
  }

  private List<CompletableFuture<Void>> run(int clients, IntConsumer work) {
    return IntStream.range(0, clients)
        .mapToObj(client -> CompletableFuture.runAsync(() -> work.accept(client), threads))
        .toList();
  }

  /** Backs up one group, at the default rate. */
  private BackupManifest backup(InetSocketAddress server, int group) throws IOException {
    try (RedisClient client = RedisClient.connect(server, MILLIS)) {
      RemoteNode node = new RemoteNode(client);
      node.groups().removeIf(each -> each != group);
      return ClusterBackup.of(node).writeTo(directory.resolve("backup-" + group));
    }
  }

  private static void fill(int client, InetSocketAddress server) {
    byte[] value = new byte[1 << 20];
    Random random = new Random(client);
    for (int i = client; i < MEBIBYTES; i += FILLING_CLIENTS) {
      random.nextBytes(value);
      store(server, "large " + i, value);
    }
  }

  /** Under concurrent large writes, a server can pause and then close its connections. */
  private static void store(InetSocketAddress server, String key, byte[] value) {
    for (int attempt = 1; ; attempt++) {
      try (RedisClient connection = RedisClient.connect(server, MILLIS)) {
        set(connection, key, value);
        return;
      } catch (IOException failed) {
        if (attempt == ATTEMPTS) {
          throw new UncheckedIOException(failed);
        }
        System.out.println(key + " is written again after " + failed);
      }
    }
  }

  private void write(int client, InetSocketAddress server) {
    try (RedisClient connection = RedisClient.connect(server, MILLIS)) {
      byte[] value = new byte[100];
      for (int i = 0; !stopped; i++) {
        set(connection, client + " " + i % 1000, value);
        written.incrementAndGet();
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

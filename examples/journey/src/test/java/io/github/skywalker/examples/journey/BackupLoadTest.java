package io.github.skywalker.examples.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import io.github.skywalker.examples.journey.client.RemoteNode;
import io.github.skywalker.paxos.backup.BackupManifest;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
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
 * Measures how much a backup slows a loaded cluster down. Compilations, compactions, digests and
 * other work on the computer change the throughput more than a backup does, for many seconds at a
 * time. So the backup alternates with pauses of equal length, and that work affects both alike.
 * {@code -Dmebibytes=1024} sets the size of the data.
 */
@Tag("long")
@Tag("real-time")
class BackupLoadTest {

  private static final int MEBIBYTES = Integer.getInteger("mebibytes", 1024);
  private static final int CLIENTS = 32;
  private static final int FILLING_CLIENTS = 8;
  private static final int MILLIS = 120_000;
  private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int WARM_UP_WRITES = 100_000;

  @TempDir Path directory;

  private final AtomicLong written = new AtomicLong();
  private final CompletableFuture<Void> warm = new CompletableFuture<>();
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
      CompletableFuture.anyOf(warm, CompletableFuture.allOf(load.toArray(CompletableFuture[]::new)))
          .get();
      Turns turns = new Turns();
      long bytes = backup(servers.get(2), turns).totalBytes();
      turns.pause();
      stopped = true;
      load.forEach(CompletableFuture::join);
      double ratio = turns.copies.perSecond() / turns.pauses.perSecond();
      String figures =
          String.format(
              "%d MiB in %d s; %.0f writes per second during the backup, %.0f in the pauses; ratio"
                  + " %.2f",
              bytes >> 20,
              TimeUnit.NANOSECONDS.toSeconds(turns.copies.nanos()),
              turns.copies.perSecond(),
              turns.pauses.perSecond(),
              ratio);
      System.out.println(figures);
      assertTrue(bytes >> 20 >= MEBIBYTES, figures);
      assertTrue(ratio > 0.8, figures);
    }
  }

  /** Counts the writes during a backup, and during the pauses that interrupt it. */
  private final class Turns {
    Part copies = new Part(0, 0);
    Part pauses = new Part(0, 0);
    private long writesBefore = written.get();
    private long began = System.nanoTime();

    void pauseIfDue() {
      if (System.nanoTime() - began >= TURN_NANOS) {
        pause();
      }
    }

    void pause() {
      Part copy = endTurn();
      copies = copies.plus(copy);
      Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(copy.nanos()));
      pauses = pauses.plus(endTurn());
    }

    private Part endTurn() {
      Part turn = new Part(written.get() - writesBefore, System.nanoTime() - began);
      writesBefore += turn.writes();
      began += turn.nanos();
      return turn;
    }
  }

  private List<CompletableFuture<Void>> run(int clients, IntConsumer work) {
    return IntStream.range(0, clients)
        .mapToObj(client -> CompletableFuture.runAsync(() -> work.accept(client), threads))
        .toList();
  }

  /** Backs up all groups, at the default rate. */
  private BackupManifest backup(InetSocketAddress server, Turns turns) throws IOException {
    try (RedisClient client = RedisClient.connect(server, MILLIS)) {
      return ClusterBackup.of(new RemoteNode(client))
          .onProgress(progress -> turns.pauseIfDue())
          .writeTo(directory.resolve("backup"));
    }
  }

  private static void fill(int client, InetSocketAddress server) {
    byte[] value = new byte[1 << 20];
    Random random = new Random(client);
    try (RedisClient connection = RedisClient.connect(server, MILLIS)) {
      for (int i = client; i < MEBIBYTES; i += FILLING_CLIENTS) {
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
        if (written.incrementAndGet() == WARM_UP_WRITES) {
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

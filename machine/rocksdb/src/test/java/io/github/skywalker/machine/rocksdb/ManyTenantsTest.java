package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.HealingProcess.CODECS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.client.Client;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Processes with a limit of open files host a group on disk for each tenant of a client. */
@EnabledOnOs(OS.LINUX)
@Tag("real-time")
class ManyTenantsTest {

  private static final int GROUPS = Integer.getInteger("groups", 10_000);
  private static final int ACTIVE = 200;
  private static final int WRITES_PER_SECOND = 50;

  /** The active groups change by one after this many writes. */
  private static final int WRITES_PER_CHANGE = 25;

  private static final int PATIENCE_SECONDS = 1_200;

  @TempDir Path directory;

  private final List<Server> servers = new ArrayList<>();
  private final ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicIntegerArray counts = new AtomicIntegerArray(GROUPS);
  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger ended = new AtomicInteger();
  private final AtomicLong slowestMillis = new AtomicLong();
  private final long startedAt = System.nanoTime();
  private LimitedJvm jvm;
  private Client client;

  private final class Server {
    final String address = "127.0.0.1:" + FreePorts.find();
    final Path data = directory.resolve("node-" + servers.size());
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private Process process;
    private Writer in;

    void start() throws IOException {
      String join =
          servers.stream().limit(3).map(each -> each.address).collect(Collectors.joining(","));
      process =
          jvm.of(TenantsProcess.class, data, address, join)
              .options("-Xmx1g")
              .builder()
              .redirectErrorStream(true)
              .start();
      in = process.outputWriter(UTF_8);
      BufferedReader out = process.inputReader(UTF_8);
      new Thread(() -> out.lines().forEach(this::printed)).start();
    }

    private void printed(String line) {
      if (line.startsWith(HealingProcess.ANSWER)) {
        answers.add(line.substring(HealingProcess.ANSWER.length()));
      } else {
        System.out.println(address + " " + line);
      }
    }

    void kill() throws InterruptedException {
      process.toHandle().destroyForcibly(); // Leaves the output open for its reader.
      process.waitFor();
    }

    String ask(String command) throws IOException, InterruptedException {
      in.write(command + "\n");
      in.flush();
      return requireNonNull(answers.poll(PATIENCE_SECONDS, TimeUnit.SECONDS), "no answer");
    }

    void await(String command, String pattern) {
      Await.slowly(PATIENCE_SECONDS, command + " at " + address)
          .until(() -> ask(command), answer -> answer.matches(pattern));
    }
  }

  private void startCluster(int openFiles) throws IOException {
    jvm = new LimitedJvm(directory, openFiles);
    for (int i = 0; i < 3; i++) {
      servers.add(new Server());
    }
    for (Server server : servers) {
      server.start();
    }
    servers.forEach(server -> server.await("nodes", "3"));
    client = Client.connect(servers.stream().map(each -> each.address).toArray(String[]::new));
  }

  @AfterEach
  void stop() throws InterruptedException {
    load.shutdownNow();
    for (Server server : servers) {
      server.kill();
    }
    if (client != null) {
      client.close();
    }
  }

  private CompletableFuture<Integer> create(int tenant, int replicas) {
    return client.createGroup("tenant-" + tenant, TenantsProcess.TYPE, replicas);
  }

  /** Adds one, and notes a failure. */
  private CompletableFuture<String> add(int tenant) {
    begun.incrementAndGet();
    long begunAt = System.nanoTime();
    return CODECS
        .on(client.group("tenant-" + tenant))
        .propose("")
        .whenComplete((count, failure) -> {
          long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunAt);
          slowestMillis.accumulateAndGet(millis, Math::max);
          if (failure == null) {
            counts.incrementAndGet(tenant);
          } else {
            failures.add("tenant " + tenant + ": " + failure);
          }
          ended.incrementAndGet();
        });
  }

  /** Makes a call for each of the first tenants, 32 at a time. */
  private void forEach(int tenants, IntFunction<CompletableFuture<?>> call)
      throws InterruptedException {
    Semaphore window = new Semaphore(32);
    for (int i = 0; i < tenants; i++) {
      int tenant = i;
      window.acquire();
      var _ =
          call.apply(tenant)
              .whenComplete((result, failure) -> {
                if (failure != null) {
                  failures.add("tenant " + tenant + ": " + failure);
                }
                window.release();
              });
      if ((tenant + 1) % 1_000 == 0) {
        progress((tenant + 1) + " tenants");
      }
    }
    window.acquire(32);
  }

  private void progress(String step) {
    System.out.printf(
        "after %d s: %s; %d writes, %d failed, the slowest in %d ms%n",
        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedAt),
        step,
        ended.get(),
        failures.size(),
        slowestMillis.getAndSet(0));
  }

  /** Rule G14. */
  @Test
  @Tag("extended")
  void nodesNearTheirLimitOfFilesGetNoReplicasAndKeepTheirGroups() throws Exception {
    startCluster(LimitedJvm.OPEN_FILES);
    int first = create(0, 3).join();
    Server third = servers.get(2);
    for (Server server : servers.subList(0, 2)) {
      assertEquals("done", server.ask("hold-files"));
      server.await("warnings", ".*no further replicas.*limit of open files.*");
    }
    third.await("notes", ".*\\[[^\\[]*, [^\\[]*] get no further replicas.*limit of open files.*");

    CompletionException refused =
        assertThrows(CompletionException.class, () -> create(1, 3).join());
    assertTrue(refused.getCause().getMessage().contains("limit of open files"), refused::toString);
    assertEquals(first, create(0, 3).join());
    forEach(7, tenant -> create(tenant, 1).thenCompose(id -> add(tenant)));
    assertEquals("7", third.ask("replicas"));

    assertEquals("done", servers.get(0).ask("free-files"));
    third.await("notes", ".*\\[[^,]*] get no further replicas.*");
    assertEquals("1", create(7, 3).thenCompose(id -> add(7)).join());
    assertEquals(List.of(), List.copyOf(failures));
  }

  @Test
  @Tag("long")
  @Timeout(value = 50, unit = TimeUnit.MINUTES)
  void noCallFailsThroughAKillABackupAndANewNode() throws Exception {
    startCluster(4_096);
    forEach(GROUPS, tenant -> create(tenant, 3).thenCompose(id -> add(tenant)));
    int firstWrite = begun.get();
    var _ =
        load.scheduleAtFixedRate(
            () -> {
              int first = (begun.get() - firstWrite) / WRITES_PER_CHANGE;
              var _ = add((first + ThreadLocalRandom.current().nextInt(ACTIVE)) % GROUPS);
            },
            0,
            1_000 / WRITES_PER_SECOND,
            TimeUnit.MILLISECONDS);
    awaitWrites();

    servers.get(2).kill();
    awaitWrites();
    progress("one node is down");
    servers.get(2).start();
    servers.get(2).await("ready", "true");
    progress("the node is ready");

    assertEquals(String.valueOf(GROUPS), servers.get(0).ask("backup"));
    progress("the backup has ended");

    Server added = new Server();
    servers.add(added);
    added.start();
    added.await("replicas", "\\d{3,}");
    progress("the new node has 100 replicas");

    load.shutdown();
    assertTrue(load.awaitTermination(1, TimeUnit.MINUTES));
    Await.slowly(60, "the last writes").until(() -> ended.get() == begun.get());
    forEach(
        Math.min(GROUPS, (begun.get() - firstWrite) / WRITES_PER_CHANGE + ACTIVE),
        tenant ->
            CODECS
                .on(client.group("tenant-" + tenant))
                .query("")
                .thenAccept(count -> assertEquals(String.valueOf(counts.get(tenant)), count)));
    assertEquals(List.of(), List.copyOf(failures));
  }

  private void awaitWrites() {
    int next = ended.get() + 3 * ACTIVE;
    Await.slowly(120, "further writes").until(() -> ended.get() >= next);
  }
}

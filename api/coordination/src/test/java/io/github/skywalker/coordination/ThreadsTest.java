package io.github.skywalker.coordination;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.client.Client;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The calls that block, and callbacks that block, with real nodes and a real client. */
@Tag("extended")
@Tag("real-time")
class ThreadsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private static ManagedCluster cluster;
  private static Client client;

  @BeforeAll
  static void startCluster(@TempDir Path directory) throws IOException {
    cluster = new ManagedCluster(directory, 3);
    cluster.managedOptions =
        options ->
            options
                .groupType(Coordination.TYPE, Coordination.groupType(Duration.ZERO))
                .clientsMaySubscribe(true);
    cluster.startFirst(3).node(0).group("jobs").create(Coordination.TYPE, 3).join();
    client = Client.connect(cluster.address(0));
  }

  @AfterAll
  static void stopCluster() {
    client.close();
    cluster.close();
  }

  private static Coordination open(String name) {
    return Coordination.open(
        client.group("jobs"), name, CoordinationOptions.DEFAULT.withLease(MINUTE));
  }

  private static void awaitWaiting(String name, int count) {
    Wait.slowly(30, "the waits for " + name)
        .until(
            () -> Coordination.holders(client.group("jobs")).join(),
            all -> all.stream().anyMatch(h -> h.name().equals(name) && h.waiting() == count));
  }

  @Test
  void theTasksAndWatchesOfEachApplicationHaveItsClassLoader() throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    for (String name : List.of("first-application", "second-application")) {
      ClassLoader application = new ClassLoader(name, own) {};
      CompletableFuture<ClassLoader> ofTask = new CompletableFuture<>();
      CompletableFuture<ClassLoader> ofWatch = new CompletableFuture<>();
      thread.setContextClassLoader(application);
      try (Coordination coordination = open(name)) {
        thread.setContextClassLoader(own);
        coordination.watchLeader(
            name, leader -> ofWatch.complete(Thread.currentThread().getContextClassLoader()));
        coordination.campaign(
            name, leadership -> ofTask.complete(Thread.currentThread().getContextClassLoader()));
        assertEquals(application, ofTask.get(30, TimeUnit.SECONDS));
        assertEquals(application, ofWatch.get(30, TimeUnit.SECONDS));
      } finally {
        thread.setContextClassLoader(own);
      }
    }
  }

  @Test
  void aCloseInterruptsTheTaskAndHandsOverOnlyWhenItHasReturned() throws Exception {
    List<String> steps = new CopyOnWriteArrayList<>();
    CountDownLatch mayReturn = new CountDownLatch(1);
    try (Coordination a = open("a");
        Coordination b = open("b")) {
      a.campaign(
          "job",
          leadership -> {
            leadership.onLoss(() -> steps.add("a stops"));
            steps.add("a leads");
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            steps.add("a stops");
            mayReturn.await();
            steps.add("a returns");
          });
      Wait.seconds(30).until(() -> steps.size() == 1);
      b.campaign("job", leadership -> steps.add("b leads"));
      awaitWaiting("job", 1);

      CompletableFuture<Void> closed = a.closeAsync();
      Wait.seconds(30).until(() -> steps.size() == 3);
      b.map().put("after each earlier command of the client", "").join();
      assertEquals("a", b.leader("job").join().orElseThrow().process());
      assertFalse(closed.isDone());
      mayReturn.countDown();
      Wait.seconds(30).until(() -> steps.size() == 5);
      assertEquals(List.of("a leads", "a stops", "a stops", "a returns", "b leads"), steps);
    }
  }

  @Test
  void aTaskMayWaitForFuturesAndCloseItsOwnCoordination() throws Exception {
    CompletableFuture<String> result = new CompletableFuture<>();
    Coordination a = open("a");
    a.campaign(
        "once",
        leadership -> {
          String read =
              a.map()
                  .put("key", "value")
                  .thenApply(version -> a.map().get("key").join().orElseThrow().value())
                  .join();
          a.close();
          result.complete(read);
        });
    assertEquals("value", result.get(30, SECONDS));
    a.closeAsync().get(30, SECONDS);
  }

  @Test
  void aWaitThatIsInterruptedOrTimesOutHoldsNothing() throws Exception {
    try (Coordination a = open("a")) {
      Hold first = a.lock("busy", MINUTE);
      FutureTask<Hold> wait = new FutureTask<>(() -> a.lock("busy", MINUTE));
      Thread thread = new Thread(wait);
      thread.start();
      awaitWaiting("busy", 1);
      thread.interrupt();
      assertInstanceOf(
          InterruptedException.class, assertThrows(ExecutionException.class, wait::get).getCause());
      assertThrows(TimeoutException.class, () -> a.lock("busy", Duration.ofMillis(20)));
      assertEquals(Optional.empty(), a.tryLock("busy"));
      first.close();
      assertTrue(a.tryLock("busy").isPresent());
    }
  }

  @Test
  void aWaitInACallbackOfTheClientIsRefusedAndHoldsNothing() throws Exception {
    try (Coordination a = open("a")) {
      for (Executable wait :
          List.<Executable>of(
              () -> a.map().put("k", "v").join(), () -> a.lock("refused", MINUTE))) {
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        client
            .group("jobs")
            .propose(
                new byte[1],
                result ->
                    thrown.completeAsync(
                        () -> assertThrows(IllegalStateException.class, wait), Runnable::run));
        assertTrue(thrown.get(30, TimeUnit.SECONDS).getMessage().contains("would never end"));
      }
      a.lock("refused", MINUTE).close();
    }
  }

  @Test
  void aCallbackThatBlocksDelaysNoOtherOneOfItsHold() throws Exception {
    CompletableFuture<Void> second = new CompletableFuture<>();
    Coordination a = open("a");
    Hold hold = a.lock("callbacks", MINUTE);
    hold.onLoss(second::join);
    hold.onLoss(() -> second.complete(null));
    a.closeAsync().get(30, TimeUnit.SECONDS);
  }

  @Test
  void threadsOfNodesAndClientsExcludeEachOther() throws Exception {
    List<Long> tokens = new ArrayList<>(); // Only the lock guards it.
    List<FutureTask<Void>> workers = new ArrayList<>();
    try (Coordination onClient = open("client");
        Coordination onNode = Coordination.open(cluster.node(1).group("jobs"), "node")) {
      for (Coordination each : List.of(onClient, onClient, onNode, onNode)) {
        FutureTask<Void> worker =
            new FutureTask<>(() -> {
              for (int i = 0; i < 50; i++) {
                try (Hold hold = each.lock("counter", MINUTE)) {
                  tokens.add(hold.token());
                }
              }
              return null;
            });
        workers.add(worker);
        new Thread(worker).start();
      }
      for (FutureTask<Void> worker : workers) {
        worker.get();
      }
    }
    assertEquals(200, tokens.size());
    assertEquals(tokens.stream().distinct().sorted().toList(), tokens);
  }

  @Test
  void aCloseKeepsTheLeaseAndTheLocksOfATaskThatNeedsLongerThanALease() throws Exception {
    CoordinationOptions brief = CoordinationOptions.DEFAULT.withLease(Duration.ofSeconds(3));
    CountDownLatch mayReturn = new CountDownLatch(1);
    CompletableFuture<Hold> locked = new CompletableFuture<>();
    try (Coordination b = open("b")) {
      Coordination a = Coordination.open(client.group("jobs"), "a", brief);
      a.campaign(
          "slow",
          leadership -> {
            locked.complete(a.lock("batch", MINUTE));
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            mayReturn.await();
            a.map().put("last batch", "done").join();
          });
      locked.get(30, SECONDS);
      Candidacy next = b.campaign("slow");

      a.close();
      assertThrows(TimeoutException.class, () -> b.lock("batch", brief.lease()));
      assertEquals(Optional.empty(), next.leadership());
      mayReturn.countDown();
      b.lock("batch", MINUTE).close();
      Wait.seconds(30).until(() -> next.leadership().isPresent());
      assertTrue(b.map().get("last batch").join().isPresent());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a lock", "a lock from a future", "a leadership", "a thread's leadership"})
  void aCloseHandsOverOnlyAfterTheJobOfAnotherThread(String name) throws Exception {
    CompletableFuture<Hold> taken = new CompletableFuture<>();
    CountDownLatch mayEnd = new CountDownLatch(1);
    Coordination a = open("a");
    a.lock("of the closing thread", MINUTE);
    FutureTask<Void> job =
        new FutureTask<>(() -> {
          Hold hold = take(a, name);
          taken.complete(hold);
          mayEnd.await();
          if (name.startsWith("a lock")) {
            hold.close();
          }
          return null;
        });
    ExecutorService pool = Executors.newSingleThreadExecutor();
    boolean isStated = !name.contains("thread");
    pool.execute(isStated ? () -> Coordination.runJob(job) : job);
    Hold hold = taken.get(30, SECONDS);

    CompletableFuture<Void> closed = a.closeAsync();
    try (Coordination b = open("b")) {
      b.lock("of the closing thread", MINUTE).close();
      assertFalse(hold.isHeld());
      a.map().put("after each earlier command", "").join();
      assertTrue(isListed(hold), "the hold was handed over while its job runs");
    }
    mayEnd.countDown();
    job.get();
    if (!isStated) {
      assertThrows(TimeoutException.class, () -> closed.get(1, SECONDS));
      pool.shutdown();
    }
    closed.get(30, SECONDS);
    assertFalse(isListed(hold));
    pool.shutdown();
  }

  private static Hold take(Coordination coordination, String name) throws Exception {
    if (name.endsWith("leadership")) {
      Candidacy candidacy = coordination.campaign(name);
      while (true) {
        coordination.leader(name).join();
        Optional<Hold> term = candidacy.leadership();
        if (term.isPresent()) {
          return term.get();
        }
      }
    }
    return name.endsWith("future")
        ? coordination.lockAsync(name, MINUTE).get()
        : coordination.lock(name, MINUTE);
  }

  private static boolean isListed(Hold hold) {
    return Coordination.holders(client.group("jobs")).join().stream()
        .anyMatch(holder -> holder.token() == hold.token());
  }

  @Test
  void aLockIsFreeForOtherNodesWhenItsCloseHasReturned() throws Exception {
    try (Coordination a = open("a");
        Coordination b = Coordination.open(cluster.node(1).group("jobs"), "b")) {
      for (int i = 0; i < 150; i++) {
        a.tryLock("in turns").orElseThrow().close();
        b.tryLock("in turns").orElseThrow().close();
      }
    }
  }
}

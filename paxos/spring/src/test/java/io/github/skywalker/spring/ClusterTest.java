package io.github.skywalker.spring;

import static io.github.skywalker.spring.Applications.awaitReadiness;
import static io.github.skywalker.spring.Applications.health;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Node;
import io.github.skywalker.coordination.Candidacy;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.util.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Three applications that are nodes, and one that is a client. */
@Tag("extended")
@Tag("real-time")
class ClusterTest {
  @TempDir Path directory;

  private final List<ConfigurableApplicationContext> nodes = new ArrayList<>();
  private Applications applications;

  @BeforeEach
  void prepare() {
    applications = new Applications(directory);
  }

  @AfterEach
  void close() throws InterruptedException {
    applications.close();
  }

  /** A job that has its lock until the test ends it. */
  @EnableScheduling
  static class SlowJob implements SmartLifecycle {
    final CompletableFuture<Hold> lock = new CompletableFuture<>();
    final CountDownLatch stopping = new CountDownLatch(1);
    final CountDownLatch end = new CountDownLatch(1);
    final CompletableFuture<Boolean> wasHeldUntilTheEnd = new CompletableFuture<>();
    private final Coordination coordination;

    SlowJob(Coordination coordination) {
      this.coordination = coordination;
    }

    @Scheduled(fixedDelay = 100)
    void run() throws Exception {
      if (!lock.isDone()) {
        Hold hold = coordination.lock("slow", ofMinutes(1));
        lock.complete(hold);
        end.await();
        wasHeldUntilTheEnd.complete(hold.isHeld());
      }
    }

    @Override
    public void start() {}

    /** The default phase is the first one to stop. */
    @Override
    public void stop() {
      stopping.countDown();
    }

    @Override
    public boolean isRunning() {
      return stopping.getCount() > 0;
    }
  }

  private static Optional<SimpleLock> lockOfJob(ApplicationContext application) {
    return application
        .getBean(LockProvider.class)
        .lock(new LockConfiguration(Instant.now(), "job", ofMinutes(30), ZERO));
  }

  @Test
  void aShutdownWaitsForRunningJobsAndThenHandsOver() throws Exception {
    String[] more = {
      "skywalker.max-clients=1",
      "skywalker.coordination.lease=10m",
      "skywalker.coordination.longest-lease=0s"
    };
    nodes.add(applications.start(applications.ofNode(0, more)));
    nodes.add(applications.start(applications.ofNode(1, more)));
    ConfigurableApplicationContext leaving =
        applications.start(applications.ofNode(2, more), SlowJob.class);
    ConfigurableApplicationContext client =
        applications.start(List.of(applications.join(), "skywalker.client=true"));
    awaitReadiness(leaving, Status.UP);
    awaitReadiness(client, Status.UP);
    assertEquals(0, client.getBeanNamesForType(Node.class).length);

    Candidacy first = leaving.getBean(Coordination.class).campaign("reports");
    Applications.awaitTerm(first);
    SlowJob job = leaving.getBean(SlowJob.class);
    long token = job.lock.get(60, SECONDS).token();
    Coordination successor = client.getBean(Coordination.class);
    Candidacy second = successor.campaign("reports");
    CompletableFuture<Hold> next = successor.lockAsync("slow", ofMinutes(1));

    CompletableFuture<Void> closed = CompletableFuture.runAsync(leaving::close);
    job.stopping.await();
    for (int i = 0; i < 20; i++) { // A hand-over would be executed among these writes.
      client.getBean(SharedMap.class).put("key", "value").join();
    }
    assertFalse(next.isDone() || closed.isDone());
    job.end.countDown();

    assertTrue(job.wasHeldUntilTheEnd.get(30, SECONDS));
    assertTrue(next.get(30, SECONDS).token() > token, "long before the end of the lease");
    Applications.awaitTerm(second);
    closed.get(60, SECONDS);
    next.join().close();
    client.close();
    for (ConfigurableApplicationContext node : nodes) {
      node.getBean(Coordination.class).close(); // While the group has a majority.
    }
  }

  @Test
  void applicationsAreReadyOnlyWithAFoundedClusterAndItsMajority() throws Exception {
    String admin = Applications.freeAddress();
    String[] more = {
      "skywalker.may-found=false", "skywalker.max-clients=1", "skywalker.coordination.lease=4s"
    };
    for (int place = 0; place < 3; place++) {
      List<String> properties = new ArrayList<>(applications.ofNode(place, more));
      if (place == 0) {
        properties.add("skywalker.admin.address=" + admin);
      } else if (place == 2) {
        properties.add("management.endpoint.health.group.readiness.include=readinessState");
      }
      nodes.add(applications.start(properties));
    }
    ConfigurableApplicationContext client =
        applications.start(
            List.of(
                applications.join(), "skywalker.client=true", "skywalker.coordination.lease=4s"));
    ConfigurableApplicationContext node = nodes.get(0);
    assertEquals(Status.OUT_OF_SERVICE, health(node, "readiness"));
    assertEquals(Status.OUT_OF_SERVICE, health(client, "readiness"));
    assertEquals(Status.UP, health(node, "liveness"));
    assertEquals(Optional.empty(), lockOfJob(node), "a job is skipped while the cluster starts");
    Await.seconds(30)
        .until(
            () -> node.getBean(Node.class).health().toString(),
            advice -> advice.contains("(skywalker.may-found)"));
    assertEquals(Status.UP, health(nodes.get(2), "readiness"), "it has chosen its members");
    assertNull(nodes.get(2).getBean(HealthEndpoint.class).healthForPath("readiness", "skywalker"));

    var _ = node.getBean(Node.class).control().catalog().foundCluster().get(60, SECONDS);
    awaitReadiness(node, Status.UP);
    awaitReadiness(client, Status.UP);
    HttpRequest probe =
        HttpRequest.newBuilder(URI.create("http://" + admin + "/health/live")).build();
    assertEquals(
        200,
        HttpClient.newHttpClient()
            .send(probe, HttpResponse.BodyHandlers.discarding())
            .statusCode());
    SimpleLock lock = lockOfJob(client).orElseThrow();
    assertEquals(Optional.empty(), lockOfJob(node));
    lock.unlock();

    nodes.get(1).close();
    nodes.get(2).close();
    awaitReadiness(node, Status.OUT_OF_SERVICE);
    awaitReadiness(client, Status.OUT_OF_SERVICE);
    assertEquals(Status.UP, health(node, "liveness"));
    LockException waited = assertThrows(LockException.class, () -> lockOfJob(node));
    LockException next = assertThrows(LockException.class, () -> lockOfJob(node));
    assertSame(waited.getCause(), next.getCause(), "the next job does not wait for the group");

    applications.start(applications.ofNode(1, more));
    awaitReadiness(client, Status.UP);
    Await.slowly(60, "the lock that no job has")
        .ignoreException(LockException.class)
        .until(() -> lockOfJob(client), Optional::isPresent)
        .orElseThrow()
        .unlock();
    Await.slowly(60, "the end of the outage")
        .ignoreException(LockException.class)
        .until(() -> lockOfJob(node), Optional::isPresent)
        .orElseThrow()
        .unlock();
  }
}

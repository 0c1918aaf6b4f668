package io.github.skywalker.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.coordination.Candidacy;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.coordination.SharedMap;
import io.github.skywalker.util.Await;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockAssert;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The test of an application, which has the properties of production and runs alone. */
@Tag("extended")
@Tag("real-time")
@SpringBootTest(
    classes = AloneTest.Application.class,
    properties = {
      "skywalker.join=alone",
      "skywalker.data-directory=target/never-used",
      "skywalker.may-found=false",
      "skywalker.replicas=3",
      "skywalker.groups.greetings=echo",
      Applications.EXPOSE_HEALTH,
      Applications.JMX
    })
class AloneTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableSchedulerLock(defaultLockAtMostFor = "1m")
  static class Application {
    @Bean
    GroupType echo() {
      return group -> group.machine(Execution::copyValue);
    }

    @Bean
    Job job() {
      return new Job();
    }
  }

  static class Job {
    @SchedulerLock(name = "job")
    public Optional<String> run() {
      LockAssert.assertLocked();
      return Optional.of("has run");
    }
  }

  @Autowired ConfigurableApplicationContext application;
  @Autowired Coordination coordination;
  @Autowired SharedMap map;
  @Autowired Groups groups;
  @Autowired LockProvider locks;
  @Autowired Job job;

  @Test
  void itLeadsLocksAndStores() throws Exception {
    try (Candidacy candidacy = coordination.campaign("reports");
        Hold lock = coordination.lock("stock", ofSeconds(30))) {
      Await.seconds(30).until(() -> candidacy.leadership().isPresent());
      map.put("token", Long.toString(lock.token())).join();
      assertEquals(Long.toString(lock.token()), map.get("token").join().orElseThrow().value());
    }
    assertFalse(Files.exists(Path.of("target/never-used")));
  }

  @Test
  void aBeanIsTheTypeOfAGroup() {
    Object output = groups.group("greetings").propose("hello".getBytes(UTF_8)).join().output();
    assertEquals("hello", new String((byte[]) output, UTF_8));
  }

  @Test
  void theProbesAndTheMetricsIncludeTheNode() {
    Applications.awaitReadiness(application, Status.UP);
    assertEquals(Status.UP, Applications.health(application, "readiness", "skywalker"));
    assertEquals(Status.UP, Applications.health(application, "liveness", "skywalkerLiveness"));
    assertNotNull(application.getBean(MeterRegistry.class).find("skywalker.groups.broken").meter());
  }

  @Test
  void aContextThatIsPausedBetweenTestsKeepsItsCoordination() {
    application.pause();
    application.restart();
    assertTrue(map.put("after", "the pause").join() > 0);
  }

  private Optional<SimpleLock> lock(String name, Duration atMost, Duration atLeast) {
    return locks.lock(new LockConfiguration(Instant.now(), name, atMost, atLeast));
  }

  private boolean isFree(String name) {
    Optional<SimpleLock> lock = lock(name, ofMinutes(1), ZERO);
    lock.ifPresent(SimpleLock::unlock);
    return lock.isPresent();
  }

  @Test
  void aJobIsSkippedWhileAnotherHasItsLock() {
    SimpleLock other = lock("job", ofMinutes(1), ZERO).orElseThrow();
    assertEquals(Optional.empty(), job.run());
    other.unlock();
    assertEquals(Optional.of("has run"), job.run());
    assertEquals(Optional.of("has run"), job.run());
  }

  @Test
  void aLockStaysAtLeastAndAtMostForItsTimes() {
    long start = System.nanoTime();
    lock("at least", ofMinutes(1), ofSeconds(2)).orElseThrow().unlock();
    SimpleLock expiring = lock("at most", ofSeconds(4), ZERO).orElseThrow();
    SimpleLock extended =
        lock("extended", ofSeconds(3), ZERO).orElseThrow().extend(ofMinutes(1), ZERO).orElseThrow();

    Await.slowly(30, "the end of lockAtLeastFor").until(() -> isFree("at least"));
    assertTrue(System.nanoTime() - start > ofMillis(1900).toNanos());
    Await.slowly(30, "the end of lockAtMostFor").until(() -> isFree("at most"));
    assertTrue(System.nanoTime() - start > ofMillis(3900).toNanos());
    assertFalse(isFree("extended"));
    extended.unlock();
    assertTrue(isFree("extended"));

    SimpleLock successor = lock("at most", ofMinutes(1), ZERO).orElseThrow();
    expiring.unlock();
    assertFalse(isFree("at most"), "a late unlock frees no lock of a successor");
    successor.unlock();
  }

  @Test
  void aLockThatArrivesLateIsGivenBack() {
    LockConfiguration late =
        new LockConfiguration(Instant.now().minusSeconds(400), "late", ofMinutes(10), ZERO);
    assertEquals(Optional.empty(), locks.lock(late));
    Await.slowly(30, "the lock").until(() -> isFree("late"));
  }
}

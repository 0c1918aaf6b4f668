package io.github.skywalker.spring;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.coordination.Candidacy;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.util.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** Stops, starts and closes an application. */
@Tag("extended")
@Tag("real-time")
class LifecycleTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private Applications applications;

  @BeforeEach
  void prepare(@TempDir Path directory) {
    applications = new Applications(directory);
  }

  @AfterEach
  void close() throws InterruptedException {
    applications.close();
  }

  static class Second {
    @Bean
    Coordination second(Groups groups) {
      return Coordination.open(groups.group("coordination"), "second");
    }
  }

  static class Preferred {
    @Bean
    @Primary
    Coordination preferred(Groups groups) {
      return Coordination.open(groups.group("coordination"), "preferred");
    }
  }

  @Test
  void aPrimaryCoordinationOfTheApplicationHasPrecedence() {
    ConfigurableApplicationContext context =
        applications.start(List.of(Applications.ALONE), Preferred.class);
    assertSame(context.getBean("preferred"), context.getBean(Coordination.class));
  }

  @ParameterizedTest
  @ValueSource(strings = {"skywalkerCoordination", "second"})
  void aStoppedContextLeadsNothingUntilItStartsAgain(String bean) throws Exception {
    ConfigurableApplicationContext context =
        applications.start(
            List.of(Applications.ALONE, "spring.main.lazy-initialization=" + bean.equals("second")),
            Second.class);
    assertSame(context.getBean("skywalkerCoordination"), context.getBean(Coordination.class));
    Coordination coordination = context.getBean(bean, Coordination.class);
    Candidacy candidacy = coordination.campaign("reports");
    for (int round = 0; round < 2; round++) {
      context.start();
      Applications.awaitTerm(candidacy);
      coordination.lock("stock", MINUTE).close();
      context.stop();
      Await.seconds(30).until(() -> coordination.leader("reports").join().isEmpty());
    }
  }

  @EnableScheduling
  static class Job {
    final CountDownLatch running = new CountDownLatch(1);
    final CountDownLatch end = new CountDownLatch(1);
    private final Candidacy candidacy;

    Job(Coordination coordination) {
      this.candidacy = coordination.campaign("reports");
    }

    @Scheduled(fixedDelay = 20)
    void run() throws InterruptedException {
      if (candidacy.leadership().isPresent()) {
        running.countDown();
        end.await();
      }
    }
  }

  static class OwnScheduler extends Job implements SchedulingConfigurer, AutoCloseable {
    private final ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();

    OwnScheduler(Coordination coordination) {
      super(coordination);
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
      scheduler.initialize();
      registrar.setTaskScheduler(scheduler);
    }

    @Override
    public void close() {
      scheduler.shutdown();
    }
  }

  @Test
  void aJobKeepsItsTermOnASchedulerThatIsNoBean() throws Exception {
    ConfigurableApplicationContext context =
        applications.start(List.of(Applications.ALONE), OwnScheduler.class);
    Job job = context.getBean(Job.class);
    assertTrue(job.running.await(30, SECONDS));
    assertTermLastsUntil(job.end::countDown, job.candidacy, context);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStopHandsOverWhenTheScheduledMethodHasReturned(boolean isVirtual) throws Exception {
    ConfigurableApplicationContext context =
        applications.start(
            List.of(Applications.ALONE, "spring.threads.virtual.enabled=" + isVirtual), Job.class);
    Job job = context.getBean(Job.class);
    Coordination coordination = context.getBean(Coordination.class);
    assertTrue(job.running.await(30, SECONDS));

    CompletableFuture<Void> stopped = CompletableFuture.runAsync(context::stop);
    assertThrows(TimeoutException.class, () -> stopped.get(1, SECONDS));
    assertTrue(coordination.leader("reports").join().isPresent());
    job.end.countDown();

    stopped.get(20, SECONDS);
    Await.seconds(5).until(() -> coordination.leader("reports").join().isEmpty());
  }

  @Test
  void aLeadershipOnThePoolOfSpringDelaysNoShutdownAfterItsJob() throws Exception {
    ConfigurableApplicationContext context =
        applications.start(List.of(Applications.ALONE, "spring.task.execution.mode=force"));
    Candidacy candidacy = context.getBean(Coordination.class).campaign("reports");
    Applications.awaitTerm(candidacy);
    CompletableFuture<Boolean> leads = new CompletableFuture<>();
    CompletableFuture<Void> end = new CompletableFuture<>();
    context
        .getBean("applicationTaskExecutor", Executor.class)
        .execute(() -> {
          leads.complete(candidacy.leadership().isPresent());
          end.join();
        });
    assertTrue(leads.get(30, SECONDS));
    assertTermLastsUntil(() -> end.complete(null), candidacy, context);
  }

  static class OwnExecutor {
    @Bean
    Executor own() {
      return new SimpleAsyncTaskExecutor();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"own", "applicationTaskExecutor"})
  void aJobThatWasPassedToAnExecutorKeepsTheTerm(String bean) throws Exception {
    ConfigurableApplicationContext context =
        applications.start(
            List.of(
                Applications.ALONE,
                "spring.threads.virtual.enabled=true",
                "spring.task.execution.mode=force"),
            OwnExecutor.class);
    Candidacy candidacy = context.getBean(Coordination.class).campaign("reports");
    Applications.awaitTerm(candidacy);
    CompletableFuture<String> thread = new CompletableFuture<>();
    CompletableFuture<Void> end = new CompletableFuture<>();
    context
        .getBean(bean, Executor.class)
        .execute(() -> {
          thread.complete(Thread.currentThread().toString());
          end.join();
        });
    boolean isVirtual = thread.get(30, SECONDS).startsWith("Virtual");
    assertTermLastsUntil(() -> end.complete(null), candidacy, context);
    assertEquals(!bean.equals("own"), isVirtual);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobKeepsItsTermOnAThreadThatSpringDoesNotKnow(boolean isOfPool) throws Exception {
    ConfigurableApplicationContext context = applications.start(List.of(Applications.ALONE));
    Candidacy candidacy = context.getBean(Coordination.class).campaign("reports");
    Applications.awaitTerm(candidacy);
    CompletableFuture<Boolean> leads = new CompletableFuture<>();
    CompletableFuture<Void> end = new CompletableFuture<>();
    ExecutorService pool = Executors.newSingleThreadExecutor();
    Executor executor =
        isOfPool
            ? job -> pool.execute(() -> Coordination.runJob(job))
            : job -> new Thread(job).start();
    executor.execute(() -> {
      leads.complete(candidacy.leadership().isPresent());
      end.join();
    });
    assertTrue(leads.get(30, SECONDS));
    assertTermLastsUntil(() -> end.complete(null), candidacy, context);
    pool.shutdown();
  }

  private static void assertTermLastsUntil(
      Runnable endJob, Candidacy candidacy, ConfigurableApplicationContext context)
      throws Exception {
    CountDownLatch lost = new CountDownLatch(1);
    Applications.awaitTerm(candidacy).onLoss(lost::countDown);
    CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
    boolean isLostEarly = lost.await(2, SECONDS);
    endJob.run();
    closed.get(20, SECONDS);
    assertFalse(isLostEarly);
    assertTrue(lost.await(20, SECONDS));
  }

  @Test
  void aJobKeepsItsTermForAsLongAsTheSchedulerWaitsForIt() throws Exception {
    Coordination other = applications.start(applications.ofNode(0)).getBean(Coordination.class);
    applications.start(applications.ofNode(1));
    ConfigurableApplicationContext leaving =
        applications.start(
            applications.ofNode(
                2,
                "skywalker.coordination.lease=3s",
                "spring.lifecycle.timeout-per-shutdown-phase=100ms",
                "spring.task.scheduling.shutdown.await-termination=true",
                "spring.task.scheduling.shutdown.await-termination-period=2m"),
            Job.class);
    Job job = leaving.getBean(Job.class);
    assertTrue(job.running.await(90, SECONDS));
    CompletableFuture<Hold> next = new CompletableFuture<>();
    other.campaign("reports", next::complete);

    CompletableFuture<Void> closed = CompletableFuture.runAsync(leaving::close);
    assertThrows(TimeoutException.class, () -> next.get(12, SECONDS));
    job.end.countDown();
    next.get(30, SECONDS);
    closed.get(30, SECONDS);
  }
}

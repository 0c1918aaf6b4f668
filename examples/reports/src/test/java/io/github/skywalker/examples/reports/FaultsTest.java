package io.github.skywalker.examples.reports;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.util.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Four workers that run the executable jar. Each fault hits one in the middle of a job. */
@Tag("long")
@Tag("real-time")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "It has no signal that pauses a process")
class FaultsTest {
  /** Far less than the lease of 6 s, and than lockAtMostFor. */
  private static final Duration SHORT = Duration.ofMillis(500);

  @TempDir Path directory;

  private final Jobs jobs = new Jobs();
  private Store store;
  private Deployment deployment;

  /** A job that is in the store, and its worker. */
  private record Victim(Jobs.Kept kept, Store.Request request, int worker) {}

  private Victim catchIn(String job) throws Exception {
    Jobs.Kept kept = jobs.keepNext(job);
    Store.Request request = kept.request().get(120, SECONDS);
    return new Victim(kept, request, Integer.parseInt(request.worker().substring(1)));
  }

  /** Waits until the store accepts a further request with a property. */
  private void awaitAccepted(String what, Predicate<Store.Request> wanted) {
    int known = store.outcomes().size();
    Await.slowly(120, what)
        .until(() ->
            store.outcomes().stream()
                .skip(known)
                .anyMatch(each -> each.isAccepted() && wanted.test(each.request())));
  }

  private void awaitSuccessor(Victim victim) {
    awaitAccepted(
        "a successor of " + victim.request,
        next ->
            next.job().equals(victim.request.job())
                && !next.worker().equals(victim.request.worker()));
  }

  private void awaitWork(int worker) {
    awaitAccepted(
        "work of worker " + worker,
        next -> next.job().equals("stock") && next.worker().equals("/" + worker));
  }

  private void assertNoOverlapFor(Duration time) {
    Await.seconds(30).during(time).until(() -> true);
    assertEquals(List.of(), jobs.overlaps());
  }

  private void kill(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.processes.kill(victim.worker).get();
    victim.kept.finish();
    awaitSuccessor(victim);
    deployment.start(victim.worker);
    awaitWork(victim.worker);
  }

  private void pauseBriefly(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.processes.signal(victim.worker, "STOP");
    assertNoOverlapFor(SHORT);
    deployment.processes.signal(victim.worker, "CONT");
    victim.kept.finish();
    awaitWork(victim.worker);
  }

  /** Returns the request of the paused worker, which ends after that of its successor. */
  private Store.Request pauseBeyondTheLease(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.processes.signal(victim.worker, "STOP");
    assertNoOverlapFor(Duration.ofSeconds(2));
    jobs.excuse(victim.request);
    awaitSuccessor(victim);
    deployment.processes.signal(victim.worker, "CONT");
    victim.kept.finish();
    awaitWork(victim.worker);
    return victim.request;
  }

  private void cut(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.cut(victim.worker, true);
    assertNoOverlapFor(Duration.ofSeconds(2));
    victim.kept.finish();
    awaitSuccessor(victim);
    deployment.cut(victim.worker, false);
    awaitWork(victim.worker);
  }

  private void shutDown(String job) throws Exception {
    Victim victim = catchIn(job);
    Process process = deployment.processes.process(victim.worker);
    process.destroy();
    assertNoOverlapFor(Duration.ofSeconds(2));
    assertTrue(process.isAlive(), "it waits for its job");
    victim.kept.finish();
    awaitSuccessor(victim);
    assertTrue(process.waitFor(60, SECONDS));
  }

  private long lastTokenInTheMap() throws Exception {
    try (Client client = Client.connect(deployment.join());
        Coordination coordination = Coordination.open(client.group("coordination"), "test")) {
      return Long.parseLong(coordination.map().get("stock/last-token").get().orElseThrow().value());
    }
  }

  @Test
  @Timeout(900)
  void noJobOverlapsAndNoOlderTokenIsAccepted() throws Exception {
    try (Store started = new Store(0, jobs);
        Deployment workers = new Deployment(directory, started.port())) {
      store = started;
      deployment = workers;
      try {
        disturb();
      } catch (Exception | AssertionError failure) {
        failure.addSuppressed(new AssertionError(workers.processes.logs()));
        throw failure;
      }
    }
  }

  private void disturb() throws Exception {
    for (int worker = 0; worker < Deployment.WORKERS; worker++) {
      deployment.start(worker);
    }
    for (int worker = 0; worker < Deployment.WORKERS; worker++) {
      awaitWork(worker);
    }
    for (String job : List.of("stock", "report")) {
      pauseBriefly(job);
      cut(job);
      kill(job);
    }
    var _ = pauseBeyondTheLease("report");
    Store.Request stale = pauseBeyondTheLease("stock");
    shutDown("stock");

    assertEquals(List.of(), jobs.overlaps());
    List<Store.Outcome> writes =
        store.outcomes().stream().filter(each -> each.request().job().equals("stock")).toList();
    assertEquals(
        List.of(stale),
        writes.stream().filter(each -> !each.isAccepted()).map(Store.Outcome::request).toList(),
        "Only the worker that was paused beyond its lease has sent an old token");
    List<Long> accepted =
        writes.stream()
            .filter(Store.Outcome::isAccepted)
            .map(each -> each.request().token())
            .toList();
    assertEquals(accepted.stream().sorted().distinct().toList(), accepted);
    assertFalse(lastTokenInTheMap() < stale.token());
  }
}

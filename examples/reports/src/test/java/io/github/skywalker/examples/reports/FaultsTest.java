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

/** Four instances of the executable jar. Each fault hits one in the middle of a job. */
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

  /** A job that is in the store, and its instance. */
  private record Victim(Jobs.Kept kept, Store.Request request, int instance) {}

  private Victim catchIn(String job) throws Exception {
    Jobs.Kept kept = jobs.keepNext(job);
    Store.Request request = kept.request().get(120, SECONDS);
    return new Victim(kept, request, Integer.parseInt(request.instance().substring(1)));
  }

  /** Waits until the store accepts a further request with a property. */
  private void awaitAccepted(String what, Predicate<Store.Request> wanted) {
    int known = store.outcomes().size();
    Await.slowly(120, what)
        .until(
            () ->
                store.outcomes().stream()
                    .skip(known)
                    .anyMatch(each -> each.isAccepted() && wanted.test(each.request())));
  }

  private void awaitSuccessor(Victim victim) {
    awaitAccepted(
        "a successor of " + victim.request,
        next ->
            next.job().equals(victim.request.job())
                && !next.instance().equals(victim.request.instance()));
  }

  private void awaitWork(int instance) {
    awaitAccepted(
        "work of instance " + instance,
        next -> next.job().equals("stock") && next.instance().equals("/" + instance));
  }

  private void assertNoOverlapFor(Duration time) {
    Await.seconds(30).during(time).until(() -> true);
    assertEquals(List.of(), jobs.overlaps());
  }

  private void kill(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.processes.kill(victim.instance).get();
    victim.kept.finish();
    awaitSuccessor(victim);
    deployment.start(victim.instance);
    awaitWork(victim.instance);
  }

  private void pauseBriefly(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.processes.signal(victim.instance, "STOP");
    assertNoOverlapFor(SHORT);
    deployment.processes.signal(victim.instance, "CONT");
    victim.kept.finish();
    awaitWork(victim.instance);
  }

  /** Returns the request of the paused instance, which ends after that of its successor. */
  private Store.Request pauseBeyondTheLease(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.processes.signal(victim.instance, "STOP");
    assertNoOverlapFor(Duration.ofSeconds(2));
    jobs.excuse(victim.request);
    awaitSuccessor(victim);
    deployment.processes.signal(victim.instance, "CONT");
    victim.kept.finish();
    awaitWork(victim.instance);
    return victim.request;
  }

  private void cut(String job) throws Exception {
    Victim victim = catchIn(job);
    deployment.cut(victim.instance, true);
    assertNoOverlapFor(Duration.ofSeconds(2));
    victim.kept.finish();
    awaitSuccessor(victim);
    deployment.cut(victim.instance, false);
    awaitWork(victim.instance);
  }

  private void shutDown(String job) throws Exception {
    Victim victim = catchIn(job);
    Process process = deployment.processes.process(victim.instance);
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
        Deployment instances = new Deployment(directory, started.port())) {
      store = started;
      deployment = instances;
      try {
        disturb();
      } catch (Exception | AssertionError failure) {
        failure.addSuppressed(new AssertionError(instances.processes.logs()));
        throw failure;
      }
    }
  }

  private void disturb() throws Exception {
    for (int instance = 0; instance < Deployment.INSTANCES; instance++) {
      deployment.start(instance);
    }
    for (int instance = 0; instance < Deployment.INSTANCES; instance++) {
      awaitWork(instance);
    }
    for (String job : List.of("stock", "report")) {
      pauseBriefly(job);
      cut(job);
      kill(job);
    }
    var unused = pauseBeyondTheLease("report");
    Store.Request stale = pauseBeyondTheLease("stock");
    shutDown("stock");

    assertEquals(List.of(), jobs.overlaps());
    List<Store.Outcome> writes =
        store.outcomes().stream().filter(each -> each.request().job().equals("stock")).toList();
    assertEquals(
        List.of(stale),
        writes.stream().filter(each -> !each.isAccepted()).map(Store.Outcome::request).toList(),
        "Only the instance that was paused beyond its lease has sent an old token");
    List<Long> accepted =
        writes.stream()
            .filter(Store.Outcome::isAccepted)
            .map(each -> each.request().token())
            .toList();
    assertEquals(accepted.stream().sorted().distinct().toList(), accepted);
    assertFalse(lastTokenInTheMap() < stale.token());
  }
}

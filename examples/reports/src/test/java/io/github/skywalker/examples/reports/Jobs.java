package io.github.skywalker.examples.reports;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The jobs that work in the store at present. It records their overlaps, and keeps a job in the
 * store while the test disturbs its worker. Thread: any.
 */
final class Jobs implements Consumer<Store.Request> {
  /** The work of each job, so that two jobs that run at once would meet in the store. */
  private static final Duration WORK = Duration.ofMillis(100);

  /** A job that stays in the store until {@link #finish}. */
  static final class Kept {
    private final String job;
    private final CompletableFuture<Store.Request> request = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private Kept(String job) {
      this.job = job;
    }

    CompletableFuture<Store.Request> request() {
      return request;
    }

    void finish() {
      finished.complete(null);
    }
  }

  // Guarded by `this`.
  private final List<Store.Request> running = new ArrayList<>();
  private final List<String> overlaps = new ArrayList<>();
  private final List<Kept> wanted = new ArrayList<>();

  /** Keeps the next request of a job. */
  synchronized Kept keepNext(String job) {
    Kept kept = new Kept(job);
    wanted.add(kept);
    return kept;
  }

  /** Lets others overlap a request, because its process is dead or paused beyond its lease. */
  synchronized void excuse(Store.Request request) {
    running.removeIf(each -> each.worker().equals(request.worker()));
  }

  synchronized List<String> overlaps() {
    return List.copyOf(overlaps);
  }

  @Override
  public void accept(Store.Request request) {
    Kept kept = begin(request);
    if (kept == null) {
      Uninterruptibles.sleepUninterruptibly(WORK);
    } else {
      kept.request.complete(request);
      kept.finished.join();
    }
    end(request);
  }

  private synchronized Kept begin(Store.Request request) {
    running.stream()
        .filter(other -> other.job().equals(request.job()))
        .forEach(other -> overlaps.add(request + " has begun during " + other));
    running.add(request);
    Kept kept =
        wanted.stream().filter(each -> each.job.equals(request.job())).findAny().orElse(null);
    wanted.remove(kept);
    return kept;
  }

  private synchronized void end(Store.Request request) {
    running.remove(request);
  }
}

package io.github.skywalker.examples.saber.fault;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.github.skywalker.examples.saber.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Threads that repeat tasks until they are stopped. A failure of a task fails the test. */
final class Workers {

  /** One round of a worker. */
  interface Task {
    void run() throws Exception;
  }

  private record Worker(String name, AtomicLong rounds, FutureTask<Void> end) {}

  private final List<Worker> workers = new ArrayList<>();
  private volatile boolean isStopped;

  void repeat(String name, Task task) {
    AtomicLong rounds = new AtomicLong();
    FutureTask<Void> end =
        new FutureTask<>(() -> {
          while (!isStopped) {
            task.run();
            rounds.incrementAndGet();
            Thread.sleep(10); // Limits the load.
          }
          return null;
        });
    workers.add(new Worker(name, rounds, end));
    Thread thread = new Thread(end, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits until every worker has completed further rounds. */
  void awaitProgress() throws Exception {
    Map<Worker, Long> before =
        workers.stream()
            .collect(Collectors.toMap(worker -> worker, worker -> worker.rounds().get()));
    for (Worker worker : workers) {
      Await.until(
          worker.name() + " continues",
          () -> {
            for (Worker each : workers) {
              if (each.end().isDone()) {
                each.end().get();
              }
            }
            return worker.rounds().get() >= before.get(worker) + 3;
          });
    }
  }

  void stop() throws Exception {
    isStopped = true;
    for (Worker worker : workers) {
      worker.end().get(Await.LIMIT_SECONDS, SECONDS);
    }
  }
}

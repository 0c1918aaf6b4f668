package io.github.skywalker.examples.torture.workload;

import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Incidents;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.UnexpectedAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Repeats activities, each on its own thread. */
final class Activities {

  private static final Logger log = LoggerFactory.getLogger(Activities.class);
  private static final int RETRY_MILLIS = 25;

  private final Incidents incidents;
  private final Results results;
  private final List<Thread> threads = new ArrayList<>();

  Activities(Incidents incidents, Results results) {
    this.incidents = incidents;
    this.results = results;
  }

  void start(String name, Background.Activity activity) {
    Thread thread = new Thread(() -> repeat(activity), name);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failed, defect) -> {
      log.error("{} has failed", name, defect);
      results.wrong(name + " has failed: " + defect);
    });
    threads.add(thread);
    thread.start();
  }

  private void repeat(Background.Activity activity) {
    try {
      while (!Thread.interrupted()) {
        try {
          activity.run();
        } catch (IOException failure) {
          if (failure instanceof UnexpectedAnswer answer) {
            incidents.answered(answer);
          }
          log.debug("{}: {}", Thread.currentThread().getName(), failure.toString());
          Thread.sleep(RETRY_MILLIS);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops all activities, and waits for their last answers. */
  void stop() throws InterruptedException {
    threads.forEach(Thread::interrupt);
    for (Thread thread : threads) {
      thread.join();
    }
  }
}

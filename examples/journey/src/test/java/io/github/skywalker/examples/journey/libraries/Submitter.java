package io.github.skywalker.examples.journey.libraries;

import io.github.skywalker.examples.journey.server.Conditions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread that submits numbered jobs or sessions to a library, and records the acknowledged ones.
 * It uses a first server until a request fails, and then a second one.
 */
final class Submitter implements AutoCloseable {
  /** Bounds the backlog of a slow worker, and so the duration of a test. */
  private static final int UNFINISHED = 20;

  /** The use of a library. */
  interface Library {
    /** Returns normally only if the library has acknowledged the request. */
    void submit(int port, long number) throws Exception;

    /** Returns whether the job was executed, or the session can be read. */
    boolean isDone(long number);

    /** Returns the warnings and errors of the worker. */
    List<String> complaints();
  }

  private final String name;
  private final Library library;
  private final Thread thread;
  private final Set<Long> unfinished = ConcurrentHashMap.newKeySet();
  private final List<Long> acknowledged = new CopyOnWriteArrayList<>();
  private final List<Exception> failures = new CopyOnWriteArrayList<>();
  private volatile boolean isStopped;

  Submitter(String name, Library library, int firstPort, int secondPort) {
    this.name = name;
    this.library = library;
    this.thread = new Thread(() -> run(firstPort, secondPort), name);
    thread.setDaemon(true);
    thread.start();
  }

  private void run(int firstPort, int secondPort) {
    for (long number = 1; !isStopped; number++) {
      try {
        if (unfinished.size() >= UNFINISHED) {
          unfinished.removeIf(library::isDone);
        } else {
          library.submit(failures.isEmpty() ? firstPort : secondPort, number);
          acknowledged.add(number);
          unfinished.add(number);
        }
      } catch (Exception failure) {
        failures.add(failure);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(30));
    }
  }

  /** Waits until the given number of further requests are acknowledged, and one of them is done. */
  void awaitProgress(int count) {
    int before = acknowledged.size();
    await(() -> acknowledged.size() >= before + count && library.isDone(acknowledged.get(before)));
  }

  int failures() {
    return failures.size();
  }

  /** Waits until the first server has failed. */
  void awaitFailure() {
    await(() -> !failures.isEmpty());
  }

  /** Stops submitting, and waits until each acknowledged request is done. */
  void finish() {
    isStopped = true;
    await(() -> !thread.isAlive() && acknowledged.stream().allMatch(library::isDone));
  }

  private void await(Callable<Boolean> condition) {
    try {
      Conditions.await(name, condition);
    } catch (Exception late) {
      throw new AssertionError(
          this
              + "; not done: "
              + acknowledged.stream().filter(number -> !library.isDone(number)).toList(),
          late);
    }
  }

  @Override
  public void close() {
    isStopped = true;
  }

  @Override
  public String toString() {
    return "%s: %d acknowledged, %d failed %s; worker: %s"
        .formatted(
            name,
            acknowledged.size(),
            failures.size(),
            failures.stream().limit(2).toList(),
            library.complaints());
  }
}

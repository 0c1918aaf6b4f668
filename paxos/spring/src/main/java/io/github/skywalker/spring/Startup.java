package io.github.skywalker.spring;

import java.util.concurrent.TimeUnit;

/** The first minute of a process, in which it waits for the others without a warning. */
final class Startup {
  private final long began = System.nanoTime();

  boolean isRecent() {
    return System.nanoTime() - began < TimeUnit.MINUTES.toNanos(1);
  }
}

package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.rdb.RdbFile;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Prints the steps of an import, and every two seconds how far a long step has come. */
public final class Progress {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final PrintWriter out;
  private final LongSupplier nanoTime;
  private long printed;

  public Progress(PrintWriter out, LongSupplier nanoTime) {
    this.out = out;
    this.nanoTime = nanoTime;
    this.printed = nanoTime.getAsLong();
  }

  void say(String line) {
    out.println(line);
    out.flush();
    printed = nanoTime.getAsLong();
  }

  /** Prints a line, unless another one was printed a short time ago. */
  void update(Supplier<String> line) {
    if (nanoTime.getAsLong() - printed >= INTERVAL_NANOS) {
      say(line.get());
    }
  }

  /** Like {@link #update(Supplier)}, for a step that reads a file. */
  void update(String step, RdbFile file, long keys) {
    update(() -> step + ": " + 100 * file.position() / file.length() + "%, " + count(keys, "key"));
  }

  /** Returns a number with a noun, which gets an s unless the number is 1. */
  static String count(long number, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
  }
}

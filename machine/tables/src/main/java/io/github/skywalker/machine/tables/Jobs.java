package io.github.skywalker.machine.tables;

import com.google.common.primitives.Longs;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Runs the {@link Job}s of a machine in its wake-ups, so that all replicas make each step between
 * the same two commands. A wake-up makes one step of each pending job. Thread: apply loop.
 */
final class Jobs {
  private final List<Job> all;

  /** The progress of each job that has work. Thread: any. */
  private volatile Map<Job, String> shown = Map.of();

  Jobs(List<Job> all) {
    this.all = all;
  }

  /** Returns the time of the next steps; empty if no job is pending. */
  Optional<Instant> nextStep(Store stored, int version) {
    Map<Job, String> progress = Map.of();
    boolean isPending = false;
    for (Job job : all) {
      Optional<String> ofJob = job.describe(stored, version);
      if (ofJob.isPresent()) {
        progress = new LinkedHashMap<>(progress);
        progress.put(job, ofJob.get());
        isPending = isPending || job.isPending(stored, version);
      }
    }
    shown = progress;
    if (!isPending) {
      return Optional.empty();
    }
    byte[] next = stored.get(Layout.NEXT_STEP);
    return Optional.of(Instant.ofEpochMilli(next == null ? 0 : Longs.fromByteArray(next)));
  }

  /** Describes the progress as of the last call of {@link #nextStep}. Thread: any. */
  Optional<String> describe() {
    return Optional.of(String.join("; ", shown.values())).filter(text -> !text.isEmpty());
  }

  /** Like the other {@code describe}, for one job. */
  Optional<String> describe(Job job) {
    return Optional.ofNullable(shown.get(job));
  }

  /**
   * Makes the steps that are due at a time.
   *
   * @param own hides the entries of other shards
   */
  void step(Transaction.Cause cause, int version, Calls.Steps steps, UnaryOperator<Store> own)
      throws Exception {
    Instant time = cause.time();
    if (steps
        .read(stored -> nextStep(own.apply(stored), version))
        .map(time::isBefore)
        .orElse(true)) {
      return;
    }
    Optional<Job> alone =
        steps.read(stored -> all.stream().filter(job -> job.excludesOthers(stored)).findFirst());
    long shortest = Long.MAX_VALUE;
    for (Job job : alone.map(List::of).orElse(all)) {
      if (steps.read(stored -> job.canStep(own.apply(stored), version, cause.format()))) {
        shortest = Math.min(shortest, job.pauseMillis());
        long pause = shortest;
        steps.change(stored -> {
          Transaction transaction = new Transaction(own.apply(stored), version, cause);
          job.step(transaction);
          long next = time.toEpochMilli() + pause;
          var _ = stored.replace(Layout.NEXT_STEP, Longs.toByteArray(next));
          transaction.finish();
        });
      }
    }
  }
}

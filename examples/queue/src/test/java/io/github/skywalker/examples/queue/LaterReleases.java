package io.github.skywalker.examples.queue;

import io.github.skywalker.api.records.Default;
import io.github.skywalker.api.records.Removed;
import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.records.StoredAs;
import io.github.skywalker.api.records.Widened;
import io.github.skywalker.examples.queue.Jobs.JobKey;
import io.github.skywalker.examples.queue.Jobs.Turn;
import io.github.skywalker.examples.queue.Request.State;
import io.github.skywalker.machine.tables.TableHistory;
import io.github.skywalker.machine.tables.TableMachine;
import java.time.Instant;
import java.util.Optional;

/** Three releases after {@link Jobs}, which together make each kind of change. */
final class LaterReleases {
  private static final TableHistory<Turn, Boolean> READY =
      TableHistory.ofTable("ready", Turn.class, Boolean.class);
  private static final TableHistory<JobKey, Void> DUE = TableHistory.ofTimers("due", JobKey.class);
  private static final TableHistory<JobKey, Instant> RECEIPTS =
      TableHistory.ofTable("receipts", JobKey.class, Instant.class).addedIn(2);
  private static final TableHistory<JobKey, Void> OLD_RECEIPTS =
      TableHistory.ofTimers("old-receipts", JobKey.class).addedIn(2);

  private LaterReleases() {}

  static TableMachine withVersion(int version) {
    return switch (version) {
      case 1 -> new Jobs();
      case 2 -> new Version2();
      case 3 -> new Version3();
      case 4 -> new Version4();
      default -> throw new IllegalArgumentException("No release has version " + version);
    };
  }

  private abstract static class WithFirstKeys<J> extends LaterJobs<JobKey, J, Turn> {
    WithFirstKeys(
        Class<J> row,
        TableHistory<Turn, Boolean> ready,
        TableHistory<JobKey, Void> due,
        TableHistory<JobKey, Instant> receipts,
        TableHistory<JobKey, Void> oldReceipts) {
      super(TableHistory.ofTable("jobs", JobKey.class, row), ready, due, receipts, oldReceipts);
    }

    @Override
    JobKey keyOf(JobKey name) {
      return name;
    }

    @Override
    JobKey nameOf(JobKey key) {
      return key;
    }

    @Override
    Turn turnOf(JobKey name, Instant since) {
      return new Turn(name.tenant(), since, name.id());
    }

    @Override
    String idOf(Turn turn) {
      return turn.id();
    }
  }

  record Job2(
      State state,
      Instant since,
      @Widened(since = 2, from = int.class) long attempt,
      int tries,
      @StoredAs("payload") String body,
      @Since(1) int priority,
      @Since(2) @Default(LaterJobs.DEFAULT_KIND) String kind,
      @Since(2) Optional<Instant> changed) {}

  /** Adds, widens and renames fields, and adds a table and timers. */
  private static final class Version2 extends WithFirstKeys<Job2> {
    Version2() {
      super(Job2.class, READY, DUE, RECEIPTS, OLD_RECEIPTS);
    }

    @Override
    Job2 rowOf(Job job) {
      Optional<Instant> changed = Optional.of(now()).filter(_ -> groupVersion() >= 2);
      return new Job2(
          job.state(),
          job.since(),
          job.attempt(),
          job.tries(),
          job.payload(),
          job.priority(),
          job.kind(),
          changed);
    }

    @Override
    Job jobOf(Job2 row) {
      return new Job(
          row.state, row.since, row.attempt, row.tries, row.body, row.priority, row.kind);
    }
  }

  record Job3(
      State state,
      Instant since,
      @Widened(since = 2, from = int.class) long attempt,
      int tries,
      @StoredAs("payload") String body,
      @Since(1) int priority,
      @Since(2) @Default(LaterJobs.DEFAULT_KIND) String kind,
      @Since(2) @Removed(3) Optional<Instant> changed) {}

  private static final TableHistory<Turn, Boolean> WAITING = READY.renamed(3, "waiting");
  private static final TableHistory<JobKey, Void> DEADLINES = DUE.renamed(3, "deadlines");

  /** Removes a field, and renames and removes a table and timers. */
  private static final class Version3 extends WithFirstKeys<Job3> {
    Version3() {
      super(Job3.class, WAITING, DEADLINES, RECEIPTS.removedIn(3), OLD_RECEIPTS.removedIn(3));
    }

    @Override
    Job3 rowOf(Job job) {
      Optional<Instant> changed = Optional.of(now()).filter(_ -> groupVersion() >= 2);
      return new Job3(
          job.state(),
          job.since(),
          job.attempt(),
          job.tries(),
          job.payload(),
          job.priority(),
          job.kind(),
          changed);
    }

    @Override
    Job jobOf(Job3 row) {
      return new Job(
          row.state, row.since, row.attempt, row.tries, row.body, row.priority, row.kind);
    }
  }

  record Progress(State state, Instant since, long attempt) {}

  record Work(String kind, String body, int tries, int priority) {}

  record Task(Progress progress, Work work) {
    static Task of(Job3 job) {
      return new Task(
          new Progress(job.state, job.since, job.attempt),
          new Work(job.kind, job.body, job.tries, job.priority));
    }

    Job3 toJob() {
      return new Job3(
          progress.state,
          progress.since,
          progress.attempt,
          work.tries,
          work.body,
          work.priority,
          work.kind,
          Optional.empty());
    }
  }

  /** Sorts the jobs of a tenant in another order than {@link JobKey}. */
  record TaskKey(String tenant, int bucket, String id) {
    static TaskKey of(JobKey name) {
      return new TaskKey(name.tenant(), Math.floorMod(name.id().hashCode(), 16), name.id());
    }

    JobKey toName() {
      return new JobKey(tenant, id);
    }
  }

  record Place(String tenant, long millis, String id) {
    static Place of(Turn turn) {
      return new Place(turn.tenant(), turn.since().toEpochMilli(), turn.id());
    }

    Turn toTurn() {
      return new Turn(tenant, Instant.ofEpochMilli(millis), id);
    }
  }

  /** Converts rows, keys and the keys of timers with functions. */
  private static final class Version4 extends LaterJobs<TaskKey, Task, Place> {
    Version4() {
      super(
          TableHistory.ofTable("jobs", JobKey.class, Job3.class)
              .rows(4, Task.class, Task::of, Task::toJob)
              .keys(4, TaskKey.class, 1, TaskKey::of, TaskKey::toName),
          WAITING.keys(4, Place.class, 1, Place::of, Place::toTurn),
          DEADLINES.keys(4, TaskKey.class, 1, TaskKey::of, TaskKey::toName),
          RECEIPTS.removedIn(3),
          OLD_RECEIPTS.removedIn(3));
    }

    @Override
    TaskKey keyOf(JobKey name) {
      return TaskKey.of(name);
    }

    @Override
    JobKey nameOf(TaskKey key) {
      return key.toName();
    }

    @Override
    Task rowOf(Job job) {
      return new Task(
          new Progress(job.state(), job.since(), job.attempt()),
          new Work(job.kind(), job.payload(), job.tries(), job.priority()));
    }

    @Override
    Job jobOf(Task row) {
      Job3 job = row.toJob();
      return new Job(
          job.state, job.since, job.attempt, job.tries, job.body, job.priority, job.kind);
    }

    @Override
    Place turnOf(JobKey name, Instant since) {
      return Place.of(new Turn(name.tenant(), since, name.id()));
    }

    @Override
    String idOf(Place turn) {
      return turn.id();
    }
  }
}

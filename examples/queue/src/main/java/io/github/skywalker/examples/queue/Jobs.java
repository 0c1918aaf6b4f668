package io.github.skywalker.examples.queue;

import static java.util.stream.Collectors.toMap;

import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.examples.queue.Request.Acknowledge;
import io.github.skywalker.examples.queue.Request.Count;
import io.github.skywalker.examples.queue.Request.Discard;
import io.github.skywalker.examples.queue.Request.Enqueue;
import io.github.skywalker.examples.queue.Request.Lease;
import io.github.skywalker.examples.queue.Request.Leased;
import io.github.skywalker.examples.queue.Request.State;
import io.github.skywalker.machine.tables.Row;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableHistory;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.machine.tables.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The jobs of all tenants of one shard. Version 1 adds priorities, {@link Discard}, and a pause
 * before each further attempt.
 */
public final class Jobs extends TableMachine {
  private static final Duration PAUSE = Duration.ofMillis(500);

  record JobKey(String tenant, String id) {}

  record Job(
      State state, Instant since, int attempt, int tries, String payload, @Since(1) int priority) {}

  /** The place of a ready job without a priority. */
  record Turn(String tenant, Instant since, String id) {}

  /** The place of a ready job with a priority. Its rank is the negative of the priority. */
  record UrgentTurn(String tenant, int rank, Instant since, String id) {}

  record Tally(String tenant, State state) {}

  final Table<JobKey, Job> jobs = table("jobs", JobKey.class, Job.class);
  final Table<Turn, Boolean> ready = table("ready", Turn.class, Boolean.class);
  final Table<UrgentTurn, Boolean> urgent =
      table(TableHistory.ofTable("urgent", UrgentTurn.class, Boolean.class).addedIn(1));
  final Table<Tally, Long> counts = table("counts", Tally.class, Long.class);
  final Timers<JobKey> due = timers("due", JobKey.class, this::endDelayOrLease);

  /** Creates an empty shard. */
  public Jobs() {
    super(Request.SERVICE);
    onVoidCommand(Enqueue.class, this::enqueue);
    onCommand(Lease.class, this::lease);
    onVoidCommand(Acknowledge.class, this::acknowledge);
    onCommand(Discard.class, job -> remove(new JobKey(job.tenant(), job.id())).isPresent());
    onQuery(Count.class, this::count);
  }

  private void enqueue(Enqueue job) {
    JobKey key = new JobKey(job.tenant(), job.id());
    require(job.tries() > 0, "A job needs at least one try");
    require(!job.delay().isNegative(), "A delay must not be negative");
    require(job.priority() >= 0, "A priority must not be negative");
    require(!jobs.contains(key), "The job exists");
    State state = job.delay().isZero() ? State.READY : State.DELAYED;
    add(key, new Job(state, now(), 0, job.tries(), job.payload(), job.priority()));
    if (state == State.DELAYED) {
      due.set(key, job.delay());
    }
  }

  private Optional<Leased> lease(Lease lease) {
    require(lease.time().compareTo(Duration.ZERO) > 0, "The time of a lease must be positive");
    Optional<String> id =
        urgent
            .prefix(lease.tenant())
            .first()
            .map(turn -> turn.key().id())
            .or(() -> ready.prefix(lease.tenant()).first().map(turn -> turn.key().id()));
    if (id.isEmpty()) {
      return Optional.empty();
    }
    JobKey key = new JobKey(lease.tenant(), id.get());
    Job job = remove(key).orElseThrow();
    add(key, in(State.LEASED, job, job.attempt() + 1));
    due.set(key, lease.time());
    return Optional.of(new Leased(key.id(), job.attempt() + 1, job.payload()));
  }

  private void acknowledge(Acknowledge done) {
    Optional<Job> job = remove(new JobKey(done.tenant(), done.id()));
    require( // A refusal undoes the removal.
        job.isPresent()
            && job.get().state() == State.LEASED
            && job.get().attempt() == done.attempt(),
        "The lease has ended");
    addToCount(done.tenant(), State.DONE, 1);
  }

  private void endDelayOrLease(JobKey key) {
    Job job = remove(key).orElseThrow();
    State next = job.attempt() < job.tries() ? State.READY : State.DEAD;
    if (groupVersion() >= 1 && job.state() == State.LEASED && next == State.READY) {
      next = State.DELAYED;
      due.set(key, PAUSE.multipliedBy(job.attempt()));
    }
    add(key, in(next, job, job.attempt()));
  }

  private Map<State, Long> count(Count query) {
    return counts.prefix(query.tenant()).stream()
        .collect(toMap(tally -> tally.key().state(), Row::value));
  }

  private Job in(State state, Job job, int attempt) {
    return new Job(state, now(), attempt, job.tries(), job.payload(), job.priority());
  }

  private void add(JobKey key, Job job) {
    jobs.put(key, job);
    addToCount(key.tenant(), job.state(), 1);
    if (job.state() == State.READY && job.priority() > 0) {
      urgent.put(new UrgentTurn(key.tenant(), -job.priority(), job.since(), key.id()), true);
    } else if (job.state() == State.READY) {
      ready.put(new Turn(key.tenant(), job.since(), key.id()), true);
    }
  }

  private Optional<Job> remove(JobKey key) {
    Optional<Job> removed = jobs.get(key);
    removed.ifPresent(job -> {
      jobs.delete(key);
      due.cancel(key);
      addToCount(key.tenant(), job.state(), -1);
      ready.delete(new Turn(key.tenant(), job.since(), key.id()));
      urgent.delete(new UrgentTurn(key.tenant(), -job.priority(), job.since(), key.id()));
    });
    return removed;
  }

  private void addToCount(String tenant, State state, int change) {
    Tally key = new Tally(tenant, state);
    long count = counts.get(key).orElse(0L) + change;
    if (count == 0) {
      counts.delete(key);
    } else {
      counts.put(key, count);
    }
  }

  private static void require(boolean condition, String refusal) {
    if (!condition) {
      throw new RefusedException(refusal);
    }
  }
}

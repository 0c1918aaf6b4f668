package io.github.skywalker.examples.queue;

import static java.util.stream.Collectors.toMap;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.Since;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.examples.queue.Jobs.JobKey;
import io.github.skywalker.examples.queue.Jobs.Tally;
import io.github.skywalker.examples.queue.Jobs.UrgentTurn;
import io.github.skywalker.examples.queue.Request.Acknowledge;
import io.github.skywalker.examples.queue.Request.Count;
import io.github.skywalker.examples.queue.Request.Discard;
import io.github.skywalker.examples.queue.Request.Enqueue;
import io.github.skywalker.examples.queue.Request.State;
import io.github.skywalker.machine.tables.Row;
import io.github.skywalker.machine.tables.Table;
import io.github.skywalker.machine.tables.TableHistory;
import io.github.skywalker.machine.tables.TableMachine;
import io.github.skywalker.machine.tables.Timers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rules of {@link Jobs} for the {@link LaterReleases}, which differ in their stored types.
 *
 * @param <K> the key of a job and of its timer
 * @param <J> the row of a job
 * @param <T> the key of a ready job without a priority
 */
abstract class LaterJobs<K, J, T> extends TableMachine {
  /** Its result has gained a field. */
  record Lease(String tenant, Duration time) implements Command<Optional<Leased>> {}

  record Leased(String id, int attempt, String payload, @Since(2) String kind) {}

  /** Returns all rows and timers of a tenant's jobs without a priority. */
  record Dump(String tenant) implements Query<Content> {}

  record Content(Map<String, Job> jobs, Map<String, Instant> timers, List<String> ready) {}

  /** Returns the number of the receipts of jobs that were done lately. */
  record Receipts() implements Query<Long> {}

  /** A job as the rules see it in each release. */
  record Job(
      State state,
      Instant since,
      long attempt,
      int tries,
      String payload,
      int priority,
      String kind) {}

  static final String DEFAULT_KIND = "mail";
  static final Service SERVICE =
      Service.of(
          Enqueue.class,
          Lease.class,
          Acknowledge.class,
          Discard.class,
          Count.class,
          Dump.class,
          Receipts.class);

  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Table<K, J> jobs;
  private final Table<T, Boolean> ready;
  private final Table<UrgentTurn, Boolean> urgent =
      table(TableHistory.ofTable("urgent", UrgentTurn.class, Boolean.class).addedIn(1));
  private final Table<Tally, Long> counts = table("counts", Tally.class, Long.class);
  private final Table<JobKey, Instant> receipts;
  private final Timers<K> due;
  private final Timers<JobKey> oldReceipts;

  LaterJobs(
      TableHistory<K, J> jobs,
      TableHistory<T, Boolean> ready,
      TableHistory<K, Void> due,
      TableHistory<JobKey, Instant> receipts,
      TableHistory<JobKey, Void> oldReceipts) {
    super(SERVICE);
    this.jobs = table(jobs);
    this.ready = table(ready);
    this.receipts = table(receipts);
    this.due = timers(due, key -> endDelayOrLease(nameOf(key)));
    this.oldReceipts = timers(oldReceipts, this.receipts::delete);
    onVoidCommand(Enqueue.class, this::enqueue);
    onCommand(Lease.class, this::lease);
    onVoidCommand(Acknowledge.class, this::acknowledge);
    onCommand(Discard.class, job -> remove(new JobKey(job.tenant(), job.id())).isPresent());
    onQuery(Count.class, this::count);
    onQuery(Dump.class, this::dump);
    onQuery(Receipts.class, _ -> this.receipts.all().stream().count());
  }

  abstract K keyOf(JobKey name);

  abstract JobKey nameOf(K key);

  abstract J rowOf(Job job);

  abstract Job jobOf(J row);

  abstract T turnOf(JobKey name, Instant since);

  abstract String idOf(T turn);

  private void enqueue(Enqueue job) {
    JobKey name = new JobKey(job.tenant(), job.id());
    require(job.tries() > 0, "A job needs at least one try");
    require(!job.delay().isNegative(), "A delay must not be negative");
    require(job.priority() >= 0, "A priority must not be negative");
    require(!jobs.contains(keyOf(name)), "The job exists");
    State state = job.delay().isZero() ? State.READY : State.DELAYED;
    String kind = groupVersion() >= 2 && job.priority() > 0 ? "alert" : DEFAULT_KIND;
    add(name, new Job(state, now(), 0, job.tries(), job.payload(), job.priority(), kind));
    if (state == State.DELAYED) {
      due.set(keyOf(name), job.delay());
    }
  }

  private Optional<Leased> lease(Lease lease) {
    require(lease.time().compareTo(Duration.ZERO) > 0, "The time of a lease must be positive");
    Optional<String> id =
        urgent
            .prefix(lease.tenant())
            .first()
            .map(turn -> turn.key().id())
            .or(() -> ready.prefix(lease.tenant()).first().map(turn -> idOf(turn.key())));
    if (id.isEmpty()) {
      return Optional.empty();
    }
    JobKey name = new JobKey(lease.tenant(), id.get());
    Job job = remove(name).orElseThrow();
    int attempt = Math.toIntExact(job.attempt() + 1);
    add(name, in(State.LEASED, job, attempt));
    due.set(keyOf(name), lease.time());
    String kind = groupVersion() >= 2 ? job.kind() : "";
    return Optional.of(new Leased(name.id(), attempt, job.payload(), kind));
  }

  private void acknowledge(Acknowledge done) {
    JobKey name = new JobKey(done.tenant(), done.id());
    Optional<Job> job = remove(name);
    require(
        job.isPresent()
            && job.get().state() == State.LEASED
            && job.get().attempt() == done.attempt(),
        "The lease has ended");
    addToCount(done.tenant(), State.DONE, 1);
    if (groupVersion() >= 2) {
      receipts.put(name, now());
      oldReceipts.set(name, Duration.ofSeconds(30));
    }
  }

  private void endDelayOrLease(JobKey name) {
    Job job = remove(name).orElseThrow();
    State next = job.attempt() < job.tries() ? State.READY : State.DEAD;
    if (groupVersion() >= 1 && job.state() == State.LEASED && next == State.READY) {
      next = State.DELAYED;
      due.set(keyOf(name), PAUSE.multipliedBy(job.attempt()));
    }
    add(name, in(next, job, job.attempt()));
  }

  private Map<State, Long> count(Count query) {
    return counts.prefix(query.tenant()).stream()
        .collect(toMap(tally -> tally.key().state(), Row::value));
  }

  private Content dump(Dump query) {
    List<Row<K, J>> rows = jobs.prefix(query.tenant()).stream().toList();
    return new Content(
        rows.stream().collect(toMap(row -> nameOf(row.key()).id(), row -> jobOf(row.value()))),
        rows.stream()
            .flatMap(row ->
                due.get(row.key()).map(time -> Map.entry(nameOf(row.key()).id(), time)).stream())
            .collect(toMap(Map.Entry::getKey, Map.Entry::getValue)),
        ready.prefix(query.tenant()).stream().map(turn -> idOf(turn.key())).toList());
  }

  private Job in(State state, Job job, long attempt) {
    return new Job(state, now(), attempt, job.tries(), job.payload(), job.priority(), job.kind());
  }

  private void add(JobKey name, Job job) {
    jobs.put(keyOf(name), rowOf(job));
    addToCount(name.tenant(), job.state(), 1);
    if (job.state() == State.READY && job.priority() > 0) {
      urgent.put(new UrgentTurn(name.tenant(), -job.priority(), job.since(), name.id()), true);
    } else if (job.state() == State.READY) {
      ready.put(turnOf(name, job.since()), true);
    }
  }

  private Optional<Job> remove(JobKey name) {
    Optional<Job> removed = jobs.get(keyOf(name)).map(this::jobOf);
    removed.ifPresent(job -> {
      jobs.delete(keyOf(name));
      due.cancel(keyOf(name));
      addToCount(name.tenant(), job.state(), -1);
      ready.delete(turnOf(name, job.since()));
      urgent.delete(new UrgentTurn(name.tenant(), -job.priority(), job.since(), name.id()));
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

package io.github.skywalker.examples.benchmark.features;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedStatus;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupAccess;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Times calls through the Java API of a node, a client or the starter. Thread: one. */
final class JavaCaller {
  /** The way in which events reach this process. */
  interface Subscriber {
    /** Calls {@code onEvent} for each event after a position, until the result is closed. */
    Closeable subscribe(Case subject, FeedPosition after, Runnable onEvent) throws IOException;
  }

  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(2);

  /** The values of one size take at most so many bytes of the map. */
  private static final int MAP_BYTES = 1_000_000;

  /** Delays a sender that has found the backlog full, so that refusals are little of the load. */
  private static final Executor AFTER_REST =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final GroupAccess access;
  private final Function<String, ServiceShards> services;
  private final Coordination coordination;
  private long locks;

  JavaCaller(GroupAccess access, Coordination coordination) {
    this(access, name -> Items.SERVICE.on(access.shards(name)), coordination);
  }

  JavaCaller(
      GroupAccess access, Function<String, ServiceShards> services, Coordination coordination) {
    this.access = access;
    this.services = services;
    this.coordination = coordination;
  }

  Timing time(Case subject, Duration time) throws IOException {
    if (subject.feature() == Feature.EVENT) {
      return timeEvents(subject, time, this::listen);
    }
    Supplier<CompletableFuture<?>> call = callOf(subject);
    return Timing.of(() -> {
      long calls = ClosedLoop.run(subject.inFlight(), ClosedLoop.during(time), call);
      awaitReplies(subject);
      return calls;
    });
  }

  /** A command is in flight until its event has reached the subscriber. */
  Timing timeEvents(Case subject, Duration time, Subscriber subscriber) throws IOException {
    Supplier<CompletableFuture<?>> emit = callOf(subject);
    Queue<CompletableFuture<Boolean>> expected = new ConcurrentLinkedQueue<>();
    Supplier<CompletableFuture<?>> call =
        () -> {
          CompletableFuture<Boolean> event = new CompletableFuture<>();
          expected.add(event);
          return emit.get().thenCompose(_ -> event);
        };
    FeedPosition newest = statusOf(subject).newest();
    try (var _ = subscriber.subscribe(subject, newest, () -> expected.remove().complete(true))) {
      Waiting.result("The first event", call.get());
      return Timing.of(() -> ClosedLoop.run(subject.inFlight(), ClosedLoop.during(time), call));
    }
  }

  private Closeable listen(Case subject, FeedPosition after, Runnable onEvent) {
    FeedSubscription subscription = feedOf(subject).after(after).listen(_ -> onEvent.run());
    return subscription::close;
  }

  /** Waits until the messages of a case have their replies. */
  void awaitReplies(Case subject) throws IOException {
    var hasTime = ClosedLoop.during(Duration.ofMinutes(1));
    while (subject.feature() == Feature.MESSAGE && !statusOf(subject).unanswered().isEmpty()) {
      if (!hasTime.getAsBoolean()) {
        throw new IOException("Messages have got no reply in a minute");
      }
      Waiting.sleep(POLL);
    }
  }

  private GroupFeed feedOf(Case subject) {
    return access.feeds().group(subject.group());
  }

  private FeedStatus statusOf(Case subject) throws IOException {
    return Waiting.result("The status of the feed", feedOf(subject).status());
  }

  /** Waits until the group of a case has executed a command, which adds no row to its items. */
  static void awaitCommand(GroupAccess access, Case subject) throws IOException {
    ServiceShards service = Items.SERVICE.on(access.shards(subject.shards()));
    Waiting.result("A first call", service.call(new Items.Take(Items.tenantOf(0))));
  }

  /** Puts all rows of a case, and returns their number. */
  long fill(Case subject, boolean isRanked) throws IOException {
    ServiceShards service = services.apply(subject.shards());
    byte[] value = Requests.value(subject.bytes());
    int step = subject.bytes() * Items.PAGE > 1 << 20 ? 1 : Items.PAGE;
    int[] next = {0};
    ClosedLoop.run(
        8,
        () -> next[0] < subject.rows(),
        () -> {
          String tenant = Items.tenantOf(next[0]);
          int id = next[0] % Items.PAGE;
          next[0] += step;
          return service.call(
              isRanked
                  ? new Items.PutRanked(tenant, id, step, 0, value)
                  : new Items.Put(tenant, id, step, value));
        });
    return subject.rows();
  }

  /** Puts the entries that a case reads from the map. */
  void fillMap(Case subject) throws IOException {
    String value = "v".repeat(subject.bytes());
    int[] next = {0};
    ClosedLoop.run(
        subject.inFlight(),
        () -> next[0] < MAP_BYTES / subject.bytes(),
        () -> coordination.map().put(mapKey(subject, next[0]++), value));
  }

  private static String mapKey(Case subject, int index) {
    return subject.bytes() + "/key-" + index;
  }

  private static String anyMapKey(Case subject) {
    return mapKey(subject, ThreadLocalRandom.current().nextInt(MAP_BYTES / subject.bytes()));
  }

  private Supplier<CompletableFuture<?>> callOf(Case subject) {
    if (subject.storage() != Storage.NONE) {
      ServiceShards service = services.apply(subject.shards());
      Requests requests = new Requests(subject);
      return () ->
          switch (requests.next()) {
            case Items.Send send -> send(service, send);
            case Command<?> command -> service.call(command);
            case Record query -> service.query((Query<?>) query);
          };
    }
    GroupHandle raw = access.group(RawMachine.GROUP);
    byte[] value = Requests.value(subject.bytes());
    byte[] question = RawMachine.question(subject.bytes());
    String text = "v".repeat(subject.bytes());
    return switch (subject.feature()) {
      case PROPOSAL -> () -> propose(raw, value);
      case TWO_PROPOSALS -> () -> propose(raw, value).thenCompose(_ -> propose(raw, value));
      case QUERY -> () -> raw.query(question);
      case MAP_PUT -> () -> coordination.map().put(anyMapKey(subject), text);
      case MAP_GET -> () -> coordination.map().get(anyMapKey(subject));
      case LOCK ->
          () -> coordination.lockAsync("lock-" + locks++, LOCK_TIMEOUT).thenCompose(Hold::release);
      default -> throw new IllegalStateException("No call: " + subject);
    };
  }

  private static CompletableFuture<Boolean> propose(GroupHandle raw, byte[] value) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    raw.propose(
        value,
        result -> {
          if (result.status() == Status.OK) {
            end.complete(true);
          } else {
            end.completeExceptionally(new IOException("a proposal has got " + result.status()));
          }
        });
    return end;
  }

  /** Repeats a command while the backlog of messages is full. */
  private static CompletableFuture<Boolean> send(ServiceShards service, Items.Send send) {
    return service
        .call(send)
        .thenApply(_ -> true)
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof RefusedException
                ? completedFuture(send).thenComposeAsync(_ -> send(service, send), AFTER_REST)
                : failedFuture(failure));
  }
}

package io.github.skywalker.examples.journey.server.registry;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.ServerSession;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.keyspace.WaitingMoves;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.MoveRegistry;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.pubsub.Subscriptions;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.SessionUpdate;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The sessions of this server in all groups. Thread: any. The work runs on one thread. */
public final class ClientRegistry implements MoveRegistry, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ClientRegistry.class);

  private static final long TICK_MILLIS = 250;

  /** The longest time for which a client waits until the groups have its subscriptions. */
  private static final long PATIENCE_SECONDS = 10;

  private static final long CLOSE_SECONDS = 1;

  /** A client that waits until the groups have all changes up to a number. */
  private record Goal(long change, CompletableFuture<Void> reached) {}

  private final Groups groups;
  private final Node node;
  private final SlotPlacement placement;
  private final Subscriptions subscriptions;
  private final SessionExpiry expiry;
  private final AtomicLong lastTicket = new AtomicLong();
  private final ScheduledExecutorService thread =
      new ScheduledThreadPoolExecutor(
          1,
          new DefaultThreadFactory("client-registry", true),
          new ThreadPoolExecutor.DiscardPolicy());

  /* Thread: that of this object. */

  /** The sessions by the ids of their groups. */
  private final Map<Integer, GroupSession> sessions = new HashMap<>();

  private final Queue<Goal> goals = new ArrayDeque<>();

  /** The groups that clients do not wait for: those that have ended or lack a majority. */
  private final Set<Integer> skippedGroups = new HashSet<>();

  private long changes;

  /** Whether this server needs sessions. It then keeps them until it stops. */
  private boolean isUsed;

  private boolean isFlushDue;

  public ClientRegistry(Groups groups, SlotPlacement placement, Subscriptions subscriptions) {
    this.groups = groups;
    this.node = groups.node();
    this.placement = placement;
    this.subscriptions = subscriptions;
    this.expiry = new SessionExpiry(node, placement);
  }

  public void start() {
    var _ =
        thread.scheduleWithFixedDelay(
            logging(this::tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Called after the number of subscribers of a topic has changed. */
  public void changed(Topic topic) {
    submit(() -> {
      changes++;
      sessions.values().forEach(session -> session.changed(topic, changes));
    });
  }

  /**
   * Completes when all groups with a majority have the earlier changes, or after some seconds. It
   * never fails, because a client that subscribes again after a failure does not expect an error.
   */
  public CompletableFuture<Void> settled() {
    if (groups.isLoading()) {
      return completedFuture(null);
    }
    CompletableFuture<Void> reached = new CompletableFuture<>();
    submit(() -> goals.add(new Goal(changes, reached)));
    return reached.completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public @Nullable Registration prepare(Request.Call move, Stay stay) {
    OptionalInt group = placement.groupOf(Slots.of(move.words()[1]));
    OptionalInt id = group.isEmpty() ? group : placement.id(group.getAsInt());
    return groups.hasSlots() && id.isPresent()
        ? new RegisteredMove(id.getAsInt(), lastTicket.incrementAndGet(), move, stay)
        : null;
  }

  private final class RegisteredMove implements Registration {
    private final int id;
    private final long ticket;
    private final Request.Call call;
    private final Stay stay;

    RegisteredMove(int id, long ticket, Request.Call call, Stay stay) {
      this.id = id;
      this.ticket = ticket;
      this.call = call;
      this.stay = stay;
    }

    @Override
    public Bytes signal() {
      return new Bytes(new WaitingMoves.Ticket(node.self().nodeId(), ticket).signal());
    }

    @Override
    public CompletableFuture<SessionUpdate.MoveResult> send(SessionUpdate.Action action) {
      SessionUpdate.MoveRequest request =
          action == SessionUpdate.Action.WAIT
              ? new SessionUpdate.MoveRequest(action, ticket, call.database(), call.words())
              : new SessionUpdate.MoveRequest(action, ticket);
      CompletableFuture<SessionUpdate.MoveResult> result = new CompletableFuture<>();
      submit(() ->
          sessions
              .computeIfAbsent(id, ClientRegistry.this::open)
              .request(request, () -> stay.admits(id), result));
      return result;
    }
  }

  /** Runs a change, and proposes it after the other changes that wait for the thread. */
  private void submit(Runnable change) {
    thread.execute(
        logging(() -> {
          isUsed = true;
          change.run();
          if (!isFlushDue) {
            isFlushDue = true;
            thread.execute(logging(this::flush));
          }
        }));
  }

  private Runnable logging(Runnable task) {
    return () -> {
      try {
        if (!thread.isShutdown()) {
          task.run();
        }
      } catch (RuntimeException | Error failure) {
        log.warn("Cannot register the clients of this server in the groups", failure);
      }
    };
  }

  private GroupSession open(int id) {
    return new GroupSession(
        node, id, subscriptions, task -> thread.execute(logging(task)), this::completeGoals);
  }

  /** Opens the sessions of new groups. Returns the number of each group by its id. */
  private Map<Integer, Integer> findGroups() {
    Map<Integer, Integer> numbers = new HashMap<>();
    for (int group = 0; group < placement.groupCount(); group++) {
      OptionalInt id = placement.id(group);
      if (id.isPresent()) {
        numbers.put(id.getAsInt(), group);
        sessions.computeIfAbsent(id.getAsInt(), this::open);
      }
    }
    return numbers;
  }

  private void flush() {
    isFlushDue = false;
    if (!groups.isLoading()) {
      findGroups();
      sessions.values().forEach(GroupSession::flush);
      completeGoals();
    }
  }

  private void tick() {
    if (groups.isLoading()) {
      return;
    }
    // A session from before the start of this server must be replaced.
    isUsed = isUsed || IntStream.range(0, placement.groupCount()).anyMatch(g -> noted(g) != null);
    if (isUsed) {
      tickSessions();
    }
    expiry.check();
  }

  /** A group that a resharding has ended keeps its session, because moves may return from it. */
  private void tickSessions() {
    Map<Integer, Integer> numbers = findGroups();
    skippedGroups.clear();
    for (int id : List.copyOf(sessions.keySet())) {
      GroupSession session = requireNonNull(sessions.get(id));
      Integer group = numbers.get(id);
      if (!placement.exists(id)) {
        sessions.remove(id);
        session.discard();
      } else if (group == null) {
        skippedGroups.add(id);
        session.tick(false);
      } else if (placement.isDown(group)) {
        skippedGroups.add(id);
        session.tick(true);
      } else {
        session.check(noted(group));
        session.tick(false);
      }
    }
    completeGoals();
  }

  private @Nullable ServerSession noted(int group) {
    return ServerSession.allIn(placement.notes(group)).get(node.self().nodeId());
  }

  private void completeGoals() {
    long missing = Long.MAX_VALUE;
    for (Map.Entry<Integer, GroupSession> each : sessions.entrySet()) {
      if (!skippedGroups.contains(each.getKey())) {
        missing = Math.min(missing, each.getValue().firstMissingChange());
      }
    }
    while (!goals.isEmpty()
        && (goals.element().change() < missing || goals.element().reached().isDone())) {
      goals.remove().reached().complete(null);
    }
  }

  /** Ends the sessions, so that the groups need not wait for their expiry. Waits briefly. */
  @Override
  public void close() {
    CompletableFuture<?> closed =
        CompletableFuture.supplyAsync(
                () -> {
                  thread.shutdown();

                  return sessions.values().stream().map(GroupSession::close).toList();
                },
                thread)
            .thenCompose(all -> CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
    try {
      Uninterruptibles.getUninterruptibly(closed, CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      log.debug("The groups have not confirmed the end of the sessions", failure);
    }
  }
}

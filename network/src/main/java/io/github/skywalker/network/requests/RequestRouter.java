package io.github.skywalker.network.requests;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Purpose;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.RoomLine;
import io.github.skywalker.util.RoomWaiters;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.ShardedLimit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Sends the proposals and queries of a node or a client to managed groups, wherever these are.
 *
 * <p>Thread: the loop, unless a method says otherwise.
 *
 * @param <T> identifies a node
 */
public final class RequestRouter<T> {
  /** The period of the checks for repetitions and deadlines, while requests wait. */
  private static final long TICK_NANOS = 10_000_000;

  /** The bounds of the proposals and queries that wait for their results. */
  public record Limits(int requests, long bytes) {
    /** No bounds. */
    public static final Limits NONE = new Limits(Integer.MAX_VALUE, Long.MAX_VALUE);
  }

  private final RunLoop loop;
  private final Clock clock;
  private final Attempts.Shared<T> shared;
  private final Callbacks[] callbacks = new Callbacks[ShardedLimit.SHARDS];
  private final Intake[] intakes = new Intake[ShardedLimit.SHARDS];
  private final RoomLine line;
  private final RepeatedCalls calls;

  private final Map<GroupKey, Session<T>> sessions = new LinkedHashMap<>();
  private final Map<Long, Session<T>> sessionsById = new HashMap<>();
  private final Set<Session<T>> active = new LinkedHashSet<>();
  private final QueryRouter<T> queries;
  private final Consumer<List<PendingQuery>> beginQueries = this::beginQueries;

  private final CreationTurns creations = new CreationTurns();

  private boolean ticks;
  private long sweptAt;

  /** Guarded by `this`. */
  private boolean isClosed;

  /**
   * Creates a router whose callbacks all run on one executor.
   *
   * @param callbacks runs the callbacks and completes the futures, one task at a time
   * @param seed must differ between all routers, also between the starts of a process
   */
  public RequestRouter(
      RunLoop loop,
      Clock clock,
      Destinations<T> destinations,
      Executor callbacks,
      Limits limits,
      long seed) {
    this(
        loop,
        clock,
        destinations,
        () -> callbacks,
        new RequestBounds("requests to all groups", limits.requests(), limits.bytes(), true),
        seed);
  }

  /**
   * Creates one of several routers, which serve different groups.
   *
   * @param executors gives an executor for the callbacks of each shard of groups. Each executor
   *     must run one task at a time.
   * @param bounds may be shared with other routers
   */
  public RequestRouter(
      RunLoop loop,
      Clock clock,
      Destinations<T> destinations,
      Supplier<Executor> executors,
      RequestBounds bounds,
      long seed) {
    this.loop = loop;
    this.clock = clock;
    this.shared = new Attempts.Shared<>(destinations, seed);
    this.queries = new QueryRouter<>(shared, this::reportQueries);
    this.sweptAt = clock.nanos();
    this.line = bounds.line();
    this.calls = new RepeatedCalls(loop, clock, task -> callbacks[0].add(List.of(task)), seed);
    Arrays.setAll(callbacks, shard -> new Callbacks(executors.get(), clock));
    Arrays.setAll(
        intakes,
        shard -> new Intake(loop, clock, bounds, shard, this::begin, destinations.labels()));
  }

  Callbacks callbacksOf(GroupKey group) {
    return callbacks[ShardedLimit.shardOf(group.hashCode())];
  }

  /** Thread: any. */
  Intake intakeOf(GroupKey group) {
    return intakes[ShardedLimit.shardOf(group.hashCode())];
  }

  /** See {@link RequestSender#propose}. Thread: any. */
  public void propose(
      GroupKey group,
      byte[] value,
      ProposeOptions how,
      Duration timeout,
      ProposeCallback callback) {
    Proposal proposal = new Proposal(group, value, how, timeout, callback);
    proposal.reportIfRefused(intakeOf(group).propose(proposal, Limits.NONE));
  }

  public <R> CompletableFuture<R> newFuture(GroupKey group) {
    return callbacksOf(group).newFuture();
  }

  public boolean hasRoom(GroupKey group) {
    return intakeOf(group).hasRoom(group);
  }

  public CompletableFuture<Void> awaitRoom(GroupKey group) {
    CompletableFuture<Void> room = newFuture(group);
    Executor later = task -> callbacksOf(group).add(List.of(task));
    return intakeOf(group).awaitRoom(group, room, later)
        ? room
        : CompletableFuture.completedFuture(null);
  }

  /**
   * Asks a group a question. Thread: any.
   *
   * @param machine the id of the machine; empty for the first one that answers queries
   */
  public CompletableFuture<byte[]> query(
      GroupKey group,
      OptionalInt machine,
      byte[] question,
      ReadConsistency consistency,
      Duration timeout) {
    GroupRequest.Kind kind =
        machine.isEmpty() ? GroupRequest.Kind.QUERY : GroupRequest.Kind.QUERY_MACHINE;
    byte[] own = question.clone(); // The caller may use its array again.
    return ask(newQuery(group, kind, machine.orElse(0), own, consistency, timeout));
  }

  public CompletableFuture<NodeInfo> master(GroupKey group, Duration timeout) {
    return askForNodes(group, GroupRequest.Kind.MASTER, timeout).thenApply(one -> one.get(0));
  }

  /** Asks the catalog for the running nodes. Thread: any. */
  public CompletableFuture<List<NodeInfo>> nodes(Duration timeout) {
    return askForNodes(GroupKey.of(Catalog.GROUP), GroupRequest.Kind.LIST_NODES, timeout);
  }

  private CompletableFuture<List<NodeInfo>> askForNodes(
      GroupKey group, GroupRequest.Kind kind, Duration timeout) {
    return ask(group, kind, 0, new byte[0], timeout).thenApply(NodeInfoCodec::read);
  }

  public CompletableFuture<Integer> version(GroupKey group, int machine, Duration timeout) {
    return ask(group, GroupRequest.Kind.VERSION, machine, new byte[0], timeout)
        .thenApply(answer -> ByteBuffer.wrap(answer).getInt());
  }

  public CompletableFuture<Optional<String>> describe(GroupKey group, Duration timeout) {
    return ask(group, GroupRequest.Kind.DESCRIBE, 0, new byte[0], timeout)
        .thenApply(text -> Optional.of(new String(text, UTF_8)).filter(_ -> text.length > 0));
  }

  public RepeatedCalls calls() {
    return calls;
  }

  /**
   * Sends an encoded {@code FeedCall} or {@code MessageCall}, which is repeated like a query.
   * Thread: any.
   */
  public CompletableFuture<byte[]> callFeed(
      GroupKey group, byte[] call, ReadConsistency consistency, Duration timeout) {
    return ask(newQuery(group, GroupRequest.Kind.FEED_CALL, 0, call, consistency, timeout));
  }

  /**
   * Asks any node for the number of shards. The lookup needs no place in the bounds, because the
   * requests that wait for it may have taken all places. The future fails if there are no shards.
   * Thread: any.
   */
  CompletableFuture<FeedAnswer> countShards(String name, Duration timeout) {
    GroupKey catalog = GroupKey.of(Catalog.GROUP);
    FeedCall.Listing.Builder listing = FeedCall.Listing.newBuilder().setShards(name);
    byte[] call = FeedCall.newBuilder().setList(listing).build().toByteArray();
    PendingQuery lookup =
        newQuery(catalog, GroupRequest.Kind.FEED_CALL, 0, call, ReadConsistency.LOCAL, timeout);
    intakeOf(catalog).submit(lookup, beginQueries);
    return lookup.futureUnless(null).thenApply(answer -> countIn(name, answer));
  }

  private static FeedAnswer countIn(String name, byte[] answer) {
    FeedAnswer count = Replies.feedAnswer(answer);
    if (count.getShards() == 0) {
      throw new NodeException(
          Status.INVALID_NODE,
          "the cluster has no shards with the name \""
              + name
              + "\": they were deleted or never created, or a policy hides them from"
              + " this client");
    }
    return count;
  }

  /**
   * Asks the catalog for a group in its {@linkplain CreationTurns turn}, and returns its id. The
   * request is repeated like a query. Thread: any.
   */
  public CompletableFuture<Integer> createGroup(
      String name, Purpose purpose, String type, int replicas, Duration timeout) {
    CreateGroup create =
        CreateGroup.newBuilder()
            .setName(name)
            .setPurpose(purpose)
            .setType(type)
            .setReplicas(replicas)
            .build();
    CompletableFuture<Integer> id = newFuture(GroupKey.of(Catalog.GROUP));
    creations.create(() -> send(create, timeout), id);
    return id;
  }

  private CompletableFuture<Integer> send(CreateGroup create, Duration timeout) {
    GroupKey catalog = GroupKey.of(Catalog.GROUP);
    return ask(catalog, GroupRequest.Kind.CREATE_GROUP, 0, create.toByteArray(), timeout)
        .thenApply(answer -> {
          int id = ByteBuffer.wrap(answer).getInt();
          List<String> names =
              Shard.ofGroup(create.getName())
                  .map(Shard::allGroups)
                  .orElse(List.of(create.getName()));
          betweenRequests(() -> names.forEach(name -> leaveFormerGroup(GroupKey.of(name), id)));
          return id;
        });
  }

  /** Lets the next proposal go to the new group of a name, and not end at the deleted one. */
  private void leaveFormerGroup(GroupKey name, int id) {
    Session<T> session = sessions.get(name);
    if (session != null) {
      session.closeIfBefore(id);
    }
  }

  private CompletableFuture<byte[]> ask(
      GroupKey group, GroupRequest.Kind kind, int machine, byte[] question, Duration timeout) {
    return ask(newQuery(group, kind, machine, question, ReadConsistency.LINEARIZABLE, timeout));
  }

  private CompletableFuture<byte[]> ask(PendingQuery query) {
    long now = query.deadline - query.timeoutNanos;
    return query.futureUnless(intakeOf(query.group).ask(query, now, beginQueries));
  }

  PendingQuery newQuery(
      GroupKey group,
      GroupRequest.Kind kind,
      int machine,
      byte[] question,
      ReadConsistency consistency,
      Duration timeout) {
    Objects.requireNonNull(consistency, "consistency");
    long nanos = timeout.toNanos();
    return new PendingQuery(
        group, kind, machine, question, consistency, clock.nanos(), nanos, newFuture(group));
  }

  @NotInlined
  private void begin(List<Proposal> proposals) {

    long now = clock.nanos();
    sweep(now);
    Set<Session<T>> changed = new LinkedHashSet<>();
    Session<T> session = null;
    for (Proposal proposal : proposals) {
      if (session == null || !session.key.equals(proposal.group)) {
        session =
            sessions.computeIfAbsent(
                proposal.group, key -> new Session<>(key, shared, sessionsById, this::report, now));
        changed.add(session);
      }
      session.add(proposal, now);
    }
    changed.forEach(each -> pump(each, now));
  }

  @NotInlined
  private void beginQueries(List<PendingQuery> asked) {
    long now = clock.nanos();
    sweep(now);
    queries.begin(asked, now);
    tickLater();
  }

  /** Passes on the outcomes of some queries to one group. */
  void reportQueries(List<PendingQuery> ended) {
    GroupKey group = ended.get(0).group;
    List<Runnable> steps = new ArrayList<>(ended.size() + 1);
    steps.add(() -> release(group, ended)); // Before the callbacks, which may ask again.
    steps.addAll(ended);
    callbacksOf(group).add(steps);
  }

  private void release(GroupKey group, List<PendingQuery> ended) {
    int count = 0;
    long bytes = 0;
    boolean hasSucceeded = false;
    for (PendingQuery query : ended) {
      count += query.isAdmitted ? 1 : 0;
      bytes += query.isAdmitted ? query.question.length : 0;
      hasSucceeded |= !(query.outcome instanceof NodeException);
    }
    RoomWaiters waiters =
        count == 0 ? null : intakeOf(group).releaseQueries(group, count, bytes, hasSucceeded);
    line.advance();
    if (waiters != null) {
      waiters.offerSoon();
    }
  }

  /** Forgets the groups that are no longer used, since many of them may have been deleted. */
  private void sweep(long now) {
    if (now - sweptAt > Session.MAX_IDLE_NANOS) {
      sweptAt = now;
      sessions.values().forEach(session -> session.closeIfIdle(now));
      sessions.values().removeIf(Session::isClosed);
      Arrays.stream(intakes).forEach(Intake::forgetIdle);
      shared.preferred.keySet().retainAll(sessions.keySet());
      shared.nearest.clear();
      shared.forgetDetours(now);
    }
  }

  /** Passes on the results of some proposals of one session. */
  private void report(List<Proposal> proposals) {
    callBack(proposals.get(0).group, proposals);
  }

  /** Frees the places of ended proposals, and calls their callbacks after those of a group. */
  void callBack(GroupKey group, List<Proposal> proposals) {
    List<RoomWaiters> waiters = new ArrayList<>(0);
    List<Runnable> steps = new ArrayList<>(proposals.size() + 3);
    steps.add(() -> release(proposals, waiters)); // Before the callbacks, which may propose again.
    steps.addAll(proposals);
    steps.add(line::advance);
    steps.add(() -> waiters.forEach(RoomWaiters::offerSoon));
    callbacksOf(group).add(steps);
  }

  /** Frees places, and collects the callers that wait for them. */
  private static void release(List<Proposal> proposals, List<RoomWaiters> waiters) {
    int start = 0;
    for (int end = 1; end <= proposals.size(); end++) {
      GroupKey group = proposals.get(start).admittedFor;
      if (end == proposals.size() || !proposals.get(end).admittedFor.equals(group)) {
        Intake intake = Objects.requireNonNull(proposals.get(start).intake);
        RoomWaiters ofGroup = intake.release(proposals.subList(start, end));
        if (ofGroup != null) {
          waiters.add(ofGroup);
        }
        start = end;
      }
    }
  }

  /**
   * Calls the callbacks behind one that blocks, after the executor has got another thread. Thread:
   * any.
   */
  public void answerRest() {
    for (Callbacks each : callbacks) {
      each.callRest();
    }
  }

  @NotInlined
  private void pump(Session<T> session, long now) {
    session.pump(now);
    if (session.isActive()) {
      active.add(session);
      tickLater();
    } else {
      active.remove(session);
    }
    if (session.isClosed()) {
      sessions.remove(session.key, session);
      shared.preferred.remove(session.key);
    }
  }

  @NotInlined
  public void received(T from, List<Reply> replies) {
    if (sessionsById.isEmpty() && queries.isEmpty()) {
      return;
    }
    long now = clock.nanos();
    Set<Session<T>> changed = new LinkedHashSet<>(2);
    for (Reply reply : replies) {
      Session<T> session = sessionsById.get(reply.result().session());
      if (session != null) {
        calls.noteTime(reply.result().groupMillis());
        session.received(from, reply, now);
        changed.add(session);
      } else {
        queries.received(from, reply, now);
      }
    }
    changed.forEach(session -> pump(session, now));
    queries.pump(now);
  }

  /** Repeats the requests that were sent to a node at other nodes. */
  public void unreachable(T node, String why) {
    long now = clock.nanos();
    active.forEach(session -> session.left(node, why, now));
    queries.left(node, why, now);
    check(now);
  }

  /**
   * Repeats the proposals to a group at other nodes, if they were sent to a node that has left it.
   */
  public void left(T node, GroupKey group) {
    Session<T> session = sessions.get(group);
    if (session != null) {
      session.left(node, "the group has moved", clock.nanos());
      pump(session, clock.nanos());
    }
  }

  private void tickLater() {
    if (!ticks) {
      ticks = true;
      loop.at(
          clock.nanos() + TICK_NANOS,
          () -> {
            ticks = false;
            check(clock.nanos());
          });
    }
  }

  private void check(long now) {
    for (Session<T> session : List.copyOf(active)) {
      session.tick(now);
      pump(session, now);
    }
    queries.tick(now);
    if (!queries.isEmpty()) {
      tickLater();
    }
  }

  /**
   * Ends all requests, and refuses later ones. Thread: any.
   *
   * @return completes when all results are passed to the executor of callbacks
   */
  public CompletableFuture<Void> close(String why) {
    synchronized (this) {
      isClosed = true;
      for (Intake intake : intakes) {
        intake.close(why);
      }
    }
    return CompletableFuture.runAsync(
        () -> {
          calls.close();
          sessions.values().forEach(this::endInGroup);
          reset(why);
        },
        loop);
  }

  /** Lets the group forget a session early. If the request is lost, the session expires. */
  private void endInGroup(Session<T> session) {
    SessionRequest last = session.lastRequest();
    T node = shared.preferred.get(session.key);
    if (last != null && node != null) {
      shared.destinations.sendLast(node, last);
    }
  }

  /**
   * Runs a task on the loop after all earlier requests have begun, and before any later one. Does
   * nothing if the router is closed. Thread: any.
   */
  synchronized void betweenRequests(Runnable task) {
    if (!isClosed) {
      loop.execute(task);
      for (Intake intake : intakes) {
        intake.seal(); // A batch that waits must take no later proposal.
      }
    }
  }

  /** Ends the requests that the loop has taken, and forgets all sessions. */
  void reset(String why) {
    calls.endPauses();
    for (Session<T> session : List.copyOf(sessions.values())) {
      session.end(ProposeResult.of(Status.STOPPED, why), ProposeResult.of(Status.UNAVAILABLE, why));
      pump(session, clock.nanos());
    }

    queries.fail(Status.STOPPED, why);
    shared.preferred.clear();
    shared.nearest.clear();
  }
}

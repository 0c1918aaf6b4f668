package io.github.skywalker.testkit.sim.loads;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.testkit.sim.checks.Booking;
import io.github.skywalker.testkit.sim.checks.Bookings;
import io.github.skywalker.testkit.sim.checks.CheckedListener;
import io.github.skywalker.testkit.sim.checks.CheckedMirror;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.ClientProcess;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimProcess;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Follows the feeds of managed groups on any nodes and on a client, from all kinds of starts. */
@NullMarked
public final class Subscribers {

  private static final int MAX_SUBSCRIPTIONS = 8;
  private static final String CONSUMER = "consumer";
  private static final List<String> PREFIXES = List.of("", "", "C", "REFUNDED");

  /** A node or a client. */
  private record Home(
      String name, Feeds feeds, BooleanSupplier isOpen, Consumer<Runnable> caller) {}

  /**
   * A subscription.
   *
   * @param group the name of its group; null if it follows the type
   */
  private record Running(
      Home home,
      @Nullable String group,
      CheckedListener listener,
      FeedSubscription subscription,
      @Nullable OfConsumer consumer) {}

  /** A mirror of the type. */
  private record Mirroring(Home home, CheckedMirror mirror, FeedSubscription subscription) {}

  private final Script script;
  private final Agenda agenda;
  private final CatalogOperator operator;
  private final Bookings bookings;
  private final FeedOptions options;
  private final ClientProcess process;
  private final Home client;
  private final List<Running> running = new ArrayList<>();
  private final List<Mirroring> mirrors = new ArrayList<>();

  /** A recent position that any subscriber has got in each group. */
  private final Map<String, FeedPosition> seen = new TreeMap<>();

  /** All subscriptions that the consumer has had. */
  private final List<OfConsumer> ofConsumer = new ArrayList<>();

  /* The highest numbers in the commits of the consumer, by group. */
  private final Map<String, Long> requested = new HashMap<>();
  private final Map<String, Long> committed = new HashMap<>();

  /**
   * The groups in which the consumer has certainly committed a position whose next event was kept.
   */
  private final Set<String> holding = new HashSet<>();

  public Subscribers(
      Script script,
      Agenda agenda,
      CatalogOperator operator,
      Bookings bookings,
      FeedOptions options) {
    this.script = script;
    this.agenda = agenda;
    this.operator = operator;
    this.bookings = bookings;
    this.options = options;
    this.process = ClientProcess.ofAllHosts(script, new RequestRouter.Limits(1_000, 1 << 20));
    this.client = new Home("the client", process.feeds(), () -> true, Runnable::run);
  }

  public void begin() {
    agenda.recur("subscribe", script.swarm.leaseNanos, this::subscribe);
    agenda.recur("cut the client", 2 * script.swarm.leaseNanos, this::cutClient);
    agenda.recur("mirror", 6 * script.swarm.leaseNanos, this::replaceMirror);
  }

  private Host anyHost(SplittableRandom random) {
    return script.hosts.get(random.nextInt(script.hosts.size()));
  }

  /** Loses the messages in one direction between the client and a node for a while. */
  private void cutClient(SplittableRandom random) {
    int host = anyHost(random).id();
    int from = random.nextBoolean() ? host : ClientProcess.HOST;
    int to = from == host ? ClientProcess.HOST : host;
    script.fabric.conditions().cut(from, to);
    script
        .fabric
        .scheduler()
        .after(
            random.nextLong(2 * script.swarm.leaseNanos),
            () -> script.fabric.conditions().heal(from, to));
  }

  private static Home homeOn(Host host) {
    SimProcess process = host.process();
    return new Home(
        "host " + host.id(),
        process.api().feeds(),
        process::isOpen,
        task -> process.after(0, () -> process.run("a subscriber", task)));
  }

  private void subscribe(SplittableRandom random) {
    CatalogOperator.Created created = operator.anyGroup(random);
    if (created == null) {
      return;
    }
    dropEnded();
    if (running.size() >= MAX_SUBSCRIPTIONS) {
      close(running.remove(random.nextInt(running.size())));
    }
    Host host = anyHost(random);
    Home home = host.isOpen() && random.nextInt(3) != 0 ? homeOn(host) : client;
    String group = random.nextInt(3) == 0 ? null : created.name;
    agenda.note("%s, %s", home.name, group);
    Feed feed = group == null ? home.feeds.type(ManagedHosts.TYPE) : home.feeds.group(group);
    // A consumer holds events back, so that no subscriber falls behind. Only some runs have one.
    int firstKind = script.swarm.has(Feature.FEEDS) ? 0 : 4;
    switch (firstKind + random.nextInt((options.heldBytes() == 0 ? 4 : 7) - firstKind)) {
      case 0 -> listen(random, home, group, "from now", feed, fromNow());
      case 1 ->
          listen(random, home, group, "from the oldest", feed.fromOldest(), this::mayBeOldest);
      case 2 -> listenAfter(random, home, group, feed, new TreeMap<>(seen));
      case 3 -> readThenFollow(random, home, created.name);
      case 4 -> skipDeletedEvents(home, created.name);
      default ->
          listen(
              random, home, group, "as consumer", feed.forConsumer(CONSUMER), new OfConsumer(home));
    }
  }

  private CheckedListener.Terms fromNow() {
    Map<String, Integer> emitted = new HashMap<>();
    operator.groups().forEach(each -> emitted.put(each.name, bookings.of(each.name).size()));
    return (group, number) -> number >= emitted.getOrDefault(group, 0);
  }

  private boolean mayBeOldest(String group, long number) {
    return number == 0
        || CheckedListener.exceed(bookings.of(group), number - 1, options.keptBytes());
  }

  private void listenAfter(
      SplittableRandom random,
      Home home,
      @Nullable String group,
      Feed feed,
      Map<String, FeedPosition> positions) {
    listen(
        random,
        home,
        group,
        "after " + positions,
        feed.after(positions),
        (name, number) -> number == positions.getOrDefault(name, FeedPosition.START).number());
  }

  private void readThenFollow(SplittableRandom random, Home home, String group) {
    GroupFeed feed = home.feeds.group(group);
    ReadConsistency consistency =
        random.nextBoolean() ? ReadConsistency.LOCAL : ReadConsistency.LINEARIZABLE;
    var _ =
        feed.query(new byte[1], consistency)
            .whenComplete((answer, failure) -> {
              script
                  .fabric
                  .figures()
                  .count("query with a position: " + (failure == null ? "OK" : "failed"));
              if (failure == null && !agenda.hasStopped()) {
                int contained = ByteBuffer.wrap(answer.value()).getInt();
                home.caller.accept(() ->
                    listen(
                        random,
                        home,
                        group,
                        "after an answer with " + contained + " bookings",
                        feed.after(answer.position()),
                        (name, number) -> number == contained));
              }
            });
  }

  /** Lets the consumer begin in a group whose first events are deleted. */
  private void skipDeletedEvents(Home home, String group) {
    var _ =
        home.feeds
            .group(group)
            .status()
            .thenAccept(status ->
                home.caller.accept(() -> new OfConsumer(home).reached(group, status.oldest())));
  }

  /** Commits the positions of a subscription, one call at a time. */
  private final class OfConsumer implements CheckedListener.Terms {
    private final Home home;
    private final Map<String, Long> committedBefore = Map.copyOf(committed);
    private boolean isCommitting;

    /** Whether the subscription has certainly begun in format 9. Rule O18. */
    private final boolean hasClaim =
        !script.swarm.has(Feature.OLDER_FORMAT)
            || script.hosts.stream()
                .allMatch(host -> host.isOpen() && Script.node(host).formats().isFinalized());

    /** The only group of the subscription; null if it follows the type. */
    private @Nullable String only;

    private boolean hasStarted;
    private boolean hasRival;

    OfConsumer(Home home) {
      this.home = home;
    }

    /** A subscription that has started never replaces a later one. */
    void begin(@Nullable String group, FeedSubscription subscription) {
      only = group;
      for (OfConsumer earlier : ofConsumer) {
        if (only == null || earlier.only == null || only.equals(earlier.only)) {
          earlier.hasRival = true;
          hasRival |= !earlier.hasStarted;
        }
      }
      ofConsumer.add(this);
      var _ = subscription.started().thenRun(() -> hasStarted = true);
    }

    @Override
    public boolean mayBeReplaced() {
      return hasRival;
    }

    @Override
    public boolean mayBegin(String group, long number) {
      Long least = committedBefore.get(group);
      boolean wasRequested = number <= requested.getOrDefault(group, 0L);
      return wasRequested && (least == null || number >= least);
    }

    /** Another subscription of the consumer may have committed a later position. */
    @Override
    public boolean holds(String group, long number) {
      return holding.contains(group) && number >= requested.getOrDefault(group, 0L);
    }

    @Override
    public void reached(String group, FeedPosition position) {
      if (isCommitting) {
        return;
      }
      isCommitting = true;
      requested.merge(group, position.number(), Math::max);
      var _ =
          home.feeds
              .group(group)
              .commit(CONSUMER, position)
              .whenComplete((none, failure) -> {
                isCommitting = false;
                script.fabric.figures().count(failure == null ? "commit: OK" : "commit: failed");
                if (failure == null) {
                  committed.merge(group, position.number(), Math::max);
                  if (!CheckedListener.exceed(
                      bookings.of(group), position.number(), options.keptBytes())) {
                    holding.add(group);
                  }
                }
              });
    }
  }

  private void listen(
      SplittableRandom random,
      Home home,
      @Nullable String group,
      String start,
      Feed feed,
      CheckedListener.Terms terms) {
    String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
    String description =
        "the subscriber on "
            + home.name
            + " ("
            + (group == null ? "all groups" : group)
            + ", "
            + start
            + ", prefix \""
            + prefix
            + "\")";
    CheckedListener listener =
        new CheckedListener(description, bookings, script.fabric.figures(), prefix, terms);
    Executor executor = executorOn(home, random);
    FeedSubscription subscription =
        feed.withPrefix(prefix.getBytes(UTF_8)).deliverOn(executor).listen(listener);
    running.add(
        new Running(
            home, group, listener, subscription, terms instanceof OfConsumer its ? its : null));
    if (terms instanceof OfConsumer consumer) {
      consumer.begin(group, subscription);
    }
    var _ =
        subscription
            .ended()
            .whenComplete((none, failure) -> {
              if (failure != null && home.isOpen.getAsBoolean()) {
                Throwable cause =
                    failure instanceof CompletionException
                        ? Objects.requireNonNull(failure.getCause())
                        : failure;
                home.caller.accept(() -> listener.failed(cause, options.keptBytes()));
              }
            });
  }

  private Executor executorOn(Home home, SplittableRandom random) {
    long slowness = random.nextInt(3) == 0 ? 4 * script.swarm.leaseNanos : script.swarm.hopNanos;
    return task ->
        script
            .fabric
            .scheduler()
            .after(
                agenda.hasStopped() ? 0 : random.nextLong(slowness),
                () -> home.caller.accept(task));
  }

  /* Mirrors. */

  private void replaceMirror(SplittableRandom random) {
    closeMirrors();
    Host host = anyHost(random);
    mirror(random, host.isOpen() && random.nextBoolean() ? homeOn(host) : client);
  }

  /** Mirrors all groups on the client, which outlasts a recovery and a restore. */
  public void mirrorOnClient() {
    mirror(script.random.split(), client);
  }

  private void mirror(SplittableRandom random, Home home) {
    CheckedMirror mirror =
        new CheckedMirror("the mirror on " + home.name, bookings, script.fabric.figures());
    FeedSubscription subscription =
        home.feeds.type(ManagedHosts.TYPE).deliverOn(executorOn(home, random)).mirror(mirror);
    mirrors.add(new Mirroring(home, mirror, subscription));
    var _ =
        subscription
            .ended()
            .whenComplete((none, failure) -> {
              if (failure != null && home.isOpen.getAsBoolean()) {
                script.fabric.judge().fail("a mirror never ends", "%s: %s", mirror, failure);
              }
            });
  }

  /** See {@link CheckedMirror#noteRestore}. */
  public void noteRestore() {
    mirrors.forEach(each -> each.mirror.noteRestore());
  }

  /** Lets the client use the restored cluster of a host. */
  public void followCluster(Host host) {
    process.destinations().follow(ManagedHosts.clusterOf(host));
  }

  private void closeMirrors() {
    mirrors.forEach(each -> each.home.caller.accept(each.subscription::close));
  }

  private @Nullable String missingInMirror() {
    for (Mirroring each : mirrors) {
      for (CatalogOperator.Created group : operator.groups()) {
        if (!group.isDeleted && !each.mirror.hasAll(group.name)) {
          return "the state of " + group.name + " in " + each.mirror;
        }
      }
    }
    return null;
  }

  /* The end. */

  private void dropEnded() {
    mirrors.removeIf(
        each -> !each.home.isOpen.getAsBoolean() || each.subscription.ended().isDone());
    running.forEach(each -> seen.putAll(each.listener.positions()));
    running.removeIf(
        each -> !each.home.isOpen.getAsBoolean() || each.subscription.ended().isDone());
  }

  /** Follows all groups on a node, from their oldest events. */
  public void followAll(Host host) {
    Home home = homeOn(host);
    listen(
        script.random.split(),
        home,
        null,
        "from the oldest",
        home.feeds.type(ManagedHosts.TYPE).fromOldest(),
        this::mayBeOldest);
  }

  /** Describes an event that a running subscription lacks; null if there is none. */
  public @Nullable String missing() {
    dropEnded();
    for (Running each : running) {
      for (CatalogOperator.Created group : operator.groups()) {
        if (group.isDeleted && group.name.equals(each.group)) {
          return "the end of " + each.listener;
        }
        Booking due = each.listener.due(group.name);
        if (due != null
            && !group.isDeleted
            && (each.group == null || group.name.equals(each.group))) {
          return due + " for " + each.listener + ", which is at " + each.listener.positions();
        }
      }
    }
    for (CatalogOperator.Created group : operator.groups()) {
      List<Running> rivals =
          running.stream()
              .filter(each -> each.consumer != null)
              .filter(each -> each.listener.positions().containsKey(group.name))
              .toList();
      if (rivals.size() > 1
          && !group.isDeleted
          && rivals.stream().anyMatch(each -> each.consumer != null && each.consumer.hasClaim)) {
        return "the end of all but one of " + rivals.stream().map(Running::listener).toList();
      }
    }
    return missingInMirror();
  }

  private static void close(Running one) {
    one.home.caller.accept(one.subscription::close);
  }

  /** Closes all subscriptions, and waits for their ends. */
  public void closeAll() {
    running.forEach(Subscribers::close);
    closeMirrors();
    script.await(
        "the end of all subscriptions",
        () -> {
          dropEnded();
          return running.isEmpty() && mirrors.isEmpty();
        });
  }
}

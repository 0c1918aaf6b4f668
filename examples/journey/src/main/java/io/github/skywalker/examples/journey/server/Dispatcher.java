package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.Subcommands;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.cluster.Role;
import io.github.skywalker.examples.journey.server.cluster.Sentinel;
import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.ReplicaWait;
import io.github.skywalker.examples.journey.server.pubsub.Subscriber;
import io.github.skywalker.examples.journey.server.session.ClientCommands;
import io.github.skywalker.examples.journey.server.session.ClientPause;
import io.github.skywalker.examples.journey.server.session.ClientState;
import io.github.skywalker.examples.journey.server.session.CommandTable;
import io.github.skywalker.examples.journey.server.session.ServerCommands;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks the requests of one connection against its state, and passes each to the class that
 * executes it. Thread: the event loop of the connection.
 */
final class Dispatcher {

  private static final Set<String> NEVER_QUEUED =
      Set.of("multi", "exec", "discard", "watch", "quit", "reset");

  /** These commands need not wait until a new cluster has decided how it assigns keys. */
  private static final Set<String> WHILE_STARTING = Set.of("journey", "auth", "ping", "quit");

  /** No pause holds these commands, so that clients can connect and an operator can end it. */
  private static final Set<String> WHILE_PAUSED =
      Set.of("journey", "auth", "hello", "quit", "sentinel");

  private static final Set<String> WHILE_SUBSCRIBED = Set.of("ping", "quit", "reset");

  /** The commands on the Sentinel port, besides those that subscribe and unsubscribe. */
  private static final Set<String> OF_SENTINELS =
      Set.of(
          "sentinel",
          "auth",
          "hello",
          "client",
          "command",
          "info",
          "role",
          "ping",
          "quit",
          "reset");

  private final Services services;
  private final GroupAccess access;
  private final ClientState client;
  private final Pipeline pipeline;
  private final Subscriber subscriber;
  private final Transaction transaction;
  private final DataDispatcher data;
  private final JourneyCommands journeyCommands;
  private final Subscriber.Output output;
  private final ClientActivity activity;
  private boolean hasEnded;

  /** Whether the next command has waited for subscriptions. It does not wait for later ones. */
  private boolean hasAwaitedSubscribers;

  /** The last command that has passed the checks; null if it needs no database. */
  private @Nullable CommandSpec lastSpec;

  Dispatcher(
      Services services,
      GroupAccess access,
      ClientState client,
      Pipeline pipeline,
      Subscriber.Output output) {
    this.services = services;
    this.access = access;
    this.client = client;
    this.pipeline = pipeline;
    this.output = output;
    this.activity = new ClientActivity(services, client);
    services.callers.put(activity.id(), activity);
    this.journeyCommands = new JourneyCommands(services.groups, client.address());
    this.subscriber = new Subscriber(services.subscriptions, access.loop(), output);
    ScriptFinder scripts = new ScriptFinder(access, pipeline);
    this.transaction = new Transaction(services, access, pipeline, scripts, client);
    this.data = new DataDispatcher(services, access, client, pipeline, scripts);
  }

  /** Whether no further request may begin: after QUIT, a protocol error or {@link #close}. */
  boolean hasEnded() {
    return hasEnded;
  }

  /** The memory of the transaction and the subscriptions. */
  long heldBytes() {
    return transaction.heldBytes() + subscriber.heldBytes();
  }

  /** Called when the connection is closed. */
  void close() {
    hasEnded = true;
    subscriber.clear();
    services.monitors.remove(output);
    services.remove(activity);
    pipeline.unblock();
  }

  /** Begins a request; returns false if it must wait, and the caller must pass it again later. */
  boolean start(Request request) {
    pipeline.setDispatching(true);
    boolean hasBegun = startRequest(request);
    pipeline.setDispatching(false);
    if (hasBegun) {
      hasAwaitedSubscribers = false;
      client.dispatched();
    }
    return hasBegun;
  }

  /** Whether a write has begun and may still take effect. A blocked command does not count. */
  boolean isWriting() {
    return pipeline.hasUndecidedCommands()
        || (pipeline.isBusyAlone() && lastSpec != null && lastSpec.mayWrite());
  }

  /** The number of commands in the open transaction; -1 without one. */
  int queuedCommands() {
    return transaction.size();
  }

  private boolean startRequest(Request request) {
    if (request instanceof Request.Refused refused) {
      hasEnded = refused.last();
      return refuse(refused.error());
    }
    try {
      return startCall((Request.Call) request);
    } catch (NodeException failure) {
      return refuse("ERR " + failure.getMessage());
    }
  }

  private boolean startCall(Request.Call call) {
    CommandTable.Entry entry = CommandTable.find(call);
    if (entry == null || (client.isOnSentinelPort() && !isOfSentinels(entry.name()))) {
      return refuse(ErrorMessages.unknownCommand(call));
    }
    if (entry.data() == null && entry.name().equals("pubsub") && countsClusterWide()) {
      entry = CommandTable.PUBSUB_OF_CLUSTER;
    }
    int refusals = pipeline.refusals();
    if (!startKnown(entry, call)) {
      return false;
    }
    if (pipeline.refusals() == refusals) {
      activity.accepted(entry.name(), call);
    } else {
      services.statistics.of(entry.name(), call.words()).rejected();
    }
    if (client.tracker().hasException()
        && !entry.name().equals("client")
        && !transaction.isOpen()) {
      // CLIENT CACHING applies to this command or transaction, and to no later one.
      pipeline.answer(to -> client.tracker().endException(), 0);
      pipeline.holdLater();
    }
    return true;
  }

  private static boolean isOfSentinels(String name) {
    return OF_SENTINELS.contains(name) || name.endsWith("subscribe");
  }

  /** A cluster client asks each server for its own subscribers, and adds the numbers. */
  private boolean countsClusterWide() {
    return !services.groups.isLoading()
        && (transaction.isOpen() || !(services.groups.wantsRedirect() || client.isMonitor()));
  }

  private boolean startKnown(CommandTable.Entry entry, Request.Call call) {
    String name = entry.name();
    String refusal = refusal(entry, call);
    if (refusal != null && name.equals("exec")) {
      transaction.clear();
      return refuse(
          "EXECABORT Transaction discarded because of: " + refusal.replaceFirst("^ERR ", ""));
    }
    if (refusal != null) {
      return refuse(refusal);
    }
    Groups groups = services.groups;
    boolean mayWait = !client.isOnSentinelPort();
    if (groups.isStarting() && mayWait && !WHILE_STARTING.contains(name)) {
      pipeline.runAlone(() -> groups.started().thenApply(started -> Reply.NONE));
      return false;
    }
    if (services.pause.mode() != ClientPause.Mode.NONE && mayWait && isPaused(entry, call)) {
      return false; // The end of the pause wakes the connection.
    }
    if (waitsForSubscribers(name, call)) {
      return false;
    }
    client.began(Subcommands.fullName(name, call.words()));
    lastSpec = entry.data();
    if (transaction.isOpen() && !NEVER_QUEUED.contains(name)) {
      return transaction.queue(entry, call);
    }
    CommandSpec spec = entry.data();
    if (spec != null) {
      return data.start(spec, call.by(activity));
    }
    int refusals = pipeline.refusals();
    long start = System.nanoTime();
    boolean hasBegun = startOwn(name, call);
    if (hasBegun && pipeline.refusals() == refusals) {
      activity.executed(name, call.words(), System.nanoTime() - start, false);
    }
    return hasBegun;
  }

  /** Holds a message back until the earlier subscriptions to its channel have taken effect. */
  private boolean waitsForSubscribers(String name, Request.Call call) {
    boolean isSharded = name.equals("spublish");
    if (!(isSharded || name.equals("publish")) || hasAwaitedSubscribers) {
      return false;
    }
    CompletableFuture<?> earlier =
        services.arrivingSubscriptions.confirmed(call.words()[1], isSharded);
    if (earlier.isDone()) {
      return false;
    }
    hasAwaitedSubscribers = pipeline.runAlone(() -> earlier.thenApply(confirmed -> Reply.NONE));
    return true;
  }

  private boolean isPaused(CommandTable.Entry entry, Request.Call call) {
    String name = entry.name();
    if (services.pause.mode() == ClientPause.Mode.ALL) {
      return !WHILE_PAUSED.contains(name)
          && !(name.equals("client") && call.keyword(1).equals("unpause"));
    }
    CommandSpec spec = entry.data();
    return spec == null ? name.equals("exec") && transaction.mayWrite() : spec.mayWrite();
  }

  private @Nullable String refusal(CommandTable.Entry entry, Request.Call call) {
    String name = entry.name();
    if (!entry.accepts(call.size())) {
      return ErrorMessages.wrongArity(name);
    }
    String ofSubcommand = Subcommands.refusal(name, call.words());
    if (ofSubcommand != null) {
      return Request.text(Bytes.of(ofSubcommand));
    }
    client.checkToken(services.clients.options());
    if (!client.isAuthenticated() && !entry.flags().contains("no_auth")) {
      return "NOAUTH Authentication required.";
    }
    if (name.equals("journey")
        && !JourneyCommands.isForClients(call.keyword(1))
        && !client.mayOperate(services.clients.options())) {
      return JourneyCommands.NEEDS_TOKEN;
    }
    if (onlyReceives() && !name.endsWith("subscribe") && !WHILE_SUBSCRIBED.contains(name)) {
      return "ERR Can't execute '"
          + name
          + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this"
          + " context";
    }
    if (client.isMonitor() && entry.data() != null) {
      return "ERR Replica can't interact with the keyspace";
    }
    return null;
  }

  /**
   * Whether the client is subscribed in RESP2. Most commands are then refused, because RESP2 cannot
   * distinguish messages from replies.
   */
  private boolean onlyReceives() {
    return subscriber.isSubscribed() && !client.usesResp3();
  }

  private boolean refuse(String error) {
    transaction.commandRefused();
    pipeline.refuse(error);
    return true;
  }

  private boolean startOwn(String name, Request.Call call) {
    if (name.equals("client") && ClientCommands.waits(call)) {
      return pipeline.runAlone(() -> services.clientCommands.answerLater(call));
    }
    return switch (name) {
      case "exec" -> transaction.exec(this::answerQueued);
      case "watch" -> pipeline.runAlone(() -> transaction.watch(call));
      case "wait" -> pipeline.runAlone(() -> awaitReplicas(call));
      case "cluster" -> pipeline.runAlone(() -> services.clusterCommands.answer(call, access));
      case "journey" ->
          pipeline.runAlone(() ->
              journeyCommands.answer(
                  call.text(1).toUpperCase(Locale.ROOT),
                  call.from(2).stream().map(Request::text).toList()));
      case "subscribe", "psubscribe", "ssubscribe" ->
          pipeline.runAlone(() -> subscribe(name, call.from(1)));
      case "unsubscribe", "punsubscribe", "sunsubscribe" ->
          pipeline.runAlone(() -> confirm(subscriber.unsubscribe(name, call.from(1))));
      case "quit", "reset" ->
          subscriber.isSubscribed()
              ? pipeline.runAlone(() -> afterRegistration(answerOwn(name, call)))
              : pipeline.isEmpty() && answerNow(name, call);
      case "client" ->
          call.keyword(1).equals("tracking")
              ? pipeline.runAlone(() -> answerAfter(access.awaitEvents(), name, call))
              : pipeline.isEmpty() && answerNow(name, call);
      case "config" ->
          call.keyword(1).equals("get")
              ? pipeline.runAlone(() -> answerAfter(access.barrier(0), name, call))
              : pipeline.isEmpty() && answerNow(name, call);
      case "ping", "echo", "multi", "discard", "unwatch", "asking" -> answerNow(name, call);
      // The other commands can have long replies, or depend on the effects of earlier commands.
      default -> pipeline.isEmpty() && answerNow(name, call);
    };
  }

  private boolean answerNow(String name, Request.Call call) {
    pipeline.answer(answerOwn(name, call), call.bytes());
    return true;
  }

  private Reply answerOwn(String name, Request.Call call) {
    Reply reply = answer(name, call);
    if (reply instanceof Reply.Failure) {
      services.statistics.of(name, call.words()).failed();
    }
    return reply;
  }

  private Reply answerQueued(String name, Request.Call call) {
    long start = System.nanoTime();
    Reply reply = answer(name, call);
    activity.executed(
        name, call.words(), System.nanoTime() - start, reply instanceof Reply.Failure);
    if (reply instanceof Reply.Failure failure) {
      services.statistics.error(failure.text());
    }
    return reply;
  }

  /** Executes a command that does not wait, alone or as a part of a transaction. */
  private Reply answer(String name, Request.Call call) {
    if (name.equals("ping") && call.size() <= 2 && onlyReceives()) {
      return Reply.array(
          List.of(
              Reply.bulk("pong".getBytes(UTF_8)),
              Reply.bulk(call.size() == 2 ? call.words()[1] : new byte[0])));
    }
    return switch (name) {
      case "multi" -> transaction.multi();
      case "discard" -> transaction.discard();
      case "unwatch" -> transaction.clear();
      case "command" -> CommandTable.describe(call);
      case "config" -> services.configCommands.answer(call);
      case "info" -> services.serverCommands.info(call, role());
      case "sentinel" -> services.sentinel.answer(call, client.isOnSentinelPort());
      case "slowlog" -> services.slowLog.answer(call);
      case "latency" -> services.statistics.latency(call);
      case "monitor" -> client.isMonitor() ? Reply.NONE : monitor();
      case "time" -> ServerCommands.time();
      case "role" -> role().describe();
      case "pubsub" -> services.subscriptions.describe(call);

      case "wait" -> {
        ReplicaWait wait = new ReplicaWait(access, pipeline.written());
        CompletableFuture<Reply> reply = wait.start(call);
        wait.expire();
        yield reply.join();
      }
      case "quit", "reset" -> {
        hasEnded = name.equals("quit");
        transaction.clear();
        subscriber.clear();
        services.monitors.remove(output);
        yield services.connectionCommands.answer(name, call, client);
      }
      default -> services.connectionCommands.answer(name, call, client);
    };
  }

  private Role role() {
    return services.sentinel.role(client.isOnSentinelPort());
  }

  /**
   * Answers after earlier writes have arrived, or without them if there is no majority. So CONFIG
   * GET shows new settings, and earlier events follow the former tracking.
   */
  private CompletableFuture<Reply> answerAfter(
      CompletableFuture<?> writes, String name, Request.Call call) {
    return writes.thenApply(arrived -> hasEnded ? Reply.NONE : answerOwn(name, call));
  }

  /** Registers the monitor when its reply is written, so that no line comes before that reply. */
  private Reply monitor() {
    client.becomeMonitor();
    pipeline.holdLater();
    return to -> {
      services.monitors.add(output, access.loop());
      Reply.OK.write(to);
    };
  }

  private CompletableFuture<Reply> awaitReplicas(Request.Call call) {
    ReplicaWait wait = new ReplicaWait(access, pipeline.written());
    pipeline.blocksUntil(wait::expire);
    return wait.start(call);
  }

  /** Subscribes after read barriers, so that a server that catches up sends no old messages. */
  private CompletableFuture<Reply> subscribe(String name, List<byte[]> names) {
    boolean isSharded = name.equals("ssubscribe");
    if (isSharded && !services.router.areTogether(names)) {
      return CompletableFuture.completedFuture(Reply.error(services.router.crossSlot()));
    }
    String refusal = services.subscriptions.refusal(name, names);
    if (refusal != null) {
      return CompletableFuture.completedFuture(Reply.error(refusal));
    }
    if (client.isOnSentinelPort()
        || names.stream().map(Request::text).anyMatch(Sentinel.CHANNEL::equals)) {
      // A barrier would wait for the election whose result the client must not miss.
      return confirm(subscriber.subscribe(name, names));
    }
    int own = isSharded ? services.groups.groupOf(names.get(0)) : 0;
    CompletableFuture<Optional<String>> passed =
        CompletableFuture.completedFuture(Optional.empty());
    for (int group : services.hasReplayed ? List.of(own) : services.groups.all()) {
      passed = passed.thenCombine(access.barrier(group), (one, other) -> one.or(() -> other));
    }
    // Subscribe even if a barrier has failed: a client that resubscribes after a failure does not
    // retry if it gets an error.
    return passed.thenCompose(error -> {
      if (error.isEmpty()) {
        services.hasReplayed = true;
      }
      return hasEnded
          ? CompletableFuture.completedFuture(Reply.NONE)
          : confirm(subscriber.subscribe(name, names));
    });
  }

  /** Confirms a change of the subscriptions once the groups count it. */
  private CompletableFuture<Reply> confirm(Runnable confirmations) {
    client.setSubscriptions(subscriber.describe());
    return afterRegistration(Reply.NONE)
        .thenApplyAsync(
            none -> {
              confirmations.run();
              return none;
            },
            access.loop());
  }

  private CompletableFuture<Reply> afterRegistration(Reply reply) {
    return services.registry.settled().thenApply(settled -> reply);
  }
}

package io.github.skywalker.client;

import io.github.skywalker.api.Address;
import io.github.skywalker.network.Dialer;
import io.github.skywalker.network.SocketLoop;
import io.github.skywalker.network.requests.Batcher;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.requests.Routes;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.util.Clock;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client. It connects to a node when a request is first sent there.
 *
 * <p>Thread: the client's loop, unless a method says otherwise.
 */
final class Connections implements Routes<Address> {
  /** The time after a failure in which a node is not tried again. */
  private static final long PAUSE_NANOS = 200_000_000;

  /** The most nodes, besides the configured ones, that are remembered. */
  private static final int MAX_KNOWN = 64;

  private record Failure(String reason, long atNanos) {}

  private final SocketLoop loop;
  private final Dialer dialer;
  private final List<Address> configured;
  private final long maxQueuedBytes;
  private final RequestRouter<Address> router;
  private final Map<Address, Connection> connections = new LinkedHashMap<>();
  private final Map<Address, Failure> failures = new LinkedHashMap<>();
  private final CompletableFuture<Void> accepted = new CompletableFuture<>();

  /** The nodes that were connected or named last, the newest at the end. */
  private final Set<Address> known = new LinkedHashSet<>();

  private int turn = ThreadLocalRandom.current().nextInt();

  Connections(
      SocketLoop loop,
      Dialer dialer,
      List<Address> configured,
      Executor callbacks,
      RequestRouter.Limits limits) {
    this.loop = loop;
    this.dialer = dialer;
    this.configured = configured;
    this.maxQueuedBytes = limits.bytes();
    this.router =
        new RequestRouter<>(
            loop, Clock.SYSTEM, this, callbacks, limits, new SecureRandom().nextLong());
  }

  /** Thread: any. */
  RequestRouter<Address> router() {
    return router;
  }

  /** Tries the configured nodes until one accepts the client. Thread: any. */
  CompletableFuture<Void> connectWithin(long nanos) {
    long deadline = Clock.SYSTEM.nanos() + nanos;
    loop.execute(() -> connectUntil(deadline));
    return accepted;
  }

  private void connectUntil(long deadline) {
    long now = Clock.SYSTEM.nanos();
    if (now - deadline >= 0) {
      accepted.completeExceptionally(
          new IOException("No node has accepted the client: " + reasons(configured)));
    }
    if (!accepted.isDone()) {
      configured.forEach(this::connectionTo);
      loop.at(now + Math.min(PAUSE_NANOS, deadline - now), () -> connectUntil(deadline));
    }
  }

  @Override
  public @Nullable Address pick(
      GroupKey group, @Nullable Address preferred, @Nullable Address failed) {
    if (preferred != null && mayTry(preferred)) {
      return preferred;
    }
    List<Address> others =
        Stream.concat(configured.stream(), known.stream())
            .distinct()
            .filter(node -> mayTry(node) && !node.equals(failed))
            .toList();
    if (others.isEmpty()) {
      return failed != null && mayTry(failed) ? failed : null;
    }
    // After a failure, all nodes take turns, since the connected ones may be cut off from the
    // group.
    List<Address> open = others.stream().filter(this::isOpen).toList();
    List<Address> choice = open.isEmpty() || failed != null ? others : open;
    return choice.get(Math.floorMod(turn++, choice.size()));
  }

  private boolean isOpen(Address node) {
    Connection connection = connections.get(node);
    return connection != null && connection.maxValueBytes > 0;
  }

  private boolean mayTry(Address node) {
    Failure failure = failures.get(node);
    return failure == null || Clock.SYSTEM.nanos() - failure.atNanos() > PAUSE_NANOS;
  }

  @Override
  public @Nullable Address find(io.github.skywalker.proto.Member node) {
    Address address = addressOf(node);
    if (address == null || !failures.containsKey(address)) {
      return address;
    }
    if (mayTry(address)) { // Requests go there only when a connection works again.
      var unused = connectionTo(address);
    }
    return null;
  }

  private static @Nullable Address addressOf(io.github.skywalker.proto.Member node) {
    boolean isValid = !node.getHost().isBlank() && node.getPort() >= 1 && node.getPort() <= 65_535;
    return isValid ? new Address(node.getHost(), node.getPort()) : null;
  }

  @Override
  public void send(Address node, GroupRequest request) {
    connectionTo(node).requests.add(request);
  }

  private Connection connectionTo(Address node) {
    return connections.computeIfAbsent(node, Connection::new);
  }

  @Override
  public String trouble() {
    return connections.keySet().stream().anyMatch(this::isOpen)
        ? ""
        : "no node is connected: " + reasons(configured);
  }

  private String reasons(List<Address> nodes) {
    return nodes.stream()
        .map(
            node ->
                node
                    + ": "
                    + (failures.get(node) == null ? "no answer yet" : failures.get(node).reason()))
        .collect(Collectors.joining("; "));
  }

  private void remember(Address node) {
    known.remove(node);
    known.add(node);
    if (known.size() > MAX_KNOWN) {
      Address oldest = known.iterator().next();
      known.remove(oldest);
      failures.remove(oldest);
    }
  }

  void close() {
    dialer.close();
  }

  private final class Connection implements Dialer.Listener {
    private final Address node;
    private final Dialer.Line line;
    private final Batcher<GroupRequest> requests = new Batcher<>(loop, this::write);
    private final List<GroupRequest> early = new ArrayList<>();

    /** The limit of the node; 0 until it has accepted the client. */
    private int maxValueBytes;

    Connection(Address node) {
      this.node = node;
      this.line = dialer.connect(node, this);
      remember(node);
    }

    @Override
    public void opened(Hello answer) {
      maxValueBytes = Math.max(1, answer.getMaxValueBytes());
      failures.remove(node);
      answer.getCard().getNodesList().stream()
          .map(Connections::addressOf)
          .filter(Objects::nonNull)
          .forEach(Connections.this::remember);
      accepted.complete(null);
      write(List.copyOf(early));
      early.clear();
    }

    private void write(List<GroupRequest> all) {
      if (maxValueBytes == 0) {
        early.addAll(all);
        return;
      }
      List<GroupRequest> sent = new ArrayList<>(all.size());
      List<GroupReply> refusals = new ArrayList<>();
      for (GroupRequest request : all) {
        GroupReply refusal = Replies.tooLarge(request, maxValueBytes, Dialer.VALUE_OPTION);
        var unused = refusal == null ? sent.add(request) : refusals.add(refusal);
      }
      if (line.hasRoom(
          maxQueuedBytes)) { // Otherwise these are repetitions, which are repeated again.
        line.send(sent);
      }
      received(refusals);
    }

    @Override
    public void received(List<GroupReply> replies) {
      router.received(node, replies.stream().map(RequestRouter.Reply::of).toList());
    }

    @Override
    public void closed(String reason) {
      connections.remove(node);
      failures.put(node, new Failure(reason, Clock.SYSTEM.nanos()));
      router.unreachable(node, node + ": " + reason);
    }
  }
}

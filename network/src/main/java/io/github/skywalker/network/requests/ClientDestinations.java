package io.github.skywalker.network.requests;

import io.github.skywalker.api.Address;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.Member;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client. It connects to a node when a request is first sent there. It also
 * keeps one connection while it is idle, to learn of new nodes. {@link ClientRoutes} decides
 * whether a connection is direct or relayed. Rules B4, J5, J6.
 *
 * <p>Thread: the client's loop, unless a method says otherwise.
 */
public final class ClientDestinations implements Destinations<Address> {
  /** The period in which the client asks for the running nodes. */
  private static final long REFRESH_NANOS = Silence.TICK_NANOS;

  /**
   * The options of a client.
   *
   * @param addresses some nodes of the cluster
   * @param clusterId empty for the first cluster that the client meets
   * @param zone the zone of the client; empty if it is unknown
   * @param seed must differ between all clients
   */
  public record Options(
      List<Address> addresses,
      String clusterId,
      String zone,
      RequestRouter.Limits limits,
      long seed) {}

  private final RunLoop loop;
  private final Clock clock;
  private final ClientRoutes routes;
  private final KnownNodes nodes;
  private final ClientCluster cluster;
  private final String zone;
  private final long maxQueuedBytes;
  private final RequestRouter<Address> router;
  private final RequestSender sender;
  private final Watches<Address> watches;
  private final Map<Address, Connection> connections = new LinkedHashMap<>();
  private final CompletableFuture<Void> accepted = new CompletableFuture<>();

  private int turn;
  private int refreshes;
  private int searches;
  private boolean isClosed;

  /**
   * Creates the destinations, which do nothing before the first request or {@link #start}.
   *
   * @param callbacks runs the callbacks and completes the futures, one task at a time
   */
  public ClientDestinations(
      RunLoop loop, Clock clock, ClientTransport transport, Executor callbacks, Options options) {
    this.loop = loop;
    this.clock = clock;
    this.nodes = new KnownNodes(clock, options.addresses());
    this.cluster = new ClientCluster(options.clusterId());
    this.routes = new ClientRoutes(loop, clock, transport, nodes, cluster, this::redial);
    this.zone = options.zone();
    this.maxQueuedBytes = options.limits().bytes();
    this.turn = Long.hashCode(options.seed());
    this.searches = turn;
    this.watches = new Watches<>(loop, clock, this, ~options.seed());
    this.router =
        new RequestRouter<>(loop, clock, this, callbacks, options.limits(), options.seed());
    this.sender = new RequestSender(KnownGroups.NONE, id -> router, loop, clock, refusal -> {});
  }

  /** Begins to watch the nodes of the cluster. */
  public void start() {
    loop.at(clock.nanos() + REFRESH_NANOS, this::refresh);
  }

  /** Thread: any. */
  public RequestRouter<Address> router() {
    return router;
  }

  /** Thread: any. */
  public RequestSender sender() {
    return sender;
  }

  /** Thread: any. */
  public Watches<Address> watches() {
    return watches;
  }

  /** Returns the id of the client's cluster; empty if it has met none. Thread: any. */
  public String clusterId() {
    return cluster.id();
  }

  /** Returns the cluster of each node that has last answered for another one. Thread: any. */
  public Map<Address, String> otherClusters() {
    return cluster.others();
  }

  /**
   * Ends the waiting requests and the sessions, and uses only another cluster from now on. Thread:
   * any.
   */
  public void follow(String clusterId) {
    String why = "the client has changed to the cluster " + clusterId;
    if (!clusterId.equals(cluster.id())) {
      sender.leaveCluster(why);
    }
    router.betweenRequests(() -> change(clusterId, why));
  }

  private void change(String clusterId, String why) {
    if (!clusterId.equals(cluster.id())) {
      cluster.follow(clusterId);
      router.reset(why);
      List.copyOf(connections.values()).forEach(connection -> connection.line.close(why));
    }
  }

  /** Tries the configured nodes until one accepts the client. Thread: any. */
  public CompletableFuture<Void> connectWithin(long nanos) {
    long deadline = clock.nanos() + nanos;
    loop.execute(() -> connectUntil(deadline));
    return accepted;
  }

  private void connectUntil(long deadline) {
    long now = clock.nanos();
    if (now - deadline >= 0) {
      accepted.completeExceptionally(
          new IOException("No node has accepted the client: " + reasons()));
    }
    if (!accepted.isDone()) {
      nodes.configured.forEach(this::connectionTo);
      loop.at(now + Math.min(KnownNodes.PAUSE_NANOS, deadline - now), () -> connectUntil(deadline));
    }
  }

  /** Ends all requests, and refuses later ones. See {@link RequestRouter#close}. Thread: any. */
  public CompletableFuture<Void> endRequests(String why) {
    sender.close(why);
    return router.close(why);
  }

  public void close() {
    isClosed = true;
    routes.close();
  }

  /* Learning of nodes. */

  /** Asks one node for the running nodes, and connects to another one if no node answers. */
  private void refresh() {
    if (isClosed) {
      return;
    }
    loop.at(clock.nanos() + REFRESH_NANOS, this::refresh);
    cluster.forget(node -> !nodes.contains(node));
    refreshes++;
    List.copyOf(connections.values()).forEach(Connection::closeIfSilent);
    List<Connection> answering =
        connections.values().stream()
            .filter(each -> each.isOpen() && !each.silence.owesAnswer())
            .toList();
    if (answering.isEmpty()) {
      search();
    } else {
      answering.get(Math.floorMod(refreshes, answering.size())).askForNodes();
    }
    connections.values().forEach(Connection::askIfDue);
  }

  /** Connects to the next known node that has no connection. */
  private void search() {
    // The order of the learned nodes changes with each answer, so they are sorted for the turns.
    List<Address> all = nodes.all().sorted(Comparator.comparing(Address::toString)).toList();
    for (int left = all.size(); left > 0 && !isClosed; left--) {
      Address next = all.get(Math.floorMod(searches++, all.size()));
      if (!connections.containsKey(next) && nodes.mayTry(next)) {
        var _ = connectionTo(next);
        return;
      }
    }
  }

  /** Connects to the configured addresses if no connection is open. They may be the only way. */
  private void redial() {
    if (!isClosed && connections.values().stream().noneMatch(Connection::isOpen)) {
      nodes.configured.stream().filter(nodes::mayTry).forEach(this::connectionTo);
    }
  }

  /* Destinations. */

  @Override
  public @Nullable Address pick(
      GroupKey group, @Nullable Address preferred, @Nullable Address failed) {
    if (preferred != null && nodes.mayTry(preferred)) {
      return preferred;
    }
    List<Address> others =
        nodes.all().filter(node -> nodes.mayTry(node) && !node.equals(failed)).toList();
    if (others.isEmpty()) {
      return failed != null && nodes.mayTry(failed) ? failed : null;
    }
    // After a failure, all nodes take turns, since the connected ones may be cut off from the
    // group.
    List<Address> open = others.stream().filter(this::isOpen).toList();
    List<Address> choice = open.isEmpty() || failed != null ? others : open;
    return choice.get(Math.floorMod(turn++, choice.size()));
  }

  private boolean isOpen(Address node) {
    Connection connection = connections.get(node);
    return connection != null && connection.isOpen();
  }

  @Override
  public @Nullable Address find(Member node) {
    Address address = nodes.learn(node);
    if (address == null || !nodes.hasFailed(address)) {
      return address;
    }
    if (nodes.mayTry(address)) { // Requests go there only when a connection works again.
      var _ = connectionTo(address);
    }
    return null;
  }

  @Override
  public String failureOf(Member node) {
    Address address = nodes.learn(node);
    return address == null ? "" : address + ": " + nodes.reason(address);
  }

  @Override
  public void send(Address node, GroupRequest request) {
    connectionTo(node).send(request);
  }

  @Override
  public void sendLast(Address node, SessionRequest end) {
    if (isOpen(node)) {
      send(node, end);
    }
  }

  @Override
  public long progressOfFrame(Address node) {
    Connection connection = connections.get(node);
    return connection != null && connection.isOpen() ? connection.line.progressOfFrame() : 0;
  }

  private Connection connectionTo(Address node) {
    return connections.computeIfAbsent(node, Connection::new);
  }

  @Override
  public String zone() {
    return zone;
  }

  @Override
  public String trouble() {
    return connections.values().stream().anyMatch(Connection::isOpen)
        ? ""
        : "no node is connected: " + reasons();
  }

  private String reasons() {
    return nodes.reasons(cluster.others().keySet());
  }

  private final class Connection implements ClientTransport.Listener {
    private final Address node;
    private final ClientTransport.Line line;
    private List<GroupRequest> waiting = new ArrayList<>();

    /** The limit of the node; 0 unless the connection is open, and the node is in the cluster. */
    private int maxValueBytes;

    private final NodeSilence silence = new NodeSilence();

    Connection(Address node) {
      this.node = node;
      this.line = routes.connect(node, this);
      if (!nodes.contains(node)) {
        nodes.learn(node);
      }
    }

    boolean isOpen() {
      return maxValueBytes > 0;
    }

    @Override
    public void opened(Hello answer) {
      if (!answer.getTakesQueryRuns()) {
        line.close(
            "it runs a version before 0.8.0, which is too old for this client: upgrade the nodes");
        return;
      }
      String flaw = cluster.met(node, answer.getCard().getClusterId());
      if (flaw == null || cluster.id().isEmpty()) { // A cluster that is being founded counts, too.
        accepted.complete(null);
      }
      if (flaw != null) {
        line.close(flaw);
        return;
      }
      maxValueBytes = Math.max(1, answer.getMaxValueBytes());
      nodes.succeeded(node);
      named(answer.getCard().getNodesList());
      write();
    }

    void closeIfSilent() {
      if (isOpen() && silence.tick(line.progressOfFrame())) {
        line.close("it has sent nothing for " + Silence.CLOSE_TICKS + " s");
      }
    }

    void askIfDue() {
      if (silence.isQuestionDue()) {
        askForNodes();
      }
    }

    void askForNodes() {
      silence.asked();
      send(DirectLine.ASK_FOR_NODES);
    }

    void named(List<Member> running) {
      silence.answered();
      nodes.learn(running);
    }

    /** Sends a request together with the others of this task, or when the connection opens. */
    void send(GroupRequest request) {
      if (waiting.isEmpty()) {
        loop.execute(this::write);
      }
      waiting.add(request);
    }

    private void write() {
      if (!isOpen() || waiting.isEmpty()) {
        return;
      }
      List<GroupRequest> all = waiting;
      waiting = new ArrayList<>();
      List<GroupReply> refusals = new ArrayList<>();
      List<GroupRequest> sent = Replies.refuseTooLarge(refusals::add, all, maxValueBytes);
      if (line.hasRoom(maxQueuedBytes)) {
        line.send(sent);
      } else {
        silence.dropped(); // The requests are dropped, and their senders repeat them.
      }
      pass(refusals);
    }

    @Override
    public void received(List<GroupReply> replies) {
      silence.heard();
      pass(replies);
    }

    private void pass(List<GroupReply> replies) {
      List<Reply> ofGroups = new ArrayList<>(replies.size());
      for (GroupReply reply : replies) {
        if (reply.getKind() == GroupReply.Kind.RUNNING_NODES) {
          named(reply.getNodesList());
        } else {
          watches.received(node, reply);
          ofGroups.add(Reply.of(reply));
        }
      }
      router.received(node, ofGroups);
    }

    @Override
    public void closed(String reason) {
      boolean wasOpen = isOpen();
      maxValueBytes = 0;
      connections.remove(node);
      nodes.failed(node, reason);
      watches.unreachable(node);
      router.unreachable(node, node + ": " + reason);
      if (wasOpen && connections.isEmpty()) {
        search();
      }
    }
  }
}

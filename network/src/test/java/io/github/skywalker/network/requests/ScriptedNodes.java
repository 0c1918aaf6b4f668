package io.github.skywalker.network.requests;

import io.github.skywalker.api.Address;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.Member;
import io.github.skywalker.proto.NodeCard;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The nodes of some clusters as a client sees them. Each is named by its port. */
final class ScriptedNodes implements ClientTransport {
  /** A node that serves all groups. */
  static final class Node {
    final String cluster;

    /** The proposals and queries that have arrived. */
    final List<GroupRequest> served = new ArrayList<>();

    private final Set<Long> attempts = new HashSet<>();

    /** Whether the node greets like version 0.7.0. */
    boolean isOld;

    /** Whether the node answers nothing, and its connections stay open. */
    boolean isSilent;

    /** Whether the bytes of a large frame keep arriving from the node. */
    boolean sendsFrame;

    Duration delay = Duration.ZERO;
    int repliesToLose;

    /** The replies to the next proposals, in place of their results. */
    final Deque<UnaryOperator<GroupReply.Builder>> nextReplies = new ArrayDeque<>();

    Node(String cluster) {
      this.cluster = cluster;
    }
  }

  private final ManualLoop loop;
  private final Map<Integer, Node> running = new TreeMap<>();
  private final List<Connection> connections = new ArrayList<>();

  ScriptedNodes(ManualLoop loop) {
    this.loop = loop;
  }

  static Address at(int port) {
    return new Address("node", port);
  }

  Node start(int port, String cluster) {
    running.put(port, new Node(cluster));
    return running.get(port);
  }

  void stop(int port) {
    running.remove(port);
    List.copyOf(connections).stream()
        .filter(connection -> connection.port == port)
        .forEach(connection -> connection.close("it has closed the connection"));
  }

  int openConnections() {
    return connections.size();
  }

  @Override
  public Line connect(Address node, Listener listener) {
    Connection connection = new Connection(node.port(), listener);
    connections.add(connection);
    loop.execute(connection::greet);
    return connection;
  }

  @Override
  public void close() {
    List.copyOf(connections).forEach(connection -> connection.close("closed"));
  }

  private final class Connection implements Line {
    private final int port;
    private final Node node;
    private final Listener listener;
    private long bytesOfFrame;

    Connection(int port, Listener listener) {
      this.port = port;
      this.node = running.get(port);
      this.listener = listener;
    }

    void greet() {
      if (node == null) {
        close("refused");
      } else if (!node.isSilent && connections.contains(this)) {
        listener.opened(
            Hello.newBuilder()
                .setCard(NodeCard.newBuilder().setClusterId(node.cluster).addAllNodes(peers()))
                .setMaxValueBytes(1 << 20)
                .setTakesQueryRuns(!node.isOld)
                .build());
      }
    }

    private List<Member> peers() {
      return running.entrySet().stream()
          .filter(each -> each.getValue().cluster.equals(node.cluster))
          .map(each -> Member.newBuilder().setHost("node").setPort(each.getKey()).build())
          .toList();
    }

    @Override
    public void send(List<GroupRequest> requests) {
      loop.execute(() -> requests.forEach(this::serve));
    }

    private void serve(GroupRequest request) {
      GroupRequest.Kind kind = request.getKind();
      switch (kind) {
        case GroupRequest.Kind.PROBE -> {
          boolean works = node.attempts.contains(request.getAttempt());
          reply(Replies.to(request, works ? GroupReply.Kind.WORKING : GroupReply.Kind.NOT_WORKING));
        }
        case GroupRequest.Kind.NODES ->
            reply(Replies.to(request, GroupReply.Kind.RUNNING_NODES).addAllNodes(peers()));
        case GroupRequest.Kind.OPEN ->
            reply(Replies.to(request, GroupReply.Kind.OPENED).setOpened(request.getSession() + 1));
        default -> {
          node.served.add(request);
          node.attempts.add(request.getAttempt());
          loop.at(loop.nanos() + node.delay.toNanos(), () -> finish(request));
        }
      }
    }

    private void finish(GroupRequest request) {
      node.attempts.remove(request.getAttempt());
      if (node.repliesToLose-- <= 0) {
        GroupReply.Builder done =
            Replies.to(request, GroupReply.Kind.DONE).addOutput(request.getValue());
        reply(node.nextReplies.isEmpty() ? done : node.nextReplies.remove().apply(done));
      }
    }

    private void reply(GroupReply.Builder reply) {
      if (!node.isSilent && connections.contains(this)) {
        listener.received(List.of(reply.build()));
      }
    }

    @Override
    public long progressOfFrame() {
      if (node.sendsFrame) {
        bytesOfFrame++;
      }
      return bytesOfFrame;
    }

    @Override
    public boolean hasRoom(long maxBytes) {
      return true;
    }

    @Override
    public void close(String reason) {
      if (connections.remove(this)) {
        listener.closed(reason);
      }
    }
  }
}

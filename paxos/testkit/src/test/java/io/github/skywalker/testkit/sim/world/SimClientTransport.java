package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Address;
import io.github.skywalker.network.requests.ClientTransport;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.simulation.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/** The connections of a {@link ClientProcess}. Each keeps the order of its messages. */
public final class SimClientTransport implements ClientTransport {

  /** The longest time until a client notices that the process of a node has ended. */
  private static final long WATCH_NANOS = 100 * Scheduler.MILLIS;

  private static final long CONNECT_NANOS = 2 * Scheduler.SECONDS;

  private static final int MAX_VALUE_BYTES = 1 << 20;

  private final Fabric fabric;
  private final Executor loop;
  private final List<Connection> connections = new ArrayList<>();
  private final List<GroupRequest> proposals = new ArrayList<>();
  private boolean losesNextResult;
  private int lastWatchHost;
  private long owner = 1;
  private String name = "";
  private int relayedProposals;

  /** Null if the client reaches all hosts. */
  private final Balancer balancer;

  SimClientTransport(Fabric fabric, Executor loop, Balancer balancer) {
    this.balancer = balancer;
    this.fabric = fabric;
    this.loop = loop;
  }

  /** Returns all proposals that the client has sent, including repetitions. */
  public List<GroupRequest> proposals() {
    return proposals;
  }

  /** Returns the host to which the client has last sent a watch for events; 0 before the first. */
  public int lastWatchHost() {
    return lastWatchHost;
  }

  /** Returns the number of requests with proposals that the client has asked a node to relay. */
  public int relayedProposals() {
    return relayedProposals;
  }

  /** Sets the name of the client for the policy. */
  public void setName(String name) {
    this.name = name;
  }

  /** Lets nodes tell this client from others that subscribe at the same time. */
  void setPort(int port) {
    owner = port;
  }

  public void loseNextResult() {
    losesNextResult = true;
  }

  /** Lets the open connections carry nothing any more, in one direction or in both. */
  public void silence(boolean toNodes, boolean toClient) {
    for (Connection connection : connections) {
      connection.toNode.isSilent |= toNodes && connection.isOpen;
      connection.toClient.isSilent |= toClient && connection.isOpen;
    }
  }

  /** Whether the client still has a connection that has fallen silent. */
  public boolean hasSilentConnection() {
    return connections.stream().anyMatch(each -> each.toNode.isSilent || each.toClient.isSilent);
  }

  @Override
  public Line connect(Address node, Listener listener) {
    fabric.figures().count("connections of clients");
    boolean isBalanced = node.equals(Balancer.ADDRESS);
    Connection connection =
        new Connection(isBalanced ? balancer.next().id() : Host.withPort(node.port()), listener);
    connections.add(connection);
    if (isBalanced) {
      fabric.figures().count("connections through a balancer");
      connection.source = 1L << Integer.SIZE;
    } else if (balancer != null && balancer.hides(node)) {
      long nanos = balancer.hasFirewall() ? CONNECT_NANOS : 0;
      fabric.scheduler().after(nanos, () -> connection.closeSoon("there is no route to it"));
      return connection;
    }
    fabric.hop(
        ClientProcess.HOST,
        connection.host,
        connection::arrive,
        () -> connection.closeSoon("it has not answered"));
    return connection;
  }

  @Override
  public void close() {
    List.copyOf(connections).forEach(connection -> connection.close("the connection was closed"));
  }

  /** One direction of a connection. A message is lost if the link is cut. */
  private final class Direction {
    private final int from;
    private final int to;
    private long lastArrival;
    private boolean isSilent;

    Direction(int from, int to) {
      this.from = from;
      this.to = to;
    }

    void carry(Runnable arrival) {
      if (!isSilent && !fabric.conditions().isCut(from, to)) {
        long due = fabric.scheduler().now() + fabric.conditions().delay(from, to);
        lastArrival = Math.max(lastArrival, due);
        fabric.scheduler().at(lastArrival, arrival);
      }
    }
  }

  private final class Connection implements Line, Requester {
    private final int host;
    private final Listener listener;
    private final Direction toNode;
    private final Direction toClient;

    /** The host from which the node sees the connection, as in {@link #owner()}. */
    private long source;

    private SimNetwork node;
    private boolean isOpen;
    private boolean isClosed;

    Connection(int host, Listener listener) {
      this.host = host;
      this.listener = listener;
      this.toNode = new Direction(ClientProcess.HOST, host);
      this.toClient = new Direction(host, ClientProcess.HOST);
    }

    void arrive() {
      node = fabric.at(host);
      if (node == null || node.visitors() == null) {
        closeSoon("it refuses the connection");
        return;
      }
      watch();
      node.run(() -> {
        Hello answer =
            Hello.newBuilder()
                .setCard(node.visitors().card())
                .setMaxValueBytes(MAX_VALUE_BYTES)
                .setTakesQueryRuns(true)
                .build();
        if (fabric.conditions().isCut(host, ClientProcess.HOST)) {
          fabric.scheduler().after(Scheduler.SECONDS, () -> closeSoon("it has not answered"));
        }
        tell(() -> listener.opened(answer));
      });
    }

    private void watch() {
      if (!node.process().isAlive()) {
        closeSoon("it has closed the connection");
      } else if (!isClosed) {
        fabric.scheduler().after(WATCH_NANOS, this::watch);
      }
    }

    private void tell(Runnable event) {
      toClient.carry(() -> loop.execute(() -> tellUnlessClosed(event)));
    }

    private void tellUnlessClosed(Runnable event) {
      if (!isClosed) {
        isOpen = true;
        event.run();
      }
    }

    @Override
    public void send(List<GroupRequest> requests) {
      requests.stream()
          .filter(request -> request.getKind() == GroupRequest.Kind.PROPOSE)
          .forEach(proposals::add);
      for (GroupRequest request : requests) {
        boolean isProposal =
            request.getKind() == GroupRequest.Kind.PROPOSE || request.getValuesCount() > 0;
        relayedProposals += isProposal && request.getRelayTo() != 0 ? 1 : 0;
      }
      if (requests.stream().anyMatch(request -> request.getPoll().getAddedCount() > 0)) {
        lastWatchHost = host;
      }
      toNode.carry(() -> node.run(() -> node.visitors().received(this, requests)));
    }

    @Override
    public boolean hasRoom(long maxBytes) {
      return true;
    }

    void closeSoon(String reason) {
      loop.execute(() -> close(reason));
    }

    @Override
    public void close(String reason) {
      if (!isClosed) {
        isClosed = true;
        connections.remove(this);
        listener.closed(reason);
      }
    }

    @Override
    public boolean isClient() {
      return true;
    }

    @Override
    public long owner() {
      return source | owner;
    }

    @Override
    public String clientName() {
      return name;
    }

    @Override
    public boolean isGone() {
      return isClosed;
    }

    @Override
    public void reply(GroupReply reply) {
      if (losesNextResult && reply.getKind() == GroupReply.Kind.DONE) {
        losesNextResult = false;
      } else {
        tell(() -> listener.received(List.of(reply)));
      }
    }
  }
}

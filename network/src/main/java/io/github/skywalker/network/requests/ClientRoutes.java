package io.github.skywalker.network.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.Address;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a client to each node directly if that works, and otherwise through a node to which it
 * is connected. The callers see one line in both cases. Rule J14.
 *
 * <p>Thread: the client's loop.
 */
final class ClientRoutes implements ClientTransport {
  private static final Logger log = LoggerFactory.getLogger(ClientRoutes.class);

  /** The time for a direct connection before a relayed one is tried too. Firewalls are silent. */
  private static final long HEAD_START_NANOS = 200_000_000;

  /** The time in which a node must answer the first relayed request. */
  private static final long RELAY_TIMEOUT_NANOS = 2_000_000_000L;

  /** The pauses between the attempts to get a better line. They double. */
  private static final long MIN_PAUSE_NANOS = 1_000_000_000;

  private static final long MAX_PAUSE_NANOS = 8_000_000_000L;

  private final RunLoop loop;
  private final Clock clock;
  private final ClientTransport transport;
  private final KnownNodes nodes;
  private final ClientCluster cluster;
  private final Runnable lacksRelay;
  private final Set<Route> routes = new LinkedHashSet<>();
  private int turn;

  /**
   * Creates an object without lines.
   *
   * @param lacksRelay runs when a learned node cannot be reached, and no connection can relay
   */
  ClientRoutes(
      RunLoop loop,
      Clock clock,
      ClientTransport transport,
      KnownNodes nodes,
      ClientCluster cluster,
      Runnable lacksRelay) {
    this.loop = loop;
    this.clock = clock;
    this.transport = transport;
    this.nodes = nodes;
    this.cluster = cluster;
    this.lacksRelay = lacksRelay;
  }

  @Override
  public Line connect(Address node, Listener listener) {
    Route route = new Route(node, listener);
    routes.add(route);
    route.begin();
    return route;
  }

  @Override
  public void close() {
    List.copyOf(routes).forEach(route -> route.close("the connection was closed"));
    transport.close();
  }

  /** Chooses the connection that relays to a node; null if none can. They take turns. */
  private @Nullable DirectLine relayFor(int node) {
    List<DirectLine> all =
        routes.stream()
            .map(route -> route.direct)
            .filter(Objects::nonNull)
            .filter(DirectLine::isOpen)
            .toList();
    return all.stream()
        .filter(line -> line.node() == node)
        .findFirst()
        .orElseGet(() -> all.isEmpty() ? null : all.get(Math.floorMod(turn++, all.size())));
  }

  /** The line to one address. It ends with the line that it uses, or if it finds none. */
  private final class Route implements Line {
    private final Address address;
    private final Listener listener;

    /** The line for requests: that of {@link #direct}, or {@link #relayed}; null at first. */
    private @Nullable Line used;

    private @Nullable DirectLine direct;

    /** The connection that is to become {@link #direct}. */
    private @Nullable DirectLine dialled;

    /** Stays after the change to a direct connection, because replies may be on their way. */
    private @Nullable Line relayed;

    /** Whether the node of {@link #direct} has last said that it reaches no majority. */
    private boolean isCutOff;

    private String directFailure = "its address leads to another node";
    private String relayFailure = "";
    private long pauseNanos = MIN_PAUSE_NANOS;
    private boolean isRedialDue;

    Route(Address address, Listener listener) {
      this.address = address;
      this.listener = listener;
    }

    void begin() {
      if (KnownNodes.isStandIn(address)) {
        loop.execute(this::relay);
      } else {
        dialled = new Dial().line;
        loop.at(clock.nanos() + HEAD_START_NANOS, this::relayWhileDialling);
      }
    }

    private boolean isClosed() {
      return !routes.contains(this);
    }

    private void relayWhileDialling() {
      if (used == null && dialled != null) {
        relay();
        loop.at(clock.nanos() + HEAD_START_NANOS, this::relayWhileDialling);
      }
    }

    /** Begins the only attempt through another node. Gives up if no attempt is in progress then. */
    private void relay() {
      if (isClosed() || used != null || relayed != null) {
        return;
      }
      int node = relayFailure.isEmpty() ? nodes.idAt(address) : 0;
      DirectLine through = node == 0 ? null : relayFor(node);
      if (through != null) {
        relayed = new RelayAttempt(through, node).line;
        return;
      }
      if (node != 0 && !nodes.configured.contains(address)) {
        lacksRelay.run();
      }
      if (dialled == null) {
        close(directFailure + relayFailure);
      }
    }

    /** A balancer may lead the next connection to a node that is not cut off. */
    private boolean wantsBetterLine() {
      return direct == null ? !KnownNodes.isStandIn(address) : isCutOff && nodes.isDetour(address);
    }

    private void redialLater() {
      if (!isRedialDue && wantsBetterLine()) {
        isRedialDue = true;
        loop.at(clock.nanos() + pauseNanos, this::redial);
        pauseNanos = Math.min(MAX_PAUSE_NANOS, 2 * pauseNanos);
      }
    }

    private void redial() {
      isRedialDue = false;
      if (dialled != null && dialled.isOpen()) {
        dialled.socket.close("it has not named the running nodes");
      }
      if (isClosed() || !wantsBetterLine()) {
        pauseNanos = MIN_PAUSE_NANOS;
        return;
      }
      if (direct != null) { // A change repeats the open requests, so the reason must still hold.
        direct.socket.send(List.of(DirectLine.ASK_FOR_NODES));
      }
      if (dialled == null) {
        dialled = new Dial().line;
      }
      redialLater();
    }

    @Override
    public void send(List<GroupRequest> requests) {
      requireNonNull(used).send(requests);
    }

    @Override
    public boolean hasRoom(long maxBytes) {
      return used != null && used.hasRoom(maxBytes);
    }

    @Override
    public long progressOfFrame() {
      return used == null ? 0 : used.progressOfFrame();
    }

    @Override
    public void close(String reason) {
      if (routes.remove(this)) {
        listener.closed(reason);
        Line next = dialled == null ? null : dialled.socket;
        Line present = direct == null ? null : direct.socket;
        for (Line line : new @Nullable Line[] {next, relayed, present}) {
          if (line != null) {
            line.close(reason);
          }
        }
      }
    }

    private final class Dial implements Listener {
      final DirectLine line = new DirectLine(transport, address, this);
      private Hello hello = Hello.getDefaultInstance();

      @Override
      public void opened(Hello answer) {
        hello = answer;
        // Before the client has a cluster, its listener must see the answer of any node.
        String flaw =
            cluster.id().isEmpty() ? null : cluster.met(address, answer.getCard().getClusterId());
        if (flaw != null) {
          line.socket.close(flaw);
        } else if (direct == null) {
          use();
        } else {
          line.socket.send(List.of(DirectLine.ASK_FOR_NODES));
        }
      }

      private void use() {
        DirectLine former = direct;
        if (former != null) {
          log.info(
              "The client changes to node {} behind {}, because node {} is cut off.",
              line.node(),
              address,
              former.node());
        } else if (used != null) {
          log.info("The client reaches {} directly now.", address);
        }
        dialled = null;
        direct = line;
        used = line.socket;
        isCutOff = false;
        nodes.reached(address, hello.getCard().getNode().getMember());
        listener.opened(hello);
        if (former != null) {
          former.socket.close("its node is cut off");
        }
      }

      @Override
      public void received(List<GroupReply> replies) {
        for (GroupReply reply : replies) {
          if (reply.getKind() == GroupReply.Kind.RUNNING_NODES && !DirectLine.isSignOfLife(reply)) {
            told(reply.getIsCutOff());
          }
        }
        if (line.equals(direct)) {
          listener.received(replies);
        }
      }

      private void told(boolean isNodeCutOff) {
        if (line.equals(direct)) {
          isCutOff = isNodeCutOff;
          redialLater();
        } else if (isNodeCutOff || !isCutOff || line.node() == requireNonNull(direct).node()) {
          line.socket.close("it is no better than the present connection");
        } else {
          use();
        }
      }

      @Override
      public void closed(String reason) {
        if (line.equals(direct)) {
          close(reason);
        } else if (line.equals(dialled)) {
          dialled = null;
          directFailure = reason;
          relay();
        }
      }
    }

    private final class RelayAttempt implements Listener {
      final Line line;
      private final Address through;
      private final RunLoop.Timer timeout;

      RelayAttempt(DirectLine through, int node) {
        this.through = through.address;
        this.line = through.relayTo(node, this);
        this.timeout =
            loop.at(clock.nanos() + RELAY_TIMEOUT_NANOS, () -> line.close("it has not answered"));
      }

      @Override
      public void opened(Hello answer) {
        timeout.cancel();
        if (used == null) {
          log.info(
              "The client reaches {} through {}, until a direct connection works{}.",
              address,
              through,
              dialled == null ? " (" + directFailure + ")" : "");
          used = line;
          listener.opened(answer);
          redialLater();
        }
      }

      @Override
      public void received(List<GroupReply> replies) {
        listener.received(replies);
      }

      @Override
      public void closed(String reason) {
        timeout.cancel();
        relayed = null;
        relayFailure = "; through " + through + ": " + reason;
        if (line.equals(used)) {
          close("through " + through + ": " + reason);
        } else {
          relay();
        }
      }
    }
  }
}

package io.github.skywalker.network;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.ClientTransport;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.virtual.Wire;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.util.RunLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** The connections of a client in virtual time; see {@link Dialer}. */
public final class VirtualDialer implements ClientTransport {
  private final VirtualPorts ports;
  private final Executor loop;
  private final UnaryOperator<Address> routing;
  private final List<ClientLine> lines = new ArrayList<>();

  /** The rate at which replies arrive; 0 for no limit. */
  private long bytesPerSecond;

  /** Delays the replies while there is a limit. */
  private RunLoop slowLink;

  /** The port of the node at the site of the client; 0 if the client has its own site. */
  private int nearPort;

  /** The size of all replies so far. */
  public long receivedBytes;

  /** The requests with queries so far, and the replies with results. */
  public int requests;

  public int replies;

  /** Creates the transport of a client, whose listeners a loop calls. */
  public VirtualDialer(VirtualPorts ports, Executor loop, UnaryOperator<Address> routing) {
    this.routing = routing;
    this.ports = ports;
    this.loop = loop;
  }

  /** Limits the rate at which the replies arrive on each connection. */
  public void limit(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
    this.slowLink = ports.timeline().loop("slow link");
  }

  /** Moves the client to the site of a node. See {@link VirtualPorts#separate}. */
  public void moveTo(Address node) {
    nearPort = node.port();
  }

  @Override
  public Line connect(Address address, Listener listener) {
    ClientLine line = new ClientLine(ports.at(routing.apply(address).port()), listener);
    lines.add(line);
    line.open();
    return line;
  }

  @Override
  public void close() {
    List.copyOf(lines).forEach(line -> line.close("the connection was closed"));
  }

  private final class ClientLine implements Line, Requester {
    private final VirtualNetwork node;
    private final Listener listener;
    private final int ownPort = ports.next();
    private final Wire back = new Wire(ports.timeline(), loop, this::distanceNanos);
    private final Runnable nodeCloses = this::endByNode;
    private Wire forth;
    private boolean isClosed;

    /** When the last byte of the replies so far arrives. */
    private long busyUntil;

    ClientLine(VirtualNetwork node, Listener listener) {
      this.node = node;
      this.listener = listener;
    }

    private long distanceNanos() {
      return node != null && node.options.self().port() == nearPort ? 0 : ports.distanceNanos();
    }

    void open() {
      if (node == null) {
        end(VirtualPorts.REFUSED);
        return;
      }
      node.atClose.add(nodeCloses);
      forth = node.wire(this::distanceNanos);
      forth.carry(this::greeted);
    }

    private void greeted() {
      Visitors visitors = node.handshake.admission().visitors();
      Optional<ManagedOptions> managed = node.options.managed();
      if (visitors == null || managed.isEmpty() || managed.get().maxClients() == 0) {
        end("it serves no clients");
        return;
      }
      Hello answer =
          Hello.newBuilder()
              .setCard(visitors.card())
              .setMaxValueBytes(managed.get().maxClientValueBytes())
              .setTakesQueryRuns(true)
              .build();
      tell(() -> listener.opened(answer));
    }

    private void tell(Runnable news) {
      back.carry(() -> {
        if (!isClosed) {
          news.run();
        }
      });
    }

    private void endByNode() {
      end("it has closed the connection");
    }

    private void end(String reason) {
      tell(() -> close(reason));
    }

    @Override
    public void send(List<GroupRequest> requests) {
      List<GroupRequest> sent = List.copyOf(requests);
      VirtualDialer.this.requests +=
          (int) sent.stream().filter(each -> CallRequest.of(each).isQuery()).count();
      forth.carry(() -> node.handshake.admission().visitors().received(this, sent));
    }

    @Override
    public boolean hasRoom(long maxBytes) {
      return true;
    }

    @Override
    public void close(String reason) {
      if (!isClosed) {
        isClosed = true;
        lines.remove(this);
        listener.closed(reason);
      }
    }

    @Override
    public boolean isClient() {
      return true;
    }

    @Override
    public long owner() {
      return 1L << Integer.SIZE | ownPort;
    }

    @Override
    public boolean isGone() {
      return isClosed;
    }

    @Override
    public void reply(GroupReply reply) {
      Runnable arrival = () -> tell(() -> listener.received(List.of(reply)));
      replies += reply.getKind() == GroupReply.Kind.DONE ? 1 : 0;
      receivedBytes += reply.getSerializedSize();
      if (bytesPerSecond == 0) {
        arrival.run();
      } else {
        busyUntil =
            Math.max(busyUntil, ports.timeline().nanos())
                + 1_000_000_000L * reply.getSerializedSize() / bytesPerSecond;
        slowLink.at(busyUntil, arrival);
      }
    }

    @Override
    public long progressOfFrame() {
      long now = ports.timeline().nanos();
      return now < busyUntil ? now : 0;
    }
  }
}

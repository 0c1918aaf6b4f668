package io.github.skywalker.network.requests;

import io.github.skywalker.api.Address;
import io.github.skywalker.network.requests.ClientTransport.Line;
import io.github.skywalker.network.requests.ClientTransport.Listener;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A connection of the transport. It also carries the lines that its node relays to other nodes.
 * Rule E17.
 *
 * <p>Thread: the client's loop.
 */
final class DirectLine implements Listener {
  static final GroupRequest ASK_FOR_NODES =
      GroupRequest.newBuilder().setKind(GroupRequest.Kind.NODES).build();

  final Address address;

  /** The line to the node itself. */
  final Line socket;

  private final Listener listener;

  /** The relayed lines, by the ids of their nodes. */
  private final Map<Integer, RelayedLine> relayed = new LinkedHashMap<>();

  /** The answer of the node; null unless the connection is open. */
  private @Nullable Hello hello;

  DirectLine(ClientTransport transport, Address address, Listener listener) {
    this.address = address;
    this.listener = listener;
    this.socket = transport.connect(address, this);
  }

  /** Returns the id of the node that has answered; 0 unless the connection is open. */
  int node() {
    return hello == null ? 0 : hello.getCard().getNode().getMember().getNode();
  }

  /** Whether a reply only shows that the connection works, and so concerns all its lines. */
  static boolean isSignOfLife(GroupReply reply) {
    return reply.getKind() == GroupReply.Kind.RUNNING_NODES
        && reply.getNodesCount() == 0
        && reply.getRelayedFrom() == 0
        && !reply.getIsCutOff();
  }

  boolean isOpen() {
    return hello != null;
  }

  /**
   * Begins a line to another node, in place of any earlier one. It opens when that node has
   * answered. Call it only if {@link #isOpen} holds.
   */
  Line relayTo(int node, Listener ofLine) {
    RelayedLine line = new RelayedLine(node, ofLine);
    RelayedLine earlier = relayed.put(node, line);
    line.send(List.of(ASK_FOR_NODES));
    if (earlier != null) {
      earlier.close("the node has another address now");
    }
    return line;
  }

  @Override
  public void opened(Hello answer) {
    hello = answer;
    listener.opened(answer);
  }

  @Override
  public void received(List<GroupReply> replies) {
    for (GroupReply reply : replies) {
      if (isSignOfLife(reply)) {
        List.copyOf(relayed.values()).forEach(line -> line.heard(reply));
      }
    }
    if (replies.stream().allMatch(reply -> reply.getRelayedFrom() == 0)) {
      listener.received(replies);
      return;
    }
    Map<Integer, List<GroupReply>> byNode = new LinkedHashMap<>();
    for (GroupReply reply : replies) {
      byNode.computeIfAbsent(reply.getRelayedFrom(), first -> new ArrayList<>()).add(reply);
    }
    byNode.forEach(this::received);
  }

  private void received(int node, List<GroupReply> replies) {
    RelayedLine line = relayed.get(node);
    if (line != null) {
      line.received(replies);
    } else if (node == 0 && hello != null) {
      listener.received(replies);
    }
  }

  @Override
  public void closed(String reason) {
    hello = null;
    listener.closed(reason);
    List.copyOf(relayed.values()).forEach(line -> line.close(reason));
  }

  private final class RelayedLine implements Line {
    private final int node;
    private final Listener listener;
    private boolean isOpen;
    private boolean isClosed;

    RelayedLine(int node, Listener listener) {
      this.node = node;
      this.listener = listener;
    }

    void heard(GroupReply signOfLife) {
      if (isOpen && !isClosed) {
        listener.received(List.of(signOfLife));
      }
    }

    void received(List<GroupReply> replies) {
      List<GroupReply> answers = new ArrayList<>(replies.size());
      GroupReply failure = null;
      for (GroupReply reply : replies) {
        if (reply.getIsUnreachable()) {
          failure = reply;
        } else if (isOpen) {
          answers.add(reply);
        } else if (reply.getKind() == GroupReply.Kind.RUNNING_NODES) {
          open(reply);
        }
      }
      if (!answers.isEmpty() && !isClosed) {
        listener.received(answers);
      }
      if (failure != null) {
        close(failure.getDetail());
      }
    }

    /** The line has the cluster and the limits of the relaying node. */
    private void open(GroupReply running) {
      if (hello != null && !isClosed) {
        isOpen = true;
        NodeCard.Builder card =
            NodeCard.newBuilder()
                .setClusterId(hello.getCard().getClusterId())
                .addAllNodes(running.getNodesList());
        listener.opened(hello.toBuilder().setCard(card).build());
      }
    }

    @Override
    public void send(List<GroupRequest> requests) {
      socket.send(
          requests.stream().map(each -> each.toBuilder().setRelayTo(node).build()).toList());
    }

    @Override
    public boolean hasRoom(long maxBytes) {
      return socket.hasRoom(maxBytes);
    }

    @Override
    public long progressOfFrame() {
      return socket.progressOfFrame();
    }

    @Override
    public void close(String reason) {
      if (!isClosed) {
        isClosed = true;
        relayed.remove(node, this);
        listener.closed(reason);
      }
    }
  }
}

package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.network.EncodedEnvelope;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.requests.Batcher;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.Destinations;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Reply;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.network.requests.SessionRequest;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.requests.RequestServer.LastRefusal;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.GroupRequests;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.RunLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests of this node to its own replicas or to other nodes, for the groups of one
 * group loop.
 *
 * <p>Thread: that loop.
 */
final class NodeDestinations implements Destinations<Integer> {
  private final int self;
  private final int maxValueBytes;
  private final RunLoop loop;
  private final Network network;
  private final ClusterView view;
  private final RequestServer server;
  private final Batcher<Reply> ownReplies;
  private final Map<Integer, Batcher<GroupRequest>> requests = new HashMap<>();

  /** The requests to this node's own replicas. */
  private final Batcher<Consumer<LastRefusal>> ownRequests;

  private int turn;

  private final LocalRequester local =
      new LocalRequester() {

        @Override
        public boolean isClient() {
          return false;
        }

        @Override
        public void reply(GroupReply reply) {
          reply(new Reply(reply, List.of()));
        }

        @Override
        public void reply(Reply whole) {
          whole.retain();
          ownReplies.add(whole);
        }
      };

  /**
   * Creates the destinations.
   *
   * @param receiver takes the replies of this node's own replicas, on the loop, and releases them
   */
  NodeDestinations(
      RunLoop loop,
      Network network,
      ClusterView view,
      RequestServer server,
      Consumer<List<Reply>> receiver) {
    this.self = view.self();
    this.maxValueBytes = view.resources().options().maxFrameBytes() / 2;
    this.loop = loop;
    this.network = network;
    this.view = view;
    this.server = server;
    this.ownReplies = new Batcher<>(loop, receiver);
    this.ownRequests = new Batcher<>(loop, NodeDestinations::serveAll);
  }

  @Override
  public Integer pick(GroupKey group, @Nullable Integer preferred, @Nullable Integer failed) {
    int avoided = failed == null ? 0 : failed;
    CatalogGroup row =
        group.name().isEmpty()
            ? view.catalog().group(group.id())
            : view.catalog().group(group.name());
    if (row == null || (avoided != self && view.serves(row.getId()))) {
      return self;
    }
    if (preferred != null && preferred != self && view.isUp(preferred)) {
      return preferred;
    }
    int other = view.otherServer(row, avoided, turn++);
    if (other == 0 && !view.serves(row.getId())) {
      other = view.otherServer(row, 0, turn);
    }
    return other == 0 ? self : other;
  }

  @Override
  public @Nullable Integer find(io.github.skywalker.proto.Member node) {
    return view.isUp(node.getNode()) ? node.getNode() : null;
  }

  @Override
  public void send(Integer node, GroupRequest request) {
    GroupReply refusal =
        Replies.tooLarge(request, maxValueBytes, "half of NodeOptions.maxFrameBytes");
    if (refusal != null) {
      local.reply(refusal);
    } else if (node == self) {
      ownRequests.add(last -> server.serve(local, request, last));
    } else {
      requests
          .computeIfAbsent(node, to -> new Batcher<>(loop, all -> sendAll(to, all)))
          .add(request);
    }
  }

  @Override
  public void send(Integer node, SessionRequest request) {
    boolean isTooLarge = Runs.hasLarger(request.values(), maxValueBytes);
    if (request.count() > 1 && isTooLarge) {
      request.divide().forEach(single -> send(node, single));
    } else if (node == self && !isTooLarge) {
      ownRequests.add(last -> server.serve(local, request, last));
    } else {
      send(node, request.message());
    }
  }

  @Override
  public void send(Integer node, CallRequest request) {
    boolean isTooLarge = Runs.hasLarger(request.values(), maxValueBytes);
    if (request.count() > 1 && isTooLarge) {
      request.divide().forEach(single -> send(node, single));
    } else if (node == self && request.isQuery() && !isTooLarge) {
      ownRequests.add(last -> server.serve(local, request, last));
    } else {
      send(node, request.message());
    }
  }

  private static void serveAll(List<Consumer<LastRefusal>> all) {
    LastRefusal last = new LastRefusal();
    all.forEach(request -> request.accept(last));
  }

  private void sendAll(int node, List<GroupRequest> all) {
    Batches.split(all, part -> network.sendEncoded(node, encode(part), false));
  }

  /** Copies the values, because a message can wait for its connection until after the timeout. */
  static EncodedEnvelope encode(List<GroupRequest> part) {
    Envelope message =
        Envelope.newBuilder().setRequests(GroupRequests.newBuilder().addAllRequests(part)).build();
    return new EncodedEnvelope(message.toByteArray(), 0, new byte[0]);
  }

  @Override
  public Labels labels() {
    return view.labels();
  }

  @Override
  public String trouble() {
    return "";
  }
}

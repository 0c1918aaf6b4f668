package io.github.skywalker.paxos.managed;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.requests.Batcher;
import io.github.skywalker.network.requests.Batches;
import io.github.skywalker.network.requests.Destinations;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Reply;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.network.requests.Watches;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupReplies;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.GroupRequests;
import io.github.skywalker.util.RunLoop;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests of this node to its own replicas or to other nodes, and the requests of
 * other nodes to the {@link RequestServer}.
 *
 * <p>Thread: the loop of the router, unless a method says otherwise.
 */
final class NodeDestinations implements Destinations<Integer> {
  /** Has room for a command about each group, beside those of operators. */
  private static final RequestRouter.Limits CATALOG_LIMITS =
      new RequestRouter.Limits(4 * Catalog.MAX_GROUPS, 64 << 20);

  private final int self;
  private final int maxValueBytes;
  private final RunLoop loop;
  private final Network network;
  private final ClusterView view;
  private final RequestServer server;
  private final RequestRouter<Integer> router;

  /** Has its own bounds, and runs no code of the application. */
  private final RequestRouter<Integer> catalogRouter;

  /** Delivers the messages of groups. Their backlogs bound its requests. */
  final RequestRouter<Integer> messageRouter;

  final Watches<Integer> watches;

  private final Batcher<Reply> ownReplies;
  private final Map<Integer, Batcher<GroupRequest>> requests = new HashMap<>();
  private final Map<Integer, Requester> peers = new ConcurrentHashMap<>();
  private int turn;

  private final RequestServer.LocalRequester local =
      new RequestServer.LocalRequester() {
        @Override
        public boolean isClient() {
          return false;
        }

        @Override
        public void reply(GroupReply reply) {
          reply(reply, List.of());
        }

        @Override
        public void reply(GroupReply reply, List<? extends @Nullable Object> outputs) {
          ownReplies.add(new Reply(reply, outputs));
        }
      };

  NodeDestinations(
      NodeResources resources, Network network, ClusterView view, RequestServer server) {
    NodeOptions options = resources.options();
    this.self = resources.nodeId();
    this.maxValueBytes = options.maxFrameBytes() / 2;
    this.loop = resources.loops().ofHeartbeats();
    this.network = network;
    this.view = view;
    this.server = server;
    long seed =
        Longs.fromByteArray(Arrays.copyOf(resources.world().freshDataId(), Long.BYTES))
            ^ resources.world().seed();
    this.router =
        new RequestRouter<>(
            loop,
            resources.clock(),
            this,
            resources.loops().callbacksOfGroup(),
            new RequestRouter.Limits(options.maxPendingProposals(), options.maxPendingBytes()),
            seed);
    this.catalogRouter =
        new RequestRouter<>(
            loop, resources.clock(), this, resources.loops().ofManagement(), CATALOG_LIMITS, ~seed);
    this.messageRouter =
        new RequestRouter<>(
            loop, resources.clock(), this, loop, RequestRouter.Limits.NONE, seed + 1);
    this.watches = new Watches<>(loop, resources.clock(), this, seed + 2);
    this.ownReplies = new Batcher<>(loop, replies -> received(self, replies));
  }

  /** Thread: any. */
  RequestRouter<Integer> router() {
    return router;
  }

  /** Returns the router of the commands to the catalog. Thread: any. */
  RequestRouter<Integer> catalogRouter() {
    return catalogRouter;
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
    for (GroupRequest each : Runs.fit(request, view.hasFormat4(), maxValueBytes)) {
      queue(node, each);
    }
  }

  private void queue(int node, GroupRequest request) {
    GroupReply refusal =
        Replies.tooLarge(request, maxValueBytes, "half of NodeOptions.maxFrameBytes");
    if (refusal != null) {
      local.reply(refusal);
    } else {
      requests.computeIfAbsent(node, to -> new Batcher<>(loop, all -> send(to, all))).add(request);
    }
  }

  private void send(int node, List<GroupRequest> all) {
    if (node == self) {
      server.received(local, all);
    } else {
      Batches.split(
          all,
          part ->
              network.send(
                  node,
                  Network.Lane.PROMPT,
                  Envelope.newBuilder()
                      .setRequests(GroupRequests.newBuilder().addAllRequests(part))
                      .build()));
    }
  }

  @Override
  public String trouble() {
    return "";
  }

  /** Takes requests or replies of another node. Thread: network loop. */
  void received(int node, Envelope message) {
    if (message.hasRequests()) {
      server.received(
          peers.computeIfAbsent(node, this::requester), message.getRequests().getRequestsList());
    } else {
      List<Reply> replies = message.getReplies().getRepliesList().stream().map(Reply::of).toList();
      loop.execute(() -> received(node, replies));
    }
  }

  /** Each router ignores the replies to the others. */
  private void received(int node, List<Reply> replies) {
    router.received(node, replies);
    catalogRouter.received(node, replies);
    messageRouter.received(node, replies);
    replies.forEach(reply -> watches.received(node, reply.message()));
  }

  private Requester requester(int node) {
    Batcher<GroupReply> replies =
        new Batcher<>(
            loop,
            all ->
                Batches.split(
                    all,
                    part ->
                        network.send(
                            node,
                            Network.Lane.PROMPT,
                            Envelope.newBuilder()
                                .setReplies(GroupReplies.newBuilder().addAllReplies(part))
                                .build())));
    return new Requester() {
      @Override
      public boolean isClient() {
        return false;
      }

      @Override
      public void reply(GroupReply reply) {
        replies.add(reply);
      }
    };
  }

  /** Thread: any. */
  void disconnected(int node) {
    peers.remove(node);
    String why = "node " + node + " is not connected";
    loop.execute(
        () -> {
          List.of(router, catalogRouter, messageRouter)
              .forEach(each -> each.unreachable(node, why));
          watches.unreachable(node);
        });
  }

  /** Called when this node is no longer a member of a group. Thread: any. */
  void left(int group) {
    loop.execute(
        () -> (group == Catalog.GROUP ? catalogRouter : router).left(self, GroupKey.of(group)));
  }
}

package io.github.skywalker.paxos.managed.requests;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Reply;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.requests.RequestSender;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Watches;
import io.github.skywalker.paxos.group.proposals.ResultCounter;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.messages.MessageCalls;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RequestBounds;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The routers of a node, and its exchange of requests and replies with other nodes. Each group loop
 * routes the requests to its own groups. A reply names the group of its request, and so finds that
 * loop. Queries by the name of a group count as requests to group 0.
 *
 * <p>Thread: any.
 */
public final class NodeRouters {
  /** Has room for a command about each group, beside those of operators. */
  private static final RequestRouter.Limits CATALOG_LIMITS =
      new RequestRouter.Limits(4 * Catalog.MAX_GROUPS, 64 << 20);

  /**
   * The routers of one group loop.
   *
   * @param users routes the requests of the application
   * @param messages delivers the messages of groups. Their backlogs bound its requests.
   * @param all these two routers, and on one loop that of the catalog
   */
  private record Shard(
      RunLoop loop,
      NodeDestinations destinations,
      RequestRouter<Integer> users,
      RequestRouter<Integer> messages,
      List<RequestRouter<Integer>> all) {}

  private final NodeResources resources;
  private final Loops loops;
  private final Network network;
  private final RelayServer relayServer;
  private final RequestRelay relay;
  private final List<Shard> shards = new ArrayList<>();

  /** Has its own bounds, and runs no code of the application. */
  private final RequestRouter<Integer> catalog;

  private final GroupsInCatalog groups;
  private final RequestSender sender;
  private final Watches<Integer> watches;
  private final Map<Integer, Requester> peers = new ConcurrentHashMap<>();

  public NodeRouters(
      NodeResources resources,
      Network network,
      ClusterView view,
      RequestServer server,
      ResultCounter results) {
    NodeOptions options = resources.options();
    Clock clock = resources.clock();
    this.resources = resources;
    this.loops = resources.loops();
    this.network = network;
    long seed =
        Longs.fromByteArray(Arrays.copyOf(resources.world().freshDataId(), Long.BYTES))
            ^ resources.world().seed();
    RequestBounds bounds =
        new RequestBounds(
            "requests of this node",
            options.maxPendingProposals(),
            options.maxPendingBytes(),
            true);
    for (int i = 0; i < options.groupLoops(); i++) {
      int index = i;
      RunLoop loop = loops.ofGroup(index);
      NodeDestinations to =
          new NodeDestinations(
              loop, network, view, server, all -> received(index, view.self(), all));
      long first = seed + 3L * index;
      RequestRouter<Integer> users =
          new RequestRouter<>(loop, clock, to, loops::callbacksOfGroup, bounds, first);
      RequestRouter<Integer> messages =
          new RequestRouter<>(
              loop, clock, to, loops.ofHeartbeats(), RequestRouter.Limits.NONE, first + 1);
      shards.add(new Shard(loop, to, users, messages, new ArrayList<>(List.of(users, messages))));
    }
    Shard ofCatalog = shardOf(Catalog.GROUP);
    this.catalog =
        new RequestRouter<>(
            ofCatalog.loop,
            clock,
            ofCatalog.destinations,
            loops.ofManagement(),
            CATALOG_LIMITS,
            ~seed);
    ofCatalog.all.add(catalog);
    this.groups = new GroupsInCatalog(view);
    this.sender =
        new RequestSender(groups, this::usersOf, shardOf(0).loop, clock, results::refused);
    this.watches = new Watches<>(shardOf(0).loop, clock, shardOf(0).destinations, seed + 2);
    this.relayServer = new RelayServer(view, server);
    this.relay = new RequestRelay(network, view, server, seed);
  }

  private Shard shardOf(int group) {
    return shards.get(loops.indexOfGroup(group));
  }

  private RequestRouter<Integer> usersOf(int group) {
    return shardOf(group).users;
  }

  public RequestSender sender() {
    return sender;
  }

  public void checkCopy(CatalogGroup catalog) {
    groups.check(catalog);
  }

  public RequestRouter<Integer> ofCatalog() {
    return catalog;
  }

  /** Returns the calls of the application to feeds. */
  public FeedCalls feedCalls(Duration timeout) {
    return (key, call) -> FeedCalls.through(usersOf(key.id()), timeout).call(key, call);
  }

  /** Returns the calls between groups. Their futures complete on the loop of the heartbeats. */
  public MessageCalls messageCalls(Duration timeout) {
    return new MessageCalls(group -> shardOf(group).messages, timeout);
  }

  /** Returns the watches of feeds, which belong to the loop of the heartbeats. */
  public Watches<Integer> watches() {
    return watches;
  }

  /** Takes the requests of a client. Thread: the loop of its connection. */
  public void received(Requester client, List<GroupRequest> requests) {
    relay.received(client, requests);
  }

  /** Takes requests or replies of another node. Thread: network loop. */
  public void received(int node, Envelope message) {
    if (message.hasRequests()) {
      relayServer.received(
          node,
          peers.computeIfAbsent(node, id -> new PeerReplies(id, network, resources)),
          message.getRequests().getRequestsList());
      return;
    }
    Map<Integer, List<Reply>> byLoop = new HashMap<>();
    for (GroupReply reply : message.getReplies().getRepliesList()) {
      if (!relay.takes(node, reply)) {
        byLoop
            .computeIfAbsent(loops.indexOfGroup(reply.getGroup()), none -> new ArrayList<>())
            .add(Reply.of(reply, resources.storage().results()::hold));
      }
    }
    byLoop.forEach(
        (index, replies) -> shards.get(index).loop.execute(() -> received(index, node, replies)));
  }

  /** Each router ignores the replies to the others. Thread: the loop with this index. */
  private void received(int index, int node, List<Reply> replies) {
    for (RequestRouter<Integer> router : shards.get(index).all) {
      router.received(node, replies);
    }
    if (index == 0) {
      for (Reply reply : replies) {
        if (reply.sent() != null) {
          watches.received(node, reply.sent());
        }
      }
    }
    replies.forEach(Reply::release);
  }

  public void disconnected(int node) {
    peers.remove(node);
    relay.disconnected(node);
    String why = "node " + resources.labels().ofNode(node) + " is not connected";
    for (Shard shard : shards) {
      shard.loop.execute(() -> shard.all.forEach(router -> router.unreachable(node, why)));
    }
    shardOf(0).loop.execute(() -> watches.unreachable(node));
  }

  /** Called when this node is no longer a member of a group. */
  public void left(int group) {
    RequestRouter<Integer> router = group == Catalog.GROUP ? catalog : usersOf(group);
    shardOf(group).loop.execute(() -> router.left(resources.nodeId(), GroupKey.of(group)));
  }

  public void answerRest() {
    shards.forEach(shard -> shard.users.answerRest());
  }

  /** Ends the waiting requests of the application and of operators, and refuses later ones. */
  public CompletableFuture<Void> close(String why) {
    sender.close(why);
    return Completions.allOf(
        Stream.concat(shards.stream().map(Shard::users), Stream.of(catalog))
            .map(router -> router.close(why)));
  }
}

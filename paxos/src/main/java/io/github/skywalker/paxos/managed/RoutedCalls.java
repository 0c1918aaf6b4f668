package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.RequestSender;
import io.github.skywalker.network.shards.Handles;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.feed.StaticFeeds;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.requests.NodeRouters;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** Passes the calls of the application on a managed node to its routers. Thread: any. */
public final class RoutedCalls {
  /** The timeout of requests to a group whose options this node does not have. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  private final ClusterView view;
  private final NodeRouters routers;
  private final RoutedFeeds feeds;
  private final Handles handles;

  RoutedCalls(ClusterView view, NodeRouters routers, CatalogCalls calls) {
    this.view = view;
    this.routers = routers;
    this.feeds = createFeeds(view.resources());
    this.handles =
        new Handles(
            routers.sender(),
            feeds,
            calls::createGroup,
            calls::createShards,
            DEFAULT_TIMEOUT,
            false);
  }

  private RoutedFeeds createFeeds(NodeResources resources) {
    FeedCalls routed = routers.feedCalls(DEFAULT_TIMEOUT);
    FeedCalls own = StaticFeeds.calls(resources, view::local);
    FeedCalls any =
        (key, call) ->
            (key.name().isEmpty() && !view.catalog().isManaged(key.id()) ? own : routed)
                .call(key, call);
    return new RoutedFeeds(
        resources.loops().ofHeartbeats(),
        resources.clock(),
        any,
        routers.watches(),
        resources.world().subscribers());
  }

  public RoutedFeeds feeds() {
    return feeds;
  }

  /** Whether the requests to a group are routed. The catalog takes none of users. */
  public boolean isRouted(int group) {
    return group != Catalog.GROUP && view.catalog().isManaged(group);
  }

  public RequestSender sender() {
    return routers.sender();
  }

  public Handles handles() {
    return handles;
  }

  /** Returns a running full member of a managed group; this node if it is one, or knows none. */
  public int hostOf(int group) {
    CatalogGroup row = view.catalog().group(group);
    Group own = view.local(group);
    boolean isMember =
        own != null && !own.isWitness() && own.view().membership().contains(view.self());
    int other = row == null || isMember ? 0 : view.otherServer(row, 0, 0);
    return other == 0 ? view.self() : other;
  }

  /** See {@link io.github.skywalker.api.Node#query}. */
  public CompletableFuture<byte[]> query(
      int group, OptionalInt machine, byte[] question, ReadConsistency consistency) {
    GroupKey key = GroupKey.of(group);
    Group own = view.local(group);
    Duration timeout = own == null ? DEFAULT_TIMEOUT : own.options().proposeTimeout();
    return routers.sender().routerOf(key).query(key, machine, question, consistency, timeout);
  }

  /** Ends the requests of this node that wait. */
  public CompletableFuture<Void> endRequests() {
    return routers.close("the node was closed");
  }

  /** Calls the callbacks behind one that blocks, on another thread. */
  public void answerRest() {
    routers.answerRest();
  }
}

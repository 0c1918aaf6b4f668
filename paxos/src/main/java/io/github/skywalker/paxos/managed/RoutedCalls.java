package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shards;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.GroupKey;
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
import org.jspecify.annotations.Nullable;

/** Passes the calls of the application on a managed node to its routers. Thread: any. */
public final class RoutedCalls {
  /** The timeout of requests to a group whose options this node does not have. */
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  private final ClusterView view;
  private final NodeRouters routers;
  private final RoutedFeeds feeds;
  private final Handles handles;

  RoutedCalls(NodeResources resources, ClusterView view, NodeRouters routers, CatalogCalls calls) {
    this.view = view;
    this.routers = routers;
    this.feeds = createFeeds(resources);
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

  /** See {@link io.github.skywalker.api.Node#propose}. */
  public void propose(int group, byte[] value, ProposeOptions how, ProposeCallback callback) {
    routers.sender().propose(GroupKey.of(group), value, how, DEFAULT_TIMEOUT, callback);
  }

  /** See {@link io.github.skywalker.api.LocalReplica#hasRoom}. */
  public boolean hasRoom(int group) {
    return routers.sender().hasRoom(GroupKey.of(group));
  }

  /** See {@link io.github.skywalker.api.LocalReplica#awaitRoom}. */
  public CompletableFuture<Void> awaitRoom(int group) {
    return routers.sender().awaitRoom(GroupKey.of(group));
  }

  /** Returns a future that the callback of a routed proposal will complete. */
  public <T> CompletableFuture<T> newFuture(int group) {
    return routers.sender().newFuture(GroupKey.of(group));
  }

  /** See {@link io.github.skywalker.api.Node#group}. */
  public GroupHandle group(String name) {
    return handles.group(name);
  }

  /** See {@link io.github.skywalker.api.Node#shards}. */
  public Shards shards(String name) {
    return handles.shards(name);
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
    return routers
        .sender()
        .routerOf(GroupKey.of(group))
        .query(
            GroupKey.of(group),
            machine,
            question,
            consistency,
            timeoutOf(view.local(group)),
            () -> {});
  }

  private static Duration timeoutOf(@Nullable Group group) {
    return group == null ? DEFAULT_TIMEOUT : group.options().proposeTimeout();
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

package io.github.skywalker.paxos.group.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.Destinations;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Watches;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.FeedAnswer;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Member;
import io.github.skywalker.util.CallbackFuture;
import io.github.skywalker.util.Checksum;
import io.github.skywalker.util.RunLoop;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Connects the subscribers in a node without a catalog with its own replicas. Thread: the loop of
 * the heartbeats.
 */
public final class StaticFeeds implements Destinations<Integer>, Requester {
  private final int self;
  private final RunLoop loop;
  private final WatchServer server;
  private final Watches<Integer> watches;

  private StaticFeeds(NodeResources resources, IntFunction<@Nullable Group> groups) {
    this.self = resources.nodeId();
    this.loop = resources.loops().ofHeartbeats();
    this.server =
        new WatchServer(
            resources,
            (watch, from) -> WatchedGroups.Place.ofStatic(groups.apply(watch.getGroup())));
    this.watches = new Watches<>(loop, resources.clock(), this, resources.world().seed());
  }

  /** Returns the feeds of a node. Thread: any. */
  public static RoutedFeeds of(NodeResources resources, IntFunction<@Nullable Group> groups) {
    StaticFeeds own = new StaticFeeds(resources, groups);
    return new RoutedFeeds(
        own.loop,
        resources.clock(),
        calls(resources, groups),
        own.watches,
        resources.world().subscribers());
  }

  /** Returns the calls to the static groups of a node. Thread: any. */
  public static FeedCalls calls(NodeResources resources, IntFunction<@Nullable Group> groups) {
    return (key, call) -> {
      boolean needsCatalog = call.hasList() || !key.name().isEmpty();
      Group group = needsCatalog ? null : groups.apply(key.id());
      if (group == null) {
        return Completions.failed(
            Status.INVALID_NODE,
            needsCatalog
                ? "only managed groups have names and types. Use the id of a static group"
                : key + " is not open on node " + resources.labels().ofNode(resources.nodeId()));
      }
      if (call.hasQuery()) {
        return query(group, call.build());
      }
      Executor callbacks = resources.loops().callbacks();
      return CallbackFuture.following(
          serve(group, call.build(), resources.options().clusterName())
              .whenCompleteAsync((answer, failure) -> {}, callbacks),
          callbacks);
    };
  }

  /**
   * The base of the fencing tokens identifies the history of a static group. One without a master
   * has only the name of its cluster, which each restore changes. Rule O12.
   */
  private static CompletableFuture<FeedAnswer> serve(Group group, FeedCall call, String cluster) {
    if (!call.hasRegister() && !call.hasCommit()) {
      return GroupCalls.serve(group, call, 0);
    }
    return GroupCalls.rowOf(group, call.getRegister())
        .thenCompose(stored -> {
          GroupView view = group.view();
          boolean hasMaster = group.options().useMaster();
          if (hasMaster && view.master().isEmpty()) {
            throw GroupCalls.notActive(group);
          }
          long history = hasMaster ? view.tokenBase() : historyWithoutMaster(group, cluster);
          boolean isChanged =
              stored.getHistory() == 0 ? view.isCopy() : stored.getHistory() != history;
          return call.hasRegister() && isChanged
              ? GroupCalls.historyChanged("restored, recovered or imported")
              : GroupCalls.serve(group, call, history);
        });
  }

  /** Groups store the result, so the function must never change. Nodes of 0.8.0 store 0. */
  private static long historyWithoutMaster(Group group, String cluster) {
    return group.finalizedFormat() < GroupCalls.FORMAT_WITH_CLAIMS
        ? 0
        : ByteBuffer.wrap(Checksum.sha256().digest(cluster.getBytes(UTF_8))).getLong() | 1;
  }

  private static CompletableFuture<FeedAnswer> query(Group group, FeedCall call) {
    try {
      ReadConsistency consistency = CallRequest.consistencyOf(call.getQuery().getConsistency());
      return group
          .reads()
          .ask(consistency, GroupCalls.question(group, call, FeedAnswer.getDefaultInstance()))
          .thenApply(Replies::feedAnswer);
    } catch (IllegalArgumentException invalid) {
      return Completions.failed(Status.CONFLICT, String.valueOf(invalid.getMessage()));
    }
  }

  @Override
  public Integer pick(GroupKey group, @Nullable Integer preferred, @Nullable Integer failed) {
    return self;
  }

  @Override
  public @Nullable Integer find(Member node) {
    return null;
  }

  @Override
  public void send(Integer node, GroupRequest poll) {
    server.received(this, poll);
  }

  @Override
  public String trouble() {
    return "";
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public void reply(GroupReply reply) {
    loop.execute(() -> watches.received(self, reply));
  }
}

package io.github.skywalker.examples.journey.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.io.Closer;
import com.google.common.reflect.Reflection;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.PaxosNode;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a shard channel between groups, while one server gets no events of its former group. */
@Tag("extended")
@Tag("real-time")
class LaggingSubscriberTest {
  private static final int NO_GROUP = -1;

  @TempDir Path data;
  private final Closer closer = Closer.create();
  private final AtomicInteger started = new AtomicInteger();

  /** The second server gets no events of the group with this id from the feed. */
  private volatile int lagging = NO_GROUP;

  /** Whether the second server has got an event from the feed. A new group has none at first. */
  private volatile boolean usesFeed;

  private JoinedServers servers;

  @AfterEach
  void stop() throws IOException {
    closer.close();
  }

  private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException failure) {
      throw failure.getCause();
    }
  }

  private Node withLag(Node node) {
    Feeds feeds =
        Reflection.newProxy(
            Feeds.class,
            (proxy, group, id) -> withLag((Feed) call(node.feeds(), group, id), (int) id[0]));
    return Reflection.newProxy(
        Node.class,
        (proxy, method, arguments) ->
            method.getName().equals("feeds") ? feeds : call(node, method, arguments));
  }

  private GroupFeed withLag(Feed feed, int id) {
    return Reflection.newProxy(
        GroupFeed.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("listen")) {
            return feed.listen(withLag((FeedListener) arguments[0], id));
          }
          Object result = call(feed, method, arguments);
          return result instanceof Feed narrowed ? withLag(narrowed, id) : result;
        });
  }

  private FeedListener withLag(FeedListener listener, int id) {
    return Reflection.newProxy(
        FeedListener.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("onEvent")) {
            usesFeed = true;
          }
          return id == lagging ? null : call(listener, method, arguments);
        });
  }

  private RawClient connect(int server) throws Exception {
    RawClient client = servers.connect(server);
    closer.register(client::close);
    return client;
  }

  private RawClient subscribe(int server) throws Exception {
    RawClient client = connect(server);
    assertEquals("*3 $10 ssubscribe $3 foo :1", client.call("SSUBSCRIBE foo"));
    return client;
  }

  private static void expect(RawClient subscriber, int... messages) throws IOException {
    for (int message : messages) {
      assertEquals("*3 $8 smessage $3 foo $1 " + message, subscriber.read());
    }
  }

  private List<Integer> groups() {
    return servers.node(0).control().catalog().layout().groups().stream()
        .map(group -> group.id())
        .filter(id -> id != Catalog.GROUP)
        .toList();
  }

  @Test
  void aSubscriberGetsTheMessagesInOrderOrLosesItsConnection() throws Exception {
    servers =
        new JoinedServers(
            data,
            1,
            1,
            false,
            options -> {
              Node node = PaxosNode.start(options);
              return started.getAndIncrement() == 0 ? node : withLag(node);
            });
    closer.register(servers::close);
    RawClient publisher = connect(0);
    servers.node(0).control().catalog().pauseMoves().get(); // The second server gets no replica.
    servers.add();
    RawClient current = subscribe(0);
    RawClient behind = subscribe(1);
    Conditions.await("the feed", () -> publisher.call("PUBLISH other 0").equals(":0") && usesFeed);
    publisher.call("SPUBLISH foo 1");
    expect(behind, 1);

    lagging = groups().get(0);
    publisher.call("SPUBLISH foo 2");
    servers.reshard(2);
    publisher.call("SPUBLISH foo 3");
    assertThrows(
        EOFException.class, () -> fail("the message 2 is missing before " + behind.read()));

    servers.reshard(1);
    publisher.call("SPUBLISH foo 4");
    Conditions.await("the deletion of the group", () -> groups().size() == 1);
    publisher.call("SPUBLISH foo 5");
    expect(current, 1, 2, 3, 4, 5);
  }
}

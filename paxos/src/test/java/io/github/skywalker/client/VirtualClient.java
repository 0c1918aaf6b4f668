package io.github.skywalker.client;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shards;
import io.github.skywalker.network.VirtualDialer;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.ClientDestinations;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.shards.Handles;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.util.RunLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** The parts of a {@link Client} in virtual time, with the same calls. */
public final class VirtualClient implements AutoCloseable {
  private static final RequestRouter.Limits LIMITS = new RequestRouter.Limits(1 << 16, 64L << 20);

  private final VirtualBed bed = VirtualBed.current();
  private final RunLoop loop = bed.clock().loop("client");
  private final RunLoop callbacks = bed.clock().loop("client-callbacks");
  private final Duration timeout;
  private final VirtualDialer dialer;
  private final ClientDestinations destinations;
  private final RoutedFeeds feeds;
  private final Handles handles;
  private boolean isClosed;

  private VirtualClient(Duration timeout, UnaryOperator<Address> routing, String... addresses) {
    this.timeout = timeout;
    long seed = bed.clock().random().nextLong();
    this.dialer = new VirtualDialer(bed.ports(), loop, routing);
    this.destinations =
        new ClientDestinations(
            loop,
            bed.clock(),
            dialer,
            callbacks,
            new ClientDestinations.Options(Address.parseAll(addresses), "", "", LIMITS, seed));
    this.feeds =
        new RoutedFeeds(
            loop,
            bed.clock(),
            FeedCalls.through(destinations.router(), timeout),
            destinations.watches(),
            bed.clock().loop("client-subscribers"));
    this.handles = Handles.ofClient(destinations, feeds, timeout);
    loop.execute(destinations::start);
  }

  /** Starts a client with the default timeout, and waits until it is connected. */
  public static VirtualClient connect(String... addresses) {
    return connect(Duration.ofSeconds(10), addresses);
  }

  /** Starts a client, and waits until it is connected. */
  public static VirtualClient connect(Duration timeout, String... addresses) {
    return connect(timeout, same -> same, addresses);
  }

  /** Starts a client whose network leads each address to another one, and waits for a node. */
  public static VirtualClient connect(UnaryOperator<Address> routing, String... addresses) {
    return connect(Duration.ofSeconds(10), routing, addresses);
  }

  private static VirtualClient connect(
      Duration timeout, UnaryOperator<Address> routing, String... addresses) {
    VirtualClient client = new VirtualClient(timeout, routing, addresses);
    client.bed.awaitable(client.destinations.connectWithin(timeout.toNanos())).join();
    return client;
  }

  /** Returns the connections, whose rate a test can limit. */
  public VirtualDialer dialer() {
    return dialer;
  }

  public Group group(String name) {
    return new Group(remote(name));
  }

  /** Returns a handle for whose futures the test can wait. */
  public GroupHandle handle(String name) {
    return bed.awaitable(remote(name));
  }

  public Shards shards(String name) {
    return bed.awaitable(handles.shards(name));
  }

  private RemoteGroup remote(String name) {
    return new RemoteGroup(handles.group(name));
  }

  public void followCluster(String id) {
    destinations.follow(id);
    bed.awaitable(CompletableFuture.runAsync(() -> {}, loop)).join();
  }

  public CompletableFuture<List<NodeInfo>> nodes() {
    return bed.awaitable(destinations.router().nodes(timeout));
  }

  public Feeds feeds() {
    return bed.awaitable(feeds);
  }

  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      feeds.close("the client was closed");
      bed.awaitable(destinations.endRequests("the client was closed"))
          .thenRunAsync(destinations::close, loop)
          .join();
      loop.close();
      callbacks.close();
    }
  }

  /** A {@link RemoteGroup} for whose futures the test can wait. */
  public final class Group {
    private final RemoteGroup group;

    private Group(RemoteGroup group) {
      this.group = group;
    }

    public CompletableFuture<ProposeResult> propose(byte[] value) {
      return bed.awaitable(group.propose(value));
    }

    public CompletableFuture<ProposeResult> propose(byte[] value, ProposeOptions options) {
      return bed.awaitable(group.propose(value, options));
    }

    public CompletableFuture<byte[]> query(byte[] question) {
      return bed.awaitable(group.query(question));
    }

    public CompletableFuture<byte[]> query(byte[] question, ReadConsistency consistency) {
      return bed.awaitable(group.query(question, consistency));
    }

    public CompletableFuture<byte[]> query(
        int machineId, byte[] question, ReadConsistency consistency) {
      return bed.awaitable(group.query(machineId, question, consistency));
    }
  }
}

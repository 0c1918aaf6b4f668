package io.github.skywalker.client;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feeds;
import io.github.skywalker.api.GroupAccess;
import io.github.skywalker.api.NodeInfo;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.network.Dialer;
import io.github.skywalker.network.SocketLoop;
import io.github.skywalker.network.feed.FeedCalls;
import io.github.skywalker.network.feed.RoutedFeeds;
import io.github.skywalker.network.requests.ClientDestinations;
import io.github.skywalker.network.requests.RequestRouter;
import io.github.skywalker.network.shards.Handles;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.ThreadLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A client of a managed cluster. It sends each request to the master of its group, and follows
 * elections and moves; {@link Builder#zone} sends some reads to a nearer replica. The nodes must
 * accept clients: see {@link io.github.skywalker.api.ManagedOptions#maxClients}.
 *
 * <pre>{@code
 * try (Client client = Client.connect("db1:7001", "db2:7001")) {
 *   ProposeResult result = client.group("tenant-7").propose(command).join();
 * }
 * }</pre>
 *
 * <p>One address is enough, such as that of a load balancer. The connected node relays the requests
 * to each node that the client cannot reach.
 *
 * <p>A client stays with the cluster that it meets first, and sends no request to a node of another
 * one. A restored backup and a recovered catalog are other clusters: see {@link #followCluster}.
 *
 * <p>The client keeps dialling the other nodes, uses each direct connection that works, and logs
 * both changes. It connects again if its node stops, falls silent or loses the majority of the
 * catalog. It keeps working if all nodes are replaced over time, even while it sends no requests. A
 * node has these bounds for its clients:
 *
 * <ul>
 *   <li>It stops reading from a client that has 65,536 waiting requests, or 64 MiB of them; in a
 *       sudden burst at 32,768 or 8 MiB.
 *   <li>It disconnects a client that sends a malformed frame, or does not read its replies for ten
 *       seconds.
 *   <li>The requests above 16 KiB that are still arriving share {@code
 *       NodeOptions.maxPendingBytes}. It closes a connection that exceeds this, and the client
 *       repeats its requests.
 *   <li>The unanswered requests that it relays can take a quarter of {@code
 *       NodeOptions.maxOutgoingBytes}, and at least 1 MiB. One client, or one group, gets at most
 *       half of that. Clients repeat further requests until their timeout.
 * </ul>
 *
 * <p>Thread: any. A program needs only one client. Its threads are daemons.
 */
public final class Client implements GroupAccess, AutoCloseable {
  private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** While the callbacks of a reply take less time, the thread of the connections runs them. */
  private static final Duration INLINE_LIMIT = Duration.ofNanos(100_000);

  private final Duration timeout;
  private final boolean hasTls;
  private final SocketLoop loop;
  private final ThreadLoop callbacks;
  private final ClientDestinations destinations;
  private final RoutedFeeds feeds;
  private final Handles handles;
  private final AtomicBoolean closed = new AtomicBoolean();

  private Client(Builder options) throws IOException {
    this.timeout = options.timeout;
    this.hasTls = options.tls != null;
    this.loop = new SocketLoop("skywalker-client", Clock.SYSTEM);
    Dialer dialer;
    try {
      dialer = Dialer.ofClient(loop, options.nameOfCluster(), options.tls);
    } catch (IOException | RuntimeException failed) {
      loop.close();
      throw failed;
    }
    this.callbacks = new ThreadLoop("skywalker-client-callbacks", Clock.SYSTEM, INLINE_LIMIT);
    RequestRouter.Limits limits =
        new RequestRouter.Limits(options.maxPendingRequests, options.maxPendingBytes);
    this.destinations =
        new ClientDestinations(
            loop,
            Clock.SYSTEM,
            dialer,
            callbacks,
            new ClientDestinations.Options(
                options.addresses,
                options.clusterId,
                options.zone,
                limits,
                new SecureRandom().nextLong()));
    this.feeds =
        new RoutedFeeds(
            loop,
            Clock.SYSTEM,
            FeedCalls.through(destinations.router(), timeout),
            destinations.watches());
    this.handles = Handles.ofClient(destinations, feeds, timeout);
    loop.execute(destinations::start);
  }

  /** Calls {@link Builder#connect} with the default options. */
  public static Client connect(String... addresses) throws IOException {
    return builder(addresses).connect();
  }

  /**
   * Returns a builder in which every option has its default.
   *
   * @param addresses some nodes of the cluster, as for {@link Address#parseAll}. The client learns
   *     the others from them.
   */
  public static Builder builder(String... addresses) {
    return new Builder(Address.parseAll(addresses));
  }

  /**
   * Returns a group, which need not exist yet. The call sends no message.
   *
   * @throws IllegalArgumentException if no group can have this name
   */
  @Override
  public RemoteGroup group(String name) {
    return new RemoteGroup(handles.group(name));
  }

  /**
   * Returns the shards with a name, which need not exist yet. The call sends no message.
   *
   * @throws IllegalArgumentException if no shards can have this name
   */
  @Override
  public Shards shards(String name) {
    return handles.shards(name);
  }

  /**
   * Creates a group, like {@link Catalog#createGroup}. The nodes must allow that: see {@link
   * io.github.skywalker.api.ManagedOptions#clientsMayCreate}. The call can be repeated after any
   * failure.
   *
   * @return the id of the group, also if it existed with this type before. The future fails with a
   *     {@link io.github.skywalker.api.NodeException}. Its status is {@code CONFLICT} if the type
   *     is not allowed or has reached its limit, if the group exists with another type, or if the
   *     cluster has too few nodes. After a {@code TIMEOUT}, the group may exist.
   * @throws IllegalArgumentException if an argument is invalid
   */
  public CompletableFuture<Integer> createGroup(String name, String type, int replicas) {
    return group(name).create(type, replicas);
  }

  /**
   * Returns the change feeds, and the list of the groups. The feeds need {@link
   * io.github.skywalker.api.ManagedOptions#clientsMaySubscribe}.
   */
  @Override
  public Feeds feeds() {
    return feeds;
  }

  /**
   * Asks for the running nodes, with their attributes. {@link RemoteGroup#master} returns the
   * master of a group.
   *
   * @return the nodes that one member of the catalog reaches, ordered by id. The future fails with
   *     a {@link io.github.skywalker.api.NodeException}: with {@code TIMEOUT} if the catalog has no
   *     majority.
   */
  public CompletableFuture<List<NodeInfo>> nodes() {
    return destinations.router().nodes(timeout);
  }

  /** Whether the client was built with {@link Builder#tls}. */
  public boolean hasTls() {
    return hasTls;
  }

  /**
   * Returns the id of the client's cluster, as in {@link io.github.skywalker.api.Layout#clusterId};
   * empty until the client has met a cluster.
   */
  public String clusterId() {
    return destinations.clusterId();
  }

  /**
   * Returns the addresses whose last answer came from a node of another cluster, with the id of
   * that cluster. The client also logs a warning for each of them. The map is an unmodifiable
   * snapshot.
   */
  public Map<Address, String> otherClusters() {
    return destinations.otherClusters();
  }

  /**
   * Changes to another cluster, such as a restored backup or a cluster with a recovered catalog.
   * The client looks for it at the addresses that it knows. That cluster may lack changes that the
   * former one has acknowledged.
   *
   * <p>Requests from before the call end as with {@link #close}, and none of them is sent to the
   * new cluster. Requests after its return go only to the new cluster. Each {@link RemoteGroup}
   * stays valid. The call does not block, and has no effect if the client is closed or already
   * belongs to this cluster.
   *
   * @param clusterId the id that the restore or the recovery has printed
   * @throws IllegalArgumentException if the id is blank
   */
  public void followCluster(String clusterId) {
    destinations.follow(checkClusterId(clusterId));
  }

  private static String checkClusterId(String id) {
    Builder.check(!id.isBlank(), "clusterId must not be blank");
    return id;
  }

  /**
   * Ends the waiting requests, and closes the connections. A proposal that was sent ends with
   * {@link io.github.skywalker.api.Status#STOPPED}. Waits for the callbacks for up to ten seconds,
   * unless one of them has called it.
   */
  @Override
  public void close() {
    if (!closed.getAndSet(true)) {
      feeds.close("the client was closed");
      destinations
          .endRequests("the client was closed")
          .thenRunAsync(destinations::close, loop)
          .join();
      // A callback may run on the thread of the loop, which then ends only after this call.
      var _ = loop.close(callbacks.inLoop() ? 0 : CLOSE_NANOS);
      var _ = callbacks.close(CLOSE_NANOS);
    }
  }

  /**
   * The options of a client. A value outside the stated range is refused with an {@link
   * IllegalArgumentException}. Not thread-safe.
   */
  public static final class Builder {
    private final List<Address> addresses;
    private @Nullable String clusterName;
    private String clusterId = "";
    private String zone = "";
    private @Nullable TlsOptions tls;
    private Duration timeout = Duration.ofSeconds(10);
    private int maxPendingRequests = 1 << 16;
    private long maxPendingBytes = 64L << 20;

    private Builder(List<Address> addresses) {
      this.addresses = addresses;
    }

    private String nameOfCluster() throws IOException {
      if (clusterName != null) {
        return clusterName;
      }
      Optional<String> certified = tls == null ? Optional.empty() : tls.clusterName();
      return certified.orElse(NodeOptions.DEFAULT_CLUSTER_NAME);
    }

    /**
     * Sets the name of the cluster, as on its nodes. Default: the name in the certificate, or else
     * {@code skywalker}.
     */
    public Builder clusterName(String name) {
      this.clusterName = Objects.requireNonNull(name, "name");
      return this;
    }

    /**
     * Sets the id of the only cluster that the client may use: {@link
     * io.github.skywalker.api.Layout#clusterId}. Default: the first cluster that it meets.
     */
    public Builder clusterId(String id) {
      this.clusterId = checkClusterId(id);
      return this;
    }

    /**
     * Sets the zone in which the client runs, as in {@link
     * io.github.skywalker.api.ManagedOptions#zone}. Queries with {@link
     * io.github.skywalker.api.ReadConsistency#LOCAL} and subscriptions then go to a replica in this
     * zone, or else in the zone with the shortest round trip from it. Such a query may miss a
     * proposal that this client has just completed. A zone without nodes has no effect. Default:
     * none, so that all requests go to the master.
     */
    public Builder zone(String name) {
      this.zone = Catalog.checkName("Client.zone", name.strip());
      return this;
    }

    /**
     * Sets the files for TLS, which is required if the nodes use it. The certificate must contain
     * {@link TlsOptions#clientUri(String)}, or a {@linkplain TlsOptions#clientUri(String, String)
     * name}. Default: no TLS.
     */
    public Builder tls(TlsOptions files) {
      this.tls = files;
      return this;
    }

    /**
     * Sets the time for a query, for a proposal without a timeout of its own, and for {@link
     * #connect}: 1 ms to 1 day. Default: 10 s.
     */
    public Builder timeout(Duration time) {
      check(
          time.toMillis() >= 1 && time.compareTo(Duration.ofDays(1)) <= 0,
          "timeout must be between 1 ms and 1 day; got " + time);
      this.timeout = time;
      return this;
    }

    /**
     * Sets the number of proposals and queries that may wait for their results: at least 1. Further
     * ones are refused with {@link io.github.skywalker.api.Status#OVERLOADED}. Groups that answer
     * and have few waiting requests may exceed the number by a quarter in all, so that other groups
     * cannot starve them. Default: 65,536.
     */
    public Builder maxPendingRequests(int count) {
      check(count >= 1, "maxPendingRequests must be at least 1; got " + count);
      this.maxPendingRequests = count;
      return this;
    }

    /** Like {@link #maxPendingRequests}, for their total size in bytes. Default: 64 MiB. */
    public Builder maxPendingBytes(long bytes) {
      check(bytes >= 1, "maxPendingBytes must be at least 1; got " + bytes);
      this.maxPendingBytes = bytes;
      return this;
    }

    private static void check(boolean holds, String sentence) {
      if (!holds) {
        throw new IllegalArgumentException("Client." + sentence);
      }
    }

    /**
     * Starts a client without waiting for a connection. Its requests wait for one until their
     * timeout.
     *
     * @throws IOException if the TLS files cannot be used
     */
    public Client start() throws IOException {
      return new Client(this);
    }

    /**
     * Starts a client, and waits until a node has accepted it.
     *
     * @return the client, which the caller must close
     * @throws IOException if the TLS files cannot be used, or no node accepts the client within the
     *     timeout. The message gives the reason for each address.
     */
    public Client connect() throws IOException {
      Client client = start();
      try {
        client.destinations.connectWithin(timeout.toNanos()).get();
        return client;
      } catch (ExecutionException failed) {
        client.close();
        throw new IOException(
            ExceptionText.rawMessage(Objects.requireNonNull(failed.getCause())), failed.getCause());
      } catch (InterruptedException interrupted) {
        client.close();
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("Interrupted while connecting to " + addresses);
      }
    }
  }
}

package io.github.skywalker.examples.journey.server;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.KeyspaceListener;
import io.github.skywalker.examples.journey.keyspace.Setting;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.server.cluster.ClusterCommands;
import io.github.skywalker.examples.journey.server.cluster.KeyRouter;
import io.github.skywalker.examples.journey.server.cluster.Sentinel;
import io.github.skywalker.examples.journey.server.cluster.Topology;
import io.github.skywalker.examples.journey.server.fixed.StaticGroups;
import io.github.skywalker.examples.journey.server.groups.BlockedClients;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.pubsub.ArrivingSubscriptions;
import io.github.skywalker.examples.journey.server.pubsub.Subscriptions;
import io.github.skywalker.examples.journey.server.registry.ClientRegistry;
import io.github.skywalker.examples.journey.server.routing.ManagedGroups;
import io.github.skywalker.examples.journey.server.session.ClientCommands;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.journey.server.session.ClientPause;
import io.github.skywalker.examples.journey.server.session.Clients;
import io.github.skywalker.examples.journey.server.session.ConfigCommands;
import io.github.skywalker.examples.journey.server.session.ConnectionCommands;
import io.github.skywalker.examples.journey.server.session.ServerCommands;
import io.github.skywalker.examples.journey.server.statistics.Monitors;
import io.github.skywalker.examples.journey.server.statistics.SlowLog;
import io.github.skywalker.examples.journey.server.statistics.Statistics;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of a server that all its connections share. Thread: any. */
final class Services implements KeyspaceListener, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Services.class);

  private static final int MONITOR_MILLIS = 500;

  /** Clients wait for the news of a master or of a pause, so these are checked more often. */
  private static final int NEWS_MILLIS = 50;

  private static final int DEPARTED_CLIENTS = 1024;

  /** A client as the slow log shows it. */
  record ClientName(String address, String name) {}

  final Groups groups;
  final Clients clients;
  final LargeWrites largeWrites;
  final KeyRouter router;
  final BlockedClients blocked = new BlockedClients();
  final ArrivingSubscriptions arrivingSubscriptions = new ArrivingSubscriptions();
  final Subscriptions subscriptions = new Subscriptions(this::subscribersChanged);
  final ClientRegistry registry;
  final Statistics statistics = new Statistics();

  /** The write commands of this server's clients. One proposal carries many of them. */
  final LongAdder writes = new LongAdder();

  final Monitors monitors = new Monitors();
  final SlowLog slowLog;

  /** The connected clients, by their ids in proposals. */
  final Map<Long, ClientActivity> callers = new ConcurrentHashMap<>();

  /** The last clients that have left. A managed group may still report their commands. */
  final Cache<Long, ClientName> departed =
      CacheBuilder.newBuilder().maximumSize(DEPARTED_CLIENTS).build();

  final ClusterCommands clusterCommands;
  final Presence presence;
  final Sentinel sentinel;
  final ClientPause pause;
  final ClientCommands clientCommands;
  final ConnectionCommands connectionCommands;
  final ServerCommands serverCommands;
  final ConfigCommands configCommands;

  /**
   * Whether all groups have replayed the messages that were published before this server started.
   */
  volatile boolean hasReplayed;

  /** Only the monitor uses this field. A server that is starting counts as down. */
  private boolean wasDown = true;

  private final Topology topology;
  private final ScheduledExecutorService monitor =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("cluster-monitor", true));

  private Services(Groups groups, ClientOptions options, ServerOptions server) {
    int port = server.clientPort();
    this.groups = groups;
    clients = new Clients(options, groups.node().self().nodeId());
    largeWrites = new LargeWrites(options.maxMemory());
    topology = new Topology(groups, options.discovery(), port);
    presence = new Presence(groups, clients, server.lease());
    sentinel =
        new Sentinel(
            groups,
            topology,
            presence::isCutOff,
            options.discovery(),
            (channel, message) ->
                subscriptions.publish(Bytes.of(channel), Bytes.of(message), false));
    pause = new ClientPause(clients, topology, groups.node().self().nodeId());
    clientCommands = new ClientCommands(clients, pause);
    registry = new ClientRegistry(groups, topology.placement(), subscriptions);
    router = new KeyRouter(groups, topology, options.redirect());
    clusterCommands = new ClusterCommands(groups, topology, options.discovery());
    connectionCommands = new ConnectionCommands(groups, options, clientCommands, sentinel);
    serverCommands =
        new ServerCommands(groups, topology, clients, blocked, subscriptions, statistics, port);
    slowLog = new SlowLog(() -> groups.settings().number(Setting.SLOWLOG_MAX_LEN));
    configCommands = new ConfigCommands(groups, clients, statistics, port);
  }

  /** Starts to observe the databases and the other nodes. Close the result before the node. */
  static Services start(
      Node node,
      DatabaseDirectory files,
      List<Database> databases,
      ClientOptions options,
      ServerOptions server) {
    Groups groups = new StaticGroups(node, files, databases, options.redirect());
    Services services = new Services(groups, options, server);
    databases.forEach(database -> database.listen(services));
    return services.beginObserving();
  }

  /** Like the other {@code start}, for a managed cluster. */
  static Services start(
      GroupDirectory cluster,
      DatabaseDirectory files,
      ClientOptions options,
      ServerOptions server) {
    Groups groups = new ManagedGroups(cluster, files, options.redirect());
    Services services = new Services(groups, options, server);
    cluster.start(new EventClients(services));
    return services.beginObserving();
  }

  private void subscribersChanged(Topic topic) {
    registry.changed(topic);
  }

  private Services beginObserving() {
    registry.start();
    repeat(this::observe, MONITOR_MILLIS);
    repeat(this::passNews, NEWS_MILLIS);
    return this;
  }

  private void repeat(Runnable task, int millis) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (RuntimeException | Error failure) {
            if (!monitor.isShutdown()) {
              log.warn("Cannot determine the state of the cluster", failure);
            }
          }
        };
    var _ = monitor.scheduleWithFixedDelay(guarded, millis, millis, TimeUnit.MILLISECONDS);
  }

  private void observe() {
    if (groups.mayMissWrites()) {
      clients.tracking().invalidateAll();
    }
    serverCommands.sample();
    topology.announce();
  }

  private void passNews() {
    pause.refresh();
    sentinel.refresh();
    boolean isDown = sentinel.isDown();
    if (isDown && !wasDown && clients.options().discovery().disconnectsWhenDown()) {
      log.warn("Closing the connections of all clients, because this server has lost the majority");
      clients.closeAll();
    }
    wasDown = isDown;
  }

  /** Called when the connection of a client is closed. */
  void remove(ClientActivity client) {
    departed.put(client.id(), client.name());
    callers.remove(client.id());
  }

  @Override
  public void keyReady(byte[] key) {
    blocked.keyReady(key);
  }

  @Override
  public CommandClient caller(long id) {
    ClientActivity own = callers.get(id);
    return own == null ? CommandClient.NONE : own;
  }

  @Override
  public void changed(byte[] key, CommandClient writer) {
    clients.tracking().changed(key, writer instanceof ClientActivity own ? own.tracker() : null);
  }

  @Override
  public void expired() {
    statistics.add(Statistics.Counter.EXPIRED_KEYS, 1);
  }

  @Override
  public void flushed() {
    clients.tracking().invalidateAll();
    blocked.allKeysReady();
  }

  @Override
  public int published(byte[] channel, byte[] message, boolean sharded, long timeMillis) {
    return subscriptions.publish(channel, message, sharded);
  }

  @Override
  public void restored() {
    clients.tracking().invalidateAll();
    blocked.allKeysReady();
    subscriptions.messagesLost();
  }

  @Override
  public void close() {
    monitor.shutdownNow();
    presence.close();
    registry.close();
    groups.close();
  }
}

package io.github.skywalker.examples.saber.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.util.concurrent.Uninterruptibles;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Identity;
import io.github.skywalker.examples.saber.ensemble.Servers;
import io.github.skywalker.examples.saber.machine.Commands;
import io.github.skywalker.examples.saber.machine.SaberMachine;
import io.github.skywalker.examples.service.net.Addresses;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the settings of this server and the replicated state in agreement: the membership, the line
 * of this server, its client port, and the limit of the tree. Each pass compares them again, so a
 * proposal that has failed is repeated. Thread: its own.
 */
final class Upkeep implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);
  private static final int PERIOD_MILLIS = 250;
  private static final int CLOSE_MILLIS = 5000;

  private final Shared server;
  private final Settings settings;
  private final Node node;
  private final Identity identity;
  private final ClientPorts ports;
  private final ServerList list;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("upkeep", true));

  /** The failure of the last pass, which is logged once. */
  private String lastFailure = "";

  private Optional<InetSocketAddress> clientAddress;
  private boolean wasNearlyFull;

  Upkeep(Shared server, Identity identity, ClientPorts ports) {
    this.server = server;
    this.settings = server.settings();
    this.node = server.node();
    this.identity = identity;
    this.ports = ports;
    this.list = new ServerList(node);
    this.clientAddress = settings.clientAddresses().plain();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Each pass logs its failure, and is repeated.
  void start() {
    timer.scheduleWithFixedDelay(this::pass, 0, PERIOD_MILLIS, MILLISECONDS);
    node.ready().thenRunAsync(this::pass, timer);
  }

  private void pass() {
    try {
      if (node.health().isReady()) {
        publishLimit();
        reportSize();
        publishLine();
        moveClientPort();
      }
      server.roster().review();
      lastFailure = "";
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (IOException | ExecutionException | RuntimeException failure) {
      if (!timer.isShutdown() && !failure.toString().equals(lastFailure)) {
        lastFailure = failure.toString();
        LOG.error("Cannot apply the settings of this server", failure);
      }
    }
  }

  private boolean isMember() {
    return LocalReplica.of(node, Shared.GROUP).membership().contains(node.self().nodeId());
  }

  private void publishLimit() throws InterruptedException, ExecutionException {
    int own = settings.self().id();
    Set<Integer> members = list.members();
    if (isMember() && !server.machine().hasLimit(own, settings.maxTreeBytes(), members)) {
      node.propose(Shared.GROUP, Commands.limit(own, settings.maxTreeBytes(), members)).get();
    }
  }

  private void reportSize() {
    long footprint;
    long limit;
    synchronized (server.machine()) {
      footprint = server.machine().tree().footprint();
      limit = server.machine().tree().limit();
    }
    boolean isNearlyFull = footprint > limit / 10 * (wasNearlyFull ? 8 : 9);
    if (isNearlyFull && !wasNearlyFull) {
      LOG.warn(
          "The tree takes {} of at most {} bytes. Writes that would exceed the limit get the error"
              + " QuotaExceeded. Delete nodes, or raise the heap or maxTreeBytes on all servers.",
          footprint,
          limit);
    }
    wasNearlyFull = isNearlyFull;
  }

  private void publishLine() throws IOException, InterruptedException, ExecutionException {
    Set<Integer> members = list.members();
    boolean mayPublish = isMember() || settings.isObserver();
    if (!mayPublish || (settings.isStandalone() && members.size() == 1)) {
      return;
    }
    int own = Servers.idOf(node.self());
    Map<Integer, String> listed = server.machine().servers();
    String line = listed.getOrDefault(own, "");
    if (line.equals(identity.line())) {
      identity.notePublished();
    } else if ((line.isEmpty() || fitsMembership())
        && (identity.hasNewLine() || (isMember() && isOutdated(line)))) {
      list.publish(Map.of(own, identity.line()), Set.of()).get();
      return;
    }
    boolean hasOtherMembers =
        !listed.keySet().containsAll(members)
            || listed.entrySet().stream()
                .anyMatch(entry ->
                    !members.contains(entry.getKey())
                        && !SaberMachine.isObserver(entry.getValue()));
    Map<Integer, String> witnesses = list.unlistedWitnesses(listed); // They publish nothing.
    if ((hasOtherMembers || !witnesses.isEmpty()) && isMember()) {
      list.publish(witnesses, Set.of()).get();
    }
  }

  /**
   * Whether the file gives this server the role that it has. Otherwise the file is outdated, or the
   * membership has not followed it yet.
   */
  private boolean fitsMembership() {
    return !settings.isStandalone() && settings.isObserver() != isMember();
  }

  /** Whether the listed line of this member is not the result of a {@code reconfig}. */
  private boolean isOutdated(String line) {
    if (line.isEmpty() || !settings.reconfigEnabled()) {
      return true;
    }
    Member logged =
        LocalReplica.of(node, Shared.GROUP)
            .membership()
            .find(node.self().nodeId())
            .orElse(node.self());
    return logged.equals(node.self())
        && !Servers.at(parse(line).member(), logged.nodeId()).equals(logged);
  }

  private static ServerLine parse(String addresses) {
    return ServerLine.parse("server.1=" + addresses);
  }

  /**
   * Follows a {@code reconfig} of the client address. It opens no port that the file keeps closed.
   */
  private void moveClientPort() throws IOException {
    String line = server.machine().servers().getOrDefault(Servers.idOf(node.self()), "");
    if (!settings.reconfigEnabled()
        || clientAddress.isEmpty()
        || line.isEmpty()
        || identity.hasNewLine()) {
      return;
    }
    InetSocketAddress inFile = settings.clientAddresses().plain().orElseThrow();
    InetSocketAddress wanted = inFile;
    ServerLine listed = parse(line);
    if (!line.equals(identity.line()) && listed.clientPort() != 0) {
      InetSocketAddress named = new InetSocketAddress(listed.clientHost(), listed.clientPort());
      boolean isWildcard = !named.isUnresolved() && named.getAddress().isAnyLocalAddress();
      wanted = isWildcard ? new InetSocketAddress(inFile.getAddress(), named.getPort()) : named;
    }
    if (!wanted.equals(clientAddress.get())) {
      clientAddress = Optional.of(wanted); // An address that fails is not tried again.
      ports.move(wanted);
      LOG.info("After a reconfig, this server listens for clients on {}", Addresses.show(wanted));
    }
  }

  /** Waits for the last pass, which may write to the data directory. */
  @Override
  public void close() {
    timer.shutdownNow();
    if (!Uninterruptibles.awaitTerminationUninterruptibly(timer, CLOSE_MILLIS, MILLISECONDS)) {
      LOG.warn("The thread \"upkeep\" has not ended within {} ms", CLOSE_MILLIS);
    }
  }
}

package io.github.skywalker.examples.saber.server;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.machine.Commands;
import io.github.skywalker.examples.saber.machine.SaberMachine;
import io.github.skywalker.examples.saber.machine.Session;
import io.github.skywalker.examples.saber.machine.Sessions;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the lease under which this server holds its sessions, and reports lost clients.
 *
 * <p>This server measures the lease from the time at which it proposes a heartbeat. The state
 * machine measures it from the later time at which the heartbeat is executed. So a server without a
 * majority closes its connections before the timeouts of their sessions begin, and the clients have
 * their whole timeouts to find another server.
 */
final class Heartbeat implements AutoCloseable {

  static final String NO_LEASE = "this server has no contact with a majority";

  private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

  private final Settings settings;
  private final Node node;
  private final SaberMachine machine;
  private final Clients clients;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("sessions", true));

  /** The duration of the lease. It outlasts a master failover, so that clients stay connected. */
  private final int leaseMillis;

  private volatile long leaseEnd = System.nanoTime();
  private boolean hadLease;

  Heartbeat(Settings settings, Node node, SaberMachine machine, Clients clients) {
    this.settings = settings;
    this.node = node;
    this.machine = machine;
    this.clients = clients;
    leaseMillis = settings.masterLease() + 4 * Sessions.HEARTBEAT_MILLIS;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // Each beat logs its failure, and is repeated.
  void start() {
    timer.scheduleWithFixedDelay(this::beat, 0, Sessions.HEARTBEAT_MILLIS, MILLISECONDS);
    node.ready().thenRunAsync(this::beat, timer);
  }

  /** Whether this server may serve clients. Thread: any. */
  boolean hasLease() {
    return leaseEnd - System.nanoTime() > 0;
  }

  private void beat() {
    try {
      logChange();
      long start = System.nanoTime();
      byte[] command =
          Commands.heartbeat(
              clients.process(),
              hasLease(),
              leaseMillis,
              settings.sweepInterval(),
              findLostClients());
      node.propose(
          Shared.GROUP,
          command,
          result -> {
            if (result.status() == Status.OK) {
              leaseEnd = start + MILLISECONDS.toNanos(leaseMillis);
            }
          });
    } catch (RuntimeException | Error failure) {
      LOG.error("Cannot renew the sessions of this server", failure);
    }
  }

  private void logChange() {
    if (hasLease() != hadLease) {
      hadLease = !hadLease;
      if (hadLease) {
        LOG.info("Serving clients");
      } else {
        LOG.warn("Not serving clients: no heartbeat was executed within {} ms", leaseMillis);
      }
    }
  }

  /**
   * Closes silent connections, and returns the lost clients. Compares the replicated sessions with
   * the open connections each time, so a client is reported again if a heartbeat fails.
   */
  private List<Commands.LostClient> findLostClients() {
    List<Commands.LostClient> lost = new ArrayList<>();
    synchronized (machine) {
      boolean serves = hasLease();
      for (Client client : clients.all()) {
        Session session = client.session();
        if (client.countSilence()) {
          client.close("the client is silent");
          if (session != null) {
            lost.add(new Commands.LostClient(session.id(), client.id(), 0));
          }
        } else {
          client.checkLease(serves);
        }
      }
      machine
          .sessions()
          .forEachConnected(
              clients.process(),
              session -> {
                if (clients.find(session.connection()) == null) {
                  lost.add(
                      new Commands.LostClient(
                          session.id(), session.connection(), session.timeoutMillis()));
                }
              });
    }
    return lost;
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}

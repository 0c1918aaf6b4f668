package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.session.Clients;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins and ends each {@link Stay} of this server, and closes the connections of an ended one.
 *
 * <p>The server is cut off while it has not heard a majority of group 0 within the lease. An
 * election does not cause that, because the other members still answer. The stay then ends when the
 * server returns, and not earlier: until then, its clients get errors that explain the state.
 *
 * <p>Thread: any. The work runs on a thread of its own, because a delay counts as a pause.
 */
final class Presence implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Presence.class);

  private static final int CHECKS_IN_A_LEASE = 40;

  private final Groups groups;
  private final SlotPlacement placement;
  private final Clients clients;
  private final Duration lease;
  private final AcceptQueue queue = new AcceptQueue();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("presence", true));

  private volatile Stay stay;
  private volatile boolean isCutOff;

  /** Thread: that of this object. */
  private final Silence silence;

  Presence(Groups groups, Clients clients, Duration lease) {
    this.groups = groups;
    this.placement = groups.placement();
    this.clients = clients;
    this.lease = lease;
    this.silence = new Silence(lease, System.nanoTime());
    this.stay = new Stay(lease);
  }

  /** Begins the checks, when the client port is open. */
  void start(InetSocketAddress port) {
    long nanos = lease.toNanos() / CHECKS_IN_A_LEASE;
    var _ = thread.scheduleWithFixedDelay(() -> check(port), 0, nanos, TimeUnit.NANOSECONDS);
  }

  /** Returns the stay for a new connection. If it is over, the caller must close the connection. */
  Stay stay() {
    return stay;
  }

  AcceptQueue queue() {
    return queue;
  }

  boolean isCutOff() {
    return isCutOff;
  }

  private void check(InetSocketAddress port) {
    try {
      Stay present = stay;
      if (present.lostGroups().stream().anyMatch(id -> !placement.exists(id) || hears(id))) {
        log.warn("Closing the connections of the clients, because this server was cut off");
        present.end();
        beginNext(port);
      } else if (present.isOver()) {
        log.warn(
            "Closing the connections of the clients, because this server was paused for more than"
                + " {} ms",
            lease.toMillis());
        beginNext(port);
      } else {
        renew(present);
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error failure) {
      if (!thread.isShutdown()) {
        log.warn("Cannot determine whether this server reaches the others", failure);
      }
    }
  }

  private void beginNext(InetSocketAddress port) throws InterruptedException {
    Stay next = new Stay(lease);
    next.renew(true); // Another pause during the following steps must end it, too.
    clients.closeWriters();
    try {
      queue.awaitAccepted(port, lease);
    } catch (IOException failure) {
      log.warn("Cannot connect to the own client port; refusing clients for a moment", failure);
      Thread.sleep(lease.toMillis());
      next = new Stay(lease);
    }
    renew(next);
    stay = next;
  }

  private void renew(Stay renewed) {
    OptionalInt first = placement.id(0);
    Collection<Integer> voters = first.isEmpty() ? List.of() : groups.voters(first.getAsInt());
    int self = groups.node().self().nodeId();
    renewed.renew(voters.stream().anyMatch(voter -> voter != self));
    isCutOff = silence.isCutOff(isMajorityHeard(voters), System.nanoTime()) && !voters.isEmpty();
    if (isCutOff) {
      for (int group = 0; group < placement.groupCount(); group++) {
        placement.id(group).stream().filter(id -> !hears(id)).forEach(renewed::lose);
      }
    }
  }

  private boolean hears(int id) {
    return isMajorityHeard(groups.voters(id));
  }

  private boolean isMajorityHeard(Collection<Integer> voters) {
    int self = groups.node().self().nodeId();
    long heard =
        voters.stream().filter(id -> id == self || groups.node().control().hears(id)).count();
    return 2 * heard > voters.size();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}

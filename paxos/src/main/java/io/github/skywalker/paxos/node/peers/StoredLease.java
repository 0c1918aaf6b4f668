package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.runtime.NodeStorage;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the longest lease that a node grants. After a restart, the node must wait for that time
 * before it promises (Rules D1, L6).
 */
public record StoredLease(NodeOptions options, NodeStorage storage, Clock clock) {
  private static final Logger log = LoggerFactory.getLogger(StoredLease.class);

  /**
   * Creates the grants of this boot. They forbid promises until the longest lease of an earlier
   * boot has run out. The longest lease that this boot can grant is stored first.
   */
  public Grants grants() throws IOException {
    long former = storage.directory().longestLeaseNanos();
    storage.directory().noteLease(Math.max(former, options.lease().toNanos()));
    boolean waits = storage.boot() > 1 && former > 0;
    // The holder of a lease shortens it by the drift bound, so this node's clock can be used.
    long waitUntil = waits ? clock.nanos() + former : Long.MIN_VALUE;
    return new Grants(options.self().nodeId(), storage.boot(), waitUntil, clock::awakeSince);
  }

  /** Lowers the stored lease to that of this boot, once all earlier leases have run out. */
  public void shortenLater(Grants grants, RunLoop background) {
    long wait = grants.waitEnd(clock.nanos());
    if (wait != Times.NEVER) {
      background.at(wait, this::shorten);
    }
  }

  private void shorten() {
    try {
      storage.directory().noteLease(options.lease().toNanos());
    } catch (IOException failed) {
      log.warn(
          "The new length of the lease cannot be stored. The longer one stays stored, so the next"
              + " start of this node waits longer than necessary.",
          failed);
    }
  }
}

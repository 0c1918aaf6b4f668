package io.github.skywalker.api;

/** How recent the state of the machines must be when {@link LocalReplica#readBarrier} completes. */
public enum ReadConsistency {
  /**
   * The read sees every value that was acknowledged on any node before the call. This does not
   * depend on clocks. A majority of the members confirms that the master still leads: one round
   * trip on the master, up to two on other nodes, and no disk write. All barriers that wait at the
   * same time share these messages.
   */
  LINEARIZABLE,
  /**
   * The read sees the values that this node has applied so far. It may miss newer ones. The barrier
   * completes immediately and sends no message.
   */
  LOCAL,
  /**
   * The read sees every value that was acknowledged on any node before the call, as long as the
   * assumption below holds. A master with a live lease confirms the barrier alone: no message on
   * the master, and one round trip on other nodes. Without a live lease, or with {@link
   * GroupOptions#fastFailover}, the barrier is confirmed as for {@link #LINEARIZABLE}. Between
   * distant members, this may also apply to the first such barriers after a pause of five seconds.
   *
   * <p>The assumption is that the clock rates of any two nodes differ by at most {@link
   * NodeOptions#maxClockDriftPpm}, and that a clock of the operating system continues while the
   * computer is suspended. If the assumption is violated, a master may not detect that another node
   * has replaced it, and the read may miss values that its successor has acknowledged. Suspending a
   * virtual machine can violate the assumption, because the clocks of the guest may stop.
   */
  LEASE
}

package io.github.skywalker.paxos.group.status;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Master;
import io.github.skywalker.paxos.protocol.core.Lease;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.MemberRoles;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.util.Clock;
import java.util.Optional;

/**
 * The published state of a replica, which all its parts read. The {@code GroupLoop} writes the
 * view, and the {@code ApplicationWatch} whether the machines hang. Thread: any.
 */
public final class ReplicaStatus {
  private final Lease lease;
  private final Grants grants;
  private final Clock clock;
  private final LifeLoop life;
  private volatile GroupView view;
  private volatile long coveredUpTo;
  private volatile boolean hangs;
  private volatile boolean hangsForLong;

  public ReplicaStatus(Replica replica, Grants grants, Clock clock, LifeLoop life) {
    this.lease = replica.lease();
    this.grants = grants;
    this.clock = clock;
    this.life = life;
    this.view = new GroupView(replica);
  }

  /** The state of the core after its last step. */
  public GroupView view() {
    return view;
  }

  public void setView(GroupView next) {
    view = next;
  }

  /** Like {@link #view}, but halted if the machines have stopped. */
  public GroupView viewForUsers() {
    GroupView core = view;
    LifeView now = life.view();
    return !now.isStopped() || core.phase() == GroupReport.Phase.HALTED
        ? core
        : new GroupView(core, String.valueOf(now.reason()));
  }

  /** The members, by their roles. */
  public MemberRoles roles() {
    return grants.rolesOf(view.membership());
  }

  /** Whether this node is master, or only waits for the end of its predecessor's lease. Rule F3. */
  public boolean leads() {
    return viewForUsers().leads() && lease.confirmedNanos(clock.nanos()) > 0;
  }

  /** The mastership of this node, while its lease is live. Never that of another node. */
  public Optional<Master> ownMastership() {
    GroupView now = viewForUsers();
    return now.leads() && lease.leftNanos(clock.nanos()) > 0
        ? now.masterForUsers()
        : Optional.empty();
  }

  /** Whether this node is master, with a live lease. */
  public boolean isMaster() {
    return viewForUsers().leads() && lease.leftNanos(clock.nanos()) > 0;
  }

  /**
   * The last instance that is covered by a checkpoint from another node. The log may hold values up
   * to there that were never chosen.
   */
  public long coveredUpTo() {
    return coveredUpTo;
  }

  public void setCoveredUpTo(long instance) {
    coveredUpTo = instance;
  }

  /** Whether a call of a machine has not returned for seconds, unless it loads a checkpoint. */
  public boolean hangs() {
    return hangs;
  }

  /** Whether the call that {@link #hangs} has lasted too long for a node that is ready. */
  public boolean hangsForLong() {
    return hangsForLong;
  }

  public void setHangs(boolean present, boolean isLong) {
    hangs = present;
    hangsForLong = isLong;
  }
}

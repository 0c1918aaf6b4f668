package io.github.skywalker.paxos.protocol.heartbeats;

import io.github.skywalker.api.Membership;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.util.NodeIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The grants that one node has given and received, for all its groups together. So idle groups keep
 * their master without messages of their own.
 *
 * <p>For each peer X, the node keeps a <em>number</em>, and raises it whenever the promise of any
 * group passes from X to another node. Grants and confirmations to X carry the number in their
 * stamp. If a grant and a confirmation have the same stamp, no promise has passed from X between
 * them. None will pass before the grant runs out, because a live grant prevents it. So X may count
 * the two together: Rule L3. If X has released its ballot, the number stays, because X counts no
 * lease in that ballot. So X need not confirm all its other ballots again after each hand-over.
 *
 * <p>Groups of all loops share this object. Each method is one atomic step of the protocol, and
 * synchronized. Thread: any.
 */
public final class Grants {

  private static final int MAX_SHARED_BOOTS = 64;

  /** A grant, given or held. */
  private static class Timed {
    long until;
    boolean lapsed;
  }

  private static final class Given extends Timed {
    int boot;
    long number;

    Given() {
      lapsed = true;
    }
  }

  private static final class Held extends Timed {
    final GrantStamp stamp;
    final long sentNanos;

    Held(GrantStamp stamp, long sentNanos, long until, boolean lapsed) {
      this.stamp = stamp;
      this.sentNanos = sentNanos;
      this.until = until;
      this.lapsed = lapsed;
    }
  }

  /** A grant that is given to one boot of a peer, or held from one. */
  private record Running(int peer, int boot, boolean isHeld, boolean counts) {}

  private final int self;
  private final int boot;
  private final LongUnaryOperator awakeSince;

  /** The last result of {@link #awakeSince}. */
  private long awake = Long.MIN_VALUE / 2;

  private long waitUntil;
  private final Map<Integer, Given> given = new HashMap<>();

  /**
   * The grants of each peer, with the newest last. An older one stays until it runs out, because it
   * still counts with the confirmations that have its stamp.
   */
  private final Map<Integer, List<Held>> held = new HashMap<>();

  /**
   * Since when the connection of each peer is closed. A grant to such a peer may still run although
   * the peer is dead.
   */
  private final Map<Integer, Long> lost = new HashMap<>();

  /** See {@link #isExcluded}. */
  private final Set<Integer> excluded = new HashSet<>();

  private final Set<Integer> witnesses = new HashSet<>();

  private final Map<Map<Integer, Integer>, Map<Integer, Integer>> sharedBoots = new HashMap<>();

  /**
   * Starts without grants.
   *
   * @param self the node's id
   * @param boot the node's boot count
   * @param waitUntil the end of the waiting time after a restart, {@code Long.MIN_VALUE} for none:
   *     Rule L6
   * @param awakeSince given the present time, returns the time since which the machine has run
   *     without a suspension
   */
  public Grants(int self, int boot, long waitUntil, LongUnaryOperator awakeSince) {
    this.awakeSince = awakeSince;
    this.self = self;
    this.boot = boot;
    this.waitUntil = waitUntil;
  }

  /**
   * Gives a peer a grant, in answer to its heartbeat. Rule L1.
   *
   * @return the stamp of the grant; {@link GrantStamp#NONE} if the heartbeat is of an earlier boot
   *     of the peer and must be dropped, Rule L5
   */
  public synchronized GrantStamp give(int peer, int peerBoot, long until) {
    Given to = given.computeIfAbsent(peer, id -> new Given());
    if (peerBoot < to.boot) {
      return GrantStamp.NONE;
    }
    to.until = peerBoot == to.boot ? Math.max(to.until, until) : until;
    to.boot = peerBoot;
    to.lapsed = false;
    return new GrantStamp(boot, to.number);
  }

  /**
   * Keeps a grant that a peer has given.
   *
   * @return whether the grant may begin or end a lease: its stamp is new, or the former grant of
   *     the peer had run out and this one has not, or the other way round
   */
  public synchronized boolean hold(
      int peer, GrantStamp stamp, long sentNanos, long until, long now) {
    Held before = newestOf(peer);
    if (before != null && before.sentNanos >= sentNanos && !stamp.newerThan(before.stamp)) {
      return false;
    }
    boolean lapsed = until - now <= 0;
    List<Held> all = held.computeIfAbsent(peer, id -> new ArrayList<>(2));
    all.removeIf(each -> each.lapsed || each.stamp.equals(stamp));
    all.add(new Held(stamp, sentNanos, until, lapsed));
    return before == null || !before.stamp.equals(stamp) || before.lapsed != lapsed;
  }

  private @Nullable Held newestOf(int peer) {
    List<Held> all = held.get(peer);
    return all == null ? null : all.get(all.size() - 1);
  }

  /**
   * For how long the promise of a ballot may not pass to another node; 0 if it may. Rules L1, L6.
   */
  public synchronized long protectedFor(Ballot promised, boolean released, int by, long now) {
    if (promised.isZero() || promised.node() == by || released) {
      return 0;
    }
    long wait = left(waitUntil, now);
    Given to = given.get(NodeIds.boxed(promised.node()));
    if (to == null || to.boot != promised.boot()) {
      return wait;
    }
    return Math.max(wait, left(to.until, now));
  }

  /**
   * Lets a promise pass to another node, unless a grant forbids it. Checking the grants and raising
   * the number is one atomic step. The caller raises the promise in the same step of its group.
   * Rules L1, L3.
   *
   * @return 0 if the promise has passed; otherwise for how long it may not
   */
  public synchronized long pass(Ballot promised, boolean released, int to, long now) {
    long left = protectedFor(promised, released, to, now);
    if (left == 0 && !released) {
      passed(promised, to);
    }
    return left;
  }

  /** A promise has passed to another node. Rule L3. */
  public synchronized void passed(Ballot promised, int to) {
    if (!promised.isZero() && promised.node() != to) {
      given.computeIfAbsent(promised.node(), id -> new Given()).number++;
    }
  }

  /**
   * Lets a promise pass to another node, whatever the grants say. Rules F1, F2, L3.
   *
   * @return for how long they would have protected it
   */
  public synchronized long override(Ballot promised, boolean released, int to, long now) {
    long left = protectedFor(promised, released, to, now);
    if (!released) {
      passed(promised, to);
    }
    return left;
  }

  /** The stamp of a confirmation to a peer. */
  public synchronized GrantStamp stampFor(int peer) {
    Given to = given.get(NodeIds.boxed(peer));
    return new GrantStamp(boot, to == null ? 0 : to.number);
  }

  /**
   * The stamp of the newest grant of a peer; {@link GrantStamp#NONE} if that grant has lapsed. The
   * next grant is then reported by {@link #hold}.
   */
  public synchronized GrantStamp stampOf(int peer) {
    Held newest = newestOf(peer);
    return newest == null || newest.lapsed ? GrantStamp.NONE : newest.stamp;
  }

  /** Whether a grant of a peer has not run out. */
  public synchronized boolean holds(int peer, long now) {
    Held newest = newestOf(peer);
    return newest != null && left(newest.until, now) > 0;
  }

  /**
   * Checks whether the machine was suspended. The clock of the leases stood still meanwhile, so
   * grants that were requested before the suspension do not count any more. Rule L2.
   */
  public synchronized void noticeSuspension(long now) {
    awake = awakeSince.applyAsLong(now);
  }

  /**
   * The end of the grant of a peer that has this stamp; {@code Long.MIN_VALUE} if there is none, or
   * if the machine was suspended since the grant was requested.
   */
  public synchronized long heldUntil(int peer, GrantStamp confirmed) {
    List<Held> all = held.getOrDefault(NodeIds.boxed(peer), List.of());
    for (int i = 0; i < all.size(); i++) {
      Held each = all.get(i);
      if (each.stamp.equals(confirmed)) {
        return each.sentNanos - awake > 0 ? each.until : Long.MIN_VALUE;
      }
    }
    return Long.MIN_VALUE;
  }

  /** The end of the waiting time after a restart; {@code Long.MIN_VALUE} if there was none. */
  public synchronized long waitUntil() {
    return waitUntil;
  }

  /** The end of the waiting time after a restart; {@link Times#NEVER} if it is over. */
  public synchronized long waitEnd(long now) {
    return left(waitUntil, now) > 0 ? waitUntil : Times.NEVER;
  }

  /** When the next grant runs out, given or held; {@link Times#NEVER} if all have. */
  public synchronized long nextLapse() {
    long next = nextLapse(given.values());
    for (List<Held> each : held.values()) {
      next = Math.min(next, nextLapse(each));
    }
    return next;
  }

  private static long nextLapse(Collection<? extends Timed> grants) {
    long next = Times.NEVER;
    for (Timed grant : grants) {
      if (!grant.lapsed) {
        next = Math.min(next, grant.until);
      }
    }
    return next;
  }

  /**
   * Marks the given grants that have run out since the last call.
   *
   * @return the ids of their peers
   */
  public synchronized Set<Integer> lapseGiven(long now) {
    Set<Integer> peers = new TreeSet<>();
    for (Map.Entry<Integer, Given> each : given.entrySet()) {
      if (lapse(List.of(each.getValue()), now)) {
        peers.add(each.getKey());
      }
    }
    return peers;
  }

  /**
   * Marks the held grants that have run out since the last call.
   *
   * @return the ids of their peers
   */
  public synchronized Set<Integer> lapseHeld(long now) {
    Set<Integer> peers = new TreeSet<>();
    for (Map.Entry<Integer, List<Held>> each : held.entrySet()) {
      if (lapse(each.getValue(), now)) {
        peers.add(each.getKey());
      }
    }
    return peers;
  }

  private static boolean lapse(Collection<? extends Timed> grants, long now) {
    boolean any = false;
    for (Timed grant : grants) {
      if (!grant.lapsed && grant.until - now <= 0) {
        grant.lapsed = true;
        any = true;
      }
    }
    return any;
  }

  /** Whether a peer was heard from within the lease, with any boot count. */
  public synchronized boolean hears(int peer, long now) {
    Given to = given.get(NodeIds.boxed(peer));
    return to != null && to.boot > 0 && left(to.until, now) > 0;
  }

  /** A peer was connected or disconnected. */
  public synchronized void setConnected(int peer, boolean connected, long now) {
    var _ = connected ? lost.remove(peer) : lost.putIfAbsent(peer, now);
  }

  /** The data directory of a peer was refused (Rule S1), or this node has admitted the peer. */
  public synchronized void setExcluded(int peer, boolean isExcluded) {
    var _ = isExcluded ? excluded.add(peer) : excluded.remove(peer);
  }

  /** Whether this node or another one has refused a peer since this node last admitted it. */
  public synchronized boolean isExcluded(int peer) {
    return excluded.contains(peer);
  }

  /** Notes that this node or a peer is a witness. A node never changes its role. Rule W1. */
  public synchronized void addWitness(int node) {
    witnesses.add(node);
  }

  /** Whether a node is a witness. False for a peer that was not connected since this start. */
  public synchronized boolean isWitness(int node) {
    return witnesses.contains(NodeIds.boxed(node));
  }

  /** Whether any node is known to be a witness. */
  public synchronized boolean knowsWitnesses() {
    return !witnesses.isEmpty();
  }

  /** Divides a membership by the roles that the nodes have reported. */
  public MemberRoles rolesOf(Membership membership) {
    return MemberRoles.of(membership, this::isWitness);
  }

  /** Whether the connection to a peer has ended and no new one was made. */
  public synchronized boolean isDisconnected(int peer) {
    return lost.containsKey(peer);
  }

  /** For how long the connection to a peer has been closed; -1 if it is open, or never was. */
  public synchronized long disconnectedFor(int peer, long now) {
    Long since = lost.get(NodeIds.boxed(peer));
    return since == null ? -1 : now - since;
  }

  /** The boot count in the newest heartbeat of a peer; 0 if it has sent none. */
  public synchronized int bootOf(int peer) {
    Given to = given.get(NodeIds.boxed(peer));
    return to == null ? 0 : to.boot;
  }

  /** Returns one object for equal maps of boot counts, which many groups have in common. */
  public synchronized Map<Integer, Integer> share(Map<Integer, Integer> boots) {
    if (sharedBoots.size() >= MAX_SHARED_BOOTS) {
      sharedBoots.clear();
    }
    return sharedBoots.computeIfAbsent(boots, same -> same);
  }

  /** Whether a peer with this boot count was heard from within the lease. */
  public synchronized boolean hears(int peer, int peerBoot, long now) {
    if (peer == self) {
      return peerBoot == boot;
    }
    Given to = given.get(NodeIds.boxed(peer));
    return to != null && to.boot == peerBoot && left(to.until, now) > 0;
  }

  /**
   * Returns a value that changes when the grants of a peer begin or end, or a witness becomes
   * known. A new stamp alone does not change it.
   */
  public synchronized Object running(long now) {
    noticeSuspension(now);
    Set<Running> all = new HashSet<>();
    for (Map.Entry<Integer, Given> each : given.entrySet()) {
      int peer = each.getKey();
      all.add(new Running(peer, hears(peer, now) ? each.getValue().boot : 0, false, false));
    }
    for (Map.Entry<Integer, List<Held>> each : held.entrySet()) {
      for (Held grant : each.getValue()) {
        if (left(grant.until, now) > 0) {
          all.add(
              new Running(each.getKey(), grant.stamp.boot(), true, grant.sentNanos - awake > 0));
        }
      }
    }
    return List.of(all, new TreeSet<>(witnesses));
  }

  /** The time until a deadline, which is {@code Long.MIN_VALUE} if there is none. */
  public static long left(long until, long now) {
    return until == Long.MIN_VALUE ? 0 : Math.max(0, until - now);
  }
}

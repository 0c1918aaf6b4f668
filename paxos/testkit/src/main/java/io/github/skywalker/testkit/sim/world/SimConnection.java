package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Member;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.simulation.Scheduler;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;

/**
 * One network connection, from the first attempt to open it to its end. It carries messages in one
 * direction only.
 */
public final class SimConnection {

  static final long HANDSHAKE_NANOS = 3 * Scheduler.SECONDS;

  private enum State {
    DIALLING,
    OPEN,
    ENDED
  }

  private final Fabric fabric;
  private final SimNetwork from;
  private final int toNode;
  private final int toHost;
  private final Lane lane;
  private final ArrayDeque<Envelope> waiting = new ArrayDeque<>();
  private SimNetwork to;
  private State state = State.DIALLING;
  private long lastArrival;
  private int inFlight;
  private long inflow;
  private boolean isSilent;

  /** The ends that have closed this connection since it fell silent. */
  private final Set<SimNetwork> closedEnds = new HashSet<>();

  SimConnection(Fabric fabric, SimNetwork from, Member to, Lane lane) {
    this.fabric = fabric;
    this.from = from;
    this.toNode = to.nodeId();
    this.toHost = Host.withPort(to.port());
    this.lane = lane;
  }

  public SimNetwork from() {
    return from;
  }

  public int toNode() {
    return toNode;
  }

  public int toHost() {
    return toHost;
  }

  /** Returns the other end, or null until it has admitted this connection. */
  SimNetwork to() {
    return to;
  }

  public Lane lane() {
    return lane;
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  boolean hasEnded() {
    return state == State.ENDED;
  }

  /**
   * Lets the connection carry nothing any more, like a proxy that has stopped forwarding. An end
   * that closes it is not noticed by the other.
   */
  public void silence() {
    isSilent = true;
  }

  public boolean isSilent() {
    return isSilent;
  }

  /** See {@link Network#inflow}. The bytes of a message arrive during its whole way. */
  long inflow() {
    long now = fabric.scheduler().now();
    if (inFlight > 0
        && !isSilent
        && !fabric.conditions().isCut(from.host(), toHost)
        && fabric.conditions().stalledUntil(from.host(), toHost) <= now) {
      inflow++;
    }
    return inflow;
  }

  void delivered() {
    inflow++;
  }

  public int inFlight() {
    return inFlight;
  }

  void departed() {
    inFlight++;
  }

  void arrived() {
    inFlight--;
  }

  /** Returns a time of arrival that is later than that of all earlier messages. */
  long inOrder(long arrival) {
    lastArrival = Math.max(arrival, lastArrival + 1);
    return lastArrival;
  }

  /**
   * Opens the connection. The other end admits this one first, then this end admits the other. The
   * attempt ends after a time limit.
   */
  void dial() {
    fabric
        .scheduler()
        .after(
            HANDSHAKE_NANOS,
            () -> {
              if (state == State.DIALLING) {
                end();
              }
            });
    fabric.hop(from.host(), toHost, this::requestAdmission, this::end);
  }

  private void requestAdmission() {
    SimNetwork there = fabric.at(toHost);
    if (hasEnded() || there == null || there.id() != toNode || !from.isUp()) {
      end();
      return;
    }
    if (!from.canReach(there) || there.isMistakenBy(from)) {
      end();
      return;
    }
    there.admits(
        from,
        from::refusedBy,
        admitted -> {
          if (admitted && !hasEnded() && there.isUp()) {
            fabric.admitted(there, from);
            to = there;
            there.arrived(this);
            fabric.hop(toHost, from.host(), this::answered, this::end);
          } else {
            end();
          }
        });
  }

  private void answered() {
    if (hasEnded() || !from.isUp()) {
      end();
      return;
    }
    from.admits(
        to,
        (by, refusal) -> {}, // The other end is not told of this refusal.
        admitted -> {
          if (admitted && !hasEnded() && from.isUp()) {
            fabric.admitted(from, to);
            state = State.OPEN;
            fabric.opened(this);
            from.opened(this);
            waiting.forEach(message -> fabric.send(this, message));
            waiting.clear();
          } else {
            end();
          }
        });
  }

  /**
   * Sends a message. While the connection is being opened, it queues bulk messages and drops
   * others.
   */
  void send(Envelope message) {
    if (state == State.OPEN) {
      fabric.send(this, message);
    } else if (state == State.DIALLING && lane == Lane.BULK) {
      waiting.add(message);
    }
  }

  /** Closes one end of the connection. */
  public void closeAt(SimNetwork end) {
    if (!isSilent) {
      end();
    } else if (closedEnds.add(end)) {
      state = closedEnds.size() == 2 ? State.ENDED : state;
      tell(end, end == from ? () -> from.lost(this) : () -> end.left(this));
    }
  }

  /** Ends the connection. Both ends notice this some time later. */
  public void end() {
    if (hasEnded()) {
      return;
    }
    state = State.ENDED;
    waiting.clear();
    tell(from, () -> from.lost(this));
    if (to != null) {
      SimNetwork there = to;
      tell(there, () -> there.left(this));
    }
  }

  private void tell(SimNetwork end, Runnable news) {
    if (end.isUp()) {
      long delay = fabric.conditions().delay(from.host(), toHost);
      fabric.scheduler().after(delay, () -> end.run(news));
    }
  }
}

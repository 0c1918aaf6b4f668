package io.github.skywalker.examples.saber.machine;

import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;

/**
 * All sessions, and the rules for their expiry. Guarded by the monitor of {@code SaberMachine}.
 *
 * <p>Pings are not replicated. Each server process renews one lease for all its sessions with a
 * heartbeat, which also lists the lost clients: those that have disconnected or fallen silent. The
 * timeout of a session begins when its client is lost, or when the lease of its process ends.
 *
 * <p>Timeouts use a clock that follows the time of the group, but skips gaps between the heartbeats
 * of servers that accept clients. Clients cannot reconnect during such a gap: the cluster has no
 * master or no majority, or all servers are behind with the execution.
 */
public final class Sessions {

  /** The time between two heartbeats of a server. */
  public static final int HEARTBEAT_MILLIS = 500;

  private static final int MAX_STEP_MILLIS = HEARTBEAT_MILLIS * 5 / 4;

  /** In the order of creation, which is the same on all servers. */
  private final Map<Long, Session> sessions = new LinkedHashMap<>();

  /** The end of the lease of each server process. */
  private final SortedMap<Long, Long> leases = new TreeMap<>();

  private long lastId;
  private long lastTime;
  private long clock;

  /**
   * The clock does not advance past this value until the next heartbeat of a server that accepts
   * clients.
   */
  private long clockLimit;

  public int size() {
    return sessions.size();
  }

  /** Returns for each session the time until it expires if its client sends nothing more. */
  public Map<Long, Long> remainingMillis() {
    Map<Long, Long> remaining = new LinkedHashMap<>();
    sessions.forEach(
        (id, each) -> remaining.put(id, Math.min(each.timeoutMillis, each.deadline - clock)));
    return remaining;
  }

  /** The number of server processes with a live lease. */
  public int liveLeases() {
    return (int) leases.values().stream().filter(end -> end > clock).count();
  }

  /** Calls an action for each session of a server process whose client is not reported as lost. */
  public void forEachConnected(long process, Consumer<Session> action) {
    for (Session session : sessions.values()) {
      if (session.process == process && session.deadline == Session.CONNECTED) {
        action.accept(session);
      }
    }
  }

  public @Nullable Session find(long id) {
    return sessions.get(id);
  }

  /** Opens a session. Its id contains the time, so that a new cluster does not repeat old ids. */
  Session open(byte[] password, long time) {
    lastId = Math.max(lastId + 1, time << 16);
    Session session = new Session(lastId, password);
    sessions.put(session.id, session);
    return session;
  }

  /** Binds a session to a new connection. */
  void attach(Session session, long process, long connection, int timeoutMillis, String address) {
    session.process = process;
    session.connection = connection;
    session.timeoutMillis = timeoutMillis;
    session.nextBatch = 0;
    session.deadline = Session.CONNECTED;
    session.identities = List.of(new Id("ip", address));
    renew(process, MAX_STEP_MILLIS);
  }

  void remove(Session session) {
    sessions.remove(session.id);
  }

  void advanceClock(long time, boolean serves) {
    long passed = Math.max(0, time - lastTime); // An operator can set the time back.
    clock = Math.min(clock + passed, clockLimit);
    lastTime = time;
    if (serves) {
      clockLimit = clock + MAX_STEP_MILLIS;
    }
  }

  void renew(long process, int leaseMillis) {
    leases.merge(process, clock + leaseMillis, Math::max);
  }

  /** Starts the timeout of a session, unless its client has connected again. */
  void lose(Commands.LostClient lost) {
    Session session = sessions.get(lost.session());
    if (session != null && session.connection == lost.connection()) {
      session.deadline = Math.min(session.deadline, clock + lost.remainingMillis());
    }
  }

  /** Returns the sessions that must end now. Forgets ended leases that have no sessions. */
  List<Session> expired() {
    Map<Long, Long> ended = new HashMap<>(leases);
    ended.values().removeIf(end -> end > clock);
    Set<Long> unused = new HashSet<>(ended.keySet());
    List<Session> expired = new ArrayList<>();
    for (Session session : sessions.values()) {
      long deadline = session.deadline;
      Long leaseEnd = ended.isEmpty() ? null : ended.get(session.process);
      if (leaseEnd != null) {
        unused.remove(session.process);
        deadline = Math.min(deadline, leaseEnd + session.timeoutMillis);
      }
      if (deadline <= clock) {
        expired.add(session);
      }
    }
    leases.keySet().removeAll(unused);
    return expired;
  }

  void writeTo(Encoder out) {
    out.putLong(lastId).putLong(lastTime).putLong(clock).putLong(clockLimit).putInt(leases.size());
    leases.forEach((process, end) -> out.putLong(process).putLong(end));
    out.putInt(sessions.size());
    for (Session session : sessions.values()) {
      int frame = out.beginFrame();
      session.writeTo(out);
      out.endFrame(frame);
    }
  }

  void readFrom(Decoder in) throws IOException {
    lastId = in.readLong("lastId");
    lastTime = in.readLong("lastTime");
    clock = in.readLong("clock");
    clockLimit = in.readLong("clockLimit");
    leases.clear();
    for (int left = in.readInt("leases"); left > 0; left--) {
      leases.put(in.readLong("process"), in.readLong("end"));
    }
    sessions.clear();
    for (int left = in.readInt("sessions"); left > 0; left--) {
      Session session = Session.readFrom(in.readFrame());
      sessions.put(session.id, session);
    }
  }
}

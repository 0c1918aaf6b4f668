package io.github.skywalker.machine;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.RequestId;
import io.github.skywalker.machine.RequestRows.Row;
import io.github.skywalker.util.Invariant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a group in the order of their last use. The few newest ones are objects. The
 * others are parked in {@link RequestPages}, which have one bound for the node. The place of a
 * session has no effect on the execution. Rule Q15.
 *
 * <p>Each method can throw an {@link java.io.UncheckedIOException}. Thread: apply loop.
 */
final class OpenSessions {
  /** The most sessions that stay objects between two values. */
  static final int MAX_RECENT = 8;

  /** The state of one session. It may be changed only between {@link #use} and {@link #park}. */
  static final class Session {
    final long id;
    final StoredResults.OfSession results;
    long owner;
    long lastSequence;
    long usedAt;
    boolean hasEnded;

    private Session(long id, long owner, StoredResults.OfSession results) {
      this.id = id;
      this.owner = owner;
      this.results = results;
    }
  }

  /** The facts that decide which session ends next. */
  record Use(long id, long owner, long usedAt) {}

  /**
   * The parked sessions.
   *
   * @param byTurn the key is the turn and the id of a session; the values are its time and its
   *     owner
   * @param byId the key is the id of a session; the values are its turn and its last number
   */
  private record Parked(RequestRows byTurn, RequestRows byId) {}

  private final StoredResults store;

  /** Identifies the group in the store, which must not keep this object from being collected. */
  private final Object group = new Object();

  /** The recent sessions were used later than the parked ones. A single one needs no map. */
  private @Nullable Session single;

  /** Immutable while it is empty. It is empty while there is a {@link #single} session. */
  private Map<Long, Session> recent = Map.of();

  /** Null until a session is parked. */
  private @Nullable Parked parked;

  private long lastTurn;

  /**
   * The first row of {@link Parked#byTurn}; null if it was not read yet. Each value asks for it.
   */
  private @Nullable Use oldestParked;

  OpenSessions(StoredResults store) {
    this.store = store;
  }

  private Parked parked() {
    if (parked == null) {
      parked = new Parked(new RequestRows(store.requestPages), new RequestRows(store.requestPages));
    }
    return parked;
  }

  int size() {
    return (single == null ? recent.size() : 1) + (parked == null ? 0 : parked.byId.size());
  }

  /** Adds a session with a new id, as the most recently used one. */
  Session add(long id, long owner) {
    Session session = new Session(id, owner, store.resultsOf(group, id));
    if (single != null) {
      recent = inOrderOfUse(Map.of(single.id, single));
      single = null;
    }
    if (recent.isEmpty()) {
      single = session;
    } else {
      recent.put(id, session);
    }
    return session;
  }

  /** Makes a session the most recently used one, and returns it; null if it does not exist. */
  @Nullable Session use(long id) {
    Session session = single != null && single.id == id ? single : recent.get(id);
    Row ofId = session == null && parked != null ? parked.byId.remove(keyOf(id)) : null;
    if (ofId != null) {
      Row ofTurn = requireNonNull(parked().byTurn.remove(new RequestId(ofId.instance(), id)));
      oldestParked = null;
      session = add(id, ofTurn.output());
      session.usedAt = ofTurn.instance();
      session.lastSequence = ofId.output();
    }
    return session;
  }

  /** Removes a session that exists, and frees its results. */
  void end(long id) {
    Session session = requireNonNull(use(id));
    if (recent.size() <= 1) {
      single = null;
      recent = Map.of();
    } else {
      recent.remove(id);
    }
    session.hasEnded = true;
    session.results.forgetUpTo(Long.MAX_VALUE);
  }

  void endAll() {
    while (size() > 0) {
      end(oldest().id);
    }
  }

  /** Moves all but the newest sessions into the pages. */
  void park() {
    boolean hasGrown = recent.size() > 4 * MAX_RECENT;
    while (recent.size() > MAX_RECENT) {
      Iterator<Session> oldest = recent.values().iterator();
      Session session = oldest.next();
      oldest.remove();
      parked()
          .byTurn
          .put(new Row(new RequestId(++lastTurn, session.id), session.usedAt, session.owner));
      parked().byId.put(new Row(keyOf(session.id), lastTurn, session.lastSequence));
      session.results.park();
      Invariant.check(parked().byId.size() == parked().byTurn.size(), "A session is parked twice");
    }
    if (hasGrown) { // A map never shrinks.
      recent = inOrderOfUse(recent);
    }
  }

  private static Map<Long, Session> inOrderOfUse(Map<Long, Session> first) {
    Map<Long, Session> all = new LinkedHashMap<>(4, 0.75f, true);
    all.putAll(first);
    return all;
  }

  /** Returns the least recently used session. There must be one. */
  Use oldest() {
    if (parked == null || parked.byTurn.isEmpty()) {
      return useOf(single != null ? single : recent.values().iterator().next());
    }
    if (oldestParked == null) {
      oldestParked = useOf(parked().byTurn.first());
    }
    return oldestParked;
  }

  /** Returns all sessions, the least recently used one first. */
  Stream<Use> uses() {
    return Stream.concat(
        parkedRows().map(OpenSessions::useOf), recentOnes().map(OpenSessions::useOf));
  }

  /** Like {@link #uses}, with the whole states, which must not be changed. */
  Stream<Session> states() {
    return Stream.concat(parkedRows().map(this::stateOf), recentOnes());
  }

  private Stream<Row> parkedRows() {
    return parked == null ? Stream.empty() : parked.byTurn.all();
  }

  private Stream<Session> recentOnes() {
    return single != null ? Stream.of(single) : recent.values().stream();
  }

  private Session stateOf(Row ofTurn) {
    Use use = useOf(ofTurn);
    Session session = new Session(use.id, use.owner, store.parkedResultsOf(group, use.id));
    session.usedAt = use.usedAt;
    session.lastSequence = requireNonNull(parked().byId.get(keyOf(use.id))).output();
    return session;
  }

  private static Use useOf(Row ofTurn) {
    return new Use(ofTurn.request().random(), ofTurn.output(), ofTurn.instance());
  }

  private static Use useOf(Session session) {
    return new Use(session.id, session.owner, session.usedAt);
  }

  private static RequestId keyOf(long id) {
    return new RequestId(1, id);
  }
}

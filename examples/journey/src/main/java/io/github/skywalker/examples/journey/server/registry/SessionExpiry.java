package io.github.skywalker.examples.journey.server.registry;

import com.google.common.base.Suppliers;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.ServerSession;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.store.SessionUpdate;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the sessions of dead servers in the groups that this server leads. It first marks a session
 * as suspected. A server that still reaches the group removes that mark, so the view of the master
 * alone ends no session. Thread: that of the {@link ClientRegistry}.
 */
final class SessionExpiry {
  private static final Logger log = LoggerFactory.getLogger(SessionExpiry.class);

  /** The silence of a server after which its session is marked as suspected. */
  private static final long SUSPECT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The further silence after which a suspected session ends, with its subscribers and moves. */
  private static final long EXPIRE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** One state of a session whose server does not answer. */
  private record Silence(int group, int server, ServerSession session) {}

  private final Node node;
  private final SlotPlacement placement;
  private Map<Silence, Long> sinceNanos = Map.of();

  SessionExpiry(Node node, SlotPlacement placement) {
    this.node = node;
    this.placement = placement;
  }

  /** Call it periodically. */
  void check() {
    long now = System.nanoTime();
    Supplier<Set<Integer>> answering = Suppliers.memoize(this::answeringServers);
    Map<Silence, Long> found = new HashMap<>();
    for (int group = 0; group < placement.groupCount(); group++) {
      OptionalInt id = placement.id(group);
      Map<Integer, ServerSession> sessions = ServerSession.allIn(placement.notes(group));
      if (sessions.isEmpty() || id.isEmpty() || !placement.leads(group)) {
        continue;
      }
      sessions.forEach((server, session) -> {
        if (server != node.self().nodeId() && !answering.get().contains(server)) {
          Silence silence = new Silence(id.getAsInt(), server, session);
          found.put(silence, sinceNanos.getOrDefault(silence, now));
        }
      });
    }
    found.replaceAll((silence, since) -> proposeIfDue(silence, now - since) ? now : since);
    sinceNanos = found;
  }

  private Set<Integer> answeringServers() {
    return placement.servers().stream()
        .filter(placement::answers)
        .map(Member::nodeId)
        .collect(Collectors.toSet());
  }

  private boolean proposeIfDue(Silence silence, long nanos) {
    ServerSession session = silence.session();
    if (nanos < (session.isSuspected() ? EXPIRE_NANOS : SUSPECT_NANOS)) {
      return false;
    }
    node.propose(
        silence.group(),
        session.isSuspected()
            ? SessionUpdate.expire(silence.server(), session.token())
            : SessionUpdate.suspect(silence.server(), session.token()),
        result -> log.debug("The step after {} has the result {}", silence, result));
    return true;
  }
}

package io.github.skywalker.examples.saber.ensemble;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.saber.config.ServerLine;
import io.github.skywalker.examples.saber.config.Settings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The observers that call this server with the data of an earlier ensemble. They must not halt it,
 * because the earlier ensemble cannot continue with observers alone. But the file can be outdated:
 * a caller whose card shows that it has become a member halts this server with its next call.
 */
final class OldObservers {

  private static final Logger LOG = LoggerFactory.getLogger(OldObservers.class);

  private final int ownId;
  private final List<ServerLine> lines;

  /** The nodes that have called since the last review, at their addresses in the file. */
  private final Map<Integer, Member> callers = new ConcurrentHashMap<>();

  /** The callers that are members of the earlier ensemble. */
  private final Set<Integer> promoted = ConcurrentHashMap.newKeySet();

  private final Set<Integer> reported = new HashSet<>();

  OldObservers(Settings settings) {
    ownId = settings.self().id();
    lines = settings.servers().stream().filter(ServerLine::isObserver).toList();
  }

  /** Implements {@link NodeOptions#knownFollowers}, also for this server itself. Thread: any. */
  boolean isObserver(int caller) {
    Optional<ServerLine> line =
        lines.stream().filter(each -> each.id() == ServerLine.idOf(caller)).findFirst();
    line.filter(found -> found.id() != ownId)
        .ifPresent(found -> callers.put(caller, Servers.at(found.member(), caller)));
    return line.isPresent() && !promoted.contains(caller);
  }

  /** Reads the cards of the callers. Thread: that of {@link Roster#review}. */
  void review(CardReader reader) throws InterruptedException {
    for (Member caller : List.copyOf(callers.values())) {
      callers.remove(caller.nodeId());
      if (reader.readOf(caller).filter(Card::isMember).isPresent()) {
        promoted.add(caller.nodeId());
      } else if (reported.add(caller.nodeId())) {
        LOG.warn(
            "The observer {} has the data of an earlier ensemble, and is refused. Stop it, empty"
                + " its data directory, and start it again. If that data is needed, keep a copy for"
                + " \"skywalker recover\".",
            Servers.idOf(caller));
      }
    }
  }
}

package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.simulation.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the events of a run: always as a hash, which is equal for each run of the same seed, and
 * on request as a timeline of each node. Events that users of the library understand are also
 * recorded as one list for all nodes.
 */
public final class Trace {

  private static final int MAX_LINES = Integer.getInteger("timeline", 120);

  /** The largest number of events in the list for all nodes. */
  private static final int MAX_EVENTS = 100_000;

  private final Scheduler scheduler;
  private final boolean keepsLines;
  private final boolean keepsEvents;
  private final Map<Integer, ArrayDeque<String>> lines = new TreeMap<>();
  private final List<String> events = new ArrayList<>();
  private long hash = 0xcbf29ce484222325L;

  public Trace(Scheduler scheduler, boolean keepsLines, boolean keepsEvents) {
    this.scheduler = scheduler;
    this.keepsLines = keepsLines;
    this.keepsEvents = keepsEvents;
  }

  /** Adds a number that describes an event to the hash. */
  public void mix(long event) {
    hash = (hash ^ event) * 0x100000001b3L;
    hash ^= hash >>> 29;
  }

  /** Whether timelines are recorded. Callers skip the formatting if not. */
  public boolean keepsLines() {
    return keepsLines;
  }

  /**
   * Adds an event that users of the library understand. Node 0 stands for events that concern
   * several nodes.
   */
  @SuppressWarnings("AnnotateFormatMethod")
  public void event(int node, String format, Object... arguments) {
    line(node, format, arguments);
    if (keepsEvents && events.size() < MAX_EVENTS) {
      String where = node == 0 ? "network" : "node " + node;
      events.add(
          String.format(Locale.ROOT, "%9.3f s  %-7s  ", scheduler.now() / 1e9, where)
              + String.format(Locale.ROOT, format, arguments));
    }
  }

  /** Adds a line to the timeline of a node. Node 0 stands for events that concern all nodes. */
  @SuppressWarnings("AnnotateFormatMethod")
  public void line(int node, String format, Object... arguments) {
    if (!keepsLines) {
      return;
    }
    ArrayDeque<String> own = lines.computeIfAbsent(node, id -> new ArrayDeque<>());
    own.add(
        String.format(Locale.ROOT, "%14.6f  ", scheduler.now() / 1e9)
            + String.format(Locale.ROOT, format, arguments));
    if (own.size() > MAX_LINES) {
      own.remove();
    }
  }

  public long hash() {
    return hash;
  }

  /** The events of all nodes, in order: each with its virtual time and its node. */
  public List<String> events() {
    return events;
  }

  /** The last lines of each timeline. */
  public String timelines() {
    StringBuilder text = new StringBuilder();
    lines.forEach((node, own) -> {
      text.append(node == 0 ? "\n  the world\n" : "\n  node " + node + "\n");
      own.forEach(line -> text.append("    ").append(line).append('\n'));
    });
    return text.toString();
  }
}

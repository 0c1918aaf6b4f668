package io.github.skywalker.paxos.tool;

import io.github.skywalker.machine.tables.undo.HistoryWalk;
import io.github.skywalker.machine.tables.undo.Note;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The messages between a key and others since a time, which no restore can take back. */
final class KeyMessages {
  /** A message or its reply, with the time at which the key has executed that step. */
  record Timed(long millis, Note.Message message) {}

  private final NavigableMap<Long, List<Timed>> byInstance = new TreeMap<>();

  /** Adds those of an instance. A repetition has no effect. */
  void add(HistoryWalk.Executed executed) {
    List<Timed> found =
        executed.notes().stream()
            .filter(Note.Message.class::isInstance)
            .map(note -> new Timed(executed.millis(), (Note.Message) note))
            .toList();
    if (!found.isEmpty()) {
      byInstance.put(executed.instance(), found);
    }
  }

  /** Returns all steps in their order. */
  List<Timed> all() {
    return byInstance.values().stream().flatMap(List::stream).toList();
  }

  /** Returns the number of sent messages that have no reply yet. */
  int unanswered() {
    Map<ByteBuffer, Integer> open = new HashMap<>();
    for (Timed each : all()) {
      ByteBuffer command = ByteBuffer.wrap(each.message.command());
      switch (each.message.step()) {
        case SENT -> open.merge(command, 1, Integer::sum);
        case ANSWERED ->
            open.computeIfPresent(command, (_, count) -> count == 1 ? null : count - 1);
        case RECEIVED -> {}
      }
    }
    return open.values().stream().mapToInt(Integer::intValue).sum();
  }
}

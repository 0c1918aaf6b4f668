package io.github.skywalker.machine;

import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.util.NotInlined;
import io.github.skywalker.util.SmallLists;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a value with one element for each proposal: the entries of sessions have lost
 * their headers, and runs are divided. Skips and failures count these elements. Rule K3.
 *
 * <p>The lists are never changed: a pass that decides about commands returns new ones, with the
 * same indexes.
 *
 * @param spans the entries of sessions that have the verdict {@link Verdict#EXECUTE}
 */
record Commands(List<Entry> entries, List<Verdict> verdicts, List<Span> spans) {

  /** The commands of one entry of a session: from the index {@code first} to below {@code end}. */
  record Span(SessionStep step, boolean isRun, int first, int end) {}

  /** Returns the commands in the entries of a value. */
  @NotInlined
  static Commands of(List<Entry> chosen, List<Verdict> judged) {
    if (!hasSessions(chosen)) {
      return new Commands(chosen, judged, List.of());
    }
    int most = 0;
    boolean hasRuns = false;
    for (int i = 0; i < chosen.size(); i++) {
      boolean isRun = chosen.get(i).machine() == Entry.RUN;
      most += isRun ? RunEntry.count(chosen.get(i)) : 1;
      hasRuns |= isRun;
    }
    List<Entry> entries = new ArrayList<>(most);
    List<Verdict> verdicts = hasRuns ? new ArrayList<>(most) : judged;
    List<Span> spans = List.of();
    for (int i = 0; i < chosen.size(); i++) {
      Entry entry = chosen.get(i);
      if (entry.isOfSession() && judged.get(i) == Verdict.EXECUTE) {
        spans = SmallLists.grown(spans, unwrap(entry, entries));
      } else {
        entries.add(entry);
      }
      while (hasRuns && verdicts.size() < entries.size()) {
        verdicts.add(judged.get(i));
      }
    }
    return new Commands(entries, verdicts, spans);
  }

  private static boolean hasSessions(List<Entry> chosen) {
    for (int i = 0; i < chosen.size(); i++) {
      if (chosen.get(i).isOfSession()) {
        return true;
      }
    }
    return false;
  }

  /** Adds the commands in an entry of a session to a list, and returns their place. */
  private static Span unwrap(Entry entry, List<Entry> entries) {
    int first = entries.size();
    SessionStep step = SessionStep.of(entry);
    boolean isRun = entry.machine() == Entry.RUN;
    if (isRun) {
      RunEntry.unwrap(entry, step, entries);
    } else {
      int header = Math.min(SessionStep.BYTES, entry.length());
      entries.add(step.unwrap(entry, entry.offset() + header, entry.length() - header));
    }
    return new Span(step, isRun, first, entries.size());
  }

  /** Returns these commands with the verdict {@link Verdict#SKIP} at some indexes. */
  Commands without(BitSet indexes) {
    if (indexes.isEmpty()) {
      return this;
    }
    List<Verdict> remaining = new ArrayList<>(verdicts);
    for (int i = indexes.nextSetBit(0); i >= 0; i = indexes.nextSetBit(i + 1)) {
      remaining.set(i, Verdict.SKIP);
    }
    return new Commands(entries, remaining, spans);
  }

  /**
   * Returns the output of each entry of the value; that of a run is a {@link RunResults}.
   *
   * @param outputs the output of each command; a {@link SessionResult} for those of sessions
   * @param count the number of entries in the value
   */
  @Nullable Object[] byEntry(@Nullable Object[] outputs, int count) {
    if (!hasRuns()) {
      return outputs;
    }
    @Nullable Object[] joined = new @Nullable Object[count];
    int entry = 0;
    int command = 0;
    for (Span span : spans) {
      if (span.isRun) {
        System.arraycopy(outputs, command, joined, entry, span.first - command);
        entry += span.first - command;
        SessionResult[] all =
            Arrays.copyOfRange(outputs, span.first, span.end, SessionResult[].class);
        joined[entry++] = new RunResults(Arrays.asList(all));
        command = span.end;
      }
    }
    System.arraycopy(outputs, command, joined, entry, count - entry);
    return joined;
  }

  private boolean hasRuns() {
    for (int i = 0; i < spans.size(); i++) {
      if (spans.get(i).isRun) {
        return true;
      }
    }
    return false;
  }
}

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
 * @param headers the entry of each command. Those of a run lack their payloads; see {@link #entry}.
 * @param spans the entries of sessions that have the verdict {@link Verdict#EXECUTE}
 * @param offsets for each command of a run, the place of its payload in the array of its header;
 *     otherwise 0. Empty if the value has no run.
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Commands(List<Entry> headers, List<Verdict> verdicts, List<Span> spans, int[] offsets) {
  private static final int[] NO_RUNS = {};

  /** The commands of one entry of a session: from the index {@code first} to below {@code end}. */
  record Span(SessionStep step, boolean isRun, int first, int end) {}

  @NotInlined
  static Commands of(List<Entry> chosen, List<Verdict> judged) {
    if (!hasSessions(chosen)) {
      return new Commands(chosen, judged, List.of(), NO_RUNS);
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
    int[] offsets = hasRuns ? new int[most] : NO_RUNS;
    List<Span> spans = List.of();
    for (int i = 0; i < chosen.size(); i++) {
      Entry entry = chosen.get(i);
      if (entry.isOfSession() && judged.get(i) == Verdict.EXECUTE) {
        spans = SmallLists.grown(spans, unwrap(entry, entries, offsets));
      } else {
        entries.add(entry);
      }
      while (hasRuns && verdicts.size() < entries.size()) {
        verdicts.add(judged.get(i));
      }
    }
    return new Commands(entries, verdicts, spans, offsets);
  }

  /** Returns a command with its payload. */
  Entry entry(int index) {
    Entry header = headers.get(index);
    return isOfRun(index)
        ? header.forMachine(header.machine(), offsets[index], lengthOf(index))
        : header;
  }

  /** Returns the place of the payload of a command in the array of its header. */
  int offsetOf(int index) {
    return isOfRun(index) ? offsets[index] : headers.get(index).offset();
  }

  int lengthOf(int index) {
    Entry header = headers.get(index);
    return isOfRun(index) ? RunEntry.lengthAt(header, offsets[index]) : header.length();
  }

  private boolean isOfRun(int index) {
    return index < offsets.length && offsets[index] != 0;
  }

  /** Returns these commands with other entries in place of some that are not of a run. */
  Commands with(List<Entry> others) {
    return new Commands(others, verdicts, spans, offsets);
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
  private static Span unwrap(Entry entry, List<Entry> entries, int[] offsets) {
    int first = entries.size();
    SessionStep step = SessionStep.of(entry);
    boolean isRun = entry.machine() == Entry.RUN;
    if (isRun) {
      RunEntry.unwrap(entry, step, entries, offsets);
    } else {
      int header = Math.min(SessionStep.BYTES, entry.length());
      entries.add(
          entry.forMachine(step.machine(), entry.offset() + header, entry.length() - header));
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
    return new Commands(headers, remaining, spans, offsets);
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

package io.github.skywalker.paxos.group.copy;

import io.github.skywalker.machine.BuiltInState;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.OriginTable.Row;
import io.github.skywalker.machine.Value;
import io.github.skywalker.machine.VersionRaise;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts the values of a former cluster, so that the machines of a new cluster execute the same
 * entries. It executes each value with the built-in state of the former cluster, and keeps the
 * entries that the machines have executed there:
 *
 * <ul>
 *   <li>Membership changes and master entries become no-ops, since the new cluster has members and
 *       ballots of its own.
 *   <li>Entries that had no effect are left out. An entry that relied on a mastership no longer
 *       names it, since that mastership does not exist in the new cluster.
 *   <li>The remaining entries of each origin get new numbers without gaps, because the table of
 *       origins of the new cluster begins empty: Rule E1.
 *   <li>The time of a value and its marks stay: Rules T1, C15 and O9.
 *   <li>An entry that has raised versions names the founding membership of the new cluster: Rule
 *       U2.
 *   <li>A decision about a dispute loses its content, because all new replicas begin with one
 *       state: Rule H10.
 * </ul>
 */
public final class ValueConverter {

  private final BuiltInState former;

  /** The last entry of each origin, with the new number. */
  private final SortedMap<Integer, Row> origins = new TreeMap<>();

  /**
   * Creates a converter.
   *
   * @param former the state before the first value; it is changed
   */
  ValueConverter(BuiltInState former) {
    this.former = former;
  }

  /** Converts the next value. */
  public Value convert(long instance, Value value) {
    List<Verdict> verdicts = former.execute(instance, value);
    List<Entry> entries = value.entries();
    List<Entry> kept = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      if (verdicts.get(i) == Verdict.EXECUTE) {
        kept.add(renumber(forNewCluster(entries.get(i))));
      }
    }
    return kept.isEmpty() && value.time() == 0
        ? Value.NOOP
        : Value.batch(kept, value.time(), value.marks());
  }

  private static Entry forNewCluster(Entry entry) {
    return switch (entry.machine()) {
      case Entry.RAISE_VERSIONS ->
          with(entry, new VersionRaise(0, VersionRaise.of(entry).versions()).encode());
      case Entry.DECISION -> with(entry, new byte[0]);
      default -> entry;
    };
  }

  private static Entry with(Entry entry, byte[] payload) {
    return new Entry(
        entry.node(),
        entry.boot(),
        entry.sequence(),
        entry.machine(),
        0,
        payload,
        0,
        payload.length);
  }

  private Entry renumber(Entry entry) {
    Row last = origins.getOrDefault(entry.node(), Row.NONE);
    long sequence = last.boot() == entry.boot() ? last.sequence() + 1 : 1;
    origins.put(entry.node(), new Row(entry.boot(), sequence));
    return new Entry(
        entry.node(),
        entry.boot(),
        sequence,
        entry.machine(),
        0,
        entry.bytes(),
        entry.offset(),
        entry.length(),
        entry.request(),
        entry.checks());
  }

  /** Returns the table of origins of the new cluster after the last value. */
  public SortedMap<Integer, Row> origins() {
    return origins;
  }

  /** Returns the highest boot count in the former cluster's table of origins. */
  public int highestBoot() {
    return former.origins().rows().values().stream().mapToInt(Row::boot).max().orElse(0);
  }
}

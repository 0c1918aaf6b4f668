package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Counts how often each key was proposed, and emits the key. An event that is applied twice, or not
 * at all, gives a wrong count. A query returns a page of rows from a key on.
 */
final class TallyMachine implements QueryMachine, StreamCheckpoint {

  static final String TYPE = "tally";
  static final int PAGE_ROWS = 3;

  /** Above this number of events, the oldest ones are deleted. */
  static final int KEPT_EVENTS = 64;

  private final NavigableMap<String, Integer> counts = new TreeMap<>();

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT.withKeptBytes(KEPT_EVENTS << 10));
  }

  @Override
  public byte[] execute(Execution execution) {
    counts.merge(text(execution.copyValue()), 1, Integer::sum);
    execution.effects().emit(execution.copyValue(), new byte[1 << 10]);
    return new byte[0];
  }

  /** Returns up to {@link #PAGE_ROWS} rows of the form {@code KEY=COUNT}, with spaces between. */
  @Override
  public byte[] query(byte[] from) {
    return bytes(
        counts.tailMap(text(from)).entrySet().stream()
            .limit(PAGE_ROWS)
            .map(Object::toString)
            .collect(Collectors.joining(" ")));
  }

  static NavigableMap<String, Integer> rowsOf(byte[] page) {
    NavigableMap<String, Integer> rows = new TreeMap<>();
    Splitter.on(' ')
        .omitEmptyStrings()
        .withKeyValueSeparator('=')
        .split(text(page))
        .forEach((key, count) -> rows.put(key, Integer.parseInt(count)));
    return rows;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public StreamWriter captureStream() {
    String rows = counts.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
    return out -> out.writeUTF(rows);
  }

  @Override
  public boolean needsTrial() {
    return false; // Trials have their own tests.
  }

  @Override
  public void restoreStream(DataInputStream in) throws IOException {
    counts.clear();
    counts.putAll(rowsOf(bytes(in.readUTF())));
  }
}

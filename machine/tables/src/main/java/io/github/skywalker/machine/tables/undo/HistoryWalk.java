package io.github.skywalker.machine.tables.undo;

import io.github.skywalker.api.HistoryPage.Piece;
import io.github.skywalker.api.HistoryPage.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Reads the notes with one key backwards, instance by instance. Where a node has a gap, the walk
 * continues on another one, which need not be a member any more. At the first instance of a shard,
 * it continues in the shard that was split. Not thread-safe.
 */
public final class HistoryWalk {
  /** A group that has had the key after an instance. */
  public record Holder(int group, long after) {}

  /** Asks a node. */
  public interface Nodes {
    Restore.Notes read(int node, Restore.ReadNotes request) throws IOException;
  }

  /** The notes about one instance, in their order. */
  public record Executed(long instance, long millis, List<Note> notes) {}

  private final Nodes reader;
  private final List<Holder> holders;
  private final List<Integer> nodes;
  private final long wantedMillis;

  /** The pieces of the instance that is being read, the newest one first. */
  private final List<Piece> pieces = new ArrayList<>();

  private final Map<Integer, String> failures = new TreeMap<>();

  private byte[] key;
  private Position next;
  private int holder;
  private int node;

  /** The number of nodes that lack the next instance. */
  private int lacking;

  private OptionalLong since = OptionalLong.empty();

  /**
   * Prepares a walk.
   *
   * @param holders the present group first, then its ancestors
   * @param nodes all nodes, the best one first
   * @param wantedMillis the walk ends when it has all instances from this time on
   */
  public HistoryWalk(
      Nodes reader,
      List<Holder> holders,
      List<Integer> nodes,
      byte[] key,
      Position from,
      long wantedMillis) {
    this.reader = reader;
    this.holders = holders;
    this.nodes = nodes;
    this.key = key;
    this.next = from;
    this.wantedMillis = wantedMillis;
    findHolder();
  }

  private void findHolder() {
    while (holder + 1 < holders.size() && next.instance() <= holders.get(holder).after) {
      holder++;
      lacking = 0;
      next = Position.at(next.instance());
    }
  }

  /** Returns whether the wanted time is reached, or no node has an earlier instance. */
  public boolean hasEnded() {
    return reaches(wantedMillis) || next.instance() <= 0 || lacking >= nodes.size();
  }

  /** Returns whether all instances from a time on are read. */
  public boolean reaches(long millis) {
    return since.isPresent() && since.getAsLong() < millis;
  }

  /** Returns the earliest time that the walk {@link #reaches}; empty if it has read nothing. */
  public OptionalLong earliestMillis() {
    return since.isPresent() ? OptionalLong.of(since.getAsLong() + 1) : since;
  }

  /** Returns the newest instance that is not read; the highest number before the first one. */
  public long nextInstance() {
    return next.instance();
  }

  /** Returns the reasons for which nodes have not answered. */
  public List<String> failures() {
    return List.copyOf(failures.values());
  }

  /** Reads no further notes, but still finds the earliest time. */
  public void skipNotes() {
    key = new byte[0];
    pieces.clear();
  }

  /** Asks one node once. Returns the completed instances that have notes, the newest one first. */
  public List<Executed> advance() throws IOException {
    Restore.Notes page;
    try {
      int group = holders.get(holder).group;
      page = reader.read(nodes.get(node), new Restore.ReadNotes(group, key, next, wantedMillis));
      failures.remove(node);
    } catch (IOException silent) {
      failures.put(node, String.valueOf(silent.getMessage()));
      turnToNextNode();
      return List.of();
    }
    List<Executed> done = new ArrayList<>();
    for (Piece piece : page.pieces()) {
      completeAbove(piece.instance(), done);
      pieces.add(piece);
    }
    completeAbove(page.next().instance(), done);
    lacking = page.next().instance() < next.instance() ? 0 : lacking;
    next = page.next();
    since = page.sinceMillis().map(OptionalLong::of).orElse(since);
    int asked = holder;
    findHolder();
    if (page.isLast() && holder == asked) {
      turnToNextNode();
    }
    return List.copyOf(done);
  }

  private void turnToNextNode() {
    pieces.clear();
    next = Position.at(next.instance());
    node = (node + 1) % nodes.size();
    if (++lacking == nodes.size() && next.equals(Position.NEWEST) && holder + 1 < holders.size()) {
      next = Position.at(holders.get(holder).after); // The shard has executed nothing yet.
      findHolder();
    }
  }

  private void completeAbove(long instance, List<Executed> done) throws IOException {
    if (pieces.isEmpty() || pieces.getFirst().instance() <= instance) {
      return;
    }
    ByteBuffer all =
        ByteBuffer.allocate(pieces.stream().mapToInt(each -> each.bytes().length).sum());
    pieces.reversed().forEach(each -> all.put(each.bytes()));
    Piece last = pieces.getFirst();
    done.add(new Executed(last.instance(), last.millis(), Note.readAll(all.flip())));
    pieces.clear();
  }
}

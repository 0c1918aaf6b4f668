package io.github.skywalker.examples.journey.keyspace;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The blocked BLMOVE and BRPOPLPUSH commands that servers have registered in a group. The group
 * executes them right after the command that fills their source, and stores each reply until its
 * server fetches it. Not thread-safe.
 */
public final class WaitingMoves {
  /** The most memory of the moves of a group. Further commands wait only on their servers. */
  private static final long MAX_BYTES = 4 << 20;

  /** The memory of a move besides its words. */
  private static final int MOVE_BYTES = 400;

  /** Names a move by the node id of its server, and a number that rises on that server. */
  public record Ticket(int server, long number) implements Comparable<Ticket> {
    /** Returns the key that is {@linkplain KeyspaceListener#keyReady ready} when the wait ends. */
    public byte[] signal() {
      return key((byte) 0);
    }

    private byte[] key(byte type) {
      return ByteBuffer.allocate(13).put(type).putInt(server).putLong(number).array();
    }

    @Override
    public int compareTo(Ticket other) {
      return server == other.server
          ? Long.compare(number, other.number)
          : Integer.compare(server, other.server);
    }
  }

  /** The phases of a move. The names are stored. */
  public enum Phase {
    WAITING,
    /** The command was executed, and its reply is stored. */
    SERVED,
    /** The group has not executed the command, and leaves it to its server. */
    RETURNED
  }

  /**
   * A registered command.
   *
   * @param proposal the number of the proposal that has registered it
   */
  public record Move(Ticket ticket, long proposal, int database, byte[][] words, Phase phase) {
    public Source source() {
      return new Source(new Bytes(words[1]), database);
    }

    private long bytes() {
      return MOVE_BYTES + Arrays.stream(words).mapToLong(word -> word.length).sum();
    }
  }

  /** A list that moves wait for. */
  public record Source(Bytes key, int database) {}

  private static final Comparator<Move> ARRIVAL =
      Comparator.comparingLong(Move::proposal).thenComparing(Move::ticket);

  private final Keyspace keys;
  private final NavigableMap<Ticket, Move> all = new TreeMap<>();
  private final NavigableMap<Source, NavigableSet<Move>> queues =
      new TreeMap<>(Comparator.comparing(Source::key).thenComparingInt(Source::database));

  /** The sources that may have got elements in the present proposal. It is not stored. */
  private final Set<Source> ready = new LinkedHashSet<>();

  private long bytes;

  WaitingMoves(Keyspace keys) {
    this.keys = keys;
    if (keys.subscribers().hasSessions()) {
      keys.records.forEach(
          Layout.start(Layout.MOVE), Layout.end(Layout.MOVE), row -> remember(decode(row)));
    }
  }

  public @Nullable Move get(Ticket ticket) {
    return all.get(ticket);
  }

  /** Returns the moves of a server, the newest first. */
  public List<Move> of(int server) {
    return List.copyOf(
        all.subMap(new Ticket(server, 0), true, new Ticket(server, Long.MAX_VALUE), true)
            .descendingMap()
            .values());
  }

  /** Adds a waiting move. Returns false if the group has no room for it. */
  public boolean add(Ticket ticket, int database, byte[][] words) {
    Move move = new Move(ticket, keys.state.version, database, words, Phase.WAITING);
    if (bytes + move.bytes() > MAX_BYTES) {
      return false;
    }
    store(move);
    return true;
  }

  /** Ends the waiting of a move, with its reply. Without a reply, it is returned to its server. */
  public void end(Move move, byte @Nullable [] reply) {
    forget(move);
    Phase phase = reply == null ? Phase.RETURNED : Phase.SERVED;
    store(new Move(move.ticket(), move.proposal(), move.database(), move.words(), phase));
    if (reply != null) {
      keys.records.put(move.ticket().key(Layout.MOVE_REPLY), reply);
    }
    keys.signalReady(move.ticket().signal());
  }

  /** Removes a move, and returns its reply. The reply is empty unless the move was served. */
  public byte[] remove(Move move) {
    forget(move);
    keys.records.delete(move.ticket().key(Layout.MOVE));
    if (move.phase() != Phase.SERVED) {
      return Bytes.EMPTY;
    }
    byte[] reply = requireNonNull(keys.records.get(move.ticket().key(Layout.MOVE_REPLY)));
    keys.workspace().use(4L * reply.length);
    keys.records.delete(move.ticket().key(Layout.MOVE_REPLY));
    return reply;
  }

  /** Returns the move that has waited longest for a list; null if none waits. */
  public @Nullable Move first(Source source) {
    NavigableSet<Move> queue = queues.get(source);
    return queue == null ? null : queue.first();
  }

  /** Notes that a key may be a list now, in any database. */
  public void keyReady(byte[] key) {
    if (!queues.isEmpty()) {
      Bytes name = new Bytes(key);
      ready.addAll(
          queues.subMap(new Source(name, 0), new Source(name, Keyspace.DATABASES)).keySet());
    }
  }

  void allKeysReady() {
    ready.addAll(queues.keySet());
  }

  public boolean hasReady() {
    return !ready.isEmpty();
  }

  /** Removes the source that became ready first, and returns it. */
  public Source takeReady() {
    Source source = ready.iterator().next();
    ready.remove(source);
    return source;
  }

  /** Makes a proposal independent of earlier ones, which a restarted replica has not executed. */
  void beginProposal() {
    ready.clear();
  }

  private void store(Move move) {
    remember(move);
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeLong(move.proposal());
    out.writeByte(move.database());
    out.writeUTF(move.phase().name());
    out.writeByte(move.words().length);
    for (byte[] word : move.words()) {
      out.writeInt(word.length);
      out.write(word);
    }
    keys.records.put(move.ticket().key(Layout.MOVE), out.toByteArray());
  }

  private static Move decode(Row row) {
    Ticket ticket = new Ticket(Bytes.getInt(row.key(), 1), Bytes.getLong(row.key(), 5));
    ByteArrayDataInput in = ByteStreams.newDataInput(row.value());
    long proposal = in.readLong();
    int database = in.readByte();
    Phase phase = Phase.valueOf(in.readUTF());
    byte[][] words = new byte[in.readByte()][];
    for (int i = 0; i < words.length; i++) {
      words[i] = new byte[in.readInt()];
      in.readFully(words[i]);
    }
    return new Move(ticket, proposal, database, words, phase);
  }

  private void remember(Move move) {
    all.put(move.ticket(), move);
    bytes += move.bytes();
    if (move.phase() == Phase.WAITING) {
      queues.computeIfAbsent(move.source(), first -> new TreeSet<>(ARRIVAL)).add(move);
    }
  }

  private void forget(Move move) {
    all.remove(move.ticket());
    bytes -= move.bytes();
    NavigableSet<Move> queue = queues.get(move.source());
    if (queue != null && queue.remove(move) && queue.isEmpty()) {
      queues.remove(move.source());
    }
  }
}

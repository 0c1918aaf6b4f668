package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.keyspace.ValueType;
import io.github.skywalker.examples.journey.keyspace.WaitingMoves;
import java.util.Arrays;

/** Executes the {@link WaitingMoves} of a group. Not thread-safe. */
public final class MoveRunner {
  /** The bytes that the moves of one instance may take. Further ones return to their servers. */
  private static final long INSTANCE_BYTES = 16 << 20;

  /** The bytes that a move counts besides its reply. */
  private static final int MOVE_BYTES = 1024;

  /** How far from the end of a destination an element is searched, to undo its move. */
  private static final String UNDO_DISTANCE = "10000";

  private final CommandRunner runner;
  private final Keyspace keys;
  private final WaitingMoves moves;
  private long usedBytes;

  public MoveRunner(CommandRunner runner) {
    this.runner = runner;
    this.keys = runner.keys;
    this.moves = keys.moves();
  }

  public void beginInstance() {
    usedBytes = 0;
  }

  /** Executes the moves whose sources have got elements, and then the moves that these enable. */
  public void serve() {
    if (!moves.hasReady()) {
      return;
    }
    int selected = keys.database();
    String shortage = runner.shortage();
    runner.setShortage(null); // A move adds no element.
    while (moves.hasReady()) {
      serve(moves.takeReady());
    }
    runner.setShortage(shortage);
    keys.select(selected);
  }

  private void serve(WaitingMoves.Source source) {
    keys.select(source.database());
    for (var move = moves.first(source); move != null; move = moves.first(source)) {
      boolean isLocal = isLocal(move.database(), move.words());
      if (isLocal && keys.type(source.key().array()) != ValueType.LIST) {
        return;
      } else if (isLocal && usedBytes < INSTANCE_BYTES) {
        byte[] reply = run(move.words());
        usedBytes += MOVE_BYTES + reply.length;
        moves.end(move, reply);
      } else {
        moves.end(move, null);
      }
    }
  }

  /** Returns whether this group would execute a move now, if a client sent it. */
  public boolean isLocal(int database, byte[][] words) {
    boolean needsOneSlot = keys.isSharded() && keys.distribution() == Distribution.SLOTS;
    return keys.distribution() != Distribution.MOVING
        && (database == 0 || keys.hasDatabases())
        && keys.owns(words[1])
        && keys.owns(words[2])
        && (!needsOneSlot || Slots.of(words[1]) == Slots.of(words[2]));
  }

  /**
   * Removes a move whose client will get no reply. If it was served, its element returns to the
   * source, unless it has left the destination. Otherwise each client of a dead server would leave
   * one job in a list that no worker takes from.
   */
  public void abandon(WaitingMoves.Move move) {
    byte[] reply = moves.remove(move);
    byte[][] words = move.words();
    if (reply.length == 0 || reply[0] != '$' || !isLocal(move.database(), words)) {
      return;
    }
    keys.select(move.database());
    ValueType source = keys.type(words[1]);
    if (Arrays.equals(words[1], words[2])
        || (source != ValueType.NONE && source != ValueType.LIST)) {
      return;
    }
    int start = Bytes.text(Arrays.copyOf(reply, 16)).indexOf('\n') + 1;
    byte[] element = Arrays.copyOfRange(reply, start, reply.length - 2);
    boolean hasSides = Call.is(words[0], "blmove");
    boolean fromLeft = hasSides && Call.is(words[3], "left");
    byte[] side = Bytes.of(!hasSides || Call.is(words[4], "left") ? "1" : "-1");
    byte[] position =
        run(
            Bytes.of("lpos"),
            words[2],
            element,
            Bytes.of("rank"),
            side,
            Bytes.of("maxlen"),
            Bytes.of(UNDO_DISTANCE));
    if (position[0] == ':') {
      run(Bytes.of("lrem"), words[2], side, element);
      run(Bytes.of(fromLeft ? "lpush" : "rpush"), words[1], element);
    }
  }

  /** Returns the reply to a command. That of a move is the same in both protocols. */
  private byte[] run(byte[]... words) {
    Replies out = new Replies();
    runner.run(requireNonNull(DataCommands.find(words[0])), words, false, out);
    return out.bytes().read(0, out.bytes().size());
  }
}

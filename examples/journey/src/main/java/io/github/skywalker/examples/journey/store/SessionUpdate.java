package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.examples.journey.commands.MoveRunner;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.ServerSession;
import io.github.skywalker.examples.journey.keyspace.SubscriberTable;
import io.github.skywalker.examples.journey.keyspace.SubscriptionKind;
import io.github.skywalker.examples.journey.keyspace.Topic;
import io.github.skywalker.examples.journey.keyspace.WaitingMoves;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A value in the log with which a server changes its {@link ServerSession}, or a master ends the
 * session of a dead server. The output is encoded, because the server may not hold the group.
 */
public final class SessionUpdate {
  static final byte FORMAT = 'U';

  private static final byte CHANGE = 'c';
  private static final byte SUSPECT = 's';
  private static final byte EXPIRE = 'x';
  private static final byte CLOSE = 'e';

  /** An output takes no further reply after it has this size. */
  private static final int OUTPUT_BYTES = 512 << 10;

  /** The requests for one of the {@link WaitingMoves}. The names are stored. */
  public enum Action {
    /** Registers the move, and then acts like {@link #FETCH}. */
    WAIT,
    /** Removes the move if its waiting has ended. */
    FETCH,
    /** Removes the move. */
    CANCEL,
    /** See {@link MoveRunner#abandon}. */
    ABANDON
  }

  /**
   * A request for a move.
   *
   * @param words the command for {@link Action#WAIT}; otherwise empty
   */
  public record MoveRequest(Action action, long ticket, int database, byte[][] words) {
    public MoveRequest(Action action, long ticket) {
      this(action, ticket, 0, new byte[0][]);
    }
  }

  /** The state of a move after a request. */
  public enum MoveStatus {
    WAITING,
    /** The move was executed, and is removed. */
    SERVED,
    /** The move was not executed, and is removed. */
    RETURNED,
    /** The group does not know the move. It may have executed it. */
    MISSING,
    /** The output had no room for the reply, so the request must be repeated. */
    REPEAT
  }

  /**
   * The result of a request.
   *
   * @param reply empty unless the move was served
   */
  public record MoveResult(MoveStatus status, byte[] reply) {
    public MoveResult(MoveStatus status) {
      this(status, Bytes.EMPTY);
    }
  }

  /**
   * A change of a session. It also ends a suspicion.
   *
   * @param sequence rises with each change, so that the group ignores one that comes late
   * @param confirmed the last change that the server knows to be executed. With 0, this change
   *     opens the session, and replaces an earlier one of the server.
   * @param clears whether all subscribers of the server are removed first
   * @param counts the new numbers of subscribers on the server
   */
  public record Change(
      long sequence,
      long confirmed,
      boolean clears,
      Map<Topic, Integer> counts,
      List<MoveRequest> requests) {}

  private final Keyspace keys;
  private final MoveRunner runner;
  private final int server;
  private final long token;

  private SessionUpdate(Keyspace keys, MoveRunner runner, int server, long token) {
    this.keys = keys;
    this.runner = runner;
    this.server = server;
    this.token = token;
  }

  /** Returns the value that marks a session as suspected. */
  public static byte[] suspect(int server, long token) {
    return begin(SUSPECT, server, token).toByteArray();
  }

  /** Returns the value that ends a session if it is still suspected. */
  public static byte[] expire(int server, long token) {
    return begin(EXPIRE, server, token).toByteArray();
  }

  /** Returns the value that ends a session. */
  public static byte[] close(int server, long token) {
    return begin(CLOSE, server, token).toByteArray();
  }

  /** Returns the value for a change. Pass its output to {@link #results}. */
  public static byte[] change(int server, long token, Change change) {
    ByteArrayDataOutput out = begin(CHANGE, server, token);
    out.writeLong(change.sequence());
    out.writeLong(change.confirmed());
    out.writeBoolean(change.clears());
    out.writeInt(change.counts().size());
    change
        .counts()
        .forEach((topic, count) -> {
          out.writeByte(topic.kind().code());
          write(topic.bytes(), out);
          out.writeInt(count);
        });
    out.writeInt(change.requests().size());
    for (MoveRequest request : change.requests()) {
      out.writeUTF(request.action().name());
      out.writeLong(request.ticket());
      out.writeByte(request.database());
      out.writeByte(request.words().length);
      Arrays.stream(request.words()).forEach(word -> write(word, out));
    }
    return out.toByteArray();
  }

  private static ByteArrayDataOutput begin(byte kind, int server, long token) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeByte(FORMAT);
    out.writeByte(kind);
    out.writeInt(server);
    out.writeLong(token);
    return out;
  }

  private static Change readChange(ByteArrayDataInput in) {
    Change change =
        new Change(
            in.readLong(),
            in.readLong(),
            in.readBoolean(),
            new LinkedHashMap<>(),
            new ArrayList<>());
    for (int left = in.readInt(); left > 0; left--) {
      change.counts().put(Topic.of(SubscriptionKind.ofCode(in.readByte()), read(in)), in.readInt());
    }
    for (int left = in.readInt(); left > 0; left--) {
      MoveRequest request =
          new MoveRequest(
              Action.valueOf(in.readUTF()),
              in.readLong(),
              in.readByte(),
              new byte[in.readByte()][]);
      Arrays.setAll(request.words(), index -> read(in));
      change.requests().add(request);
    }
    return change;
  }

  /** Returns a result for each request of a change; empty if the group lacks the session. */
  public static Optional<List<MoveResult>> results(byte[] output) {
    if (output.length == 0) {
      return Optional.empty();
    }
    ByteArrayDataInput in = ByteStreams.newDataInput(output);
    List<MoveResult> results = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      results.add(new MoveResult(MoveStatus.valueOf(in.readUTF()), read(in)));
    }
    return Optional.of(results);
  }

  private static void write(byte[] bytes, ByteArrayDataOutput out) {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  private static byte[] read(ByteArrayDataInput in) {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  /** Executes a value in a proposal that has begun. */
  static byte[] execute(byte[] value, Keyspace keys, MoveRunner runner) {
    ByteArrayDataInput in = ByteStreams.newDataInput(value, 1);
    byte kind = in.readByte();
    SessionUpdate update = new SessionUpdate(keys, runner, in.readInt(), in.readLong());
    byte[] output = Bytes.EMPTY;
    switch (kind) {
      case CHANGE -> output = update.apply(readChange(in));
      case SUSPECT -> update.session().ifPresent(update::markSuspected);
      case EXPIRE ->
          update.session().filter(ServerSession::isSuspected).ifPresent(s -> update.end());
      case CLOSE -> update.session().ifPresent(session -> update.end());
      default -> throw Interpreter.unknown("kind " + kind);
    }
    runner.serve();
    keys.endCommand();
    return output;
  }

  private Optional<ServerSession> session() {
    return Optional.ofNullable(keys.subscribers().session(server))
        .filter(session -> session.token() == token);
  }

  private void markSuspected(ServerSession session) {
    keys.subscribers().putSession(server, new ServerSession(token, session.sequence(), true));
  }

  private void end() {
    for (WaitingMoves.Move move : keys.moves().of(server)) {
      runner.abandon(move);
      keys.signalReady(move.ticket().signal()); // The server may only have been cut off.
    }
    keys.subscribers().removeSession(server);
  }

  private byte[] apply(Change change) {
    long executed = session().map(ServerSession::sequence).orElse(0L);
    if (executed < change.confirmed() || executed >= change.sequence()) {
      return Bytes.EMPTY;
    }
    SubscriberTable table = keys.subscribers();
    if (executed == 0 && table.session(server) != null) {
      end();
    } else if (change.clears()) {
      table.clear(server);
    }
    table.putSession(server, new ServerSession(token, change.sequence(), false));
    change.counts().forEach((topic, count) -> table.set(server, topic, count));

    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeInt(change.requests().size());
    long room = OUTPUT_BYTES;
    for (MoveRequest request : change.requests()) {
      MoveResult result = room > 0 ? answer(request) : new MoveResult(MoveStatus.REPEAT);
      room -= result.reply().length;
      out.writeUTF(result.status().name());
      write(result.reply(), out);
    }
    return out.toByteArray();
  }

  private MoveResult answer(MoveRequest request) {
    WaitingMoves moves = keys.moves();
    WaitingMoves.Ticket ticket = new WaitingMoves.Ticket(server, request.ticket());
    if (request.action() == Action.WAIT
        && !moves.add(ticket, request.database(), request.words())) {
      return new MoveResult(MoveStatus.RETURNED);
    }
    WaitingMoves.Move move = moves.get(ticket);
    if (move == null) {
      return new MoveResult(MoveStatus.MISSING);
    } else if (request.action() == Action.ABANDON) {
      runner.abandon(move);
      return new MoveResult(MoveStatus.MISSING);
    }
    // The source may have an element already, or may have left the group.
    moves.keyReady(move.words()[1]);
    runner.serve();
    move = requireNonNull(moves.get(ticket));
    if (move.phase() == WaitingMoves.Phase.WAITING && request.action() != Action.CANCEL) {
      return new MoveResult(MoveStatus.WAITING);
    }
    boolean isServed = move.phase() == WaitingMoves.Phase.SERVED;
    return new MoveResult(isServed ? MoveStatus.SERVED : MoveStatus.RETURNED, moves.remove(move));
  }
}

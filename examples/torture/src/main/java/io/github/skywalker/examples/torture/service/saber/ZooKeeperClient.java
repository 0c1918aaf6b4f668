package io.github.skywalker.examples.torture.service.saber;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.UnexpectedAnswer;
import io.github.skywalker.examples.torture.service.Sockets;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A session in the protocol of ZooKeeper, on one connection to one server. Unlike ZooKeeper's own
 * client, it never reconnects, so each answer comes from a known server. Each character of a path
 * or of data is one byte.
 */
final class ZooKeeperClient implements Closeable {

  /** The error codes that the clients expect. */
  static final int OK = 0;

  static final int NO_NODE = -101;
  static final int BAD_VERSION = -103;
  static final int NODE_EXISTS = -110;

  /** The modes of nodes. */
  static final int PERSISTENT = 0;

  static final int EPHEMERAL = 1;
  static final int SEQUENTIAL = 2;

  static final int ANY_VERSION = -1;

  /** The time after which a session without a connection ends. */
  static final int SESSION_MILLIS = 4000;

  private static final int CREATE = 1;
  private static final int DELETE = 2;
  private static final int GET_DATA = 4;
  private static final int SET_DATA = 5;
  private static final int GET_CHILDREN = 8;
  private static final int SYNC = 9;
  private static final int CHECK = 13;
  private static final int MULTI = 14;
  private static final int RECONFIG = 16;
  private static final int AUTH = 100;
  private static final int CLOSE_SESSION = -11;
  private static final int AUTH_XID = -4;
  private static final int ALL_PERMISSIONS = 31;
  private static final int PASSWORD_BYTES = 16;

  /** The offsets of fields in the stat of a node. */
  private static final int VERSION_OFFSET = 32;

  private static final int OWNER_OFFSET = 44;

  /** A request with its operation code. */
  record Request(int type, Frame body) {}

  /** The content of a node. {@code stat} has all its versions, times and zxids in hex digits. */
  record Znode(String data, int version, long owner, String stat) {}

  private record Answer(int code, ByteBuffer body) {}

  private final int node;
  private final Socket socket;
  private final DataInputStream in;
  private int xid;

  /** Connects to a server, and opens a new session. */
  ZooKeeperClient(Addresses addresses, int node, int answerMillis) throws IOException {
    this.node = node;
    this.socket = Sockets.connect(addresses.clients(node), answerMillis);
    try {
      this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      Frame hello = new Frame().putInt(0).putLong(0).putInt(SESSION_MILLIS).putLong(0);
      write(hello.putText("\0".repeat(PASSWORD_BYTES)).putBoolean(false));
      read();
    } catch (IOException refused) {
      socket.close();
      throw refused;
    }
  }

  static Request createNode(String path, String data, int mode) {
    Frame acl = new Frame().putInt(1).putInt(ALL_PERMISSIONS).putText("world").putText("anyone");
    return new Request(CREATE, new Frame().putText(path).putText(data).put(acl).putInt(mode));
  }

  static Request setData(String path, String data, int version) {
    return new Request(SET_DATA, new Frame().putText(path).putText(data).putInt(version));
  }

  static Request delete(String path) {
    return new Request(DELETE, new Frame().putText(path).putInt(ANY_VERSION));
  }

  /** Returns the part of a {@link #multi} that requires a version of a node. */
  static Request check(String path, int version) {
    return new Request(CHECK, new Frame().putText(path).putInt(version));
  }

  static Request multi(Request... parts) {
    Frame body = new Frame();
    for (Request part : parts) {
      body.putInt(part.type()).putBoolean(false).putInt(-1).put(part.body());
    }
    return new Request(MULTI, body.putInt(-1).putBoolean(true).putInt(-1));
  }

  /**
   * Sends a write, and returns {@link #OK} or one of the expected error codes.
   *
   * @throws UnexpectedAnswer for any other error
   */
  int execute(Request request, Integer... expected) throws IOException {
    Answer answer = ask(request);
    int code = request.type() == MULTI && answer.code() == OK ? firstError(answer) : answer.code();
    require(request, code, expected);
    return code;
  }

  /** A multi that has failed has an error code for each part, of which the first ones may be OK. */
  private static int firstError(Answer multi) {
    ByteBuffer parts = multi.body();
    while (parts.getInt() == -1 && parts.get() == 0) {
      parts.getInt();
      int code = parts.getInt();
      if (code != OK) {
        return code;
      }
    }
    return OK;
  }

  private void require(Request request, int code, Integer... expected) throws UnexpectedAnswer {
    if (code != OK && !List.of(expected).contains(code)) {
      throw new UnexpectedAnswer(node, "a request of type " + request.type(), "error " + code);
    }
  }

  /** Makes the next read linearizable. */
  void sync() throws IOException {
    execute(new Request(SYNC, new Frame().putText("/")));
  }

  Optional<Znode> get(String path) throws IOException {
    return query(GET_DATA, path)
        .map(body -> {
          String data = Frame.getText(body);
          int stat = body.position();
          byte[] statBytes = new byte[body.remaining()];
          body.get(statBytes);
          return new Znode(
              data,
              body.getInt(stat + VERSION_OFFSET),
              body.getLong(stat + OWNER_OFFSET),
              HexFormat.of().formatHex(statBytes));
        });
  }

  /** Returns the names of the children of a node; none if it does not exist. */
  List<String> children(String path) throws IOException {
    return query(GET_CHILDREN, path)
        .map(body -> Stream.generate(() -> Frame.getText(body)).limit(body.getInt()).toList())
        .orElse(List.of());
  }

  private Optional<ByteBuffer> query(int type, String path) throws IOException {
    Request request = new Request(type, new Frame().putText(path).putBoolean(false));
    Answer answer = ask(request);
    require(request, answer.code(), NO_NODE);
    return answer.code() == OK ? Optional.of(answer.body()) : Optional.empty();
  }

  /** Adds and removes servers as a user, given as {@code NAME:PASSWORD}. Returns the error code. */
  int reconfig(String user, String joining, String leaving) throws IOException {
    execute(new Request(AUTH, new Frame().putInt(0).putText("digest").putText(user)));
    Frame change = new Frame().putText(joining).putText(leaving).putText("").putLong(-1);
    return ask(new Request(RECONFIG, change)).code();
  }

  /** Ends the session at once. Without this call it expires after {@link #close}. */
  void endSession() throws IOException {
    execute(new Request(CLOSE_SESSION, new Frame()));
  }

  private Answer ask(Request request) throws IOException {
    int sent = request.type() == AUTH ? AUTH_XID : ++xid;
    write(new Frame().putInt(sent).putInt(request.type()).put(request.body()));
    ByteBuffer reply = read();
    int answered = reply.getInt();
    if (answered != sent) {
      throw new IllegalStateException(
          "node " + node + " has answered request " + answered + " instead of " + sent);
    }
    reply.getLong();
    return new Answer(reply.getInt(), reply);
  }

  private void write(Frame frame) throws IOException {
    socket.getOutputStream().write(new Frame().putInt(frame.size()).put(frame).toArray());
  }

  private ByteBuffer read() throws IOException {
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    return ByteBuffer.wrap(frame);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

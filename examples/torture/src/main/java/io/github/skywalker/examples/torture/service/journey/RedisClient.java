package io.github.skywalker.examples.torture.service.journey;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.UnexpectedAnswer;
import io.github.skywalker.examples.torture.service.Sockets;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** A connection in the protocol of Redis. Each character of a word or a reply is one byte. */
final class RedisClient implements Closeable {

  private static final int BUFFER_BYTES = 1 << 16;

  private final int node;
  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;
  private boolean isInClusterMode;

  RedisClient(Addresses addresses, int node, int answerMillis) throws IOException {
    this.node = node;
    this.socket = Sockets.connect(addresses.clients(node), answerMillis);
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
    this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
  }

  /** Makes the client throw {@link Moved} for a redirection. */
  RedisClient inClusterMode() {
    isInClusterMode = true;
    return this;
  }

  int node() {
    return node;
  }

  /** Sends commands at once, and returns their replies, which may be errors. */
  List<Reply> pipeline(List<List<String>> commands) throws IOException {
    for (List<String> command : commands) {
      writeLine("*" + command.size());
      for (String word : command) {
        writeLine("$" + word.length());
        writeLine(word);
      }
    }
    out.flush();
    List<Reply> replies = new ArrayList<>();
    while (replies.size() < commands.size()) {
      replies.add(read());
    }
    if (isInClusterMode) {
      for (Reply reply : replies) {
        Moved.check(reply);
      }
    }
    return replies;
  }

  /** Returns the reply to a command, which may be an error. */
  Reply send(List<String> command) throws IOException {
    return pipeline(List.of(command)).get(0);
  }

  /** Returns the reply to a command, and throws an exception for an error. */
  Reply call(List<String> command) throws IOException {
    return succeeded(command, send(command));
  }

  Reply call(String... words) throws IOException {
    return call(List.of(words));
  }

  /**
   * Returns a reply unless it is an error.
   *
   * @throws UnexpectedAnswer for an error that elections and overload do not explain
   */
  Reply succeeded(List<String> command, Reply reply) throws IOException {
    if (reply.isRefusal() || reply.isUnknown()) {
      throw new IOException("node " + node + ": " + reply);
    }
    if (reply.isError()) {
      throw unexpected(command, reply);
    }
    return reply;
  }

  UnexpectedAnswer unexpected(List<String> command, Reply reply) {
    Reply request = new Reply(Reply.Type.VALUE, String.join(" ", command), List.of());
    return new UnexpectedAnswer(node, request.toString(), reply);
  }

  private void writeLine(String text) throws IOException {
    out.write(text.getBytes(ISO_8859_1));
    out.write('\r');
    out.write('\n');
  }

  private Reply read() throws IOException {
    int type = in.readByte();
    String line = readLine();
    if ((type == '$' || type == '*') && line.equals("-1")) {
      return new Reply(Reply.Type.NIL, "", List.of());
    }
    return switch (type) {
      case '+', ':' -> new Reply(Reply.Type.VALUE, line, List.of());
      case '-' -> new Reply(Reply.Type.ERROR, line, List.of());
      case '$' -> {
        byte[] bytes = new byte[Integer.parseInt(line)];
        in.readFully(bytes);
        readLine();
        yield new Reply(Reply.Type.VALUE, new String(bytes, ISO_8859_1), List.of());
      }
      case '*' -> {
        List<Reply> elements = new ArrayList<>();
        for (int left = Integer.parseInt(line); left > 0; left--) {
          elements.add(read());
        }
        yield new Reply(Reply.Type.ARRAY, "", elements);
      }
      default -> throw new IllegalStateException("node " + node + " sent no reply, but " + line);
    };
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.readUnsignedByte(); next != '\r'; next = in.readUnsignedByte()) {
      line.append((char) next);
    }
    in.readByte();
    return line.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

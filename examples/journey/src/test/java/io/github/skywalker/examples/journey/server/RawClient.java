package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.github.skywalker.examples.journey.commands.Blocking;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The client of the tests. It sends any bytes to a server, and reads the answer as bytes, as a
 * line, or as a {@link Resp}.
 */
public final class RawClient implements AutoCloseable {

  private static final int TIMEOUT_MILLIS = 20_000;

  private static final Pattern LENGTH = Pattern.compile("[$*][0-9]+");

  private final Socket socket = new Socket();
  private final InputStream input;

  public RawClient(InetSocketAddress address) throws IOException {
    this(address, Duration.ofMillis(TIMEOUT_MILLIS));
  }

  /** Connects a client that waits the given time for each part of an answer. */
  public RawClient(InetSocketAddress address, Duration patience) throws IOException {
    socket.connect(address, TIMEOUT_MILLIS);
    socket.setSoTimeout((int) patience.toMillis());
    input = new BufferedInputStream(socket.getInputStream());
  }

  /** Connects to a port of this machine, for many short calls. Waits a minute for each answer. */
  public static RawClient local(int port) throws IOException {
    RawClient client =
        new RawClient(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port), Duration.ofMinutes(1));
    client.socket.setTcpNoDelay(true);
    return client;
  }

  public void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  public void expect(String answers) throws IOException {
    byte[] read = input.readNBytes(answers.length());
    assertEquals(answers, new String(read, ISO_8859_1));
  }

  public void expectStartOfLine(String start) throws IOException {
    expect(start);
    readLine();
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0) {
        throw new EOFException("The server has closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().stripTrailing();
  }

  /** Sends a command as an array. */
  public void sendWords(String... words) throws IOException {
    StringBuilder command = new StringBuilder();
    encode(List.of(words), command);
    send(command.toString());
  }

  /** Sends commands as one pipeline. */
  public void sendAll(List<String[]> commands) throws IOException {
    StringBuilder pipeline = new StringBuilder();
    commands.forEach(words -> encode(List.of(words), pipeline));
    send(pipeline.toString());
  }

  private static void encode(List<String> words, StringBuilder to) {
    to.append('*').append(words.size()).append("\r\n");
    for (String word : words) {
      to.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
  }

  /** Sends numbered commands as a pipeline. No reply may be an error. */
  public void repeat(int count, int window, IntFunction<List<String>> command) throws IOException {
    for (int first = 0; first < count + window; first += window) {
      StringBuilder batch = new StringBuilder();
      for (int i = first; i < Math.min(count, first + window); i++) {
        encode(command.apply(i), batch);
      }
      send(batch.toString());
      for (int i = Math.max(0, first - window); i < Math.min(count, first); i++) {
        String reply = read();
        assertFalse(reply.startsWith("-"), reply);
      }
    }
  }

  public void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** Sends a line, and reads one reply. */
  public String call(String line) throws IOException {
    send(line + "\r\n");
    return read();
  }

  /** Reads a reply in RESP2, and returns its lines with blanks between them. */
  public String read() throws IOException {
    String header = readLine();
    int length = LENGTH.matcher(header).matches() ? Integer.parseInt(header.substring(1)) : -1;
    if (length >= 0 && header.startsWith("$")) {
      return header + " " + new String(input.readNBytes(length + 2), 0, length, ISO_8859_1);
    }
    StringBuilder reply = new StringBuilder(header);
    for (int i = 0; i < length; i++) {
      reply.append(' ').append(read());
    }
    return reply.toString();
  }

  /** Sends a command as an array, and reads one reply. */
  public Resp ask(String... words) throws IOException {
    sendWords(words);
    return readResp();
  }

  /** Like {@link #ask}. A blocking command goes into a transaction, where it does not wait. */
  public Resp askWithoutWaiting(String... words) throws IOException {
    byte[][] bytes = Stream.of(words).map(Bytes::of).toArray(byte[][]::new);
    CommandSpec command = DataCommands.find(bytes[0]);
    if (Blocking.of(command, bytes) == null || !command.accepts(words.length)) {
      return ask(words);
    }
    ask("multi");
    ask(words);
    return ask("exec").elements().get(0);
  }

  /** Reads a reply in RESP2 or RESP3. */
  public Resp readResp() throws IOException {
    return Resp.read(input);
  }

  /** Waits for the next byte, and returns whether the server has closed the connection instead. */
  public boolean hasEnded() throws IOException {
    input.mark(1);
    boolean hasEnded = input.read() < 0;
    input.reset();
    return hasEnded;
  }

  public boolean hasReply() throws IOException {
    return input.available() > 0;
  }

  /** Returns a number from INFO. */
  public long info(String field) throws IOException {
    return call("INFO")
        .lines()
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  /** Reads a bulk string. */
  public String readBulk() throws IOException {
    expect("$");
    int length = 0;
    for (int next = input.read(); next != '\r'; next = input.read()) {
      length = 10 * length + next - '0';
    }
    expect("\n");
    String text = new String(input.readNBytes(length), ISO_8859_1);
    expect("\r\n");
    return text;
  }

  public void expectEnd() throws IOException {
    assertEquals(-1, input.read());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

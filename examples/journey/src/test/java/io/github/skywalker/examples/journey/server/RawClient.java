package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/** A client that sends bytes to a server, and compares the bytes of the answer. */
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

package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.examples.journey.protocol.ServerCertificate;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a server. Sends one command at a time and waits for its answer. Not thread-safe.
 */
public final class RedisClient implements Servers.Connection {

  /** The environment variable with the password of the servers. */
  public static final String PASSWORD_VARIABLE = "JOURNEY_PASSWORD";

  /** The length that marks a null string or a null array. */
  private static final int NIL = -1;

  /** The highest number of nested arrays. A script can return about 200. */
  private static final int MAX_LEVELS = 256;

  private static final int MAX_BYTES = 512 << 20;
  private static final int MAX_LINE_CHARACTERS = 64 << 10;

  private final Socket socket;
  private final DataInputStream in;

  /** Uses a connected socket, which may lead to any server with the protocol of Redis. */
  public RedisClient(Socket socket) throws IOException {
    this.socket = socket;
    this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  /**
   * Returns a function that connects to servers, with the password in {@link #PASSWORD_VARIABLE} if
   * it is set.
   *
   * @param tls the certificate to present, and the authorities to trust; null for connections
   *     without TLS
   */
  public static Servers.Connector connector(@Nullable TlsFiles tls) {
    return connector(tls, System.getenv(PASSWORD_VARIABLE));
  }

  /** Like {@link #connector(TlsFiles)}, with a password; null or empty for none. */
  public static Servers.Connector connector(@Nullable TlsFiles tls, @Nullable String password) {
    return connector(tls, password, null);
  }

  /** Like {@link #connector(TlsFiles, String)}, with the token of an operator; null for none. */
  public static Servers.Connector connector(
      @Nullable TlsFiles tls, @Nullable String password, @Nullable AdminToken token) {
    return (address, timeoutMillis) -> {
      RedisClient client = connect(address, tls, timeoutMillis);
      try {
        if (password != null && !password.isEmpty() && !client.logIn("default", password)) {
          throw new PasswordException("the password is wrong");
        }
        if (token != null) {
          // A server that needs no token may know none. The others refuse an operator's commands.
          var _ = client.logIn(AdminToken.USER, token.read());
        }
      } catch (IOException failure) {
        client.close();
        throw failure;
      }
      return client;
    };
  }

  /**
   * Sends AUTH with the user name, because a server without a password accepts only that form.
   * Returns false if the password is wrong.
   */
  private boolean logIn(String user, String password) throws IOException {
    List<byte[]> words =
        Stream.of("AUTH", user, password).map(word -> word.getBytes(UTF_8)).toList();
    Answer answer = call(words, Servers.INSPECT_MILLIS);
    PasswordException.checkNotDenied(answer);
    return !(answer instanceof Answer.Failure failure && failure.text().startsWith("WRONGPASS"));
  }

  /** Connects to a server without TLS. */
  public static RedisClient connect(InetSocketAddress address, int timeoutMillis)
      throws IOException {
    return connect(address, null, timeoutMillis);
  }

  private static RedisClient connect(
      InetSocketAddress address, @Nullable TlsFiles tls, int timeoutMillis) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      InetSocketAddress resolved =
          new InetSocketAddress(address.getHostString(), address.getPort());
      if (resolved.isUnresolved()) {
        throw new IOException("the host name cannot be resolved");
      }
      socket.connect(resolved, timeoutMillis);
      return new RedisClient(tls == null ? socket : secure(socket, tls, timeoutMillis));
    } catch (IOException failure) {
      socket.close();
      throw failure;
    }
  }

  private static Socket secure(Socket plain, TlsFiles tls, int timeoutMillis) throws IOException {
    plain.setSoTimeout(timeoutMillis);
    SSLSocket socket = (SSLSocket) tls.context().getSocketFactory().createSocket(plain, null, true);
    socket.setUseClientMode(true);
    socket.setEnabledProtocols(new String[] {TlsFiles.PROTOCOL});
    socket.startHandshake();
    if (!ServerCertificate.isServer(
        (X509Certificate) socket.getSession().getPeerCertificates()[0])) {
      throw new IOException("its certificate is not that of a journey server");
    }
    return socket;
  }

  @Override
  public Answer call(List<byte[]> words, int timeoutMillis) throws IOException {
    send(List.of(words), timeoutMillis);
    return read(0);
  }

  @Override
  public List<Answer> callAll(List<List<byte[]>> commands, int timeoutMillis) throws IOException {
    send(commands, timeoutMillis);
    List<Answer> answers = new ArrayList<>();
    while (answers.size() < commands.size()) {
      answers.add(read(0));
    }
    return answers;
  }

  /** Sends commands, whose answers the caller reads with {@link #answer} or {@link #input}. */
  public void send(List<List<byte[]>> commands, int timeoutMillis) throws IOException {
    socket.setSoTimeout(timeoutMillis);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    commands.forEach(words -> encode(words, out));
    out.writeTo(socket.getOutputStream());
  }

  /** Reads the next answer. */
  public Answer answer() throws IOException {
    return read(0);
  }

  /** Returns the bytes from the server, for an answer that is too long for the memory. */
  public DataInputStream input() {
    return in;
  }

  /** Waits for the next message of a subscription, without a time limit. */
  Answer receive() throws IOException {
    socket.setSoTimeout(0);
    return read(0);
  }

  private static void encode(List<byte[]> words, ByteArrayOutputStream out) {
    out.writeBytes(header('*', words.size()));
    for (byte[] word : words) {
      out.writeBytes(header('$', word.length));
      out.writeBytes(word);
      out.writeBytes(new byte[] {'\r', '\n'});
    }
  }

  private static byte[] header(char type, int count) {
    return (type + Integer.toString(count) + "\r\n").getBytes(UTF_8);
  }

  private Answer read(int depth) throws IOException {
    int type = in.read();
    if (type < 0) {
      throw new EOFException("the server closed the connection");
    }
    String line = readLine();
    return switch (type) {
      case '+' -> new Answer.Simple(line);
      case '-' -> new Answer.Failure(line);
      case ':' -> new Answer.Count(number(line, Long.MIN_VALUE, Long.MAX_VALUE));
      case '$' -> readBulk((int) number(line, NIL, MAX_BYTES));
      case '*' -> readMany((int) number(line, NIL, Integer.MAX_VALUE), depth);
      default -> throw new IOException("this is not a journey server");
    };
  }

  private Answer readBulk(int length) throws IOException {
    if (length < 0) {
      return new Answer.Nil();
    }
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length || !readLine().isEmpty()) {
      throw new EOFException("the server closed the connection in the middle of an answer");
    }
    return new Answer.Bulk(bytes);
  }

  private Answer readMany(int count, int depth) throws IOException {
    if (count == NIL) {
      return new Answer.Nil();
    }
    if (depth == MAX_LEVELS) {
      throw new IOException("the answer has more than " + MAX_LEVELS + " levels");
    }
    List<Answer> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(read(depth + 1));
    }
    return new Answer.Many(items);
  }

  /** Reads the rest of a line. */
  public String readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() == MAX_LINE_CHARACTERS) {
        throw new EOFException("the server sent a line that is incomplete or too long");
      }
      if (next != '\r') {
        line.write(next);
      }
    }
    return line.toString(UTF_8);
  }

  private static long number(String line, long least, long most) throws IOException {
    try {
      long number = Long.parseLong(line);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException notANumber) {
      // The exception below contains the line.
    }
    throw new IOException("the server answered \"" + line + "\" instead of a valid number");
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException ignored) {
      // The connection is not used again.
    }
  }
}

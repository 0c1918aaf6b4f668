package io.github.skywalker.examples.journey.importer;

import io.github.skywalker.examples.journey.client.Answer;
import io.github.skywalker.examples.journey.client.RedisClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * The way to connect to the servers of a source.
 *
 * @param user null for the default user
 * @param tls null for connections without TLS
 * @param certifiedName the name that certificates must have; null for the host of each server
 */
public record SourceAccess(
    @Nullable String user,
    @Nullable String password,
    @Nullable SSLContext tls,
    @Nullable String certifiedName) {

  private static final int CONNECT_MILLIS = 10_000;

  /** Connects and authenticates. The message of a failure is a part of a sentence. */
  RedisClient connect(InetSocketAddress address) throws IOException {
    Socket socket = new Socket();
    try {
      InetSocketAddress resolved =
          new InetSocketAddress(address.getHostString(), address.getPort());
      if (resolved.isUnresolved()) {
        throw new IOException("the host name cannot be resolved");
      }
      socket.connect(resolved, CONNECT_MILLIS);
      socket.setSoTimeout(CONNECT_MILLIS);
      RedisClient client = new RedisClient(tls == null ? socket : secure(socket, tls, address));
      authenticate(client);
      return client;
    } catch (IOException failure) {
      socket.close();
      throw failure;
    }
  }

  private Socket secure(Socket plain, SSLContext context, InetSocketAddress address)
      throws IOException {
    String name = certifiedName == null ? address.getHostString() : certifiedName;
    SSLSocket socket =
        (SSLSocket) context.getSocketFactory().createSocket(plain, name, address.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    try {
      socket.startHandshake();
    } catch (IOException failure) {
      throw new IOException(
          "TLS has failed ("
              + failure.getMessage()
              + "); check the port, --source-tls-ca and --source-tls-name",
          failure);
    }
    return socket;
  }

  private void authenticate(RedisClient client) throws IOException {
    List<byte[]> words =
        password == null
            ? Words.of("PING")
            : user == null ? Words.of("AUTH", password) : Words.of("AUTH", user, password);
    Answer answer;
    try {
      answer = client.call(words, CONNECT_MILLIS);
    } catch (IOException failure) {
      String question =
          tls == null
              ? "if it uses TLS, write rediss://"
              : "if it wants a certificate, give --source-tls-cert and --source-tls-key";
      throw new IOException(
          "it does not answer as Redis does (" + failure.getMessage() + "); " + question, failure);
    }
    if (answer instanceof Answer.Failure failure) {
      throw new IOException(
          failure.text().startsWith("NOAUTH")
              ? "it needs a password; give it with --source-pass-file or in REDISCLI_AUTH"
              : "it answers " + failure.text());
    }
  }

  @Override
  public String toString() {
    return "SourceAccess[user=" + user + "]"; // Without the password.
  }
}

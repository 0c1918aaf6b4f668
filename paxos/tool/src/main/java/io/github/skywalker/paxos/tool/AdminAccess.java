package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.TextFile;
import io.github.skywalker.api.TlsFiles;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command line options for an admin port, and the transport that they describe. */
public final class AdminAccess implements Transport {

  @Option(
      names = "--admin",
      paramLabel = "HOST:PORT,...",
      defaultValue = "${env:SKYWALKER_ADMIN}",
      description =
          "admin ports of nodes; the first one that answers is used; default: the variable"
              + " SKYWALKER_ADMIN, or ports on this computer")
  private @Nullable String addresses;

  @Option(
      names = "--admin-token-file",
      paramLabel = "FILE",
      defaultValue = "${env:SKYWALKER_ADMIN_TOKEN_FILE}",
      description =
          "file with a token of the admin port in its first line; the read token is enough for"
              + " reports; default: the variable SKYWALKER_ADMIN_TOKEN_FILE")
  private @Nullable Path tokenFile;

  @Option(
      names = "--admin-ca",
      paramLabel = "FILE",
      defaultValue = "${env:SKYWALKER_ADMIN_CA}",
      description =
          "authorities that have issued the certificate of the admin port, in PEM; turns TLS on;"
              + " default: the variable SKYWALKER_ADMIN_CA")
  private @Nullable Path authority;

  private final String defaultAddresses;
  private @Nullable AdminClient client;

  /** Creates the options, with the addresses to use if the user names none. */
  public AdminAccess(String defaultAddresses) {
    this.defaultAddresses = defaultAddresses;
  }

  @Override
  public Report call(Request request) throws IOException {
    return client().call(request);
  }

  boolean hasToken() {
    return tokenFile != null;
  }

  AdminClient client() throws IOException {
    if (client == null) {
      List<URI> all =
          Stream.of((addresses == null ? defaultAddresses : addresses).split(",", -1))
              .map(this::parse)
              .toList();
      client =
          new AdminClient(
              all,
              tokenFile == null ? null : token(tokenFile),
              authority == null ? null : TlsFiles.trusting(authority));
    }
    return client;
  }

  private URI parse(String word) {
    String scheme = authority == null ? "http" : "https";
    String expected =
        "--admin needs HOST:PORT or "
            + (authority == null
                ? "an address with http:// or https://"
                : "an address with https://")
            + ", for example 127.0.0.1:9001; got \""
            + word
            + '"';
    try {
      URI uri = new URI(word.contains("://") ? word.strip() : scheme + "://" + word.strip());
      boolean hasPort = uri.getPort() > 0 ? uri.getPort() < 1 << 16 : word.contains("://");
      if (uri.getHost() == null
          || !hasPort
          || !List.of(scheme, "https").contains(uri.getScheme())) {
        throw new IllegalArgumentException(expected);
      }
      return uri;
    } catch (URISyntaxException malformed) {
      throw new IllegalArgumentException(expected, malformed);
    }
  }

  private static String token(Path file) throws IOException {
    String token = TextFile.firstLine(file).strip();
    if (!token.matches("\\p{Graph}+")) { // The HTTP client would print such a token in its error.
      throw new IOException(
          "The first line of "
              + file
              + " must be the token: printable ASCII characters without blanks.");
    }
    return token;
  }
}

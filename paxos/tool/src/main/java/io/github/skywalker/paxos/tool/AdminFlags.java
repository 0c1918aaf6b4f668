package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.admin.AdminOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command line options of the admin page. */
public final class AdminFlags {

  private static final String PORT = "--admin-port";
  private static final String TOKEN_FILE = "--admin-token-file";
  private static final String READ_TOKEN_FILE = "--admin-read-token-file";
  private static final String HOST_NAMES = "--admin-host-names";

  @Option(
      names = PORT,
      paramLabel = "[HOST:]PORT",
      description =
          "port for the admin page, metrics and probes; without a host, only this computer can"
              + " reach it; default: no port is opened")
  private @Nullable String port;

  @Option(
      names = TOKEN_FILE,
      paramLabel = "FILE",
      description =
          "file with the token that changes and backups through the admin port require, in its"
              + " first line; default: no actions")
  private @Nullable Path tokenFile;

  @Option(
      names = READ_TOKEN_FILE,
      paramLabel = "FILE",
      description =
          "file with a token that can only read, for Prometheus and viewers of the page; default:"
              + " on loopback all callers may read, and elsewhere only those with the token for"
              + " changes")
  private @Nullable Path readTokenFile;

  @Option(
      names = HOST_NAMES,
      paramLabel = "NAME",
      split = ",",
      description =
          "further names under which the admin port answers, such as that of a service or a proxy;"
              + " default: only IP addresses, localhost and the host of the node")
  private List<String> hostNames = List.of();

  @Option(
      names = "--admin-tls",
      description = "the admin port uses HTTPS, with the certificate of the node")
  private boolean usesTls;

  /** Creates the options with their defaults. */
  public AdminFlags() {}

  /**
   * Checks the options of the page, and returns their source, which is empty if no port was given.
   *
   * @param ownHost the host name of the node. It is resolved only by the source, because the node
   *     may have to wait for it.
   * @param tls the files of the node; null if it has none
   * @throws IllegalArgumentException if the port is malformed, or a token file or host names are
   *     given without a port
   * @throws IOException if a file with a token is unusable
   */
  public Supplier<Optional<AdminOptions>> options(String ownHost, @Nullable TlsOptions tls)
      throws IOException {
    if (usesTls && (port == null || tls == null)) {
      throw new IllegalArgumentException(
          "--admin-tls needs " + PORT + ", and --tls or --tls-cert, --tls-key and --tls-ca");
    }
    if (port == null) {
      if (tokenFile != null) {
        throw new IllegalArgumentException(TOKEN_FILE + " needs " + PORT);
      }
      if (readTokenFile != null) {
        throw new IllegalArgumentException(READ_TOKEN_FILE + " needs " + PORT);
      }
      if (!hostNames.isEmpty()) {
        throw new IllegalArgumentException(HOST_NAMES + " needs " + PORT);
      }
      return Optional::empty;
    }
    Address address = parse(port);
    Supplier<InetSocketAddress> resolved =
        () -> new InetSocketAddress(address.host(), address.port());
    AdminOptions plain =
        address.host().equals(ownHost)
            ? AdminOptions.onLoopback(0)
            : AdminOptions.at(resolved.get());
    AdminOptions acting = tokenFile == null ? plain : plain.withTokenFile(tokenFile);
    AdminOptions checked = readTokenFile == null ? acting : acting.withReadTokenFile(readTokenFile);
    return () ->
        Optional.of(
            new AdminOptions(
                resolved.get(),
                checked.token(),
                Set.copyOf(hostNames),
                usesTls ? tls : null,
                checked.tokenFile(),
                checked.readToken(),
                checked.readTokenFile()));
  }

  /** Returns the file of the token for changes, for a service that also uses it on its own port. */
  public @Nullable Path tokenFile() {
    return tokenFile;
  }

  /** Whether any option besides {@link #tokenFile} was given. */
  public boolean asksForPort() {
    return port != null || readTokenFile != null || !hostNames.isEmpty() || usesTls;
  }

  private static Address parse(String text) {
    try {
      return Address.parse(text.contains(":") ? text : "127.0.0.1:" + text);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          PORT
              + " must be PORT or HOST:PORT, with a port between 1 and 65535, for example 9001; got"
              + " \""
              + text
              + '"',
          malformed);
    }
  }

  /** Returns the command line options for a page on this computer. */
  public static List<String> words(int port, Path tokenFile) {
    return List.of(PORT, Integer.toString(port), TOKEN_FILE, tokenFile.toString());
  }
}

package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.TextFile;
import io.github.skywalker.api.TlsOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options of an {@link AdminServer}. Immutable.
 *
 * @param address the address on which the server listens; port 0 for any free port
 * @param token the token that actions require; null if actions are off
 * @param hostNames the names by which browsers and monitoring systems may address the server, in
 *     addition to IP addresses, {@code localhost}, the name in {@code address} and that of the
 *     node. Requests for other names are refused, because a web page could have caused them.
 * @param tls the certificate with which the server speaks HTTPS; null for HTTP
 * @param tokenFile the file whose first line replaces the token when it changes; null if the token
 *     is fixed
 */
public record AdminOptions(
    InetSocketAddress address,
    @Nullable String token,
    Set<String> hostNames,
    @Nullable TlsOptions tls,
    @Nullable Path tokenFile) {

  private static final int MIN_TOKEN = 16;
  private static final int MAX_TOKEN = 200;

  /**
   * Checks the address and the token, and copies the names.
   *
   * @throws IllegalArgumentException if the host of the address is unknown, or the token is too
   *     short to be safe, or has characters that HTTP does not allow
   */
  public AdminOptions {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException(
          "The host \""
              + address.getHostString()
              + "\" for the admin page is unknown. Use an address of this computer.");
    }
    if (token != null) {
      boolean isValid =
          token.length() >= MIN_TOKEN
              && token.length() <= MAX_TOKEN
              && token.chars().allMatch(c -> c > ' ' && c < 127);
      if (!isValid) {
        throw new IllegalArgumentException(
            "The token for the admin page must have "
                + MIN_TOKEN
                + " to "
                + MAX_TOKEN
                + " printable ASCII characters and no blanks. \"openssl rand -hex 16\" prints"
                + " one.");
      }
    }
    hostNames = Set.copyOf(hostNames);
  }

  /** Returns the options of a server that only this computer can reach. Actions are off. */
  public static AdminOptions onLoopback(int port) {
    return at(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /** Returns the options of a server on an address. Actions are off. */
  public static AdminOptions at(InetSocketAddress address) {
    return new AdminOptions(address, null, Set.of(), null, null);
  }

  /** Returns these options with a token, which turns actions on. */
  public AdminOptions withToken(String secret) {
    return new AdminOptions(address, secret, hostNames, tls, null);
  }

  /**
   * Returns these options with the token in the first line of a file. The server reads the file
   * again for each request with a token, so a new token needs no restart.
   *
   * @throws IOException if the file cannot be read, or has no valid token; the message names it
   */
  public AdminOptions withTokenFile(Path file) throws IOException {
    String first = TextFile.firstLine(file).strip();
    try {
      return new AdminOptions(address, first, hostNames, tls, file);
    } catch (IllegalArgumentException invalid) {
      throw new IOException(file + ": " + invalid.getMessage(), invalid);
    }
  }

  /** Returns these options with further names of the server, such as that of a proxy. */
  public AdminOptions withHostNames(Collection<String> names) {
    return new AdminOptions(address, token, Set.copyOf(names), tls, tokenFile);
  }

  /**
   * Returns these options with TLS 1.3. The certificate must contain the host name or the IP
   * address that clients use. Clients need no certificate. Changed files are read again within ten
   * seconds.
   */
  public AdminOptions withTls(TlsOptions files) {
    return new AdminOptions(address, token, hostNames, files, tokenFile);
  }

  /** Returns the options without the token. */
  @Override
  public String toString() {
    return "AdminOptions[" + address + (token == null ? "" : ", with a token") + "]";
  }
}

package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.admin.http.Token;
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
 * <p>A caller without a token gets only the status of probes. Only a server on a loopback address
 * that has no read token lets each caller read.
 *
 * @param address the address on which the server listens; port 0 for any free port
 * @param token the token that actions require; null if actions are off
 * @param hostNames the names by which browsers and monitoring systems may address the server, in
 *     addition to IP addresses, {@code localhost}, the name in {@code address} and that of the
 *     node. Requests for other names are refused, because a web page could have caused them.
 * @param tls the certificate with which the server speaks HTTPS; null for HTTP
 * @param tokenFile the file whose first line replaces the token when it changes; null if the token
 *     is fixed
 * @param readToken the token that can only read; null if there is none
 * @param readTokenFile like {@code tokenFile}, for {@code readToken}
 */
public record AdminOptions(
    InetSocketAddress address,
    @Nullable String token,
    Set<String> hostNames,
    @Nullable TlsOptions tls,
    @Nullable Path tokenFile,
    @Nullable String readToken,
    @Nullable Path readTokenFile) {

  private static final String PAGE = "the admin page";

  /**
   * Checks the address and the tokens, and copies the names.
   *
   * @throws IllegalArgumentException if the host of the address is unknown, if a token is too short
   *     to be safe or has characters that HTTP does not allow, or if both tokens are equal
   */
  public AdminOptions {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException(
          "The host \""
              + address.getHostString()
              + "\" for the admin page is unknown. Use an address of this computer.");
    }
    Token.check(token, PAGE);
    Token.check(readToken, PAGE);
    if (token != null && token.equals(readToken)) {
      throw new IllegalArgumentException(
          "The read token of the admin port must differ from its token for actions.");
    }
    hostNames = Set.copyOf(hostNames);
  }

  /** Returns the options of a server that only this computer can reach. Actions are off. */
  public static AdminOptions onLoopback(int port) {
    return at(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /** Returns the options of a server on an address, without tokens. */
  public static AdminOptions at(InetSocketAddress address) {
    return new AdminOptions(address, null, Set.of(), null, null, null, null);
  }

  /** Returns these options with a token, which turns actions on. */
  public AdminOptions withToken(String secret) {
    return new AdminOptions(address, secret, hostNames, tls, null, readToken, readTokenFile);
  }

  /**
   * Returns these options with the token in the first line of a file. The server reads the file
   * again for each request with a token, so a new token needs no restart. While the file is missing
   * or invalid, there is no token.
   *
   * @throws IOException if the file cannot be read, or has no valid token; the message names it
   */
  public AdminOptions withTokenFile(Path file) throws IOException {
    return new AdminOptions(
        address, Token.in(file, PAGE), hostNames, tls, file, readToken, readTokenFile);
  }

  /**
   * Returns these options with a token for Prometheus and for viewers of the page. It allows no
   * action, and shows no data of groups.
   */
  public AdminOptions withReadToken(String secret) {
    return new AdminOptions(address, token, hostNames, tls, tokenFile, secret, null);
  }

  /**
   * Like {@link #withTokenFile}, for the token of {@link #withReadToken}.
   *
   * @throws IOException if the file cannot be read, or has no valid token; the message names it
   */
  public AdminOptions withReadTokenFile(Path file) throws IOException {
    return new AdminOptions(address, token, hostNames, tls, tokenFile, Token.in(file, PAGE), file);
  }

  /** Returns these options with further names of the server, such as that of a proxy. */
  public AdminOptions withHostNames(Collection<String> names) {
    return new AdminOptions(
        address, token, Set.copyOf(names), tls, tokenFile, readToken, readTokenFile);
  }

  /**
   * Returns these options with TLS 1.3. The certificate must contain the host name or the IP
   * address that clients use. Clients need no certificate. When the certificate is replaced or
   * expires, its connections end within seconds.
   */
  public AdminOptions withTls(TlsOptions files) {
    return new AdminOptions(address, token, hostNames, files, tokenFile, readToken, readTokenFile);
  }

  /**
   * Returns these options with TLS and both tokens from the folder that {@code skywalker
   * certificates} has written for a node.
   *
   * @throws IOException if a file with a token is unusable; the message names it
   */
  public AdminOptions withFolder(Path folder) throws IOException {
    return withTls(TlsOptions.inFolder(folder))
        .withTokenFile(folder.resolve("admin-token"))
        .withReadTokenFile(folder.resolve("read-token"));
  }

  /** Returns the options without the tokens. */
  @Override
  public String toString() {
    return "AdminOptions[" + address + (token == null ? "" : ", with a token") + "]";
  }
}

package io.github.skywalker.paxos.admin.gateway;

import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.TlsOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link Gateway}. Immutable: each {@code with…} method returns a copy.
 *
 * <p>On a loopback address, the gateway of a cluster without TLS needs no further option. Each
 * other gateway needs a {@linkplain #withTokenFile(Path) token}, and beyond loopback also {@link
 * #withTls}. {@link #withTrustedNetwork} replaces both.
 */
public final class GatewayOptions implements Cloneable {
  private static final int MAX_BODY_BYTES = 16 << 20;

  final InetSocketAddress address;

  // Only a method that has just made a copy changes these fields.
  Map<String, Path> tokenFiles = Map.of();
  @Nullable TlsOptions tls;
  boolean isNetworkTrusted;
  Set<String> hostNames = Set.of();
  Set<String> origins = Set.of();
  Duration timeout = Duration.ofSeconds(10);
  int maxBodyBytes = 1 << 20;

  private GatewayOptions(InetSocketAddress address) {
    this.address = address;
  }

  /** Returns the options of a gateway that only this computer can reach; 0 is any free port. */
  public static GatewayOptions onLoopback(int port) {
    return at(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }

  /**
   * Returns the options of a gateway on an address.
   *
   * @throws IllegalArgumentException if its host is unknown
   */
  public static GatewayOptions at(InetSocketAddress address) {
    check(
        !address.isUnresolved(),
        "The host \"%s\" of the gateway is unknown. Use an address of this computer",
        address.getHostString());
    return new GatewayOptions(address);
  }

  /**
   * Admits only callers with a token, in the header {@code Authorization: Bearer TOKEN}. It is the
   * first line of a file, and has at least 16 characters. A change of the file takes effect within
   * two seconds.
   *
   * <p>Beside a client, these callers have the rights of that client. In a node, they are the
   * client with the empty name.
   */
  public GatewayOptions withTokenFile(Path file) {
    return withTokenFile("", file);
  }

  /**
   * Adds the token of a client with a name in the {@link ClientPolicy}. Only a gateway in a node
   * with a policy can have such tokens.
   */
  public GatewayOptions withTokenFile(String client, Path file) {
    Map<String, Path> all = new HashMap<>(tokenFiles);
    all.put(client, file);
    GatewayOptions copy = copy();
    copy.tokenFiles = Map.copyOf(all);
    return copy;
  }

  /**
   * Speaks HTTPS. The certificate must contain the name or address that callers use, and can be
   * replaced without a restart. Callers need no certificate.
   */
  public GatewayOptions withTls(TlsOptions files) {
    GatewayOptions copy = copy();
    copy.tls = files;
    return copy;
  }

  /**
   * Lets the gateway start without TLS and without a token. Each program that reaches the port can
   * then read the traffic, and without a token it can also call the services.
   */
  public GatewayOptions withTrustedNetwork() {
    GatewayOptions copy = copy();
    copy.isNetworkTrusted = true;
    return copy;
  }

  /**
   * Sets further names of the gateway. Without a token, it answers only under these, IP addresses
   * and {@code localhost}, because a web page could have caused a request for another name.
   */
  public GatewayOptions withHostNames(Collection<String> names) {
    GatewayOptions copy = copy();
    copy.hostNames = Set.copyOf(names);
    return copy;
  }

  /**
   * Lets the web pages of other sites call the gateway. Default: none.
   *
   * @param sites such as {@code https://shop.example}
   * @throws IllegalArgumentException if one has another form
   */
  public GatewayOptions withOrigins(Collection<String> sites) {
    for (String site : sites) {
      check(
          site.matches("https?://[a-z0-9.:\\[\\]-]+"),
          "An origin has the form https://HOST[:PORT], in lower case and without a path; got"
              + " \"%s\"",
          site);
    }
    GatewayOptions copy = copy();
    copy.origins = Set.copyOf(sites);
    return copy;
  }

  /**
   * Sets the time for which the gateway repeats a command or a query. Default: 10 s.
   *
   * @throws IllegalArgumentException unless it is 100 ms to 5 minutes
   */
  public GatewayOptions withTimeout(Duration time) {
    check(
        time.compareTo(Duration.ofMillis(100)) >= 0 && time.compareTo(Duration.ofMinutes(5)) <= 0,
        "The timeout of a gateway must be between 100 ms and 5 minutes; got %s",
        time);
    GatewayOptions copy = copy();
    copy.timeout = time;
    return copy;
  }

  /**
   * Sets the size of the largest body of a request. Default: 1 MiB.
   *
   * @throws IllegalArgumentException unless it is 1 byte to 16 MiB
   */
  public GatewayOptions withMaxBodyBytes(int bytes) {
    check(
        bytes >= 1 && bytes <= MAX_BODY_BYTES,
        "The largest body of a gateway must be between 1 byte and 16 MiB; got %s",
        bytes);
    GatewayOptions copy = copy();
    copy.maxBodyBytes = bytes;
    return copy;
  }

  /** Throws unless the options protect the data as well as the cluster does. */
  void requireProtection(boolean hasClusterTls) {
    boolean isLocal = address.getAddress().isLoopbackAddress();
    String consent =
        "If you trust each program that reaches the port, use withTrustedNetwork or"
            + " --trusted-network";
    check(
        isNetworkTrusted || !tokenFiles.isEmpty() || (isLocal && !hasClusterTls),
        "A gateway needs a token beyond loopback, and if its cluster uses TLS. Set"
            + " GatewayOptions.withTokenFile or --token-file. %s",
        consent);
    check(
        isNetworkTrusted || isLocal || tls != null,
        "A gateway needs TLS beyond loopback. Set GatewayOptions.withTls or --https. %s",
        consent);
  }

  private static void check(boolean holds, String format, Object argument) {
    if (!holds) {
      throw new IllegalArgumentException(format.formatted(argument));
    }
  }

  private GatewayOptions copy() {
    try {
      return (GatewayOptions) clone();
    } catch (CloneNotSupportedException impossible) {
      throw new AssertionError("The options are Cloneable", impossible);
    }
  }

  @Override
  public String toString() {
    return "GatewayOptions[" + address + "]";
  }
}

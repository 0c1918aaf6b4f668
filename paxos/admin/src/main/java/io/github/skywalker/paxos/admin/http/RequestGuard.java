package io.github.skywalker.paxos.admin.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses requests that a web page of another site makes in the browser of a user.
 *
 * <p>Such a page can send requests to any address that the browser reaches. It cannot change the
 * headers that are checked here:
 *
 * <ul>
 *   <li>{@code Host} names the site to which the browser assigns the answer. An attacker can make
 *       the name of his own site point to this server, but not an IP address or a name of ours.
 *   <li>{@code Origin} and {@code Sec-Fetch-Site} say where the request comes from.
 * </ul>
 */
public final class RequestGuard {

  private static final Pattern PORT = Pattern.compile(":[0-9]*$");

  private final Set<String> names = new HashSet<>();

  /** Creates a guard that knows IP addresses, {@code localhost}, and some names. */
  public RequestGuard(Set<String> hostNames, String... ownNames) {
    Stream.of(List.of("localhost"), hostNames, List.of(ownNames))
        .flatMap(Collection::stream)
        .forEach(name -> names.add(name.toLowerCase(Locale.ROOT)));
  }

  /** Returns the name of the server in a request, if that name is unknown. */
  public Optional<String> unknownHost(HttpHeaders headers) {
    String name = nameIn(headers.get(HttpHeaderNames.HOST, ""));
    return headers.getAll(HttpHeaderNames.HOST).size() == 1 && isKnown(name)
        ? Optional.empty()
        : Optional.of(name);
  }

  /** Returns the reason for refusing a request that comes from a page of another site. */
  public Optional<String> siteRefusal(HttpHeaders headers) {
    String host = headers.get(HttpHeaderNames.HOST, "");
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    boolean isForeign = origin != null && !origin.replaceFirst("^https?://", "").equals(host);
    String site = headers.get("Sec-Fetch-Site", "none");
    return isForeign || !(site.equals("none") || site.equals("same-origin"))
        ? Optional.of("Requests from pages of other sites are not allowed.")
        : Optional.empty();
  }

  /** Returns the host in a {@code Host} header, without the port and brackets. */
  private static String nameIn(String host) {
    String name = PORT.matcher(host).replaceFirst("").toLowerCase(Locale.ROOT);
    return name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name;
  }

  private boolean isKnown(String name) {
    return names.contains(name)
        || NetUtil.isValidIpV4Address(name)
        || NetUtil.isValidIpV6Address(name);
  }
}

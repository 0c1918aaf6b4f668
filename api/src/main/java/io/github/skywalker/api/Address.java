package io.github.skywalker.api;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The host and the port of a node.
 *
 * @param host a host name or an IP address
 * @param port 1 to 65,535
 */
public record Address(String host, int port) {
  private static final Pattern TEXT =
      Pattern.compile("(?:\\[([\\w.%:-]+)]|([\\p{L}\\p{M}\\p{N}._-]{1,255})):(\\d{1,5})");

  /**
   * Checks the host and the port.
   *
   * @throws IllegalArgumentException if one of them is invalid
   */
  public Address {
    Checks.notBlank("Address.host", host);
    Checks.between("Address.port", port, 1, 65_535);
  }

  /**
   * Parses {@code host:port}, or {@code [host]:port} for an IPv6 address.
   *
   * @throws IllegalArgumentException if the text has another format
   */
  public static Address parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    Checks.that(
        parts.matches(),
        "An address is written host:port, for example db1:7001 or [::1]:7001; got \""
            + text
            + "\"");
    return new Address(
        parts.group(1) != null ? parts.group(1) : parts.group(2), Integer.parseInt(parts.group(3)));
  }

  /**
   * Parses addresses. Each text may hold several, separated by commas or white space.
   *
   * @throws IllegalArgumentException if there is none, or one has another format
   */
  public static List<Address> parseAll(String... texts) {
    List<Address> all =
        Stream.of(texts)
            .flatMap(Pattern.compile("[,\\s]+")::splitAsStream)
            .filter(text -> !text.isEmpty())
            .map(Address::parse)
            .distinct()
            .toList();
    Checks.that(!all.isEmpty(), "Name at least one address, for example db1:7001");
    return all;
  }

  /** Returns the address of a node. */
  public static Address of(Member node) {
    return new Address(node.host(), node.port());
  }

  /** Returns the text that {@link #parse} reads. */
  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}

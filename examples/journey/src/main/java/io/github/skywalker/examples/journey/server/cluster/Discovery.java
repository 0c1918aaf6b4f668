package io.github.skywalker.examples.journey.server.cluster;

/**
 * The options by which cluster clients and Sentinel clients find a server, and leave it.
 *
 * @param host the announced host; empty for the host at which the other servers reach this one
 * @param port the announced port; 0 for the client port itself
 * @param sentinelName the name of the master that Sentinel clients ask for
 * @param disconnectsWhenDown whether the server closes its connections when it loses the majority
 */
public record Discovery(String host, int port, String sentinelName, boolean disconnectsWhenDown) {

  public static final Discovery DEFAULT = new Discovery("", 0, "mymaster", false);

  /** Checks the options. The messages name the options of the command line. */
  public Discovery {
    if (!host.matches("[\\w.:%-]{0,255}")) {
      throw new IllegalArgumentException(
          "--cluster-announce-ip must be a host name or an IP address; got " + host);
    }
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "--cluster-announce-port must be between 1 and 65535; got " + port);
    }
    if (!sentinelName.matches("[\\w.-]{1,255}")) {
      throw new IllegalArgumentException(
          "--sentinel-name must consist of letters, digits, '.', '-' and '_'; got " + sentinelName);
    }
  }
}

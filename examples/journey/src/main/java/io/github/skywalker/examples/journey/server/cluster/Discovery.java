package io.github.skywalker.examples.journey.server.cluster;

/**
 * The options by which cluster clients and Sentinel clients find a server, and leave it.
 *
 * @param host the announced host; empty for the host at which the other servers reach this one
 * @param port the announced port; 0 for the client port itself
 * @param sentinelName the name of the master that Sentinel clients ask for
 * @param disconnectsWhenDown whether the server closes its connections when it loses the majority
 * @param sentinelOffset the distance from the client port of each server to its Sentinel port; 0
 *     for none
 */
public record Discovery(
    String host, int port, String sentinelName, boolean disconnectsWhenDown, int sentinelOffset) {

  public static final Discovery DEFAULT = new Discovery("", 0, "mymaster", false);

  /** Creates the options of a server without a Sentinel port. */
  public Discovery(String host, int port, String sentinelName, boolean disconnectsWhenDown) {
    this(host, port, sentinelName, disconnectsWhenDown, 0);
  }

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

  public boolean hasSentinelPort() {
    return sentinelOffset != 0;
  }

  /** Returns the port for the command SENTINEL on a server with a client port. */
  public int sentinelPort(int clientPort) {
    return clientPort + sentinelOffset;
  }

  /** Checks that the Sentinel ports of this server are valid. */
  public void checkSentinelPort(int clientPort) {
    for (int base : new int[] {clientPort, port == 0 ? clientPort : port}) {
      long sum = (long) base + sentinelOffset;
      if (sum < 1 || sum > 65_535) {
        throw new IllegalArgumentException(
            "--sentinel-port-offset "
                + sentinelOffset
                + " and the client port "
                + base
                + " give the port "
                + sum
                + "; choose an offset that gives a port between 1 and 65535");
      }
    }
  }
}

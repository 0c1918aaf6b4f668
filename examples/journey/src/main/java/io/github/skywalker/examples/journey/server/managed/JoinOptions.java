package io.github.skywalker.examples.journey.server.managed;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import java.time.Duration;
import java.util.List;

/**
 * The options of a server in a managed cluster.
 *
 * @param join the servers at which a new server looks for the cluster, and which found it
 * @param replicas the number of replicas of each group, if this server founds the cluster
 * @param replaceAfter the time after which the replicas of a server that is down are replaced
 * @param mayFound false if this server founds a cluster only on request, also on loopback
 * @param foundsAtOnce whether the founding needs no request, and waits for no existing cluster
 */
public record JoinOptions(
    List<Address> join,
    String zone,
    int replicas,
    Duration replaceAfter,
    boolean mayFound,
    boolean foundsAtOnce) {

  /** Creates the options of a server that waits for an existing cluster before it founds one. */
  public JoinOptions(
      List<Address> join, String zone, int replicas, Duration replaceAfter, boolean mayFound) {
    this(join, zone, replicas, replaceAfter, mayFound, false);
  }

  /** Checks the options. The messages name the options of the command line. */
  public JoinOptions {
    join = List.copyOf(join);
    Catalog.checkName("--zone", zone);
    if (replicas < 1 || replicas > Catalog.MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "--replicas must be between 1 and " + Catalog.MAX_REPLICAS + "; got " + replicas);
    }
    if (replaceAfter.toSeconds() < 1 || replaceAfter.toDays() > 365) {
      throw new IllegalArgumentException(
          "--replace-after must be between 1 second and a year; got " + replaceAfter.toSeconds());
    }
  }
}

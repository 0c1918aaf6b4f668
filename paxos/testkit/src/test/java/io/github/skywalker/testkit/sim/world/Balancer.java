package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Address;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The only address that a client reaches. It leads each connection to a random host, also to one
 * that is down. The addresses of the hosts fail at once, or are silent as behind a firewall.
 */
public final class Balancer {
  static final Address ADDRESS = new Address("balancer", 443);

  private final List<Host> hosts;
  private final SplittableRandom random;
  private final boolean hasFirewall;
  private boolean hidesHosts = true;
  private Host last;

  public Balancer(List<Host> hosts, SplittableRandom random) {
    this.hosts = hosts;
    this.random = random;
    this.hasFirewall = random.nextBoolean();
  }

  /** Lets the client reach the addresses of the hosts too. */
  public void revealHosts() {
    hidesHosts = false;
  }

  /** Returns the host of the newest connection. */
  public Host last() {
    return last;
  }

  Host next() {
    last = hosts.get(random.nextInt(hosts.size()));
    return last;
  }

  boolean hides(Address address) {
    return hidesHosts && !address.equals(ADDRESS);
  }

  boolean hasFirewall() {
    return hasFirewall;
  }
}

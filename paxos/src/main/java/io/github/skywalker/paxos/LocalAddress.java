package io.github.skywalker.paxos;

import io.github.skywalker.network.OwnName;
import java.net.InetSocketAddress;

/** Finds the address for a further port of a program whose node has started. Thread: any. */
public final class LocalAddress {
  private LocalAddress() {}

  /**
   * Looks up a host name again if its address does not belong to this computer. The JVM may have
   * cached the former address of a container, while the node has waited for the new one.
   *
   * @return the given address if it is local or numeric, or if its name has no local address
   */
  public static InetSocketAddress refresh(InetSocketAddress address) {
    return OwnName.refresh(address);
  }
}

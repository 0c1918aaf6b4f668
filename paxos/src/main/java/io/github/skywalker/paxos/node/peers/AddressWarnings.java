package io.github.skywalker.paxos.node.peers;

import io.github.skywalker.api.Member;
import io.github.skywalker.util.OptionNames;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Optional;

/** Recognizes an address of this node to which the other nodes cannot connect. */
public final class AddressWarnings {

  private AddressWarnings() {}

  /**
   * Describes the problem with the address of this node; empty if there is none.
   *
   * @param self this node, with the address that the other nodes connect to
   * @param members the founding members of its groups
   * @param option the option that sets the address
   */
  public static Optional<String> of(Member self, Collection<Member> members, String option) {
    InetAddress address;
    try {
      address = InetAddress.getByName(self.host());
    } catch (UnknownHostException unknown) {
      return Optional.empty(); // The node waits for the name, and logs that.
    }
    if (address.isAnyLocalAddress()) {
      return Optional.of(
          String.format(
              "Other nodes cannot connect to %s: %s is a wildcard address. Name an address of this"
                  + " computer in %s, and set %s to %2$s.",
              self, self.host(), OptionNames.of(option), OptionNames.of("NodeOptions.listen")));
    }
    Optional<Member> remote = members.stream().filter(member -> !isLocal(member, self)).findFirst();
    if (address.isLoopbackAddress() && remote.isPresent()) {
      return Optional.of(
          String.format(
              "Node %s cannot connect to %s from another computer: %s is the loopback address %s."
                  + " Use an address of the network, or correct the entry of the host name in"
                  + " /etc/hosts.",
              remote.get(), self, self.host(), address.getHostAddress()));
    }
    return Optional.empty();
  }

  /** Whether a member certainly runs on this computer. Does not resolve its host name. */
  private static boolean isLocal(Member member, Member self) {
    String host = member.host();
    return host.equals(self.host())
        || host.equals("localhost")
        || host.startsWith("127.")
        || host.equals("::1");
  }
}

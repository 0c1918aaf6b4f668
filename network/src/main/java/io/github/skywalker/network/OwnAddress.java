package io.github.skywalker.network;

import io.github.skywalker.api.Address;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.OptionNames;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;

/** Finds the address of an ephemeral node from the name of its cluster. Rule J10. */
public final class OwnAddress {
  private OwnAddress() {}

  /**
   * Returns the address of a name that belongs to this computer, or else the local address from
   * which the name is reached. The port is that of the name. Blocks until the name resolves.
   */
  public static Address reaching(Address name) throws IOException {
    InetSocketAddress first =
        OwnName.await(
            InetSocketAddress.createUnresolved(name.host(), name.port()),
            "to find the address of this node");
    for (InetAddress each : Resolver.lookUpAll(name.host())) {
      if (NetworkInterface.getByInetAddress(each) != null) {
        return new Address(NetUtil.toAddressString(each), name.port());
      }
    }
    try (DatagramSocket route = new DatagramSocket()) {
      route.connect(first); // This sends nothing.
      InetAddress local = route.getLocalAddress();
      if (local.isAnyLocalAddress()) {
        throw new IOException("the system names no local address");
      }
      return new Address(NetUtil.toAddressString(local), name.port());
    } catch (IOException failed) {
      throw new IOException(
          "This node cannot find the address from which it reaches "
              + first
              + ": "
              + ExceptionText.rawMessage(failed)
              + ". Set "
              + OptionNames.of("ManagedOptions.address"),
          failed);
    }
  }
}

package io.github.skywalker.network;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.util.ExceptionText;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;

/**
 * Establishes connections to other nodes. Thread: network loop.
 *
 * @param receiver learns of the connections
 */
record Connector(
    Transport transport,
    Resolver resolver,
    Endpoint node,
    NodeOptions options,
    Network.Receiver receiver) {

  /** The part of an error message that names the system call and the number of the error. */
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("^\\S+ failed with error\\(-?\\d+\\): ");

  EventLoop loop() {
    return transport.loop();
  }

  /** Creates a connection to an address of a peer, without connecting it. */
  OutgoingConnection connection(Link link, Member address, Lane lane) {
    return new OutgoingConnection(node, link, address, lane);
  }

  /** Starts to connect. The connection reports the result to its link. */
  void connect(OutgoingConnection connection) {
    Member to = connection.address();
    resolver.resolve(to.host(), to.port(), 0, loop(), address -> connect(connection, address));
  }

  private void connect(OutgoingConnection connection, InetSocketAddress address) {
    if (connection.isClosed()) {
      return;
    }
    if (address.isUnresolved()) {
      connection.unreachable("the host name cannot be resolved");
      return;
    }
    Tls.prepare(
        node.tls(),
        transport.client(),
        address,
        encryption -> {
          if (!connection.isClosed()) {
            var _ =
                transport.connect(
                    address,
                    encryption,
                    Handshake.MAX_HELLO_BYTES,
                    connection,
                    connection::unreachable);
          }
        });
  }

  /** Returns for example "Connection refused: db2/10.0.0.2:7001". */
  static String reason(Throwable failure) {
    return SYSTEM_CALL.matcher(ExceptionText.rawMessage(failure)).replaceFirst("");
  }
}

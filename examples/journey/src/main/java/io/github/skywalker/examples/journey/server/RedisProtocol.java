package io.github.skywalker.examples.journey.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.skywalker.examples.journey.server.groups.GroupAccess;
import io.github.skywalker.examples.journey.server.groups.Stay;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.journey.server.statistics.Statistics;
import io.github.skywalker.examples.service.net.ClientPort;
import io.github.skywalker.examples.service.net.ClientTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Sets up connections that use the protocols of Redis, RESP2 and RESP3. */
final class RedisProtocol implements ClientPort.Protocol {

  private final Services services;
  private final @Nullable ClientTls tls;
  private final boolean isSentinelPort;
  private final Map<EventExecutor, GroupAccess> accesses = new ConcurrentHashMap<>();

  RedisProtocol(Services services, @Nullable ClientTls tls, boolean isSentinelPort) {
    this.isSentinelPort = isSentinelPort;
    this.services = services;
    this.tls = tls;
  }

  /** Opens a port with this protocol. */
  ClientPort open(InetSocketAddress address) throws IOException {
    boolean needsTls = services.clients.options().access().encryption() == Encryption.REQUIRED;
    return ClientPort.open(address, this, needsTls ? tls : null);
  }

  @Override
  public int maxConnections() {
    return services.clients.options().maxClients();
  }

  @Override
  public void accept(Channel client) {
    if (!isSentinelPort) {
      services.presence.queue().accepted(client);
    }
    Stay stay = services.presence.stay();
    if (stay.isOver()) {
      var _ = client.close();
      return;
    }
    services.statistics.add(Statistics.Counter.TOTAL_CONNECTIONS_RECEIVED, 1);
    GroupAccess access =
        accesses.compute(
            client.eventLoop(),
            (loop, known) ->
                known != null && known.stay().equals(stay)
                    ? known
                    : services.groups.access(loop, stay));
    client.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    Keepalive.set(client, services.clients.idleTimes().keepaliveSeconds());
    ClientOptions options = services.clients.options();
    if (tls != null && options.access().encryption() == Encryption.OPTIONAL) {
      client.pipeline().addLast(new OptionalTls(tls));
    }
    if (options.password().isEmpty() && !options.trusts(client.remoteAddress())) {
      client.pipeline().addLast(new ProtectedMode(tls != null));
    }
    client.pipeline().addLast(new ClientConnection(client, services, access, tls, isSentinelPort));
  }

  @Override
  public byte[] refusal() {
    services.statistics.add(Statistics.Counter.REJECTED_CONNECTIONS, 1);
    return "-ERR max number of clients reached\r\n".getBytes(US_ASCII);
  }
}

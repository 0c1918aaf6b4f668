package io.github.skywalker.examples.saber.server;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.config.KeyStores;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.service.net.ClientPort;
import io.github.skywalker.examples.service.net.ClientTls;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The ports {@code clientPort} and {@code secureClientPort} of a server. Thread: any. */
public final class ClientPorts implements AutoCloseable {

  /** The name of the TLS handler that uses the key stores for clients. */
  static final String SECURE = "secure";

  /** The protocol of {@code clientPort}. */
  private final ClientPort.Protocol protocol;

  private final @Nullable ClientTls tls;

  // Guarded by this.
  private @Nullable ClientPort plain;
  private @Nullable ClientPort secure;
  private boolean isClosed;
  private final List<ClientPort> former = new ArrayList<>();

  private ClientPorts(ClientPort.Protocol protocol, @Nullable ClientTls tls) {
    this.protocol = protocol;
    this.tls = tls;
  }

  static ClientPorts open(Shared server, @Nullable TlsOptions tls) throws IOException {
    return open(
        server.settings(), tls, new ZooKeeperProtocol(server, new Strangers(server.settings())));
  }

  /**
   * Opens the ports that the settings name.
   *
   * @param tls the certificates for {@code clientPort}; null for connections without TLS
   */
  public static ClientPorts open(
      Settings settings, @Nullable TlsOptions tls, ClientPort.Protocol protocol)
      throws IOException {
    ClientPort.Protocol ofPlainPort =
        tls == null && settings.unifiesPort()
            ? new Secured(protocol, settings.clientTls().orElseThrow(), /* isOptional= */ true)
            : protocol;
    ClientPorts ports = new ClientPorts(ofPlainPort, tls == null ? null : ClientTls.start(tls));
    try {
      ports.listen(settings, protocol);
      return ports;
    } catch (IOException | RuntimeException failure) {
      ports.close();
      throw failure;
    }
  }

  private synchronized void listen(Settings settings, ClientPort.Protocol inner)
      throws IOException {
    InetSocketAddress address = settings.clientAddresses().plain().orElse(null);
    if (address != null) {
      plain = ClientPort.open(address, protocol, tls);
    }
    InetSocketAddress secureAddress = settings.clientAddresses().secure().orElse(null);
    if (secureAddress != null) {
      Secured secured =
          new Secured(inner, settings.clientTls().orElseThrow(), /* isOptional= */ false);
      secure = ClientPort.open(secureAddress, secured, null);
    }
  }

  /** Returns the address of {@code clientPort}, or of the secure port if only that one is open. */
  public synchronized InetSocketAddress address() {
    return requireNonNull(plain == null ? secure : plain).address();
  }

  /**
   * Moves {@code clientPort} to another address. The connected clients stay, as in ZooKeeper.
   *
   * @throws IOException if the address cannot be used; the port is then open at its old address
   */
  public synchronized void move(InetSocketAddress address) throws IOException {
    ClientPort old = plain;
    if (isClosed || (old != null && old.address().equals(address))) {
      return;
    }
    if (old == null) {
      plain = ClientPort.open(address, protocol, tls);
      return;
    }
    InetSocketAddress before = old.address();
    old.stopListening(); // First, because the two addresses may overlap.
    former.add(old);
    try {
      plain = ClientPort.open(address, protocol, tls);
    } catch (IOException unusable) {
      plain = ClientPort.open(before, protocol, tls);
      throw unusable;
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    former.forEach(ClientPort::close);
    Stream.of(plain, secure).filter(Objects::nonNull).forEach(ClientPort::close);
    if (tls != null) {
      tls.close();
    }
  }

  private record ZooKeeperProtocol(Shared server, Strangers strangers)
      implements ClientPort.Protocol {

    @Override
    public int maxConnections() {
      return server.settings().maxConnections();
    }

    @Override
    public void accept(Channel client) {
      client
          .pipeline()
          .addLast(
              new FrameDecoder(server.settings().maxRequestBytes()),
              strangers.gate(),
              new Connection(client, server));
    }
  }

  private record Secured(ClientPort.Protocol inner, KeyStores stores, boolean isOptional)
      implements ClientPort.Protocol {

    @Override
    public int maxConnections() {
      return inner.maxConnections();
    }

    @Override
    public void accept(Channel client) {
      InetSocketAddress peer = (InetSocketAddress) client.remoteAddress();
      Supplier<SslHandler> handler = () -> new SslHandler(stores.engine(false, peer));
      if (isOptional) {
        client.pipeline().addLast(new TlsDetector(handler));
      } else {
        client.pipeline().addLast(SECURE, handler.get());
      }
      inner.accept(client);
    }
  }
}

package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Address;
import io.github.skywalker.examples.journey.protocol.AdminToken;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.managed.JoinOptions;
import io.github.skywalker.examples.journey.server.session.ClientAccess.Encryption;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.examples.service.cli.LaunchCommand;
import io.github.skywalker.examples.service.net.Addresses;
import io.github.skywalker.paxos.tool.TlsFlags;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tells the operator of a new server the command that founds its cluster. */
final class FoundingAdvice {

  private FoundingAdvice() {}

  /**
   * Returns the advice; empty if the server is no founder, or needs no request.
   *
   * @param join null for a server with {@code --id}
   */
  static Optional<String> of(
      ServerOptions options, @Nullable JoinOptions join, ClientOptions clients) {
    Address self = Address.of(options.self());
    InetSocketAddress port = options.clientAddress();
    boolean isFounder = join == null ? options.followed().isEmpty() : join.join().contains(self);
    boolean isLocal =
        Addresses.isLoopback(port)
            && Addresses.isLoopback(new InetSocketAddress(self.host(), self.port()));
    if (!isFounder || options.consent().mayFound().orElse(isLocal)) {
      return Optional.empty();
    }
    boolean isWildcard = !port.isUnresolved() && port.getAddress().isAnyLocalAddress();
    String server = isWildcard ? "localhost:" + port.getPort() : Addresses.show(port);
    List<String> words = new ArrayList<>(List.of("shell", "--servers", server));
    boolean usesTls = options.tls() != null && clients.access().encryption() != Encryption.NONE;
    if (usesTls) {
      words.addAll(TlsFlags.words(options.tls()));
    }
    AdminToken token = clients.access().token();
    if (token != null) {
      words.addAll(List.of("--admin-token-file", token.file().toString()));
    }
    words.add("init");
    String obstacle = "";
    if (!clients.trusts(isWildcard ? new InetSocketAddress("localhost", 0) : port)) {
      if (clients.password().isEmpty() && !usesTls) {
        obstacle = " Protected mode refuses that command; see the warning above.";
      } else if (token == null) {
        obstacle = " That command needs a token: restart this server with --admin-token-file.";
      }
    }
    return Optional.of(
        String.format(
            "This server has no data. If the cluster is new, start its other founders, and run this"
                + " once, here:%n  %s%nIf the cluster has existed before, do not run it.%s",
            LaunchCommand.line(words), obstacle));
  }
}

package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.client.Servers;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a command that needs one server of a cluster. */
final class AnyServer {

  private static final int CONNECT_MILLIS = 2000;

  @Option(
      names = "--servers",
      paramLabel = "HOST:PORT",
      split = ",",
      defaultValue = "127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003",
      description =
          "client addresses of servers; the first one that answers is used; default:"
              + " ${DEFAULT-VALUE}")
  private List<String> servers = List.of();

  @Mixin private ConnectionFlags access = new ConnectionFlags();

  /** Is kept, so that the user is asked for a password once. */
  private Servers.@Nullable Connector connector;

  /** Connects to the first server that answers, and passes its address to a receiver. */
  Servers.Connection connect(Consumer<String> onConnected) throws IOException {
    if (connector == null) {
      connector = access.connector();
    }
    List<String> failures = new ArrayList<>();
    for (String server : servers) {
      try {
        Servers.Connection connection = connector.connect(Addresses.parse(server), CONNECT_MILLIS);
        onConnected.accept(server);
        return connection;
      } catch (IOException unreachable) {
        failures.add(server + ": " + unreachable.getMessage());
      }
    }
    throw new IOException("No server answers (" + String.join("; ", failures) + ").");
  }
}

package io.github.skywalker.paxos.node;

import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.util.OptionNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Keeps a node from opening its port to other computers by accident. */
public final class PortCheck {

  private PortCheck() {}

  /**
   * Returns the options with which a node may open its port. If they have no name of the cluster,
   * it is taken from the certificate.
   *
   * @throws IOException if the node is beyond loopback, and lacks protection or a name
   */
  public static NodeOptions checked(NodeOptions given) throws IOException {
    NodeOptions options = certifiedName(given).map(given::withClusterName).orElse(given);
    List<String> steps = new ArrayList<>();
    if (options.tls().isEmpty() && options.tlsProvider().isEmpty() && !options.trustedNetwork()) {
      steps.add(
          "Without TLS, every program that reaches its port could read, change and delete all data."
              + " Create certificates with \"skywalker certificates\", and set "
              + OptionNames.of("NodeOptions.tls", "--tls")
              + ". Or, if you trust all those programs, set "
              + OptionNames.of("NodeOptions.trustedNetwork", "--trusted-network")
              + ".");
    }
    if (!options.hasClusterName()) {
      steps.add(
          "Its cluster needs a name, so that no node of another cluster joins it by mistake. Use a"
              + " certificate that has the name, or set "
              + OptionNames.of("NodeOptions.clusterName", "--cluster")
              + ". A cluster that was founded without a name has the name \""
              + NodeOptions.DEFAULT_CLUSTER_NAME
              + "\".");
    }
    if (!steps.isEmpty() && options.isBeyondLoopback()) {
      throw new IOException(
          "The node does not start, because other computers may reach its address. "
              + String.join(" ", steps));
    }
    return options;
  }

  /** With a {@code tlsClusterName}, the certificate is that of another cluster. */
  private static Optional<String> certifiedName(NodeOptions options) throws IOException {
    return options.hasClusterName()
            || options.tls().isEmpty()
            || !options.tlsClusterName().equals(options.clusterName())
        ? Optional.empty()
        : options.tls().orElseThrow().clusterName();
  }
}

package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.NodeOptions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The command line options by which a node accepts connections without TLS. */
public final class PortFlags {

  private static final String TRUSTED_NETWORK = "--trusted-network";
  private static final String ALLOW_PLAIN = "--tls-allow-plain";

  @Option(
      names = TRUSTED_NETWORK,
      description =
          "run without TLS on an address that is not loopback; every program that reaches the"
              + " port can then read and change all data")
  private boolean trustedNetwork;

  @Option(
      names = ALLOW_PLAIN,
      description =
          "while a running cluster changes to TLS: also connect with nodes and clients without TLS")
  private boolean allowPlain;

  /** Creates the options with their defaults. */
  public PortFlags() {}

  /** Whether {@code --trusted-network} was given. */
  public boolean trustsNetwork() {
    return trustedNetwork;
  }

  /** Whether {@code --tls-allow-plain} was given. */
  public boolean allowsPlain() {
    return allowPlain;
  }

  /** Sets {@link NodeOptions#trustedNetwork} and {@link NodeOptions#tlsAllowPlain}. */
  public NodeOptions.Builder applyTo(NodeOptions.Builder node) {
    return node.trustedNetwork(trustedNetwork).tlsAllowPlain(allowPlain);
  }

  /** Returns the options that were given, for the command line of another process. */
  public List<String> words() {
    List<String> words = new ArrayList<>();
    if (trustedNetwork) {
      words.add(TRUSTED_NETWORK);
    }
    if (allowPlain) {
      words.add(ALLOW_PLAIN);
    }
    return words;
  }
}

package io.github.skywalker.examples.journey;

import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.Server;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the name of the cluster of a server. A user's name, such as {@code shop}, is the suffix of
 * a whole name: {@code journey-managed-shop} or {@code journey-3-groups-shop}.
 */
final class ClusterOption {

  private ClusterOption() {}

  /**
   * Returns the suffix from {@code --cluster}, the data directory or the certificate, in this
   * order. A new server of a converted cluster keeps a whole name in the option.
   *
   * @param given the option, with a suffix or a whole name; empty if there is none
   * @param joins whether the server has {@code --join}
   * @return empty if nothing names the cluster
   */
  static Optional<String> resolve(
      String given, DataDirectory directory, @Nullable TlsOptions tls, boolean joins)
      throws IOException {
    Optional<String> stored = DataPaths.clusterName(directory.node());
    if (stored.isPresent()) {
      boolean agrees = given.isEmpty() || given.equals(stored.get());
      return Optional.of(agrees ? suffix(stored.get()).orElse(given) : given);
    } else if (given.isEmpty()) {
      return inCertificate(tls);
    }
    boolean isConverted = joins && ClusterName.parse(given).isPresent();
    return Optional.of(isConverted ? given : suffix(given).orElse(given));
  }

  /** Returns the suffix that a certificate names; empty if it names no cluster, or several. */
  static Optional<String> inCertificate(@Nullable TlsOptions tls) throws IOException {
    if (tls == null) {
      return Optional.empty();
    }
    Optional<String> name = tls.clusterName().map(whole -> suffix(whole).orElse(whole));
    if (name.isPresent() && !ClusterName.isSuffix(name.get())) {
      throw new IllegalArgumentException(
          "%s names the cluster \"%s\". Create the certificates with a name of at most 100 letters, digits and dashes."
              .formatted(tls.certificate(), name.get()));
    }
    return name;
  }

  /** Returns the number of groups of a server with {@code --id}, which a whole name contains. */
  static Optional<Integer> groups(String given, Optional<Integer> option) {
    Optional<Integer> named = ClusterName.parse(given).map(ClusterName::groups);
    if (named.isPresent() && option.isPresent() && !named.equals(option)) {
      throw new IllegalArgumentException(
          "--cluster " + given + " contradicts --groups " + option.get() + "; remove one of them");
    }
    return option.or(() -> named);
  }

  private static Optional<String> suffix(String whole) {
    return Server.managedSuffix(whole).or(() -> ClusterName.parse(whole).map(ClusterName::name));
  }
}

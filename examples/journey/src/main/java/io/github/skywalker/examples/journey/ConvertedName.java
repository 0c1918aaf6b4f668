package io.github.skywalker.examples.journey;

import io.github.skywalker.api.Address;
import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import io.github.skywalker.paxos.DataPaths;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the name for a new server of a cluster that was static, and has kept its name. */
final class ConvertedName {

  private static final Logger log = LoggerFactory.getLogger(ConvertedName.class);

  private ConvertedName() {}

  /** Returns the options with that name, if a server in {@code --join} reports one. */
  static ServerOptions addTo(ServerOptions options, List<Address> join, ClientOptions clients)
      throws IOException {
    if (DataPaths.clusterName(new DataDirectory(options.data()).node()).isPresent()
        || ClusterName.parse(options.name()).isPresent()) {
      return options;
    }
    Optional<ClusterName> name =
        OtherServers.clusterName(join, options, clients)
            .flatMap(ClusterName::parse)
            .filter(found -> found.fits(options.name()));
    name.ifPresent(found -> log.info("Using --cluster {}, as the other servers do", found));
    return name.map(found -> options.withName(found.toString())).orElse(options);
  }
}

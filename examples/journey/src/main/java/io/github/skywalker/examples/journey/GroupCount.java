package io.github.skywalker.examples.journey;

import io.github.skywalker.examples.journey.protocol.ClusterName;
import io.github.skywalker.examples.journey.server.ServerOptions;
import io.github.skywalker.examples.journey.server.session.ClientOptions;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the number of groups of a server whose command line has no {@code --groups}. */
final class GroupCount {

  private static final Logger log = LoggerFactory.getLogger(GroupCount.class);

  private GroupCount() {}

  /** Returns the number for a new cluster. */
  static int ofNewCluster(boolean redirect) {
    return redirect ? ClusterName.SHARDS : 1;
  }

  /**
   * Returns the number in the data directory. A new directory gets the number of the first other
   * server that answers.
   *
   * @param options the options of the server, with any number of groups
   */
  static int of(ServerOptions options, ClientOptions clients) throws IOException {
    Optional<ClusterName> stored = new DataDirectory(options.data()).cluster();
    if (stored.isPresent()) {
      return stored.get().groups();
    }
    Optional<Long> told =
        OtherServers.ask(
            MemberOptions.addresses(options),
            options,
            clients,
            (node, answer) -> answer.number("groups"));
    if (told.isPresent()) {
      log.info("Using --groups {}, as the other servers do", told.get());
      return told.get().intValue();
    }
    if (options.followed().isEmpty()) {
      return ofNewCluster(clients.redirect());
    }
    log.warn(
        "No server of --follow tells its number of groups, so this server uses --groups {}. If the"
            + " cluster has another number, start again with an empty directory and --groups.",
        ClusterName.SHARDS);
    return ClusterName.SHARDS;
  }
}

package io.github.skywalker.examples.saber.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.tree.Znode;

/**
 * The node {@code /zookeeper/config} as the clients of this server see it. As in ZooKeeper, it
 * shows the server's own file, unless {@code reconfig} is enabled. Then it shows the replicated
 * list.
 */
final class ConfigView {

  private ConfigView() {}

  static Znode of(Znode replicated, Shared server) {
    Settings settings = server.settings();
    boolean isAlone =
        settings.isStandalone() && server.replica().membership().members().size() == 1;
    if (settings.reconfigEnabled() && !isAlone && replicated.dataLength() > 0) {
      return replicated;
    }
    return isAlone
        ? replicated.withData(new byte[0], 0, 0, 0)
        : replicated.withData(settings.published().getBytes(UTF_8), -1, 0, replicated.mtime());
  }
}

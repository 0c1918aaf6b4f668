package io.github.skywalker.examples.saber.testing;

import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.admin.Commands;

/** One server of Apache ZooKeeper in this process. It does not sync its log. */
public final class ApacheServer extends Ensemble {

  private final ServerCnxnFactory port;
  private final ZooKeeperServer server;

  private ApacheServer(Path directory) throws Exception {
    clientPorts.add(FreePorts.find());
    server = new ZooKeeperServer(directory.toFile(), directory.toFile(), 2000);
    port = ServerCnxnFactory.createFactory(address(1), 0);
    port.startup(server);
  }

  public static ApacheServer start(Path directory) throws Exception {
    System.setProperty("zookeeper.extendedTypesEnabled", "true");
    System.setProperty("zookeeper.forceSync", "no");
    System.setProperty("zookeeper.4lw.commands.whitelist", "*");
    return new ApacheServer(Files.createDirectories(directory));
  }

  /** Runs a command of the AdminServer, and returns its answer. */
  public Map<String, Object> command(String name) {
    return Commands.getCommand(name).runGet(server, Map.of()).toMap();
  }

  @Override
  void stopAll() throws IOException {
    port.shutdown();
    server.getTxnLogFactory().close();
  }
}

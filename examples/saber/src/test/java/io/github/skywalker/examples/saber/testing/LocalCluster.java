package io.github.skywalker.examples.saber.testing;

import io.github.skywalker.api.Node;
import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.ensemble.Identity;
import io.github.skywalker.examples.saber.server.Server;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Servers of saber in this process. */
public final class LocalCluster extends Ensemble {

  /** A setting that keeps connections open while a busy machine pauses the servers. */
  public static final String LONG_LEASE = "masterLease=10000";

  private final Path directory;
  private final List<String> settings;
  private final int founders;
  private final List<String> lines = new ArrayList<>();
  private final Map<Integer, Server> running = new TreeMap<>();

  private LocalCluster(Path directory, int founders, List<String> settings) {
    this.directory = directory;
    this.founders = founders;
    this.settings = settings;
  }

  /** Starts servers with additional lines of {@code zoo.cfg}, and waits until they serve. */
  public static LocalCluster start(Path directory, int servers, String... settings)
      throws Exception {
    LocalCluster cluster = new LocalCluster(directory, servers, List.of(settings));
    for (int id = 1; id <= servers; id++) {
      cluster.addLine();
    }
    for (int id = 1; id <= servers; id++) {
      cluster.launch(id);
    }
    cluster.awaitServing();
    return cluster;
  }

  /** Chooses the ports of one more server, and returns its line of {@code zoo.cfg}. */
  public String addLine() {
    int port = FreePorts.find();
    clientPorts.add(port);
    String line =
        "server." + clientPorts.size() + "=127.0.0.1:" + FreePorts.find() + ";127.0.0.1:" + port;
    lines.add(line);
    return line;
  }

  public void launch(int id) throws IOException {
    ConfigFile file = new ConfigFile();
    file.set("dataDir", directory.resolve("server-" + id).toString());
    file.set("myid", Integer.toString(id));
    Stream.concat(lines.stream().limit(Math.max(id, founders)), settings.stream())
        .map(line -> line.split("=", 2))
        .forEach(pair -> file.set(pair[0], pair[1]));
    Settings read = Settings.of(file);
    if (id <= founders && !Files.exists(read.data())) {
      Identity.createFounder(read); // Saves the time in which an empty server listens.
    }
    running.put(id, Server.start(read, id > founders, null));
  }

  public Node node(int id) {
    return running.get(id).node();
  }

  public void stop(int id) throws IOException {
    running.remove(id).close();
  }

  @Override
  void stopAll() throws IOException {
    for (Server server : running.values()) {
      server.close();
    }
  }
}

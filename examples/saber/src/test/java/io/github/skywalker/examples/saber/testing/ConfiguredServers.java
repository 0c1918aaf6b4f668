package io.github.skywalker.examples.saber.testing;

import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.util.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * Servers of saber or ZooKeeper that a test describes by the text of {@code zoo.cfg}. A name in
 * braces stands for a free port, a {@code #} in that name for the id of the server, and a line that
 * begins with {@code -D} is a system property. The client port is {@code {client#}} by default.
 */
public final class ConfiguredServers implements AutoCloseable {

  /** The implementation of the servers. */
  public enum Product {
    /** Runs in this process. */
    SABER,
    /** Runs in its own process, because it keeps settings in static fields. */
    ZOOKEEPER
  }

  private static final Pattern PORT = Pattern.compile("\\{(\\w+)}");

  private final Product product;
  private final Path directory;
  private final String template;
  private final Map<String, Integer> ports = new HashMap<>();
  private final Map<Integer, Closeable> running = new HashMap<>();

  public ConfiguredServers(Product product, Path directory, String template) {
    this.product = product;
    this.directory = directory;
    String client = "clientPort={client#}\nclientPortAddress=127.0.0.1\n";
    this.template =
        "initLimit=10\nsyncLimit=5\nadmin.enableServer=false\nforceSync=no\nmasterLease=3000\n"
            + (template.contains("{client#}") || template.contains(";127.0.0.1:{client")
                ? ""
                : client)
            + template;
  }

  /** Replaces the names of ports by their numbers. */
  public String fill(String text) {
    return PORT.matcher(text)
        .replaceAll(name -> Integer.toString(address(name.group(1)).getPort()));
  }

  public InetSocketAddress address(String port) {
    return new InetSocketAddress(
        InetAddress.getLoopbackAddress(), ports.computeIfAbsent(port, name -> FreePorts.find()));
  }

  public InetSocketAddress address(int server) {
    return address("client" + server);
  }

  /** Starts servers, and waits until they accept sessions that can write. */
  public ConfiguredServers start(int... servers) throws Exception {
    try {
      for (int server : servers) {
        launch(server);
      }
      for (int server : servers) {
        Await.until("server " + server + " serves", () -> mode(server).matches("(?!read-only).+"));
      }
      return this;
    } catch (Exception | AssertionError failure) {
      close();
      throw failure;
    }
  }

  /** Returns the mode that {@code srvr} names; empty if the server does not serve. */
  public String mode(int server) {
    try {
      return Probe.ask(address(server), "srvr").replaceAll("(?s).*Mode: (\\S+).*|.*", "$1");
    } catch (IOException unreachable) {
      return "";
    }
  }

  /** Starts a server without waiting for it. */
  public void launch(int server) throws IOException {
    Path data = Files.createDirectories(directory.resolve("server-" + server));
    Files.writeString(data.resolve("myid"), server + "\n");
    List<String> lines = new ArrayList<>(List.of("dataDir=" + data));
    List<String> options = new ArrayList<>();
    fill(template.replace("#}", server + "}"))
        .lines()
        .forEach(line -> (line.startsWith("-D") ? options : lines).add(line));
    Path file = Files.write(data.resolve("zoo.cfg"), lines);
    running.put(server, product == Product.SABER ? saber(file, options) : zooKeeper(file, options));
  }

  private static Closeable saber(Path file, List<String> options) throws IOException {
    Properties system = new Properties();
    options.stream()
        .map(option -> option.substring(2).split("=", 2))
        .forEach(pair -> system.setProperty(pair[0], pair[1]));
    ConfigFile config = new ConfigFile();
    config.loadProperties(system);
    config.load(file);
    return new StartingServer(Settings.of(config), null);
  }

  private static Closeable zooKeeper(Path file, List<String> options) throws IOException {
    Process process =
        ProcessCluster.java(QuorumPeerMain.class, file)
            .options("-Xmx128m", "-DAPACHE_LOG_LEVEL=INFO", "-Dzookeeper.fips-mode=false")
            .options(options.toArray(String[]::new))
            .start(file.resolveSibling("output"));
    return () -> process.destroyForcibly().onExit().join();
  }

  public void stop(int server) throws IOException {
    running.remove(server).close();
  }

  @Override
  public void close() throws IOException {
    for (int server : List.copyOf(running.keySet())) {
      stop(server);
    }
  }
}

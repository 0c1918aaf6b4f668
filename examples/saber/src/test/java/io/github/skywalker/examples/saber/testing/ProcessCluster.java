package io.github.skywalker.examples.saber.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.examples.saber.Main;
import io.github.skywalker.examples.saber.wire.Probe;
import io.github.skywalker.util.FreePorts;
import io.github.skywalker.util.Jvm;
import io.github.skywalker.util.Platform;
import io.github.skywalker.util.Relay;
import io.github.skywalker.util.ServiceProcesses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Servers in their own processes, each started from a {@code zoo.cfg}. */
public final class ProcessCluster extends Ensemble {

  /** The faults of one server. A disconnected server still reaches its clients. */
  public enum Fault {
    KILL,
    PAUSE,
    DISCONNECT
  }

  private final Path directory;
  private final List<String> javaOptions;
  private final Class<?> main;
  private final List<String> program;
  private final ServiceProcesses processes =
      new ServiceProcesses(server -> home(server).resolve("log"));
  private final Map<List<Integer>, Relay> relays = new HashMap<>();
  private final List<Integer> peerPorts = new ArrayList<>();

  private ProcessCluster(
      Path directory, List<String> javaOptions, Class<?> main, String... program) {
    this.directory = directory;
    this.javaOptions = javaOptions;
    this.main = main;
    this.program = List.of(program);
    Runtime.getRuntime().addShutdownHook(new Thread(processes::close));
  }

  public static ProcessCluster saber(
      Path directory, int servers, List<String> javaOptions, String settings, String... options)
      throws Exception {
    String[] program =
        Stream.concat(Stream.of("server"), Stream.of(options)).toArray(String[]::new);
    return new ProcessCluster(directory, javaOptions, Main.class, program)
        .configure(servers, "127.0.0.1", settings)
        .launchAll();
  }

  /** Starts three servers of another build of saber, from its class path. */
  public static ProcessCluster saberFrom(
      String classPath, Path directory, List<String> javaOptions, String settings)
      throws Exception {
    ProcessCluster cluster =
        new ProcessCluster(directory, javaOptions, Main.class, "server")
            .configure(3, "127.0.0.1", settings);
    for (int id = 1; id <= 3; id++) {
      cluster.launch(id, classPath);
    }
    cluster.awaitServing();
    return cluster;
  }

  public static ProcessCluster apache(Path directory, List<String> javaOptions, String settings)
      throws Exception {
    return new ProcessCluster(directory, javaOptions, QuorumPeerMain.class)
        .configure(3, "127.0.0.1", settings)
        .launchAll();
  }

  /**
   * Starts three servers of saber that can be disconnected. Each resolves the name "peer" to its
   * own loopback address, where its relays to the other servers listen. The JVM would resolve
   * "localhost" in another spelling to 127.0.0.1.
   */
  public static ProcessCluster withRelays(Path directory, String settings) throws Exception {
    Platform.assumeLoopbackAddress("127.0.0.11");
    List<String> options =
        List.of(
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Djdk.net.hosts.file=hosts");
    ProcessCluster cluster =
        new ProcessCluster(directory, options, Main.class, "server", "--listen", "127.0.0.1")
            .configure(3, "peer", settings);
    for (int from = 1; from <= 3; from++) {
      String host = "127.0.0." + (10 + from);
      Files.writeString(cluster.home(from).resolve("hosts"), host + " peer\n");
      for (int to = 1; to <= 3; to++) {
        int port = cluster.peerPorts.get(to - 1);
        cluster.relays.put(
            List.of(from, to),
            new Relay(
                new InetSocketAddress(host, port),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
      }
    }
    return cluster.launchAll();
  }

  private ProcessCluster configure(int servers, String host, String settings) throws IOException {
    StringBuilder lines =
        new StringBuilder(
            """
            tickTime=2000
            initLimit=30
            syncLimit=5
            dataDir=./.
            admin.enableServer=false
            4lw.commands.whitelist=*
            clientPortAddress=127.0.0.1
            """);
    for (int id = 1; id <= servers; id++) {
      clientPorts.add(FreePorts.find());
      peerPorts.add(FreePorts.find());
      lines.append(
          "server."
              + id
              + "="
              + host
              + ":"
              + peerPorts.get(id - 1)
              + ":"
              + FreePorts.find()
              + "\n");
    }
    for (int id = 1; id <= servers; id++) {
      Files.writeString(Files.createDirectories(home(id)).resolve("myid"), id + "\n");
      Files.writeString(
          home(id).resolve("zoo.cfg"),
          lines + "clientPort=" + address(id).getPort() + "\n" + settings);
    }
    return this;
  }

  private ProcessCluster launchAll() throws Exception {
    for (int id = 1; id <= clientPorts.size(); id++) {
      launch(id);
    }
    awaitServing();
    return this;
  }

  @Override
  public void awaitServing(int server) throws Exception {
    Await.until(
        "server " + server + " serves",
        () -> {
          assertTrue(process(server).isAlive(), log(server));
          return Probe.isServing(address(server));
        });
  }

  public Path home(int server) {
    return directory.resolve("server-" + server);
  }

  public String log(int server) throws IOException {
    return processes.log(server);
  }

  public Process process(int server) {
    return processes.process(server);
  }

  /** Returns a program that logs as a server does. */
  public static Jvm java(Class<?> main, Object... arguments) {
    return Jvm.of(main, arguments).options("-DLOG_LEVEL=INFO");
  }

  public void launch(int server) throws IOException {
    launch(server, Jvm.CLASS_PATH);
  }

  /** Starts a server of any build, from its class path. */
  public void launch(int server, String classPath) throws IOException {
    Jvm jvm = java(main).arguments(program).arguments(List.of("zoo.cfg"));
    if (!javaOptions.contains("-XX:TieredStopAtLevel=1")) {
      jvm.optimized();
    }
    jvm.options(javaOptions).classPath(classPath);
    processes.start(server, jvm);
  }

  public void begin(Fault fault, int server) throws Exception {
    switch (fault) {
      case KILL -> processes.kill(server).get();
      case PAUSE -> processes.signal(server, "STOP");
      case DISCONNECT -> block(server, true);
    }
  }

  /** Ends a fault, and waits until the server serves. */
  public void end(Fault fault, int server) throws Exception {
    switch (fault) {
      case KILL -> launch(server);
      case PAUSE -> processes.signal(server, "CONT");
      case DISCONNECT -> block(server, false);
    }
    awaitServing(server);
  }

  private void block(int server, boolean blocked) {
    assertFalse(relays.isEmpty(), "this cluster has no relays");
    relays.forEach((pair, relay) -> {
      if (pair.contains(server)) {
        relay.block(blocked);
      }
    });
  }

  @Override
  void stopAll() throws IOException {
    processes.close();
    for (Relay relay : relays.values()) {
      relay.close();
    }
  }
}

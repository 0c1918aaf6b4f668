package io.github.skywalker.examples.saber.testing;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.examples.saber.config.ConfigFile;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.saber.server.Server;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Servers in this process that start as the command does, each with a file of its own. */
public final class ChangingCluster extends Ensemble {

  private final Path directory;
  private final List<String> settings;
  private final List<Integer> peerPorts = new ArrayList<>();
  private final Map<Integer, StartingServer> running = new TreeMap<>();
  private IntFunction<TlsOptions> tls = server -> null;

  /** Chooses the ports of the servers, and starts none. */
  public ChangingCluster(Path directory, int servers, String... settings) {
    this.directory = directory;
    this.settings = List.of(settings);
    for (int id = 1; id <= servers; id++) {
      clientPorts.add(FreePorts.find());
      peerPorts.add(FreePorts.find());
    }
  }

  public void useTls(IntFunction<TlsOptions> ofServer) {
    tls = ofServer;
  }

  /** Returns the text of a classic line, without a client address. */
  public String line(int server) {
    return "server." + server + "=127.0.0.1:" + peerPorts.get(server - 1) + ":1";
  }

  /** Returns the node with which a server founds an ensemble. */
  public Member member(int server) {
    return new Member(server, "127.0.0.1", peerPorts.get(server - 1));
  }

  public Path data(int server) {
    return directory.resolve("server-" + server).resolve("saber");
  }

  /** Starts or restarts servers, with a file that lists the servers 1 to {@code listed}. */
  public void launch(int listed, int... servers) throws IOException {
    for (int server : servers) {
      launchWith(server, IntStream.rangeClosed(1, listed).mapToObj(this::line).toList());
    }
  }

  /** Starts or restarts a server, and does not wait for it. */
  public void launchWith(int server, List<String> lines) throws IOException {
    stop(server);
    ConfigFile file = new ConfigFile();
    file.set("dataDir", data(server).getParent().toString());
    file.set("myid", Integer.toString(server));
    file.set("clientPortAddress", "127.0.0.1");
    file.set("clientPort", Integer.toString(address(server).getPort()));
    Stream.concat(lines.stream(), settings.stream())
        .map(line -> line.split("=", 2))
        .forEach(pair -> file.set(pair[0], pair[1]));
    running.put(server, new StartingServer(Settings.of(file), tls.apply(server)));
  }

  /** Returns the node of a server; empty while it has none. Throws the failure of its start. */
  public Optional<Node> node(int server) throws Exception {
    return running.get(server).started().map(Server::node);
  }

  /** Waits until each of these servers is ready, and knows exactly their nodes as the members. */
  public void awaitMembers(int... servers) throws Exception {
    Await.until(
        "the members are " + Arrays.toString(servers),
        () -> {
          List<Node> nodes = new ArrayList<>();
          for (int server : servers) {
            node(server).filter(node -> node.health().isReady()).ifPresent(nodes::add);
          }
          Set<Member> wanted = new TreeSet<>(nodes.stream().map(Node::self).toList());
          return nodes.size() == servers.length
              && nodes.stream()
                  .allMatch(node -> wanted.equals(LocalReplica.of(node, 0).membership().members()));
        });
  }

  /** Returns the answer to {@code ruok}; empty if the port is closed. */
  public String ruok(int server) {
    try {
      return ask(server, "ruok");
    } catch (IOException closed) {
      return "";
    }
  }

  public void stop(int... servers) throws IOException {
    for (int server : servers) {
      StartingServer stopped = running.remove(server);
      if (stopped != null) {
        stopped.close();
      }
    }
  }

  /** Stops servers, and deletes their files. */
  public void empty(int... servers) throws IOException {
    stop(servers);
    for (int server : servers) {
      if (Files.exists(data(server))) {
        MoreFiles.deleteRecursively(data(server), RecursiveDeleteOption.ALLOW_INSECURE);
      }
    }
  }

  @Override
  void stopAll() throws IOException {
    stop(running.keySet().stream().mapToInt(Integer::intValue).toArray());
  }
}

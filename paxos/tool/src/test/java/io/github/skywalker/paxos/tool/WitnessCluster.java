package io.github.skywalker.paxos.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.ManagedCluster.ListMachine;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.FreePorts;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A static cluster in this process. Nodes 1 and 2 are full, and all others are witnesses. Group 0
 * has a master, and group 1 has none.
 */
final class WitnessCluster implements AutoCloseable {

  private static final String TOKEN = "0123456789abcdef";

  /** Has a version and uses the time, which a witness does not. */
  private static final class Machine implements QueryMachine {
    private final ListMachine list = new ListMachine();

    @Override
    public int version() {
      return 1;
    }

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public byte[] execute(Execution execution) {
      return list.execute(execution);
    }

    @Override
    public byte[] query(byte[] question) {
      return list.query(question);
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return list.checkpoint();
    }
  }

  private final Path directory;
  private final String name;
  private final List<Member> founders;
  private final Map<Integer, Member> members = new TreeMap<>();
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final List<AdminServer> servers = new ArrayList<>();

  BiConsumer<Integer, NodeOptions.Builder> nodeOptions = (id, options) -> {};

  WitnessCluster(Path directory, String name, int founders) {
    this.directory = directory;
    this.name = name;
    this.founders = IntStream.rangeClosed(1, founders).mapToObj(this::member).toList();
  }

  Member member(int id) {
    return members.computeIfAbsent(id, first -> new Member(id, "127.0.0.1", FreePorts.find()));
  }

  /** Returns the options that name a founding member on a command line. */
  String flags(int id) {
    String all = founders.stream().map(Member::toString).collect(Collectors.joining(","));
    return " --cluster " + name + " --members " + all + " --id " + id + " --data " + data(id);
  }

  Path data(int id) {
    return directory.resolve(name + "-" + id);
  }

  void start(int... ids) throws IOException {
    for (int id : ids) {
      NodeOptions.Builder options =
          NodeOptions.builder()
              .self(member(id))
              .clusterName(name)
              .dataDirectory(data(id))
              .lease(Duration.ofSeconds(1))
              .heartbeatPeriod(Duration.ofMillis(50))
              .segmentBytes(4 << 20)
              .diskReserveBytes(0);
      if (id > 2) {
        options.witness(true).seeds(founders);
      } else {
        options.group(group(0).machine(new Machine()).build());
        options.group(group(1).machine(new ListMachine()).useMaster(false).build());
      }
      nodeOptions.accept(id, options);
      nodes.put(id, PaxosNode.start(options.build()));
    }
  }

  private GroupOptions.Builder group(int id) {
    return GroupOptions.builder(id).foundingMembers(founders);
  }

  /** Waits until each running node has both groups, and is ready. */
  void awaitReady() throws Exception {
    for (Node node : nodes.values()) {
      Await.seconds(60).until(node::groups, groups -> groups.size() == 2);
      Await.seconds(60).until(node::health, Health::isReady);
    }
  }

  Node node(int id) {
    return nodes.get(id);
  }

  void stop(int... ids) {
    IntStream.of(ids).forEach(id -> nodes.remove(id).close());
  }

  void write(int id, String value) {
    node(id).ready().orTimeout(60, SECONDS).join();
    assertEquals(Status.OK, node(id).propose(0, value.getBytes(UTF_8)).join().status());
  }

  /** Returns the executed values of group 0, separated by commas. */
  String read(int id) {
    return new String(node(id).query(0, new byte[0], ReadConsistency.LINEARIZABLE).join(), UTF_8);
  }

  /** Opens admin ports, and returns the options that use them in this order. */
  String access(int... ids) throws IOException {
    int first = servers.size();
    for (int id : ids) {
      servers.add(serve(node(id)));
    }
    return access(directory, servers.subList(first, servers.size()));
  }

  static String access(Path directory, List<AdminServer> servers) throws IOException {
    return servers.stream()
            .map(server -> "127.0.0.1:" + server.address().getPort())
            .collect(Collectors.joining(",", " --admin ", ""))
        + tokenFile(directory);
  }

  static AdminServer serve(Node node) throws IOException {
    return AdminServer.start(node, AdminOptions.onLoopback(0).withToken(TOKEN));
  }

  /** Returns the option with the token of the admin ports. */
  static String tokenFile(Path directory) throws IOException {
    return " --admin-token-file " + Files.writeString(directory.resolve("token"), TOKEN);
  }

  /** Runs {@code skywalker}, and returns its output with single blanks between the columns. */
  static String expect(int code, String line, String text) {
    StringWriter out = new StringWriter();
    int result =
        Main.program(null)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(out))
            .execute(line.split(" "));
    String printed = out.toString().replaceAll(" +", " ");
    assertEquals(code, result, printed);
    assertTrue(printed.contains(text), printed);
    return printed;
  }

  /** Repeats a command that depends on elections or heartbeats. */
  static void await(int code, String line, String text) {
    Await.slowly(60, line).untilAsserted(() -> expect(code, line, text));
  }

  @Override
  public void close() {
    servers.forEach(AdminServer::close);
    nodes.values().forEach(Node::close);
  }
}

package io.github.skywalker.paxos.tool;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.util.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Nodes with admin ports and the shards "office" of {@link Drawers}, and the tool for them. */
final class DrawersCluster implements AutoCloseable {
  static final String TOKEN = "0123456789abcdef";
  static final int SHARDS = 2;

  /** The output of a command, with single blanks. */
  record Run(int code, String out, String errors) {}

  final ManagedCluster nodes;
  final Path directory;

  /** The type for the node that is started next, by its place. */
  IntFunction<GroupType> type = _ -> group -> group.machine(Drawers::first);

  private final Map<Integer, AdminServer> servers = new ConcurrentSkipListMap<>();

  DrawersCluster(Path directory, int places) throws IOException {
    this.directory = directory;
    this.nodes = new ManagedCluster(directory, places);
    Files.writeString(directory.resolve("token"), TOKEN);
  }

  /** Starts three nodes, and creates the shards. */
  DrawersCluster found() throws IOException {
    for (int place = 0; place < 3; place++) {
      start(place);
    }
    nodes.runningNodes().forEach(node -> node.ready().join());
    nodes.node(0).shards("office").create("drawers", SHARDS, 3).join();
    return this;
  }

  void start(int place) throws IOException {
    nodes.managedOptions = managed -> managed.groupType("drawers", type.apply(place));
    AdminOptions options = AdminOptions.onLoopback(0).withToken(TOKEN);
    servers.put(place, AdminServer.start(nodes.start(place), options));
  }

  void stop(int place) {
    requireNonNull(servers.remove(place)).close();
    nodes.stop(place);
  }

  void restart(int place) throws IOException {
    stop(place);
    start(place);
    nodes.node(place).ready().join();
  }

  ServiceShards office() {
    return Drawers.SERVICE.on(nodes.node(servers.keySet().iterator().next()).shards("office"));
  }

  void call(Command<?> command) {
    var _ = office().call(command).join();
  }

  List<String> dump(String tenant) {
    return office().query(new Drawers.Dump(tenant)).join();
  }

  /** Returns a tenant whose name begins with a text, in the shard of another one. */
  static String neighbourOf(String tenant, String start) {
    for (int i = 0; ; i++) {
      if (Shard.of("office", SHARDS, start + i).equals(Shard.of("office", SHARDS, tenant))) {
        return start + i;
      }
    }
  }

  /** Returns a time after all earlier commands, and before all later ones. */
  static Instant now() {
    long earlier = System.currentTimeMillis();
    Await.seconds(30)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> System.currentTimeMillis() > earlier + 3);
    return Instant.ofEpochMilli(earlier + 2);
  }

  /** Returns the options with which the tool reaches the running nodes. */
  List<String> access() {
    return List.of(
        servers.values().stream()
            .map(server -> "127.0.0.1:" + server.address().getPort())
            .collect(Collectors.joining(",", "--admin=", "")),
        "--admin-token-file=" + directory.resolve("token"));
  }

  Run attempt(@Nullable UnaryOperator<String> user, String line) {
    StringWriter out = new StringWriter();
    StringWriter errors = new StringWriter();
    List<String> words = new ArrayList<>(List.of(line.replace(" --no-token", "").split(" ")));
    words.addAll(access().subList(0, line.contains("--no-token") ? 1 : 2));
    int code =
        Main.program(user)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(errors))
            .execute(words.toArray(String[]::new));
    return new Run(code, out.toString().replaceAll(" +", " "), errors.toString());
  }

  /** Runs a command that must succeed, and returns its output. */
  String run(String line) {
    Run run = attempt(null, line);
    assertEquals(0, run.code, run::toString);
    return run.out;
  }

  /** Runs a command that must fail, and returns its errors. */
  String refusal(int code, String line) {
    Run run = attempt(null, line);
    assertEquals(code, run.code, run::toString);
    return run.errors;
  }

  JsonObject json(String line) {
    return JsonParser.parseString(run(line + " --json")).getAsJsonObject();
  }

  /** Restores a key, and returns the time that undoes that. */
  String restore(String tenant, Object time) {
    return Json.text(json("restore-key office " + tenant + " --yes --before " + time), "time");
  }

  @Override
  public void close() {
    servers.values().forEach(AdminServer::close);
    nodes.close();
  }
}

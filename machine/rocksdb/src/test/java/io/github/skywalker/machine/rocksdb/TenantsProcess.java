package io.github.skywalker.machine.rocksdb;

import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.io.BufferedReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A node of a managed cluster with default options, and a counter on disk in each group. It answers
 * commands like {@link HealingProcess}, and has the same arguments.
 */
final class TenantsProcess {

  static final String TYPE = "counter";

  private static final byte[] KEY = bytes("count");
  private static final Deque<FileInputStream> held = new ArrayDeque<>();

  /** A command adds one. Commands and queries return the count. */
  private static final class Counter extends RocksMachine<String, String, String> {
    Counter(RocksDatabase database) {
      super(database, HealingProcess.CODECS);
    }

    @Override
    protected String apply(String command, KeyValueStore state, Execution execution) {
      String next = String.valueOf(Integer.parseInt(answer("", state)) + 1);
      state.put(KEY, bytes(next));
      return next;
    }

    @Override
    protected String answer(String query, KeyValueReader state) {
      byte[] count = state.get(KEY);
      return count == null ? "0" : new String(count, UTF_8);
    }
  }

  private TenantsProcess() {}

  public static void main(String[] arguments) throws Exception {
    Path data = Path.of(arguments[0]);
    RocksGroupType type =
        new RocksGroupType(
            RocksEngine.builder().libraryDirectory(Path.of(data + "-library")).build(),
            data.resolve("rocks"),
            (group, database) -> group.machine(new Counter(database)));
    Node node =
        PaxosNode.start(
            NodeOptions.builder()
                .dataDirectory(data)
                .managed(
                    ManagedOptions.builder()
                        .address(arguments[1])
                        .join(Splitter.on(',').splitToList(arguments[2]).toArray(String[]::new))
                        .maxClients(4)
                        .clientsMayCreate(TYPE, 20_000)
                        .groupType(TYPE, type)
                        .build())
                .build());
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Object answer;
      try {
        answer = serve(node, data, line);
      } catch (IOException | RuntimeException failed) {
        answer = failed;
      }
      System.out.println(HealingProcess.ANSWER + String.valueOf(answer).replace('\n', ' '));
    }
    Runtime.getRuntime().halt(0); // The test has ended.
  }

  private static Object serve(Node node, Path data, String command) throws IOException {
    return switch (command) {
      case "nodes" -> node.control().catalog().overview().nodes().size();
      case "ready" -> node.ready().isDone();
      case "replicas" -> node.groups().size() - 1;
      case "warnings" -> node.health().warnings();
      case "notes" -> node.control().catalog().overview().notes();
      case "backup" ->
          ClusterBackup.of(node).writeTo(Path.of(data + "-backup")).groups().size() - 1;
      case "hold-files" -> {
        while (MoreFiles.listFiles(Path.of("/proc/self/fd")).size()
            < LimitedJvm.OPEN_FILES * 0.92) {
          held.push(new FileInputStream("/dev/null"));
        }
        yield "done";
      }
      case "free-files" -> {
        while (!held.isEmpty()) {
          held.pop().close();
        }
        yield "done";
      }
      default -> throw new IllegalArgumentException(command);
    };
  }
}

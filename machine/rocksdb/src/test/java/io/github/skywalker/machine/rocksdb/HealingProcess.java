package io.github.skywalker.machine.rocksdb;

import static com.google.common.base.Preconditions.checkState;
import static io.github.skywalker.machine.rocksdb.Texts.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.typed.Codec;
import io.github.skywalker.api.typed.Codecs;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.util.Await;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A node of a managed cluster whose machine has bugs on request. It reads one command a line, and
 * prints each answer after {@link #ANSWER}. Arguments: the directory, the address, and the join
 * addresses.
 */
final class HealingProcess {

  static final String TYPE = "table";
  static final String ANSWER = "answer: ";
  static final String BUG = "This node has a bug";
  static final int LARGE_BYTES = 32 << 10;
  static final Codecs<String, String, String> CODECS =
      new Codecs<>(Codec.text(), Codec.text(), Codec.text());

  /** Each command stores a key. A bug affects the nodes whose addresses the command names. */
  private static final class Table extends RocksMachine<String, String, String> {
    private final String address;

    Table(RocksDatabase database, String address) {
      super(database, CODECS);
      this.address = address;
    }

    @Override
    protected String apply(String command, KeyValueStore state, Execution execution) {
      List<String> words = Splitter.on(' ').limit(4).splitToList(command);
      byte[] value = new byte[words.get(0).equals("large") ? LARGE_BYTES : 1];
      new SplittableRandom(execution.instance() ^ words.get(1).hashCode()).nextBytes(value);
      state.put(bytes(words.get(1)), value);
      if (words.size() > 2 && Splitter.on(',').splitToList(words.get(2)).contains(address)) {
        switch (words.get(0)) {
          case "diverge" -> state.put(bytes("wrong"), value);
          case "throw-until" -> checkState(Files.exists(Path.of(words.get(3))), BUG);
          case "throw-after" -> {
            Await.slowly(120, "the signal").until(() -> Files.exists(Path.of(words.get(3))));
            throw new IllegalStateException(BUG);
          }
          default -> throw new IllegalArgumentException(command);
        }
      }
      return "done";
    }

    /** Returns those of some keys that exist. */
    @Override
    protected String answer(String keys, KeyValueReader state) {
      return String.join(
          ",",
          Splitter.on(',')
              .splitToStream(keys)
              .filter(key -> state.get(bytes(key)) != null)
              .toList());
    }
  }

  private HealingProcess() {}

  public static void main(String[] arguments) throws Exception {
    Path data = Path.of(arguments[0]);
    String address = arguments[1];
    RocksGroupType type =
        new RocksGroupType(
            RocksEngine.builder().build(),
            data.resolve("rocks"),
            (group, database) ->
                group
                    .machine(new Table(database, address))
                    .digestInstances(50)
                    .keptCheckpoints(1)
                    .keptInstances(0));
    Node node =
        PaxosNode.start(
            NodeOptions.builder()
                .dataDirectory(data)
                .segmentBytes(4 << 20)
                .diskReserveBytes(24 << 20)
                .fileCheckPause(Duration.ofSeconds(1))
                .managed(
                    ManagedOptions.builder()
                        .address(address)
                        .join(Splitter.on(',').splitToList(arguments[2]).toArray(String[]::new))
                        .maxClients(4)
                        .groupType(TYPE, type)
                        .build())
                .build());
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      Object answer;
      try {
        answer = serve(node, Splitter.on(' ').splitToList(line));
      } catch (RuntimeException failed) {
        answer = failed;
      }
      System.out.println(ANSWER + String.valueOf(answer).replace('\n', ' '));
    }
    Runtime.getRuntime().halt(0); // The test has ended.
  }

  private static Object serve(Node node, List<String> words) {
    int group = Integer.parseInt(words.get(1));
    return switch (words.get(0)) {
      case "id" -> node.self().nodeId();
      case "nodes" -> node.control().catalog().layout().nodes().size();
      case "create" -> node.control().catalog().createGroup(TYPE, TYPE, 3).join();
      case "state" -> LocalReplica.of(node, group).report().state();
      case "ready" -> node.health().isReady();
      case "repairs" -> node.statistics().repairs().begun();
      case "checkpoint" -> node.control().local().checkpoint(group).join();
      case "has" ->
          CODECS.result(
              node.query(group, CODECS.query(words.get(2)), ReadConsistency.LOCAL).join());
      case "skywalker" -> operate(node, words.get(2), words.subList(3, words.size()));
      default -> throw new IllegalArgumentException(words.toString());
    };
  }

  /** Runs a command of the tool as the admin port does. Returns its exit code and its output. */
  private static String operate(Node node, String name, List<String> arguments) {
    Request request = new Request(Operations.named(name), arguments, 0);
    Report report = request.runThrough(node).join();
    return (request.operation().isSuccess(report) ? "0 " : "1 ")
        + request.show(report)
        + request.complaint(report);
  }
}

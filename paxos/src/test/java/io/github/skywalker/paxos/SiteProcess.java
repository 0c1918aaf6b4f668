package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StreamCheckpoint;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A node of {@link TwoSitesTest}. Its arguments are the directory, its address, all addresses, and
 * its role.
 */
final class SiteProcess {
  static final String TYPE = "numbers";
  static final String ANSWER = "answer: ";
  static final long WITNESS_LOG_BYTES = 256 << 20;

  private SiteProcess() {}

  /** Keeps the number at the beginning of each command. */
  private static final class Numbers implements QueryMachine, StreamCheckpoint {
    private BitSet numbers = new BitSet();

    @Override
    public byte[] execute(Execution execution) {
      numbers.set(execution.value().getInt(execution.value().position()));
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return numbers.toByteArray();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      byte[] state = numbers.toByteArray();
      return out -> out.write(state);
    }

    @Override
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      numbers = BitSet.valueOf(in.readAllBytes());
    }
  }

  /** Answers each line of its input. */
  public static void main(String[] arguments) throws IOException {
    ManagedOptions.Builder managed =
        ManagedOptions.builder()
            .address(arguments[1])
            .zone("site-" + Address.parse(arguments[1]).port())
            .join(arguments[2].split(",", -1))
            .mayFound(false)
            .maxClients(8);
    NodeOptions.Builder options =
        NodeOptions.builder().dataDirectory(Path.of(arguments[0])).segmentBytes(16 << 20);
    if (arguments[3].equals("witness")) {
      options.witness(true).maxLogBytes(WITNESS_LOG_BYTES);
    } else {
      options.maxLogBytes(2 * WITNESS_LOG_BYTES);
      managed.groupType(TYPE, group -> group.machine(new Numbers()));
    }
    try (Node node = PaxosNode.start(options.managed(managed.build()).build())) {
      BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        System.out.println(ANSWER + answer(node, line).exceptionally(String::valueOf).join());
      }
    }
  }

  private static CompletableFuture<String> answer(Node node, String question) {
    Catalog catalog = node.control().catalog();
    return switch (question) {
      case "init" -> catalog.foundCluster().thenApply(id -> "true");
      case "ready" ->
          CompletableFuture.completedFuture(String.valueOf(node.health().problems().isEmpty()));
      case "stoppable" ->
          node.control()
              .checkStop(node.self().nodeId())
              .thenApply(check -> check.isSafe() ? "true" : "false");
      default -> catalog.createGroup(question, TYPE, 3).thenApply(id -> "true");
    };
  }
}

package io.github.skywalker.paxos.node.calls;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.NodeControl;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import io.github.skywalker.proto.BalanceMasters;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.RunOperation;
import io.github.skywalker.proto.TakeCheckpoint;
import io.github.skywalker.proto.TransferMaster;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the calls of an operator to another node. Three calls have messages of their own. All
 * others are operations of the table {@link Operations}. Thread: any.
 */
record PeerControl(ControlChannel channel, int node) implements NodeControl {

  /** The time limit for a change. The checkpoints of large machines take long. */
  private static final long CHANGE_SECONDS = 900;

  /** An extension may itself wait for a read. */
  private static final long EXTENSION_SECONDS = 15;

  @Override
  public CompletableFuture<List<Map<String, Object>>> run(String name, List<String> arguments) {
    Request request = new Request(Operations.named(name), arguments, node);
    RunOperation.Builder run =
        RunOperation.newBuilder()
            .setName(request.operation().wireName())
            .addAllArguments(arguments);
    // A report may itself wait for the answers of other nodes.
    long seconds =
        request.operation().isReadOnly() ? 2 * ControlChannel.ANSWER_SECONDS : CHANGE_SECONDS;
    return require(ControlRequest.newBuilder().setRun(run), seconds)
        .thenApply(answer -> answer.getRowsList().stream().map(ControlCodec::read).toList());
  }

  @Override
  public CompletableFuture<byte[]> callExtension(String name, byte[] request) {
    RunOperation.Builder run =
        RunOperation.newBuilder()
            .setName(Extensions.PREFIX + name)
            .addArguments(Base64.getEncoder().encodeToString(request));
    return require(ControlRequest.newBuilder().setRun(run), EXTENSION_SECONDS)
        .thenApply(answer -> new Row(ControlCodec.read(answer.getRows(0))).text(Extensions.ANSWER))
        .thenApply(Base64.getDecoder()::decode);
  }

  @Override
  public CompletableFuture<ControlResult> moveMaster(int group, int nodeId) {
    return order(
        ControlRequest.newBuilder()
            .setTransfer(TransferMaster.newBuilder().setGroup(group).setToNode(nodeId)));
  }

  /** Makes the node begin to balance its masters. */
  CompletableFuture<ControlResult> balance() {
    return order(ControlRequest.newBuilder().setBalance(BalanceMasters.getDefaultInstance()));
  }

  @Override
  public CompletableFuture<Long> checkpoint(int group) {
    return require(
            ControlRequest.newBuilder().setCheckpoint(TakeCheckpoint.newBuilder().setGroup(group)),
            CHANGE_SECONDS)
        .thenApply(ControlAnswer::getInstance);
  }

  @Override
  public CompletableFuture<ControlResult> retireMaster(int group) {
    return inGroup("retire-master", group);
  }

  @Override
  public CompletableFuture<ControlResult> pauseLogCleaner(int group) {
    return inGroup("pause-log-cleaner", group);
  }

  @Override
  public CompletableFuture<ControlResult> resumeLogCleaner(int group) {
    return inGroup("resume-log-cleaner", group);
  }

  @Override
  public CompletableFuture<Void> removeGroup(int group) {
    return inGroup("remove-group", group).thenAccept(PeerControl::require);
  }

  @Override
  public CompletableFuture<SortedMap<Integer, ControlResult>> updateAddresses() {
    return run("update-addresses", List.of())
        .thenApply(rows -> {
          SortedMap<Integer, ControlResult> results = new TreeMap<>();
          rows.stream()
              .map(Row::new)
              .forEach(row -> results.put((int) row.number("group"), ControlCodec.read(row)));
          return results;
        });
  }

  CompletableFuture<ControlResult> raiseVersions(int group) {
    return run("raise-versions", List.of(Integer.toString(group)))
        .thenApply(rows ->
            rows.isEmpty()
                ? ControlResult.of(
                    Status.UNAVAILABLE,
                    "group " + channel.labels.ofGroup(group) + " is moving, so try again")
                : ControlCodec.read(new Row(rows.get(0))))
        .exceptionally(ControlResult::ofFailure);
  }

  private CompletableFuture<ControlResult> inGroup(String operation, int group) {
    return run(operation, List.of(Integer.toString(group)))
        .thenApply(rows -> ControlCodec.read(new Row(rows.get(0))))
        .exceptionally(ControlResult::ofFailure);
  }

  /** Sends a request. A missing answer is a result, not an exception. */
  private CompletableFuture<ControlResult> order(ControlRequest.Builder request) {
    return channel
        .ask(node, request, ControlChannel.ANSWER_SECONDS)
        .thenApply(ControlCodec::read)
        .exceptionally(ControlResult::ofFailure);
  }

  /** Sends a request. The future fails if the node refuses. */
  private CompletableFuture<ControlAnswer> require(ControlRequest.Builder request, long seconds) {
    return channel
        .ask(node, request, seconds)
        .thenApply(answer -> {
          require(ControlCodec.read(answer));
          return answer;
        });
  }

  private static void require(ControlResult result) {
    if (!result.isOk()) {
      throw new NodeException(result.status(), result.detail());
    }
  }
}

package io.github.skywalker.paxos.node.calls;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.paxos.node.imports.ImportSteps;
import io.github.skywalker.paxos.node.peers.OpenCalls;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.ImportAnswer;
import io.github.skywalker.proto.ImportResult;
import io.github.skywalker.proto.ImportStep;
import java.util.concurrent.CompletableFuture;

/**
 * Takes the steps of an import from its caller, and passes them to the nodes that they name.
 * Thread: any.
 */
record ImportRelay(int self, ImportSteps steps, ControlChannel channel, OpenCalls calls) {
  /** A step may wait while the node loads a large state. */
  private static final long STEP_SECONDS = 3000;

  private static final long WRITE_SECONDS = 600;

  /** Returns the encoded result of an encoded step. The future fails if the node closes. */
  CompletableFuture<byte[]> run(byte[] encoded) {
    ImportStep step;
    try {
      step = ImportStep.parseFrom(encoded);
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException("The request is no step of an import", malformed);
    }
    CompletableFuture<byte[]> result = calls.begin();
    var _ =
        completedFuture(step)
            .thenCompose(this::run)
            .thenApply(ImportResult::toByteArray)
            .whenComplete((done, failure) -> Completions.complete(result, done, failure));
    return result;
  }

  private CompletableFuture<ImportResult> run(ImportStep step) {
    if (step.getKind() == ImportStep.Kind.PLAN) {
      return steps.plan(step);
    } else if (step.getKind() == ImportStep.Kind.CREATE) {
      return steps.create(step);
    }
    return Completions.results(step.getNodesList().stream().distinct().map(node -> ask(node, step)))
        .thenApply(answers -> ImportResult.newBuilder().addAllAnswers(answers).build());
  }

  private CompletableFuture<ImportAnswer> ask(int node, ImportStep step) {
    String prefix = "Node " + channel.labels.ofNode(node) + ": ";
    return (node == self ? steps.carryOut(step) : askPeer(node, step))
        .exceptionally(failure -> refusal(node, Request.reason(failure)))
        .thenApply(given ->
            given.getRefusal().isEmpty()
                ? given
                : given.toBuilder().setRefusal(prefix + given.getRefusal()).build());
  }

  private CompletableFuture<ImportAnswer> askPeer(int node, ImportStep step) {
    long seconds = step.getKind() == ImportStep.Kind.WRITE ? WRITE_SECONDS : STEP_SECONDS;
    return channel
        .ask(node, ControlRequest.newBuilder().setImportStep(step), seconds)
        .thenApply(given ->
            given.hasImported()
                ? given.getImported()
                : refusal(node, "it has refused: " + given.getDetail()));
  }

  private static ImportAnswer refusal(int node, String why) {
    return ImportAnswer.newBuilder().setNode(node).setRefusal(why).build();
  }
}

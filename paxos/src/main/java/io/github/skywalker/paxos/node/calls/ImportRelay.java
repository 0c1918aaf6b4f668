package io.github.skywalker.paxos.node.calls;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.paxos.node.imports.ImportSteps;
import io.github.skywalker.paxos.node.peers.OpenCalls;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.ImportAnswer;
import io.github.skywalker.proto.ImportResult;
import io.github.skywalker.proto.ImportStep;
import java.util.List;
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
            .whenComplete((done, failure) -> {
              if (failure == null) {
                result.complete(done.toByteArray());
              } else {
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  private CompletableFuture<ImportResult> run(ImportStep step) {
    if (step.getKind() == ImportStep.Kind.PLAN) {
      return steps.plan(step);
    } else if (step.getKind() == ImportStep.Kind.CREATE) {
      return steps.create(step);
    }
    List<CompletableFuture<ImportAnswer>> answers =
        step.getNodesList().stream().distinct().map(node -> ask(node, step)).toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(all ->
            ImportResult.newBuilder()
                .addAllAnswers(answers.stream().map(CompletableFuture::join).toList())
                .build());
  }

  private CompletableFuture<ImportAnswer> ask(int node, ImportStep step) {
    ImportAnswer.Builder refused = ImportAnswer.newBuilder().setNode(node);
    CompletableFuture<ImportAnswer> answer =
        node == self
            ? steps.carryOut(step)
            : channel
                .ask(
                    node,
                    ControlRequest.newBuilder().setImportStep(step),
                    step.getKind() == ImportStep.Kind.WRITE ? WRITE_SECONDS : STEP_SECONDS)
                .thenApply(given ->
                    given.hasImported()
                        ? given.getImported()
                        : refused.setRefusal("it has refused: " + given.getDetail()).build());
    return answer
        .exceptionally(failure -> refused.setRefusal(Request.reason(failure)).build())
        .thenApply(given ->
            given.getRefusal().isEmpty()
                ? given
                : given.toBuilder()
                    .setRefusal("Node " + channel.labels.ofNode(node) + ": " + given.getRefusal())
                    .build());
  }
}

package io.github.skywalker.paxos.node.calls;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.backup.ClusterBackup;
import io.github.skywalker.paxos.managed.NodeCheckpoints;
import io.github.skywalker.paxos.node.NodePeers;
import io.github.skywalker.paxos.runtime.CallClock;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.BackupRequest;
import io.github.skywalker.proto.ControlAnswer;
import io.github.skywalker.proto.ControlRequest;
import io.github.skywalker.proto.Envelope;
import java.util.concurrent.CompletableFuture;

/**
 * Takes and reads checkpoints on any node, for the backup of a managed cluster. It has a {@link
 * ControlChannel} of its own, with negative numbers. Pieces travel in the bulk lane, so that they
 * delay no vote. Thread: any.
 */
public final class BackupCalls implements NodeCheckpoints {

  /** The checkpoints of large machines take long. */
  private static final long CHECKPOINT_SECONDS = 3600;

  private static final long READ_SECONDS = 45;

  private final Node node;
  private final ControlChannel channel;
  private final KeptLogs keptLogs;

  public BackupCalls(Node node, NodeResources resources, NodePeers peers) {
    this.node = node;
    CallClock clock = new CallClock(resources.world(), resources.loops().threadPrefix() + "backup");
    this.channel = new ControlChannel(peers, clock, resources.storage().boot() | Integer.MIN_VALUE);
    this.keptLogs = new KeptLogs(resources.loops().slowTasks(), resources.clock(), this::renew);
  }

  /** The backup notices a log that is gone, and then copies a newer checkpoint. */
  private void renew(KeptLogs.Log log) {
    var _ = readPiece(log.group(), log.checkpoint(), ClusterControl.LOG_FILE, 0, 0);
  }

  @Override
  public CompletableFuture<Long> take(int at, int group) {
    CompletableFuture<ControlAnswer> taken =
        ask(at, BackupRequest.newBuilder().setGroup(group).build(), CHECKPOINT_SECONDS);
    keptLogs.renewUntil(taken);
    return taken.thenApply(ControlAnswer::getInstance);
  }

  @Override
  public CompletableFuture<byte[]> read(
      int group, Catalog.Taken checkpoint, int file, long offset, int length) {
    if (checkpoint.instance() < 1) {
      return LocalControl.failed("there is no checkpoint of instance " + checkpoint.instance());
    }
    if (file == ClusterControl.LOG_FILE && length == 0) {
      keptLogs.asked(new KeptLogs.Log(group, checkpoint));
    }
    return readPiece(group, checkpoint, file, offset, length);
  }

  private CompletableFuture<byte[]> readPiece(
      int group, Catalog.Taken checkpoint, int file, long offset, int length) {
    BackupRequest request =
        BackupRequest.newBuilder()
            .setGroup(group)
            .setInstance(checkpoint.instance())
            .setFile(file)
            .setOffset(offset)
            .setLength(length)
            .build();
    return ask(checkpoint.nodeId(), request, READ_SECONDS)
        .thenApply(answer -> answer.getPiece().toByteArray());
  }

  private CompletableFuture<ControlAnswer> ask(int at, BackupRequest request, long seconds) {
    CompletableFuture<ControlAnswer> answered =
        at == node.self().nodeId()
            ? carryOut(request).thenApply(ControlAnswer.Builder::build)
            : channel.ask(at, ControlRequest.newBuilder().setBackup(request), seconds);
    return answered.thenApply(answer -> {
      ControlResult result = ControlCodec.read(answer);
      if (!result.isOk()) {
        throw new NodeException(
            result.status(), "node " + channel.labels.ofNode(at) + " reports: " + result.detail());
      }
      return answer;
    });
  }

  private CompletableFuture<ControlAnswer.Builder> carryOut(BackupRequest request) {
    ControlAnswer.Builder done = ControlCodec.write(ControlResult.of(Status.OK, ""));
    CompletableFuture<ControlAnswer.Builder> answer =
        request.getInstance() == 0
            ? ClusterBackup.checkpoint(node, request.getGroup()).thenApply(done::setInstance)
            : node.control()
                .readCheckpoint(
                    request.getGroup(),
                    request.getInstance(),
                    request.getFile(),
                    request.getOffset(),
                    request.getLength())
                .thenApply(piece -> done.setPiece(ByteString.copyFrom(piece)));
    return answer.exceptionally(failure -> ControlCodec.write(ControlResult.ofFailure(failure)));
  }

  /** Takes a request or an answer of another node. Returns false unless it is one of a backup. */
  public boolean received(int from, Envelope message) {
    ControlRequest request = message.getControlRequest();
    if (request.hasBackup()) {
      var _ =
          carryOut(request.getBackup()).thenAccept(answer -> channel.answer(from, request, answer));
      return true;
    }
    if (message.getControlAnswer().getId() < 0) {
      channel.received(from, message.getControlAnswer());
      return true;
    }
    return false;
  }
}

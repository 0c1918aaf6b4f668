package io.github.skywalker.paxos.node.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.checkpoint.CheckpointWithLog;
import io.github.skywalker.paxos.group.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.runtime.Loops;
import io.github.skywalker.proto.LogPiece;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Serves {@link ClusterControl#LOG_FILE}: the chosen values of a replica, as a {@link LogPiece}.
 * The offset is the instance before the first value. A request with the length 0 only keeps the log
 * after its checkpoint for {@link CheckpointWithLog#KEPT_TIME}. Rule G22. Thread: any.
 */
record LogPieces(Loops loops, int maxPieceBytes) {
  /** The time for which a node keeps a log after a piece was read. */
  private static final Duration READING_TIME = Duration.ofSeconds(30);

  /** Each value counts with this size for its frame. */
  private static final int VALUE_OVERHEAD_BYTES = 8;

  CompletableFuture<byte[]> read(Group group, long checkpoint, long after, int length) {
    GroupCheckpointing checkpointing = group.checkpointing();
    if (checkpointing == null || group.isWitness() || after < 0) {
      return LocalControl.failed(
          "a backup reads logs only from full replicas on disk, and from an offset of at least 0");
    }
    if (group.id() != Catalog.GROUP) {
      checkpointing
          .sending()
          .keepForBackup(checkpoint, length == 0 ? CheckpointWithLog.KEPT_TIME : READING_TIME);
    }
    if (length == 0) {
      return CompletableFuture.completedFuture(new byte[0]);
    }
    int room = Math.min(length, maxPieceBytes);
    return lastExecuted(group)
        .thenCompose(upTo ->
            mayHaveMessages(group)
                ? group
                    .lastReadable()
                    .thenCompose(readable ->
                        loops.readForBackup(() -> piece(group, after, upTo, readable, room)))
                : loops.callSlowTask(() -> new byte[0]));
  }

  /** Returns an instance that no replica had exceeded when the call began. */
  private static CompletableFuture<Long> lastExecuted(Group group) {
    if (group.life().view().isOutvoted()) { // It serves no barrier.
      return CompletableFuture.completedFuture(group.applier().queue().reachedUpTo());
    }
    return group.life().view().isWaiting()
        ? group.failedCommands().lastForBackup()
        : group
            .reads()
            .libraryBarrier(null)
            .thenApply(applied -> group.applier().queue().reachedUpTo());
  }

  /** The tables of stopped machines may have been cleared. */
  private static boolean mayHaveMessages(Group group) {
    FeedState feed = group.applier().feed();
    return !feed.sent().isEmpty()
        || !feed.received().isEmpty()
        || group.applier().isStopped()
        || group.life().view().isWaiting();
  }

  private static byte[] piece(Group group, long after, long upTo, long readable, int maxBytes)
      throws IOException {
    LogPiece.Builder piece = LogPiece.newBuilder().setHasMessages(true).setUpTo(upTo);
    if (after == 0) {
      piece.setFirstImage(
          ByteString.copyFrom(CheckpointWithLog.firstImage(group.view().founding())));
    }
    long room = maxBytes;
    for (long instance = after + 1; instance <= Math.min(upTo, readable) && room > 0; instance++) {
      byte[] value = group.readChosen(instance).bytes();
      room -= value.length + VALUE_OVERHEAD_BYTES;
      if (room >= 0 || piece.getValuesCount() == 0) {
        piece.addValues(UnsafeByteOperations.unsafeWrap(value));
      }
    }
    return piece.build().toByteArray();
  }
}

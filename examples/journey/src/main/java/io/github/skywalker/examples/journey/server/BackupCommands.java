package io.github.skywalker.examples.journey.server;

import io.github.skywalker.examples.journey.protocol.BackupRules;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.server.groups.BackupSource;
import io.github.skywalker.examples.journey.server.groups.Groups;
import io.github.skywalker.examples.journey.server.wire.Reply;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/**
 * Executes the JOURNEY commands of {@code journey backup} for one connection. That command copies
 * the checkpoints of the groups through the client port. Thread: any.
 */
final class BackupCommands {
  private static final int PIECE_BYTES = 1 << 20;

  private final String clusterName;
  private final BackupSource source;

  BackupCommands(Groups groups) {
    this.clusterName = groups.node().clusterName();
    this.source = groups.backups();
  }

  /** Begins a backup. Returns the name of the cluster, and the ids of the groups or the plan. */
  CompletableFuture<Reply> content() {
    return source
        .begin(new Fields().with("cluster", clusterName).with(BackupRules.CHECKS_MOVE, true))
        .thenApply(fields -> Reply.lines(List.of(fields.toString())))
        .exceptionally(BackupCommands::error);
  }

  /**
   * Takes a checkpoint, and returns its instance.
   *
   * @param words the group, and the plan from {@link #content} if there is one
   */
  CompletableFuture<Reply> checkpoint(List<String> words) {
    int id = integer(words.get(0));
    return source
        .checkpoint(
            id, words.size() == 1 ? OptionalInt.empty() : OptionalInt.of(integer(words.get(1))))
        .handle((instance, failure) -> failure == null ? Reply.number(instance) : error(failure));
  }

  /**
   * Reads a piece of a checkpoint.
   *
   * @param words the group, the instance, the file, the offset and the length; see {@link
   *     io.github.skywalker.api.ClusterControl#readCheckpoint}
   */
  CompletableFuture<Reply> read(List<String> words) {
    int group = integer(words.get(0));
    long instance = number(words.get(1), Long.MAX_VALUE);
    int file = integer(words.get(2));
    long offset = number(words.get(3), Long.MAX_VALUE);
    int length = (int) Math.min(number(words.get(4), Long.MAX_VALUE), PIECE_BYTES);
    return source
        .read(group, instance, file, offset, length)
        .handle((piece, failure) -> failure == null ? Reply.bulk(piece) : error(failure));
  }

  private static Reply error(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return Reply.error("ERR " + cause.getMessage());
  }

  private static int integer(String word) {
    return (int) number(word, Integer.MAX_VALUE);
  }

  private static long number(String word, long most) {
    try {
      long number = Long.parseLong(word);
      if (number >= 0 && number <= most) {
        return number;
      }
    } catch (NumberFormatException noNumber) {
      // The exception below contains the word.
    }
    throw new IllegalArgumentException("Expected a number from 0 to " + most + "; got " + word);
  }
}

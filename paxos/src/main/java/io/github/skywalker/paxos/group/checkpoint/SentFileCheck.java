package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.checkpoint.CheckpointManifest.Item;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.checkpoint.ImmutableFileScan.Damage;
import io.github.skywalker.storage.disk.DamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the immutable files that a transfer or a backup reads in order. A damaged one would
 * otherwise fail each attempt, until the check in the background finds it. Rule C10.
 *
 * <p>Thread: the loop for transfers.
 */
final class SentFileCheck {
  private final GroupCheckpoints checkpoints;
  private final Consumer<Damage> repair;
  private final CRC32C crc = new CRC32C();

  /** The file whose first {@link #checked} bytes are in the checksum; null before the first one. */
  private @Nullable Item file;

  private long checked;

  SentFileCheck(GroupCheckpoints checkpoints, Consumer<Damage> repair) {
    this.checkpoints = checkpoints;
    this.repair = repair;
  }

  /**
   * Adds a piece. A buffer that the read has not filled shows a file that is too short.
   *
   * @throws DamagedException if an immutable file of the newest checkpoint is damaged
   */
  void read(Item item, long offset, ByteBuffer piece) throws IOException {
    if (offset == 0) {
      file = item;
      checked = 0;
      crc.reset();
    }
    if (!item.equals(file) || offset != checked) {
      return;
    }
    checked += piece.position();
    crc.update(piece.duplicate().flip());
    boolean isWrong =
        piece.hasRemaining() || (checked == item.size() && (int) crc.getValue() != item.crc());
    if (isWrong && checkpoints.hasImmutableFiles()) {
      report(item);
    }
  }

  private void report(Item item) throws IOException {
    CheckpointManifest newest = checkpoints.manifest(checkpoints.newest());
    if (newest.files().contains(item) && checkpoints.immutableNames(newest).contains(item.name())) {
      String problem =
          checkpoints.directoryOf(newest.instance()).resolve(item.name())
              + " is damaged: its size or its checksum is wrong";
      repair.accept(new Damage(item.name(), problem));
      throw new DamagedException(problem);
    }
  }
}

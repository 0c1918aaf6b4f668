package io.github.skywalker.machine.rocksdb;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Converts between the rows of a {@link RocksMachine} and the checkpoints of the machine that it
 * replaces. The checkpoint of a {@link StreamCheckpoint} is the file {@code state}.
 *
 * <p>The new machine always loads such checkpoints. Until it executes a command in a version above
 * {@link #lastVersion}, it also writes them, and has no digest. So both machines can run in one
 * group, and a node can return to the earlier one.
 */
public interface EarlierCheckpoints {

  /**
   * Returns the highest {@link StateMachine#version} of the earlier machine. With a negative
   * number, the new machine only loads the earlier checkpoints, and never writes one. Thread: any.
   */
  int lastVersion();

  /**
   * Reads a checkpoint of the earlier machine. It also reads each one that {@link #write} has
   * written, which fails if the rows differ. Thread: apply loop; for that, the checkpoint loop.
   *
   * @param rows receives exactly the rows that the commands up to the checkpoint would have left,
   *     in any order. It copies their arrays, and has no limit.
   * @throws IOException if the files cannot be read; the group halts on this node
   */
  void read(Path directory, Consumer<Row> rows) throws IOException;

  /**
   * Writes a checkpoint that the earlier machine can load. Thread: checkpoint loop.
   *
   * @param rows the captured rows in ascending order. Each iteration reads them from the disk.
   * @param directory an empty directory
   * @throws IOException if the files cannot be written; the library deletes the directory
   */
  void write(Iterable<Row> rows, Path directory) throws IOException;
}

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
 *
 * <p>To replace a machine in a rollout:
 *
 * <ol>
 *   <li>Keep its machine id, and write codecs for its commands, queries and results. {@code
 *       Codecs.withPrefixes} sets the first bytes of a reply that its clients expect.
 *   <li>Pass this object to the constructor of the new machine. Keep it in later releases, because
 *       backups, idle groups and new groups can have such checkpoints.
 *   <li>Return a higher version than {@link #lastVersion}. In the earlier versions, each command
 *       must have its earlier effect and output, within the limits of {@link KeyValueStore}.
 * </ol>
 *
 * <p>At its first start, the new machine fills its database from the checkpoint and the log.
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

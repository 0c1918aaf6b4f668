package io.github.skywalker.paxos.group.checkpoint;

import io.github.skywalker.machine.Capture;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The file of a checkpoint with the executed requests (Rule E8). A checkpoint without requests has
 * no such file.
 */
public final class CheckpointRequests {

  private static final String FILE = "requests";

  private CheckpointRequests() {}

  /** Writes the file, without a sync. Thread: the loop that writes checkpoints. */
  static void write(Disk disk, Path checkpoint, Capture capture) throws IOException {
    byte[] requests = capture.requests();
    if (requests != null) {
      try (Disk.DiskFile file = disk.open(checkpoint.resolve(FILE))) {
        file.write(ByteBuffer.wrap(requests), 0);
      }
    }
  }

  /** Reads the file; null if there is none. */
  public static byte @Nullable [] read(Disk disk, Path checkpoint) throws IOException {
    return DurableFiles.read(disk, checkpoint.resolve(FILE));
  }

  /** Returns whether a file of a checkpoint is this one. */
  static boolean isFile(CheckpointManifest.Item file) {
    return file.name().equals(FILE);
  }
}

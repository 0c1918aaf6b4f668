package io.github.skywalker.examples.saber.server;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.saber.config.Settings;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Fits the log of a node into a small volume. The defaults of the library need a large one.
 *
 * <p>With less than {@link #LARGE}, a file of the log has 8 MiB instead of 64 MiB, or more if it
 * must hold two large requests. A checkpoint is taken after an eighth of the space, and the node
 * pauses when less than a fifth is free. Both amounts are otherwise 256 MiB.
 */
final class DiskBudget {

  /** With this much space, the defaults leave room for a reserve and several segments. */
  private static final long LARGE = 1L << 30;

  private static final int SMALL_SEGMENT = 8 << 20;
  private static final long LEAST_RESERVE = 32 << 20;

  /** A batch adds less than this to its largest request. */
  private static final int BATCH_OVERHEAD = 1 << 20;

  private DiskBudget() {}

  /** Returns the bytes that a node can use: the free space, and the size of its own files. */
  static long space(Path data) throws IOException {
    long bytes = Files.getFileStore(data).getUsableSpace();
    if (bytes >= LARGE) {
      return bytes;
    }
    try (Stream<Path> files = Files.walk(data)) {
      return bytes + files.map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
  }

  /** Sets the sizes of proposals, segments and the reserve for the space of a node. */
  static void apply(
      long space, int maxRequestBytes, NodeOptions.Builder node, GroupOptions.Builder group) {
    if (space >= LARGE) {
      group.maxProposalBytes(Settings.MAX_REQUEST_BYTES + BATCH_OVERHEAD);
      return;
    }
    int proposal = maxRequestBytes + BATCH_OVERHEAD;
    // The library needs room for two proposals in a segment.
    int mebibytes = ((2 * proposal) >> 20) + 2;
    group.maxProposalBytes(proposal).checkpointBytes(Math.max(space / 8, SMALL_SEGMENT));
    node.segmentBytes(Math.max(SMALL_SEGMENT, mebibytes << 20))
        .diskReserveBytes(Math.max(LEAST_RESERVE, space / 5));
  }
}

package io.github.skywalker.examples.saber.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.saber.tree.Znode;
import io.github.skywalker.examples.saber.wire.Decoder;
import io.github.skywalker.examples.saber.wire.Encoder;
import io.github.skywalker.examples.service.files.CheckpointFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The state of the machine at one instance, for a checkpoint or a comparison between servers.
 *
 * @param header the encoded state other than the nodes: zxid, time of the last sweep, servers,
 *     sessions and limits
 */
record Image(byte[] header, List<Znode> nodes) implements Checkpoint.Snapshot, StateDigest {

  /** The key of the first entry in the file. It names the format. */
  private static final byte[] HEADER = "saber 1".getBytes(UTF_8);

  /** The key of all other entries, whose values are blocks of nodes. */
  private static final byte[] NODES = "nodes".getBytes(UTF_8);

  private static final int BLOCK_BYTES = 1 << 16;

  @Override
  public void writeTo(Path directory) throws IOException {
    try (CheckpointFile.Writer file = new CheckpointFile.Writer(directory)) {
      file.put(HEADER, header);
      Encoder block = new Encoder();
      for (Znode node : nodes) {
        node.writeTo(block);
        if (block.size() >= BLOCK_BYTES) {
          file.put(NODES, block.toArray());
          block.truncate(0);
        }
      }
      file.put(NODES, block.toArray());
      file.end();
    }
  }

  static Image readFrom(Path directory) throws IOException {
    try (CheckpointFile.Reader file = new CheckpointFile.Reader(directory)) {
      CheckpointFile.Pair first = file.next();
      if (first == null || !Arrays.equals(first.key(), HEADER)) {
        throw new IOException(
            "The checkpoint in "
                + directory
                + " is from another program or a later version of saber");
      }
      List<Znode> nodes = new ArrayList<>();
      for (CheckpointFile.Pair block = file.next(); block != null; block = file.next()) {
        Decoder in = new Decoder(block.value());
        while (in.hasMore()) {
          nodes.add(Znode.readFrom(in));
        }
      }
      return new Image(first.value(), nodes);
    }
  }

  /** Sums the hashes of all nodes, so the result does not depend on their order. */
  @Override
  public byte[] compute() {
    return compute(() -> {});
  }

  @Override
  public byte[] compute(Runnable pause) {
    long sum = Hashing.farmHashFingerprint64().hashBytes(header).asLong();
    Encoder bytes = new Encoder();
    for (Znode node : nodes) {
      bytes.truncate(0);
      node.writeTo(bytes);
      sum += Hashing.farmHashFingerprint64().hashBytes(bytes.toArray()).asLong();
      pause.run();
    }
    return Longs.toByteArray(sum);
  }

  @Override
  public void close() {}
}

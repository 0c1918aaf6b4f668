package io.github.skywalker.storage.checkpoint;

import java.nio.ByteBuffer;

/**
 * The checkpoints of a group that a machine has failed to load, or whose linked files it has
 * changed. An earlier checkpoint or the log replaces them. They stay on the disk, with the log,
 * until the machines have reached their state in that other way. Rule C27.
 *
 * @param from the instance of the oldest of them; 0 if there is none
 * @param upTo the instance of the newest of them; 0 if there is none
 */
public record UnreadableCheckpoints(long from, long upTo) {
  public static final UnreadableCheckpoints NONE = new UnreadableCheckpoints(0, 0);

  public boolean exists() {
    return upTo > 0;
  }

  public boolean contains(long instance) {
    return from <= instance && instance <= upTo;
  }

  public UnreadableCheckpoints with(long instance) {
    return new UnreadableCheckpoints(
        exists() ? Math.min(from, instance) : instance, Math.max(upTo, instance));
  }

  /** Returns the newest checkpoint that is not among these; 0 if there is none. */
  public long replacementIn(GroupCheckpoints checkpoints) {
    return checkpoints.instances().stream().filter(each -> !contains(each)).findFirst().orElse(0L);
  }

  byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(from).putLong(upTo).array();
  }

  static UnreadableCheckpoints decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return bytes.length == 2 * Long.BYTES
        ? new UnreadableCheckpoints(in.getLong(), in.getLong())
        : NONE;
  }
}

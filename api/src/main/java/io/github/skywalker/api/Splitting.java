package io.github.skywalker.api;

import java.util.Optional;

/**
 * The part of a machine that lets its shard be {@linkplain Catalog#splitShards split}. Both
 * children load the same checkpoint of their parent, and each must then drop the keys of the other
 * one. A machine with tables and a declared key has this part already.
 *
 * <p>Give each message its {@linkplain MessageKeys#sender sender key}. The child of that key then
 * sends the messages that timers and replies add during the split. The split must wait for the
 * reply to any other message.
 */
public interface Splitting {

  /**
   * Returns why the state cannot be split now; empty if it can. Thread: any.
   *
   * @param version the {@linkplain StateMachine#version version} of the group
   */
  Optional<String> obstacle(int version);

  /** Estimates the heap that a copy of the state takes; 0 for a state on disk. Thread: any. */
  long heapBytes();

  /**
   * Tells the machine that its state comes from a split. From now on, it must ignore the keys that
   * another shard {@linkplain Shard#inherits inherits}, and should delete them in its wake-ups. The
   * node calls this method at each start and after each load of a checkpoint, before any execution.
   * It must not change the state. Thread: apply loop.
   *
   * @param firstCount the number of shards before their first split
   */
  void onSplit(Shard shard, int firstCount);
}

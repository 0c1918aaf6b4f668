package io.github.skywalker.paxos.group.digest;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * For each other node, the last instance after which its state was compared with that of this
 * replica, whether the digests were equal or not. It is immutable, and small because an idle
 * replica keeps it. Rule I10.
 */
public final class Compared {
  public static final Compared NONE = new Compared(0, new long[0]);

  /** That of the machines of this replica. Rule H23. */
  private final long generation;

  /** Two numbers for each node: its id above its boot count, and the instance. */
  private final long[] nodes;

  private Compared(long generation, long[] nodes) {
    this.generation = generation;
    this.nodes = nodes;
  }

  /** Returns the instance for one start of a node, or for a later start; 0 if there is none. */
  public long upTo(long ownGeneration, int node, int boot) {
    for (int i = 0; ownGeneration == generation && i < nodes.length; i += 2) {
      if (idAt(i) == node && (int) nodes[i] >= boot) {
        return nodes[i + 1];
      }
    }
    return 0;
  }

  private int idAt(int index) {
    return (int) (nodes[index] >>> Integer.SIZE);
  }

  /**
   * Adds a comparison with one node.
   *
   * @param isHost whether a node still has a replica; the others are forgotten
   */
  public Compared with(long ownGeneration, int node, int boot, long instance, IntPredicate isHost) {
    if (ownGeneration < generation || upTo(ownGeneration, node, boot) >= instance) {
      return this;
    }
    long[] next = new long[nodes.length + 2];
    int length = 0;
    for (int i = 0; ownGeneration == generation && i < nodes.length; i += 2) {
      if (idAt(i) != node && isHost.test(idAt(i))) {
        next[length++] = nodes[i];
        next[length++] = nodes[i + 1];
      }
    }
    next[length++] = ((long) node << Integer.SIZE) | Integer.toUnsignedLong(boot);
    next[length++] = instance;
    return new Compared(ownGeneration, Arrays.copyOf(next, length));
  }
}

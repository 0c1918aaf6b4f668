package io.github.skywalker.paxos.protocol.life;

import io.github.skywalker.util.Labels;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a replica that never change.
 *
 * @param boot the boot count of the node
 * @param hasDisk whether the node has a data directory, which each rebuild needs
 * @param hasCheckpoints whether all machines support checkpoints, so that a state can be fetched
 * @param canDiscard whether the present machines can delete the state that they have stored
 * @param retryNanos the first pause between two surveys
 */
public record Setup(
    int group,
    int node,
    int boot,
    Origin origin,
    boolean hasDisk,
    boolean hasCheckpoints,
    boolean canDiscard,
    long retryNanos,
    Labels labels) {

  /** The source of the machines. */
  public enum Origin {
    /** A {@code GroupType}, which can create new ones at any time. */
    TYPE,
    /** The program. Only a restart of the node brings new ones. */
    PROGRAM,
    /** The library, for the catalog. A node cannot work without it, so a failure ends it. */
    LIBRARY
  }

  /** Returns why no state can be fetched, and the remedy; null if one can. Rule H2. */
  @Nullable String whyNoFetch(Situation now) {
    if (!hasCheckpoints) {
      return "The machines have no checkpoints, so no member can repair it. Replace this node";
    } else if (now.fullMembers().stream().allMatch(member -> member == node)) {
      return "No other member can repair it. Restore a backup";
    }
    return hasDisk
        ? null
        : "A node without a data directory cannot fetch a state. Replace this node";
  }
}

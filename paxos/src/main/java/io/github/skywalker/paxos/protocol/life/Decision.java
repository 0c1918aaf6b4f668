package io.github.skywalker.paxos.protocol.life;

import org.jspecify.annotations.Nullable;

/**
 * The entry with which an operator has named the right state. Rules H9, H10.
 *
 * @param instance the instance of the entry
 * @param checkpoint the instance of the named checkpoint; 0 names the state that the log yields
 * @param checksum that of the manifest of this checkpoint
 * @param named the digest that a replay must reach in a group without checkpoints. Rule H11.
 * @param round 0, except for a stored decision of a version up to 0.8.0. That has no entry, and
 *     names no checkpoint.
 */
public record Decision(
    long instance, int node, long checkpoint, int checksum, @Nullable Evidence named, int round) {
  public static final Decision NONE = new Decision(0, 0, 0, 0, null, 0);

  public boolean isInLog() {
    return instance > 0 && round == 0;
  }

  public boolean supersedes(Decision other) {
    return isInLog() && instance > other.instance;
  }

  public boolean names(long itsInstance, int itsChecksum) {
    return itsInstance == checkpoint && itsChecksum == checksum;
  }

  /** Returns whether a checkpoint has the named state. No other machine passes the entry. */
  boolean admits(long itsInstance, int itsChecksum) {
    return itsInstance >= instance || names(itsInstance, itsChecksum);
  }

  /** Returns the least instance of a checkpoint that can have the named state. */
  public long firstCheckpoint() {
    return checkpoint > 0 ? checkpoint : instance;
  }

  /** Returns whether the named digest is that of an instance. */
  public boolean namesDigestOf(long compared) {
    return named != null && named.instance() == compared;
  }
}

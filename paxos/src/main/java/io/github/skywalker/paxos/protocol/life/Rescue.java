package io.github.skywalker.paxos.protocol.life;

import java.util.List;

/**
 * The permission to copy the state that an operator names before the decision is in the log,
 * because that entry needs the votes of replicas that no log can help. Rule H24.
 *
 * @param named the node that offers its checkpoint
 * @param stranded the nodes that accept it
 * @param ownUpTo the last chosen instance of this replica when it got the permission
 */
public record Rescue(int named, List<Integer> stranded, long ownUpTo) {
  static final Rescue NONE = new Rescue(0, List.of(), 0);

  /** Returns whether this replica takes the checkpoint of a peer. It does until it advances. */
  public boolean takesFrom(int peer, long chosenUpTo) {
    return peer == named && chosenUpTo == ownUpTo;
  }

  /** Returns whether one node offers its checkpoint to another one. */
  public boolean gives(int from, int to) {
    return from == named && stranded.contains(to);
  }
}

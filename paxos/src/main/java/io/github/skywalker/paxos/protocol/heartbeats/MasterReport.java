package io.github.skywalker.paxos.protocol.heartbeats;

import java.util.Collections;
import java.util.Set;

/**
 * The balanced managed groups that a node leads, as its heartbeats tell them. Rule N7.
 *
 * @param led the number of these groups
 * @param takers the nodes that could take over at least one of them
 */
public record MasterReport(int led, Set<Integer> takers) {

  /** The report of a node that leads no such group. */
  public static final MasterReport NONE = new MasterReport(0, Collections.emptySet());
}

package io.github.skywalker.paxos.group.survey;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.github.skywalker.paxos.group.services.NodeServices;
import io.github.skywalker.paxos.group.status.LifeLoop;
import io.github.skywalker.paxos.group.status.ReplicaStatus;
import io.github.skywalker.paxos.protocol.life.LifeView;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.protocol.life.Waiters;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.MachinesTold;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Updates the {@link Waiters} of one replica from surveys and heartbeats. Rule K7.
 *
 * <p>Thread: group loop, unless a method says otherwise.
 */
public record StoredWaits(
    GroupContext context, NodeServices services, ReplicaStatus status, LifeLoop life) {

  private List<Integer> nodes() {
    return life.view().dispute().waiters().nodes();
  }

  private ReplicaFacts factsOf(int node) {
    return services.peers().facts().find(node, context.options().id());
  }

  void forgetGone() {
    Waiters known = life.view().dispute().waiters();
    for (Waiters.Waiter each : Iterables.concat(known.all(), known.passed())) {
      boolean isMember = status.view().membership().contains(each.node());
      if (services.facts().hasLostState(each.node(), isMember)
          || (!isMember && factsOf(each.node()).isAbsent())) {
        life.post(on -> on.replicaGone(each.node()));
      }
    }
  }

  /** A waiter that has ended still answers with its command, but counts as silent. */
  public Map<Integer, MachinesTold> withoutEnded(Map<Integer, MachinesTold> answers) {
    return Maps.filterKeys(answers, node -> !nodes().contains(node) || !factsOf(node).hasEnded());
  }

  /**
   * Returns whether a member may have a silent waiter of which this replica has yet to hear. After
   * a decision, heartbeats may still report the dispute that it has ended. Thread: any.
   */
  public boolean mayLackOne() {
    List<ReplicaFacts> others =
        status.roles().fullExcept(context.node()).stream().map(this::factsOf).toList();
    LifeView now = life.view();
    return !context.isWitness()
        && now.dispute().decision().instance() <= now.replayUpTo()
        && others.stream().anyMatch(each -> !each.isOpen())
        && others.stream().anyMatch(each -> each.copy().condition().isInDispute());
  }

  /**
   * Returns whether this replica or another one may have stored a wait of a node. The heartbeats of
   * a replica with a silent waiter report a dispute. Thread: any.
   */
  boolean mayInclude(int node, Collection<Integer> others) {
    return nodes().contains(node)
        || (!context.isWitness()
            && others.stream().anyMatch(each -> factsOf(each).copy().condition().isInDispute()));
  }
}

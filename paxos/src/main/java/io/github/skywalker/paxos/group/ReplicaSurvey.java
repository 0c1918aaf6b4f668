package io.github.skywalker.paxos.group;

import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.Inquiries;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.MachinesAsked;
import io.github.skywalker.proto.MachinesTold;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Asks the other replicas of a group how far their machines have come. Rule K2.
 *
 * <p>Thread: group loop.
 */
final class ReplicaSurvey {
  /** The longest wait for a node that sends heartbeats. */
  private static final long PATIENCE_NANOS = 2_000_000_000L;

  private final GroupContext context;
  private final NodeServices.Peers peers;
  private final Supplier<GroupView> group;
  private final Inquiries<MachinesTold> inquiries;

  /**
   * Creates the survey of one group.
   *
   * @param boot the boot count of this node; late answers to an earlier process do not count
   */
  ReplicaSurvey(
      GroupContext context, NodeServices.Peers peers, Supplier<GroupView> group, int boot) {
    this.context = context;
    this.peers = peers;
    this.group = group;
    this.inquiries = new Inquiries<>(context.loop(), context.clock(), boot);
  }

  /** Asks the members and followers, and passes on their answers by node id. */
  void ask(Consumer<SortedMap<Integer, MachinesTold>> then) {
    long pause = Math.min(context.options().retryPeriod().toNanos(), PATIENCE_NANOS);
    inquiries.ask(
        this::runningReplicas,
        (node, id) ->
            send(
                node, Envelope.newBuilder().setMachinesAsked(MachinesAsked.newBuilder().setId(id))),
        Inquiries.Timing.repeated(PATIENCE_NANOS, pause),
        result -> then.accept(result.answers()));
  }

  /** Takes the answer of a node. */
  void received(int node, MachinesTold answer) {
    inquiries.received(node, answer.getId(), answer);
  }

  /** Returns the other running nodes with a replica that executes commands. */
  private Set<Integer> runningReplicas() {
    GroupView view = group.get();
    long now = context.clock().nanos();
    Set<Integer> nodes = new TreeSet<>(view.peers().keySet());
    view.membership().members().forEach(member -> nodes.add(member.nodeId()));
    nodes.removeIf(
        node -> node == context.node() || isWitness(node) || !peers.grants().hears(node, now));
    return nodes;
  }

  /** Whether a node is not asked, because it executes no commands. Thread: any. */
  boolean isWitness(int node) {
    return peers.grants().isWitness(node);
  }

  /** Ends all rounds with the answers so far, because the group ends. */
  void end() {
    inquiries.stopAll();
  }

  /** Sends a message of this group. Thread: any. */
  void send(int node, Envelope.Builder message) {
    peers
        .network()
        .send(node, Network.Lane.PROMPT, message.setGroup(context.options().id()).build());
  }
}

package io.github.skywalker.paxos.group;

import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.MachinesAsked;
import io.github.skywalker.proto.MachinesTold;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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

  private record Round(
      long deadline,
      SortedMap<Integer, MachinesTold> answers,
      Consumer<SortedMap<Integer, MachinesTold>> then) {}

  private final GroupContext context;
  private final NodeServices.Peers peers;
  private final Supplier<GroupView> group;
  private final Map<Long, Round> rounds = new TreeMap<>();
  private long lastId;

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
    this.lastId = (long) boot << Integer.SIZE;
  }

  /** Asks the members and followers, and passes on their answers by node id. */
  void ask(Consumer<SortedMap<Integer, MachinesTold>> then) {
    long id = ++lastId;
    rounds.put(id, new Round(context.clock().nanos() + PATIENCE_NANOS, new TreeMap<>(), then));
    repeat(id);
  }

  private void repeat(long id) {
    Round round = rounds.get(id);
    if (round == null || endIfComplete(id, round)) {
      return;
    }
    for (int node : missing(round)) {
      send(node, Envelope.newBuilder().setMachinesAsked(MachinesAsked.newBuilder().setId(id)));
    }
    long pause = Math.min(context.options().retryPeriod().toNanos(), PATIENCE_NANOS);
    context.loop().at(context.clock().nanos() + pause, () -> repeat(id));
  }

  /** Takes the answer of a node. */
  void received(int node, MachinesTold answer) {
    Round round = rounds.get(answer.getId());
    if (round != null) {
      round.answers.put(node, answer);
      var unused = endIfComplete(answer.getId(), round);
    }
  }

  private boolean endIfComplete(long id, Round round) {
    if (!missing(round).isEmpty() && context.clock().nanos() - round.deadline < 0) {
      return false;
    }
    rounds.remove(id);
    round.then.accept(round.answers);
    return true;
  }

  /** Returns the running nodes with a replica that have not answered. */
  private Set<Integer> missing(Round round) {
    GroupView view = group.get();
    long now = context.clock().nanos();
    Set<Integer> nodes = new TreeSet<>(view.peers().keySet());
    view.membership().members().forEach(member -> nodes.add(member.nodeId()));
    nodes.removeIf(
        node ->
            node == context.node()
                || isWitness(node)
                || round.answers.containsKey(node)
                || !peers.grants().hears(node, now));
    return nodes;
  }

  /** Whether a node is not asked, because it executes no commands. Thread: any. */
  boolean isWitness(int node) {
    return peers.grants().isWitness(node);
  }

  /** Ends all rounds with the answers so far, because the group ends. */
  void end() {
    List<Round> open = List.copyOf(rounds.values());
    rounds.clear();
    open.forEach(round -> round.then.accept(round.answers));
  }

  /** Sends a message of this group. Thread: any. */
  void send(int node, Envelope.Builder message) {
    peers
        .network()
        .send(node, Network.Lane.PROMPT, message.setGroup(context.options().id()).build());
  }
}

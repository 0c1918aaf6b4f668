package io.github.skywalker.testkit.sim.faults;

import com.google.protobuf.ByteString;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.Network.Lane;
import io.github.skywalker.paxos.protocol.core.Replica;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Learned;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.world.Agenda;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Fault;
import io.github.skywalker.testkit.sim.world.Figures;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Script;
import io.github.skywalker.testkit.sim.world.SimNetwork;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Simulates nodes that hold other values as chosen than the rest, as after a rollback of their data
 * directories. It replaces values in {@code Learned} messages, for instances that the receiver
 * already knows. In some runs, one node sends wrong values to all others, and a majority
 * contradicts it. In the other runs, all others send wrong values to one node, which must halt.
 */
final class WrongValues {

  private record Target(int node, int group, long instance) {}

  private final Swarm swarm;
  private final Fabric fabric;
  private final List<Host> hosts;
  private final Oracle oracle;
  private final Figures figures;

  /** The node that differs from all others. */
  private final Host outlier;

  /** Whether this node receives the wrong values; otherwise it sends them. */
  private final boolean isReceiver;

  /** The wrong values, by the node that receives them. */
  private final Map<Target, Value> wrong = new HashMap<>();

  /** The highest instance of each group whose value was sent to a receiving outlier. */
  private final Map<Integer, Long> sentUpTo = new HashMap<>();

  WrongValues(Script script, Agenda agenda, Oracle oracle) {
    this.swarm = script.swarm;
    this.fabric = script.fabric;
    this.hosts = script.hosts;
    this.oracle = oracle;
    this.figures = script.fabric.figures();
    SplittableRandom random = agenda.draws().of("who takes other values as chosen");
    this.outlier = script.hosts.get(random.nextInt(script.swarm.founders));
    this.isReceiver = random.nextInt(3) == 0;
    if (script.swarm.has(Fault.WRONG_VALUES) && script.swarm.founders >= 3) {
      outlier.setAside();
      script.fabric.teach(this::instead);
    }
  }

  /** Sends a wrong value from one node to another. */
  void inject(SplittableRandom random) {
    Host other = hosts.get(random.nextInt(swarm.founders));
    if (swarm.founders < 3 || other == outlier) {
      return;
    }
    Host receiver = isReceiver ? outlier : other;
    SimNetwork sender = fabric.at((isReceiver ? other : outlier).id());
    int group = random.nextInt(swarm.groups);
    Replica replica = oracle.group(group).observed(receiver).replica();
    if (sender == null
        || replica == null
        || replica.haltReason() != null
        || replica.chosenUpTo() < 1) {
      return;
    }
    long at = replica.chosenUpTo();
    Value chosen = oracle.group(group).chosen().value(at);
    // A right value that is still on its way would let the outlier outvote a right node.
    boolean mayArriveRight =
        at <= sentUpTo.getOrDefault(group, 0L)
            && !wrong.containsKey(new Target(receiver.id(), group, at));
    if (!chosen.equals(Value.NOOP) && !mayArriveRight) {
      wrong.put(new Target(receiver.id(), group, at), Value.NOOP);
      figures.count("wrong values taught");
      Learned.Builder learned =
          Learned.newBuilder().setFirst(at).setChosenUpTo(at).addValues(bytes(Value.NOOP));
      sender.send(
          receiver.id(),
          Lane.BULK,
          Envelope.newBuilder().setGroup(group).setLearned(learned).build());
    }
  }

  private static ByteString bytes(Value value) {
    return ByteString.copyFrom(value.bytes());
  }

  /**
   * Returns the message with the wrong values that its sender claims. Other messages are returned
   * unchanged.
   */
  private Envelope instead(int from, int to, Envelope message) {
    if (!message.hasLearned() || (isReceiver ? to : from) != outlier.id()) {
      return message;
    }
    Learned.Builder learned = message.getLearned().toBuilder();
    if (isReceiver) {
      long last = learned.getFirst() + learned.getValuesCount() - 1;
      sentUpTo.merge(message.getGroup(), learned.getValuesCount() == 0 ? 0 : last, Math::max);
    }
    for (int i = 0; i < learned.getValuesCount(); i++) {
      Value value = wrong.get(new Target(to, message.getGroup(), learned.getFirst() + i));
      if (value != null) {
        learned.setValues(i, bytes(value));
      }
    }
    return message.toBuilder().setLearned(learned).build();
  }
}

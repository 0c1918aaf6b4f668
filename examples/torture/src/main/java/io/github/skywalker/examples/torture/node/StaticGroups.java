package io.github.skywalker.examples.torture.node;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A node that holds all groups. */
final class StaticGroups implements Groups {
  private final List<KeyValueMachine> machines = new ArrayList<>();
  private final Node node;

  StaticGroups(NodeSettings settings) throws IOException {
    NodeOptions.Builder options =
        settings.nodeOptions().self(settings.self()).seeds(settings.seeds());
    for (int id = 0; id < settings.groups(); id++) {
      KeyValueMachine machine = new KeyValueMachine();
      machines.add(machine);
      GroupOptions.Builder group =
          settings.configure(GroupOptions.builder(id), machine).fastFailover(id % 2 == 1);
      if (!settings.founding().isEmpty()) {
        group.membership(Membership.founding(settings.founding()));
      }
      options.group(group.build());
    }
    node = PaxosNode.start(options.build());
  }

  @Override
  public Node node() {
    return node;
  }

  @Override
  public KeyValueMachine machine(int id) {
    return machines.get(id);
  }

  @Override
  public int idOf(NodeRequest ask) {
    return ask.group();
  }

  @Override
  public Route route(NodeRequest ask) {
    return new Route() {
      @Override
      public void propose(byte[] value, ProposeOptions options, ProposeCallback callback) {
        node.propose(ask.group(), value, options, callback);
      }

      @Override
      public String read(String key) {
        LocalReplica.of(node, ask.group()).readBarrier(ReadConsistency.LINEARIZABLE).join();
        return machine(ask.group()).get(key);
      }
    };
  }

  @Override
  public void close() {
    node.close();
  }
}

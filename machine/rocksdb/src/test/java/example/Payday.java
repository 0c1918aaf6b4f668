package example;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.paxos.PaxosNode;
import java.nio.file.Path;

class Payday {
  /** Starts a cluster of one node, pays Ann, and returns her balance: 100, then 200. */
  static long run(Path data, String address) throws Exception {
    try (RocksEngine engine = RocksEngine.builder().build()) {
      RocksGroupType banks =
          new RocksGroupType(
              engine, data.resolve("banks"), (group, disk) -> group.machine(new Bank(disk)));
      ManagedOptions managed =
          ManagedOptions.builder().address(address).join(address).groupType("bank", banks).build();
      try (Node node =
          PaxosNode.start(NodeOptions.builder().dataDirectory(data).managed(managed).build())) {
        node.ready().get();
        int group = node.control().catalog().createGroup("north", "bank", 1).get();

        byte[] command = Bank.CODECS.command(new Transfer("bank", "ann", 100));
        Bank.CODECS.result(node.propose(group, command).get()); // Throws after a refusal.
        byte[] query = Bank.CODECS.query("ann");
        byte[] answer = node.query(group, query, ReadConsistency.LINEARIZABLE).get();

        engine.beginStop();
        return Bank.CODECS.result(answer).getValue();
      }
    }
  }
}

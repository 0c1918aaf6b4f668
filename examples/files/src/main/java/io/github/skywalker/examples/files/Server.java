package io.github.skywalker.examples.files;

import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.machine.rocksdb.RocksEngine;
import io.github.skywalker.machine.rocksdb.RocksGroupType;
import io.github.skywalker.machine.tables.RocksTableMachine;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import java.nio.file.Path;

/** Runs a node with its files on RocksDB. Its admin port is 100 higher than its own. */
final class Server {
  private Server() {}

  static void run(int port, String[] nodes) throws Exception {
    Path data = Path.of("data-" + port);
    RocksEngine engine = RocksEngine.builder().libraryDirectory(data.resolve("lib")).build();
    var type =
        RocksGroupType.of(
            engine, data.resolve("files"), db -> new RocksTableMachine(db, FileTree::new));
    var managed = ManagedOptions.builder().address("127.0.0.1:" + port).join(nodes);
    managed.groupType("files", type).maxClients(100).clientsMayCreate("files", 64);
    Node node = PaxosNode.start(data.resolve("node"), managed.build());
    Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    AdminServer.start(node, AdminOptions.onLoopback(port + 100).withTokenFile(Path.of("token")));
    Thread.currentThread().join();
  }
}

package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.await;

import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.TestBed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test three nodes in virtual time, with a group. Each process has its own client. */
abstract class ThreeNodes {
  static final String GROUP = "jobs";
  static final CoordinationOptions OPTIONS =
      CoordinationOptions.DEFAULT.withLease(TestProcess.LEASE);

  @TempDir Path directory;
  ManagedCluster cluster;
  boolean clientsMaySubscribe = true;
  int maxClients = 4;
  Duration longestLease = Duration.ZERO;

  private final List<VirtualClient> clients = new ArrayList<>();

  @BeforeEach
  void startCluster() throws IOException {
    found("first");
  }

  void found(String name) throws IOException {
    describe(name);
    cluster.startFirst(3).node(0).group(GROUP).create(Coordination.TYPE, 3).join();
  }

  /** Replaces the cluster by one whose nodes have not started. */
  void describe(String name) throws IOException {
    GroupType type = Coordination.groupType(longestLease, TestBed.current().clock()::nanos);
    cluster = new ManagedCluster(directory.resolve(name), 5);
    cluster.managedOptions =
        options ->
            options
                .groupType(Coordination.TYPE, type)
                .maxClients(maxClients)
                .clientsMaySubscribe(clientsMaySubscribe && maxClients > 0);
  }

  @AfterEach
  void stopCluster() {
    clients.forEach(VirtualClient::close);
    clients.clear();
    cluster.close();
  }

  GroupHandle handle(String group) {
    clients.add(VirtualClient.connect(cluster.address(0), cluster.address(1), cluster.address(2)));
    return clients.get(clients.size() - 1).handle(group);
  }

  TestProcess start(String name) {
    TestProcess process = new TestProcess(handle(GROUP), name, OPTIONS);
    await(process.coordination.ready());
    return process;
  }

  List<Holder> holders() {
    return await(Coordination.holders(cluster.node(0).group(GROUP)));
  }

  static long now() {
    return TestBed.current().clock().nanos();
  }

  static Duration since(long nanos) {
    return Duration.ofNanos(now() - nanos);
  }
}

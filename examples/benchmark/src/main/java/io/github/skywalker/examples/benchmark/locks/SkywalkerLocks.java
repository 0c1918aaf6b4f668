package io.github.skywalker.examples.benchmark.locks;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.client.Client;
import io.github.skywalker.coordination.Coordination;
import io.github.skywalker.coordination.CoordinationOptions;
import io.github.skywalker.coordination.Hold;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.store.StoreWorker;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.ManagedNodes;
import io.github.skywalker.paxos.PaxosNode;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The module {@code skywalker-coordination} through clients, with the default options of nodes. */
public final class SkywalkerLocks implements LockSystem {
  /** The most contenders. */
  public static final int MAX_CONTENDERS = 500;

  private static final String GROUP = "locks";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private SkywalkerLocks() {}

  public static void main(String[] arguments) throws Exception {
    if (arguments[0].equals(StoreWorker.SERVER)) {
      runNode(Path.of(arguments[1]), arguments[2], List.of(arguments).subList(3, arguments.length));
    } else {
      LockWorker.serve(new SkywalkerLocks(), arguments);
    }
  }

  /** The node that starts last creates the group. */
  private static void runNode(Path directory, String address, List<String> all) throws IOException {
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(address)
            .join(all.toArray(String[]::new))
            .groupType(Coordination.TYPE, Coordination.groupType(Duration.ZERO))
            .maxClients(2 * MAX_CONTENDERS)
            .clientsMaySubscribe(true)
            .build();
    try (Node node =
        PaxosNode.start(NodeOptions.builder().managed(managed).dataDirectory(directory).build())) {
      if (address.equals(all.get(all.size() - 1))) {
        Waiting.result("The start of the node", node.ready());
        ManagedNodes.await("the nodes have not joined", () -> countUp(node) == all.size());
        Waiting.result("The creation", node.group(GROUP).create(Coordination.TYPE, all.size()));
      }
      System.out.println(ChildProcess.READY);
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static long countUp(Node node) {
    return node.control().catalog().layout().nodes().stream().filter(Layout.Host::isUp).count();
  }

  @Override
  public String start(Path directory, List<Closeable> servers) throws IOException {
    return String.join(",", StoreWorker.startServers(SkywalkerLocks.class, directory, servers));
  }

  @Override
  public Contender connect(String address, Duration lease) throws IOException {
    Client client = Client.connect(address.split(",", -1));
    Coordination coordination =
        Coordination.open(
            client.group(GROUP), "contender", CoordinationOptions.DEFAULT.withLease(lease));
    Waiting.result("The first lease", coordination.ready());
    return new Contender() {
      @Override
      public void underLock(Runnable task) throws Exception {
        Hold hold = coordination.lock("lock", PATIENCE);
        try (hold) {
          task.run();
        }
      }

      @Override
      public void lead(String election) throws IOException {
        CompletableFuture<Hold> term = new CompletableFuture<>();
        coordination.campaign(election, term::complete);
        Waiting.result("The election", term);
      }

      @Override
      public void close() {
        coordination.close();
        client.close();
      }
    };
  }
}

package io.github.skywalker.examples.benchmark.tenants;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.examples.benchmark.system.CountingMachine;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Managed groups of the library, with default options. */
public final class SkywalkerTenants implements TenantSystem {
  private static final String TYPE = "tenant";

  private SkywalkerTenants() {}

  public static void main(String[] arguments) throws IOException {
    TenantWorker.serve(new SkywalkerTenants(), arguments, System.out);
  }

  @Override
  public BooleanSupplier startNode(int index, List<String> addresses, Path directory)
      throws IOException {
    ManagedOptions managed =
        ManagedOptions.builder()
            .address(addresses.get(index))
            .join(addresses.toArray(String[]::new))
            .foundingDelay(Duration.ZERO)
            .maxClients(1)
            .clientsMayCreate(TYPE, Catalog.MAX_GROUPS)
            .groupType(TYPE, group -> group.machine(new CountingMachine()))
            .build();
    Node node =
        PaxosNode.start(NodeOptions.builder().managed(managed).dataDirectory(directory).build());
    CompletableFuture<Void> ready = node.ready();
    return () -> {
      if (!ready.isDone()) {
        return false;
      }
      ready.join(); // Throws if the node cannot become ready.
      return node.control().catalog().overview().nodes().size() == addresses.size();
    };
  }

  @Override
  public Tenants connect(List<String> addresses) throws IOException {
    Client client = Client.connect(addresses.toArray(String[]::new));
    Map<Integer, RemoteGroup> handles = new ConcurrentHashMap<>();
    return new Tenants() {
      private RemoteGroup handle(int group) {
        return handles.computeIfAbsent(group, number -> client.group("tenant-" + number));
      }

      @Override
      public CompletableFuture<Boolean> create(int group) {
        return handle(group)
            .create(TYPE, addresses.size())
            .handle(
                (id, failure) -> {
                  if (failure != null) {
                    System.err.println(
                        "Group " + group + " was not created: " + failure.getMessage());
                  }
                  return failure == null;
                });
      }

      @Override
      public void propose(int group, byte[] value, Consumer<Boolean> done) {
        handle(group).propose(value, result -> done.accept(result.status() == Status.OK));
      }
    };
  }
}

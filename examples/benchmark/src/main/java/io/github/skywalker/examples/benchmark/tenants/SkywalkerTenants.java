package io.github.skywalker.examples.benchmark.tenants;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.examples.benchmark.system.CountingMachine;
import io.github.skywalker.paxos.PaxosNode;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Managed groups of the library, with default options. */
public final class SkywalkerTenants implements TenantSystem {
  private static final String TYPE = "tenant";
  private static final long PRINT_PAUSE_NANOS = 1_000_000_000;

  private final PrintStream err;

  /** The time at which each status was last printed. Guarded by itself. */
  private final Map<Status, Long> printedAt = new EnumMap<>(Status.class);

  /** Creates a system whose clients print their failed calls to a stream. */
  SkywalkerTenants(PrintStream err) {
    this.err = err;
  }

  public static void main(String[] arguments) throws IOException {
    TenantWorker.serve(new SkywalkerTenants(System.err), arguments, System.out);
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
            .handle((id, failure) -> {
              if (failure != null) {
                ControlResult refusal = ControlResult.ofFailure(failure);
                err.printf(
                    Locale.ROOT,
                    "The creation of group %d has failed with %s: %s%n",
                    group,
                    refusal.status(),
                    refusal.detail());
              }
              return failure == null;
            });
      }

      @Override
      public void propose(int group, byte[] value, Consumer<Boolean> done) {
        handle(group)
            .propose(value, result -> done.accept(checkWrite(group, result, System.nanoTime())));
      }
    };
  }

  /**
   * Returns whether a write was executed, and prints its status if not. Thousands of writes can
   * fail together, so each status is printed at most once in a second. Thread: any.
   */
  boolean checkWrite(int group, ProposeResult result, long nowNanos) {
    if (result.status() == Status.OK) {
      return true;
    }
    synchronized (printedAt) {
      Long last = printedAt.get(result.status());
      if (last == null || nowNanos - last >= PRINT_PAUSE_NANOS) {
        printedAt.put(result.status(), nowNanos);
        err.printf(
            Locale.ROOT,
            "A write to group %d has failed with %s: %s%n",
            group,
            result.status(),
            result.detail());
      }
    }
    return false;
  }
}

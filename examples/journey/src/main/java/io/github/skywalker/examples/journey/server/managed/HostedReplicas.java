package io.github.skywalker.examples.journey.server.managed;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupType;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.DatabaseDirectory;
import io.github.skywalker.examples.journey.store.ManagedReplica;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Opens and deletes the databases of the groups that the library places here. Thread: any. */
public final class HostedReplicas implements GroupType, AutoCloseable {

  /** The name of the type of the groups in the catalog. */
  public static final String TYPE = "journey";

  private final DatabaseDirectory files;
  private final Consumer<GroupOptions.Builder> limits;
  private final Map<Integer, ManagedReplica> replicas = new ConcurrentHashMap<>();
  private final ManagedReplica.Shared shared = new ManagedReplica.Shared();

  private final int staticGroups;
  private final CompletableFuture<Node> node;

  /** Guarded by {@code this}. */
  private boolean isClosed;

  /**
   * Creates the type.
   *
   * @param limits sets the options that all groups have in common
   * @param staticGroups see {@link StaticOrigin#groups}
   * @param node completes when the node has started
   */
  public HostedReplicas(
      DatabaseDirectory files,
      Consumer<GroupOptions.Builder> limits,
      int staticGroups,
      CompletableFuture<Node> node) {
    this.staticGroups = staticGroups;
    this.node = node;
    this.files = files;
    this.limits = limits;
  }

  @Override
  public void configure(GroupOptions.Builder group) throws IOException {
    open(group, staticNumber(group.id()));
  }

  /** A recovery gives a converted group another id, so its name tells the number then. */
  private OptionalInt staticNumber(int id) throws IOException {
    if (id < staticGroups) {
      return OptionalInt.of(id);
    } else if (staticGroups == 0) {
      return OptionalInt.empty();
    }
    String name =
        node.join().control().catalog().layout().groups().stream()
            .filter(group -> group.id() == id)
            .findAny()
            .orElseThrow(() -> new IOException("the catalog has no group " + id + " any more"))
            .name();
    return IntStream.range(0, staticGroups)
        .filter(number -> SlotPlan.firstName(number).equals(name))
        .findAny();
  }

  private synchronized void open(GroupOptions.Builder group, OptionalInt staticNumber)
      throws IOException {
    if (isClosed) {
      throw new IOException("the server is stopping");
    }
    close(group.id());
    ManagedReplica replica =
        ManagedReplica.open(files, group.id(), staticNumber, replicas.size() + 1, shared);
    replicas.put(group.id(), replica);
    limits.accept(group.machine(replica));
  }

  @Override
  public synchronized void removed(int group) throws IOException {
    if (!isClosed) {
      close(group);
      files.delete(group);
    }
  }

  private void close(int group) throws IOException {
    ManagedReplica replica = replicas.remove(group);
    if (replica != null) {
      replica.database().close();
      replica.forgetEvents();
    }
  }

  void listen(ManagedReplica.Listener listener) {
    shared.listen(listener);
  }

  public @Nullable ManagedReplica get(int group) {
    return replicas.get(group);
  }

  Collection<ManagedReplica> all() {
    return replicas.values();
  }

  /** Returns the databases by the ids of their groups. */
  public Map<Integer, Database> databases() {
    return Maps.transformValues(replicas, ManagedReplica::database);
  }

  /** Divides the cache among the present replicas, and frees old events. */
  synchronized void tidy() throws IOException {
    for (ManagedReplica replica : replicas.values()) {
      replica.tidy(replicas.size());
    }
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    try (Closer closer = Closer.create()) {
      replicas.keySet().forEach(group -> closer.register(() -> close(group)));
    }
  }
}

package io.github.skywalker.examples.journey.server.groups;

import com.google.common.base.Ascii;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Settings;
import io.github.skywalker.examples.journey.keyspace.Usage;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.Store;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The groups of this server. Thread: any.
 *
 * @param node hosts the groups 0, 1, 2, …
 * @param databases the state machines of these groups, in the same order
 * @param store assigns keys to the groups
 * @param availability tracks which nodes answer and which groups have a majority
 * @param readers run the reads that have to wait
 * @param wantsRedirect whether the server was started with {@code --redirect}
 * @param wasConverted whether the data directory is from a version that always reported cluster
 *     mode
 * @param managed null in a static cluster. A managed one counts as one group without a database;
 *     see {@link SlotAccess}.
 */
public record Groups(
    Node node,
    List<Database> databases,
    Store store,
    Availability availability,
    DiskReaders readers,
    boolean wantsRedirect,
    boolean wasConverted,
    @Nullable GroupDirectory managed) {

  public int count() {
    return managed == null ? databases.size() : 1;
  }

  /** Whether several groups share the keys. */
  public boolean isDivided() {
    return managed == null ? count() > 1 : managed.map().isSharded();
  }

  /** Returns the replicated settings. */
  public Settings settings() {
    return managed == null ? database(0).settings() : managed.facts(0).settings();
  }

  /** Returns the amount of data in each group. */
  public List<Usage> usages() {
    return managed == null ? databases.stream().map(Database::usage).toList() : managed.usages();
  }

  public Database database(int group) {
    return databases.get(group);
  }

  /** Returns the ids of all groups. */
  public List<Integer> all() {
    return IntStream.range(0, count()).boxed().toList();
  }

  /** Whether keys are assigned to groups by their hash slots, which cluster mode requires. */
  public boolean hasSlots() {
    return store.distribution() == Distribution.SLOTS;
  }

  /** Whether the server acts as a node of Redis Cluster, and not as a single Redis. */
  public boolean isSharded() {
    return isDivided() || wantsRedirect;
  }

  /** Returns the error for a command that the cluster cannot execute at present; otherwise null. */
  public @Nullable String refusal(CommandSpec spec) {
    if (!spec.needsFormat3()) {
      return null;
    }
    return switch (spec.name()) {
      case "move", "swapdb" -> refusalOfDatabases(Ascii.toUpperCase(spec.name()));
      default -> refusalOfFormat3(Ascii.toUpperCase(spec.name()));
    };
  }

  /** Returns the error for a command that uses a database other than 0; null if it may. */
  public @Nullable String refusalOfDatabases(String command) {
    return isSharded()
        ? "ERR " + command + " is not allowed in cluster mode"
        : refusalOfFormat3(command);
  }

  private @Nullable String refusalOfFormat3(String command) {
    return store.hasFormat3()
        ? null
        : "ERR "
            + command
            + " works only after the upgrade is finalized; when all servers run this"
            + " version, run \"journey shell finalize-upgrade\"";
  }

  /** Whether the server tells clients that it is in cluster mode. */
  public boolean reportsCluster() {
    return (isSharded() || wasConverted) && hasSlots();
  }

  /** Whether the logs must stay readable for version 0.1.0. */
  public boolean usesFormat1() {
    return store.distribution() == Distribution.FORMAT_1;
  }
}

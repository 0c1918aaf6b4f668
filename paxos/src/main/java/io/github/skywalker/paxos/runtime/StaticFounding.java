package io.github.skywalker.paxos.runtime;

import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.util.OptionNames;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a founder of static groups with an empty log from taking part, until an operator or another
 * founder tells it that the cluster is new. It cannot tell a first start from a lost disk. Rule S9.
 *
 * <p>Thread: any.
 */
public final class StaticFounding {
  private final Set<Integer> otherFounders = new TreeSet<>();
  private final CompletableFuture<Void> allowed = new CompletableFuture<>();
  private final String obstacle;

  /** Begins the wait, unless the node has data, founds no group, or may found by itself. */
  public StaticFounding(NodeOptions options, boolean isLogEmpty) {
    int self = options.self().nodeId();
    for (GroupOptions group : options.groups()) {
      // The import of the state is the request for such a group.
      group
          .membership()
          .filter(founders -> founders.contains(self) && !group.beginsFromState())
          .ifPresent(founders -> founders.members().forEach(m -> otherFounders.add(m.nodeId())));
    }
    boolean isFounder = otherFounders.remove(self);
    if (!isFounder || !isLogEmpty || options.mayFound()) {
      allow();
    }
    this.obstacle =
        "this founder has no data, and founds its groups only on request ("
            + OptionNames.of("NodeOptions.mayFound")
            + "). "
            + advice(options);
  }

  /** Returns the next step for the operator of an empty node, static or managed. */
  public static String advice(NodeOptions options) {
    String command =
        "run \"skywalker init --admin HOST:ADMIN-PORT --admin-token-file FILE\" once, or call"
            + " control().foundCluster()";
    return "If the cluster is new, "
        + OptionNames.of(command).replace("HOST", options.self().host())
        + ". If it has existed before, do not: check the data directory, and start the other nodes";
  }

  /** Returns why the groups of this node take no part; null if they may. */
  public @Nullable String obstacle() {
    return allowed.isDone() ? null : obstacle;
  }

  public boolean isAllowed() {
    return allowed.isDone() && !allowed.isCancelled();
  }

  public Set<Integer> otherFounders() {
    return otherFounders;
  }

  /** Ends the wait. The waiting tasks run on this thread. */
  public void allow() {
    allowed.complete(null);
  }

  /** Ends the wait of a node that can never take part. The waiting tasks do not run. */
  public void abandon() {
    allowed.cancel(false);
  }

  /** Runs a task when the groups may take part: at once if they may now. */
  public void whenAllowed(Runnable task) {
    if (isAllowed()) {
      task.run();
    } else {
      var _ = allowed.thenRun(task);
    }
  }
}

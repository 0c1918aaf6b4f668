package io.github.skywalker.paxos.node;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.World;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lets the simulator start a node in another {@link World}. A public method of {@code PaxosNode}
 * for that purpose would be part of the API. Thread: any.
 */
public final class NodeAccess {

  /** A node, and its parts that the simulator inspects or calls. */
  public record Parts(
      Node api, NodeResources resources, GroupRegistry groups, NodeShutdown shutdown) {}

  public interface Starter {
    Parts start(NodeOptions options, World world, StepObserver stepObserver) throws IOException;
  }

  private static volatile @Nullable Starter starter;

  private NodeAccess() {}

  /** Called when the class {@code PaxosNode} is initialized. */
  public static void offer(Starter offered) {
    starter = offered;
  }

  /** Returns the starter, after the class {@code PaxosNode} has been initialized. */
  public static Starter starter() {
    return Objects.requireNonNull(starter);
  }
}

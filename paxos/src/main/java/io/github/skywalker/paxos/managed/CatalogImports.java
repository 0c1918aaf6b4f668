package io.github.skywalker.paxos.managed;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogCommands;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.FirstStates;
import io.github.skywalker.paxos.managed.catalog.GroupCreation;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.FirstState;
import io.github.skywalker.proto.ImportStep;
import io.github.skywalker.proto.ImportedGroup;
import io.github.skywalker.proto.Purpose;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The part of the catalog in the creation of groups from a state. Rule G31. Thread: any. */
public record CatalogImports(ClusterView view, CatalogAccess access) {

  /** Returns the members that the groups have, or would get now. */
  public CompletableFuture<List<ImportedGroup>> plan(ImportStep step) {
    Set<String> types = view.options().groupTypes().keySet();
    if (!view.isWitness(view.self()) && !types.contains(step.getType())) {
      throw new NodeException(
          Status.INVALID_NODE,
          "This node has no group type \"" + step.getType() + "\"; its types are " + types);
    }
    return access
        .catchUp()
        .thenApply(applied -> new CatalogCommands(view.catalog()).plan(command(step).getCreate()));
  }

  /** Creates all groups, or none. Returns the id of the first one. */
  public CompletableFuture<Integer> create(ImportStep step) {
    return access
        .loaded()
        .thenCompose(_ -> access.submit(command(step)))
        .thenApply(CatalogResult::getGroup);
  }

  private CatalogCommand.Builder command(ImportStep step) {
    CatalogCommand.Builder command =
        GroupCreation.command(
            view,
            step.getName(),
            step.getHasShards() ? Purpose.SHARD : Purpose.SINGLE,
            step.getType(),
            step.getReplicas(),
            0);
    command.getCreateBuilder().addAllImported(step.getGroupsList());
    return command;
  }

  /**
   * Returns the group with a name in this node's copy of the catalog. Returns null if there is
   * none, or if it has not begun from the state: the copy may be old.
   */
  public @Nullable CatalogGroup rowOf(String name, FirstState state) {
    CatalogGroup row = view.catalog().group(name);
    return row != null && FirstStates.hasBegunFrom(row, state) ? row : null;
  }

  public boolean isManaged(int group) {
    return view.catalog().isManaged(group);
  }
}

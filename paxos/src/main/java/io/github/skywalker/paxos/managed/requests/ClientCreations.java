package io.github.skywalker.paxos.managed.requests;

import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.GroupCreation;
import io.github.skywalker.paxos.managed.catalog.NewGroups;
import io.github.skywalker.proto.CatalogCommand;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Purpose;
import java.util.concurrent.CompletableFuture;

/** Creates groups for clients, on a member of the catalog. Thread: any. */
record ClientCreations(ClusterView view, NewGroups newGroups) {

  /**
   * Returns the encoded id of the group.
   *
   * @throws IllegalArgumentException if the request is invalid or not allowed
   */
  CompletableFuture<byte[]> create(GroupRequest request, Group catalog)
      throws InvalidProtocolBufferException {
    CreateGroup asked = CreateGroup.parseFrom(request.getValue());
    String type = Catalog.checkName("the type of a group", asked.getType());
    if (asked.getPurpose() == Purpose.UNRECOGNIZED) {
      throw new IllegalArgumentException("the kind of the group is unknown. Upgrade the nodes");
    }
    Integer limit = view.options().clientsMayCreate().get(type);
    if (limit == null) {
      throw new IllegalArgumentException(
          "node "
              + view.selfLabel()
              + " lets clients create no groups of the type \""
              + type
              + "\". Set ManagedOptions.clientsMayCreate on all nodes");
    }
    CatalogCommand command =
        GroupCreation.command(
                view, asked.getName(), asked.getPurpose(), type, asked.getReplicas(), limit)
            .build();
    return catalog
        .proposals()
        .libraryPropose(command.toByteArray())
        .thenCompose(outcome -> newGroups.created(idOf(outcome)))
        .thenCompose(newGroups::succeeded)
        .thenApply(Ints::toByteArray);
  }

  private static int idOf(ProposeResult outcome) {
    try {
      return CatalogAccess.resultOf(outcome).getGroup();
    } catch (NodeException failed) {
      // The client repeats a request that was not answered, but not one that the catalog has
      // refused.
      throw new NodeException(
          outcome.output() == null ? Status.UNAVAILABLE : Status.CONFLICT,
          String.valueOf(failed.getMessage()));
    }
  }
}

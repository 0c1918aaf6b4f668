package io.github.skywalker.paxos.managed.requests;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClientPolicy;
import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.ConsumerChange;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.FeedCall;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Purpose;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Checks each request of a client against the policy, before any handler gets it. The switches here
 * have no default, so a new kind of request does not compile without a decision. Rule Q14. Thread:
 * any.
 */
record ClientGate(ClientRights rights, ClusterView view, RequestTargets targets) {

  /** Returns whether a request may be served. If not, this method answers it. */
  boolean admits(Requester from, GroupRequest request) {
    if (!rights.restrict(from)) {
      return true;
    }
    try {
      return check(from, request);
    } catch (InvalidProtocolBufferException malformed) {
      return refuse(from, refusal(request, "the request cannot be parsed"));
    }
  }

  private boolean check(Requester from, GroupRequest request)
      throws InvalidProtocolBufferException {
    return switch (request.getKind()) {
      case OPEN, PROPOSE, PROPOSE_IN_VERSION, PROPOSE_RUN, CANCEL ->
          inGroup(from, request, Action.WRITE);
      case QUERY, QUERY_MACHINE, QUERY_RUN, VERSION, MASTER -> inGroup(from, request, Action.READ);
      case DESCRIBE -> checkDescription(from, request);
      case FEED_CALL -> checkCall(from, request, FeedCall.parseFrom(request.getValue()));
      case CREATE_GROUP -> checkCreation(from, request, CreateGroup.parseFrom(request.getValue()));
      case PROBE -> checkProbe(from, request);
      case FEED_POLL -> true; // FeedRequests checks each watch, again and again.
      case NODES -> true; // The answer has only the addresses of nodes.
      case LIST_NODES -> isForCatalog(request) || refuseKind(from, request);
      case RELAYED, NO_KIND, UNRECOGNIZED -> refuse(from, refusal(request, Replies.INVALID_KIND));
    };
  }

  /** A client needs the types for each of these actions. */
  private boolean checkDescription(Requester from, GroupRequest request) {
    CatalogGroup row = targets.find(from, request);
    return Stream.of(Action.WRITE, Action.SUBSCRIBE)
            .anyMatch(action ->
                request.getName().isEmpty()
                    ? row != null && rights.allow(from, action, row)
                    : rights.allow(from, action, request.getName()))
        || inGroup(from, request, Action.READ);
  }

  /** The creation of a shard creates all shards with its name. Rule G28. */
  private boolean checkCreation(Requester from, GroupRequest request, CreateGroup asked) {
    return Shard.ofGroup(asked.getName())
        .filter(shard -> asked.getPurpose() != Purpose.SINGLE)
        .map(Shard::allGroups)
        .orElse(List.of(asked.getName()))
        .stream()
        .allMatch(group -> inName(from, request, Action.CREATE, group));
  }

  private static boolean isForCatalog(GroupRequest request) {
    return request.getName().isEmpty() && request.getGroup() == Catalog.GROUP;
  }

  private boolean checkCall(Requester from, GroupRequest request, FeedCall call) {
    boolean isForCatalog = isForCatalog(request);
    return switch (call.getCallCase()) {
      case QUERY -> inGroup(from, request, Action.READ);
      case STATUS, REGISTER, COMMIT -> inGroup(from, request, Action.SUBSCRIBE);
      case REMOVE, TRIM -> inGroup(from, request, Action.MANAGE_FEED);
      case LIST -> isForCatalog || refuseKind(from, request); // FeedRequests omits other groups.
      case CONSUMER ->
          isForCatalog ? checkChange(from, request, call.getConsumer()) : refuseKind(from, request);
      case CALL_NOT_SET -> refuseKind(from, request); // Also a delivery of messages.
    };
  }

  private boolean checkChange(Requester from, GroupRequest request, ConsumerChange change) {
    return switch (change.getChangeCase()) {
      case JOIN -> true; // ConsumerRequests limits its effect and its answer.
      case ATTACH -> inId(from, request, Action.SUBSCRIBE, change.getAttach());
      case DETACH -> inId(from, request, Action.MANAGE_FEED, change.getDetach());
      case TOLD -> checkTold(from, request, change.getTold());
      case CHANGE_NOT_SET -> refuseKind(from, request);
    };
  }

  private boolean checkTold(Requester from, GroupRequest request, ConsumerChange.Told told) {
    return (told.getName().isEmpty() || inName(from, request, Action.SUBSCRIBE, told.getName()))
        && (told.getType().isEmpty()
            || inName(from, request, Action.SUBSCRIBE, ClientPolicy.ALL_GROUPS))
        && told.getGroupsList().stream().allMatch(id -> inId(from, request, Action.SUBSCRIBE, id));
  }

  /** Without this check, a client could find out which groups exist. */
  private boolean checkProbe(Requester from, GroupRequest probe) {
    CatalogGroup row = targets.find(from, probe);
    return (row != null
            && (row.getId() == Catalog.GROUP
                || Arrays.stream(Action.values()).anyMatch(any -> rights.allow(from, any, row))))
        || refuse(from, Replies.to(probe, GroupReply.Kind.NOT_WORKING).build());
  }

  /** Checks the group to which a request is addressed. A name needs no group. */
  private boolean inGroup(Requester from, GroupRequest request, Action action) {
    boolean isAllowed;
    if (request.getName().isEmpty()) {
      CatalogGroup row = view.catalog().group(request.getGroup());
      if (row == null) {
        // The handler must not look for the group again, since it may have appeared by then.
        Runs.divide(request).forEach(single -> targets.unknown(from, single));
        return false;
      }
      isAllowed = rights.allow(from, action, row);
    } else {
      isAllowed = rights.allow(from, action, request.getName());
    }
    if (isAllowed) {
      return true;
    }
    String why = ClientRights.refusal(from, action, request.getName(), request.getGroup());
    return refuse(
        from, action == Action.WRITE ? Replies.denial(request, why) : refusal(request, why));
  }

  private boolean inName(Requester from, GroupRequest request, Action action, String name) {
    return rights.allow(from, action, name)
        || refuse(from, refusal(request, ClientRights.refusal(from, action, name, Catalog.GROUP)));
  }

  /** Checks a group that a call to the catalog names. It may be deleted. */
  private boolean inId(Requester from, GroupRequest request, Action action, int id) {
    CatalogState state = view.catalog();
    boolean isDeleted = state.isDeleted(id); // Read first, since a deletion removes the row.
    CatalogGroup row = state.group(id);
    String deletedName = state.consumers().nameOfDeleted(id);
    if (row == null && deletedName == null) {
      // A call about a deleted group without consumers has no effect.
      String why = "node " + view.selfLabel() + " does not know the group " + id;
      return isDeleted
          || refuse(from, Replies.to(request, GroupReply.Kind.RETRY).setDetail(why).build());
    }
    return (row == null
            ? rights.allow(from, action, Objects.requireNonNull(deletedName))
            : rights.allow(from, action, row))
        || refuse(from, refusal(request, ClientRights.refusal(from, action, "", id)));
  }

  private static GroupReply refusal(GroupRequest request, String why) {
    return Replies.refusal(request, Status.CONFLICT, why).toBuilder()
        .setFurther(Runs.count(request) - 1)
        .build();
  }

  private static boolean refuseKind(Requester from, GroupRequest request) {
    return refuse(from, refusal(request, Replies.INVALID_KIND));
  }

  private static boolean refuse(Requester from, GroupReply reply) {
    from.reply(reply);
    return false;
  }
}

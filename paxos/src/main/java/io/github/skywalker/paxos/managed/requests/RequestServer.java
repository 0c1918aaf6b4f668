package io.github.skywalker.paxos.managed.requests;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.CallRequest;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.network.requests.SessionRequest;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogState;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.NewGroups;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.NotInlined;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the requests of clients, of other nodes and of this node to the handlers of their kinds.
 * The node keeps only a count of the requests in progress: the sessions are in the log of each
 * group.
 *
 * <p>Thread: any.
 */
public final class RequestServer {
  /** The most nodes that a client is told of at once. */
  private static final int MAX_NAMED_NODES = 32;

  /** Serves a request to a group that works on this node. */
  private interface GroupHandler {
    void serve(Requester from, GroupRequest request, CatalogGroup row, Group group)
        throws InvalidProtocolBufferException;
  }

  /**
   * The last refusal among requests that have arrived together. The later proposals of its session
   * would only fill the log.
   */
  static final class LastRefusal implements Consumer<GroupReply> {
    volatile @Nullable GroupReply reply;

    @Override
    public void accept(GroupReply refusal) {
      reply = refusal;
    }
  }

  private final ClusterView view;
  private final FeedRequests feeds;
  private final OpenAttempts attempts = new OpenAttempts();
  private final RequestTargets targets;
  private final ClientGate gate;
  private final ProposalRequests proposals;
  private final CallRequests calls;

  public RequestServer(
      ClusterView view, NearestReplicas nearest, FeedRequests feeds, NewGroups newGroups) {
    this.view = view;
    this.feeds = feeds;
    this.targets = new RequestTargets(view, nearest, feeds.rights);
    this.gate = new ClientGate(feeds.rights, view, targets);
    NodeResources resources = view.resources();
    ResultSender sender =
        new ResultSender(resources.options().maxFrameBytes() / 2, view, targets, attempts);
    this.proposals =
        new ProposalRequests(
            resources.clock(), resources.storage().directory(), targets, sender, attempts);
    this.calls = new CallRequests(view, nearest, feeds, targets, sender, attempts, newGroups);
  }

  public void received(Requester from, List<GroupRequest> requests) {
    LastRefusal refusal = new LastRefusal();
    for (GroupRequest request : requests) {
      if (gate.admits(from, request)) {
        serve(from, request, refusal);
      }
    }
  }

  @NotInlined
  void serve(Requester from, GroupRequest request, LastRefusal refusal) {
    switch (request.getKind()) {
      case OPEN, PROPOSE, PROPOSE_IN_VERSION, PROPOSE_RUN, CANCEL ->
          serveSession(from, request, refusal);
      case QUERY, QUERY_MACHINE -> serveInGroup(calls::query, from, request, refusal);
      case QUERY_RUN -> serveQueries(from, request, refusal);
      case FEED_CALL -> serveInGroup(calls::callFeed, from, request, refusal);
      case VERSION -> serveInGroup(calls::version, from, request, refusal);
      case DESCRIBE -> serveInGroup(calls::describe, from, request, refusal);
      case MASTER -> serveInGroup(calls::master, from, request, refusal);
      case LIST_NODES -> serveInGroup(calls::listNodes, from, request, refusal);
      case CREATE_GROUP -> serveInGroup(calls::createGroup, from, request, refusal);
      case FEED_POLL -> feeds.watches.received(from, request);
      case PROBE -> from.reply(answerProbe(from, request));
      case NODES -> from.reply(runningNodes(request));
      // RelayServer unpacks the requests that another node has relayed.
      case RELAYED, NO_KIND, UNRECOGNIZED -> refuseKind(from, request);
    }
  }

  private void serveQueries(Requester from, GroupRequest run, LastRefusal refusal) {
    if (Runs.isRun(run)) {
      serve(from, CallRequest.of(run), refusal);
    } else {
      refuseKind(from, run);
    }
  }

  /** Serves queries. Only those that cannot run now become messages, each with its own answer. */
  @NotInlined
  void serve(Requester from, CallRequest queries, LastRefusal refusal) {
    CatalogGroup row = targets.find(queries.group(), !from.isClient());
    Group group = row == null ? null : view.local(row.getId());
    if (row == null
        || group == null
        || !CatalogState.serves(row)
        || !view.serves(row.getId())
        || targets.isFutile(queries.consistency(), row, group)) {
      queries.divide().forEach(single -> serve(from, single.message(), refusal));
      return;
    }
    try {
      calls.query(from, queries, row, group);
    } catch (IllegalArgumentException invalid) {
      queries.divide().forEach(single -> refuseInvalid(from, single.message(), invalid));
    }
  }

  private void serveSession(Requester from, GroupRequest message, LastRefusal refusal) {
    if (message.getKind() == GroupRequest.Kind.PROPOSE_RUN && !Runs.isRun(message)) {
      refuseKind(from, message);
      return;
    }
    SessionRequest request;
    try {
      request = SessionRequest.of(message);
    } catch (IllegalArgumentException invalid) {
      Runs.divide(message).forEach(single -> refuseInvalid(from, single, invalid));
      return;
    }
    serve(from, request, refusal);
  }

  /** Queues a request of a session. If that fails, each of its proposals gets its own answer. */
  @NotInlined
  void serve(Requester from, SessionRequest request, LastRefusal refusal) {
    CatalogGroup row = targets.find(request.group(), !from.isClient());
    Group group = row == null ? null : view.local(row.getId());
    boolean isServed =
        refusal.reply == null
            && row != null
            && group != null
            && view.serves(row.getId())
            && !targets.lacksMajority(row, group);
    if (isServed && queue(from, request, requireNonNull(row), requireNonNull(group), refusal)) {
      return;
    }
    for (SessionRequest single : request.divide()) {
      serveInGroup(
          (sender, message, itsRow, itsGroup) -> queue(sender, single, itsRow, itsGroup, refusal),
          from,
          single.message(),
          refusal);
    }
  }

  /** Returns false if the request is a run that must be divided. */
  private boolean queue(
      Requester from, SessionRequest request, CatalogGroup row, Group group, LastRefusal refusal) {
    try {
      return proposals.propose(from, request, row, group, refusal);
    } catch (IllegalArgumentException invalid) {
      request.divide().forEach(single -> refuseInvalid(from, single.message(), invalid));
      return true;
    }
  }

  private void refuseInvalid(
      Requester from, GroupRequest request, IllegalArgumentException invalid) {
    from.reply(Replies.refusal(request, Status.CONFLICT, String.valueOf(invalid.getMessage())));
  }

  private static void refuseKind(Requester from, GroupRequest request) {
    from.reply(Replies.refusal(request, Status.CONFLICT, Replies.INVALID_KIND));
  }

  private void serveInGroup(
      GroupHandler handler, Requester from, GroupRequest request, LastRefusal refusal) {
    GroupReply last = refusal.reply;
    if (last != null && last.getSession() == request.getSession()) {
      from.reply(Replies.to(request, GroupReply.Kind.RETRY).setDetail(last.getDetail()).build());
      return;
    }
    CatalogGroup row = targets.find(from, request);
    if (row == null) {
      targets.unknown(from, request);
      return;
    }
    Group group = view.local(row.getId());
    if (!CatalogState.serves(row) && !needsFormerShard(request)) {
      from.reply(RequestTargets.split(request).build());
    } else if (group == null || !view.serves(row.getId())) {
      refuse(from, targets.notServed(request, row, group), refusal);
    } else if (targets.isFutile(request.getConsistency(), row, group)) {
      String why =
          String.format(
              "node %s reaches no majority of %s",
              view.selfLabel(), GroupKey.of(request).describe(view.labels()));
      refuse(from, targets.retry(request, row, why), refusal);
    } else {
      try {
        handler.serve(from, request, row, group);
      } catch (IllegalArgumentException invalid) {
        refuseInvalid(from, request, invalid);
      } catch (InvalidProtocolBufferException malformed) {
        from.reply(Replies.refusal(request, Status.CONFLICT, "the request cannot be parsed"));
      }
    }
  }

  /** Whether only the shard itself knows if it has executed a request before its seal. */
  private static boolean needsFormerShard(GroupRequest request) {
    return switch (request.getKind()) {
      case PROPOSE, PROPOSE_IN_VERSION, PROPOSE_RUN, CANCEL -> true;
      default ->
          request.getKind() == GroupRequest.Kind.FEED_CALL
              && CallRequests.concernsMessages(request);
    };
  }

  private static void refuse(Requester from, GroupReply reply, LastRefusal refusal) {
    refusal.accept(reply);
    from.reply(reply);
  }

  /** Tells a sender whether it should keep waiting for this node. Rule E14. */
  private GroupReply answerProbe(Requester from, GroupRequest probe) {
    if (attempts.isComputing(probe.getAttempt())) { // The answer no longer needs a majority.
      return Replies.to(probe, GroupReply.Kind.WORKING).setIsComputing(true).build();
    }
    CatalogGroup row = targets.find(from, probe);
    Group group = row == null ? null : view.local(row.getId());
    boolean works =
        group != null && attempts.contains(probe.getAttempt()) && view.reachesMajority(group);
    GroupReply.Builder reply =
        Replies.to(probe, works ? GroupReply.Kind.WORKING : GroupReply.Kind.NOT_WORKING);
    // The query that blocks the machines would be as slow on another replica.
    if (row != null
        && group != null
        && view.serves(row.getId())
        && view.reachesMajority(group)
        && group.reads().blockedNanos() == 0) {
      reply.setUnexecuted(Math.max(0, group.view().chosenUpTo() - group.readOnly().appliedUpTo()));
      if (works && reply.getUnexecuted() > 0) {
        targets.nameOtherServer(reply, row);
      }
    }
    return reply.build();
  }

  private GroupReply runningNodes(GroupRequest request) {
    GroupReply.Builder reply = Replies.to(request, GroupReply.Kind.RUNNING_NODES);
    Group catalog = view.local(Catalog.GROUP);
    reply.setIsCutOff(catalog == null || !view.reachesMajority(catalog));
    view.runningNodes()
        .filter(node -> !node.getWitness())
        .limit(MAX_NAMED_NODES)
        .forEach(node -> reply.addNodes(node.getMember()));
    return reply.build();
  }
}

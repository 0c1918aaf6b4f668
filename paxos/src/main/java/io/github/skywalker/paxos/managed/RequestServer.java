package io.github.skywalker.paxos.managed;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Enums;
import com.google.protobuf.ByteString;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.RunResults;
import io.github.skywalker.machine.SessionResult;
import io.github.skywalker.machine.SessionStep;
import io.github.skywalker.network.requests.GroupKey;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.network.requests.ProposalCondition;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.NotInlined;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of clients, of other nodes and of this node to managed groups. It keeps only
 * a count of the requests in progress: the sessions are in the log of each group.
 *
 * <p>Thread: any.
 */
final class RequestServer {
  /**
   * A sender in this process, which also gets outputs that are not bytes, or are {@link HeldBytes}.
   */
  interface LocalRequester extends Requester {
    /** Returns the condition of a proposal that is being received; null if it has none. */
    default @Nullable ProposalCondition conditionOf(GroupRequest request) {
      return null;
    }

    void reply(GroupReply reply, List<? extends @Nullable Object> outputs);
  }

  /** The most nodes that a client is told of at once. */
  private static final int MAX_NAMED_NODES = 32;

  private final ClusterView view;
  private final NearestReplicas nearest;
  private final FeedRequests feeds;
  private final ClientCreations creations;
  private final SpillStore results;
  private final QueryTurns turns;
  private final int maxOutputBytes;
  private final AtomicInteger turn = new AtomicInteger();
  private final OpenAttempts attempts = new OpenAttempts();

  RequestServer(
      NodeResources resources, ClusterView view, NearestReplicas nearest, FeedRequests feeds) {
    NodeOptions options = resources.options();
    this.results = resources.storage().results();
    this.turns = new QueryTurns(results, options.maxResultBytes());
    this.nearest = nearest;
    this.feeds = feeds;
    this.view = view;
    this.creations = new ClientCreations(options.managed().orElseThrow(), view);
    this.maxOutputBytes = options.maxFrameBytes() / 2;
  }

  void received(Requester from, List<GroupRequest> requests) {
    // After a refusal, the later proposals of the session would only fill the log.
    received(from, requests, new AtomicReference<>());
  }

  /** Serves requests, and notes the last refusal of a proposal. */
  @NotInlined
  private void received(
      Requester from, List<GroupRequest> requests, AtomicReference<@Nullable GroupReply> refusal) {
    for (GroupRequest request : requests) {
      if (Runs.isRun(request)) {
        if (refusal.get() != null || !proposeRun(from, request)) {
          received(from, Runs.divide(request), refusal);
        }
        continue;
      }
      if (request.getKind() == GroupRequest.Kind.PROBE) {
        from.reply(answerProbe(from, request));
        continue;
      }
      if (request.getKind() == GroupRequest.Kind.NODES) {
        from.reply(runningNodes(request));
        continue;
      }
      if (request.getKind() == GroupRequest.Kind.FEED_POLL) {
        feeds.watches.received(from, request);
        continue;
      }
      GroupReply last = refusal.get();
      if (last != null && last.getSession() == request.getSession()) {
        from.reply(Replies.to(request, GroupReply.Kind.RETRY).setDetail(last.getDetail()).build());
        continue;
      }
      try {
        serve(from, request, refusal);
      } catch (IllegalArgumentException invalid) {
        from.reply(Replies.refusal(request, Status.CONFLICT, String.valueOf(invalid.getMessage())));
      }
    }
  }

  /** Tells a sender whether it should keep waiting for this node. Rule E14. */
  private GroupReply answerProbe(Requester from, GroupRequest probe) {
    CatalogGroup row = find(from, probe);
    Group group = row == null ? null : view.local(row.getId());
    boolean works =
        group != null && attempts.contains(probe.getAttempt()) && view.reachesMajority(group);
    return Replies.to(probe, works ? GroupReply.Kind.WORKING : GroupReply.Kind.NOT_WORKING).build();
  }

  private GroupReply runningNodes(GroupRequest request) {
    GroupReply.Builder reply = Replies.to(request, GroupReply.Kind.RUNNING_NODES);
    view.runningNodes()
        .filter(node -> !node.getWitness())
        .limit(MAX_NAMED_NODES)
        .forEach(node -> reply.addNodes(node.getMember()));
    return reply.build();
  }

  /** Whether a request would only take the places of other groups until its timeout. Rule Q10. */
  private boolean isFutile(GroupRequest request, CatalogGroup row, Group group) {
    if (request.getConsistency().equals(ReadConsistency.LOCAL.name())
        || view.reachesMajority(group)) {
      return false;
    }
    int leader = view.leader(row);
    return leader == 0 || leader == view.self();
  }

  private @Nullable CatalogGroup find(Requester from, GroupRequest request) {
    CatalogGroup row =
        request.getName().isEmpty()
            ? view.catalog().group(request.getGroup())
            : view.catalog().group(request.getName());
    boolean mayAsk =
        request.getKind() == GroupRequest.Kind.CREATE_GROUP
            || request.getKind() == GroupRequest.Kind.FEED_CALL
            || request.getKind() == GroupRequest.Kind.PROBE;
    return row != null && row.getId() == Catalog.GROUP && from.isClient() && !mayAsk ? null : row;
  }

  private void serve(
      Requester from, GroupRequest request, AtomicReference<@Nullable GroupReply> refusal) {
    CatalogGroup row = find(from, request);
    Group group = row == null ? null : view.local(row.getId());
    if (row == null) {
      unknown(from, request);
    } else if (group == null || !view.serves(row.getId())) {
      GroupReply reply = notServed(request, row, group);
      refusal.set(reply);
      from.reply(reply);
    } else if (isFutile(request, row, group)) {
      GroupReply reply =
          retry(
              request,
              row,
              "node " + view.self() + " reaches no majority of " + GroupKey.of(request));
      refusal.set(reply);
      from.reply(reply);
    } else if (request.getKind() == GroupRequest.Kind.QUERY
        || request.getKind() == GroupRequest.Kind.QUERY_MACHINE) {
      query(from, request, row, group);
    } else if (request.getKind() == GroupRequest.Kind.FEED_CALL) {
      answerLater(from, request, row, group, feeds.call(from, request, row, group, turns));
    } else if (request.getKind() == GroupRequest.Kind.CREATE_GROUP
        && row.getId() == Catalog.GROUP) {
      answerLater(from, request, row, group, creations.create(request, group));
    } else {
      String notReached =
          request.getRequiredVersion() == 0
              ? null
              : group.versions().lastingRefusal(optionsOf(request));
      // A repetition would delay the later proposals of the session. Rule U5.
      if (notReached != null) {
        GroupReply reply = Replies.refusal(request, Status.UNAVAILABLE, notReached);
        refusal.set(reply);
        from.reply(reply);
        return;
      }
      propose(from, request, row, group, refusal::set);
    }
  }

  /**
   * Answers for a group that this node's copy of the catalog lacks. It may have been created just
   * now.
   */
  private void unknown(Requester from, GroupRequest request) {
    Group catalog = view.local(Catalog.GROUP);
    GroupReply.Builder again = Replies.to(request, GroupReply.Kind.RETRY);
    if (request.getName().isEmpty() && view.catalog().isDeleted(request.getGroup())) {
      from.reply(noGroup(request));
    } else if (catalog == null) {
      from.reply(
          again
              .setDetail("node " + view.self() + " has not joined a cluster yet, or is closing")
              .build());
    } else {
      var unused =
          catalog
              .reads()
              .libraryBarrier(null)
              .whenComplete(
                  (applied, failure) -> {
                    if (failure == null && find(from, request) == null) {
                      from.reply(noGroup(request));
                    } else {
                      from.reply(
                          again
                              .setDetail(failure == null ? "" : "the catalog does not answer")
                              .build());
                    }
                  });
    }
  }

  private static GroupReply noGroup(GroupRequest request) {
    String name = request.getName();
    String detail =
        name.isEmpty()
            ? "the cluster has no group with the id " + request.getGroup()
            : CatalogCommands.noGroup(
                name.substring(0, Math.min(name.length(), Catalog.MAX_NAME_CHARACTERS)));
    return Replies.to(request, GroupReply.Kind.NO_GROUP).setDetail(detail).build();
  }

  private GroupReply notServed(GroupRequest request, CatalogGroup row, @Nullable Group group) {
    String stopped = group == null ? null : group.machineStop().reason();
    String why = "node " + view.self() + " does not serve " + GroupKey.of(request);
    GroupReply reply =
        retry(request, row, why + (stopped == null ? " at present" : ": " + stopped));
    return group != null && group.machineStop().failsOnMajority()
        ? reply.toBuilder().setStatus(Status.HALTED.name()).build()
        : reply;
  }

  private GroupReply retry(GroupRequest request, CatalogGroup row, String why) {
    GroupReply.Builder reply = Replies.to(request, GroupReply.Kind.RETRY).setDetail(why);
    boolean leads = view.leader(row) == view.self();
    int other = leads ? view.self() : view.otherServer(row, 0, turn.getAndIncrement());
    // Two near members that both refuse must not name each other.
    boolean isMember = row.getMembersList().contains(view.self());
    name(reply, isMember ? other : nearest.find(request.getZone(), row, other));
    return reply.build();
  }

  private void name(GroupReply.Builder reply, int better) {
    CatalogNode node = view.catalog().node(better);
    if (node != null) {
      reply.setBetter(node.getMember());
    }
  }

  /** Proposes all values of a run, or none. Returns whether it has. */
  private boolean proposeRun(Requester from, GroupRequest run) {
    CatalogGroup row = find(from, run);
    Group group = row == null ? null : view.local(row.getId());
    if (row == null || group == null || !view.serves(row.getId()) || isFutile(run, row, group)) {
      return false;
    }
    boolean isAccepted =
        view.hasFormat4()
            && run.getSequence() >= 1
            && run.getMasterVersion() == 0
            && run.getRequestMillis() == 0
            && run.getRequiredVersion() == 0
            && group
                .proposals()
                .proposeRun(
                    new SessionStep(
                        run.getSession(),
                        run.getSequence(),
                        run.getAnsweredUpTo(),
                        run.getMachine()),
                    run.getValuesList(),
                    result -> answerRun(from, run, row, group, result));
    if (isAccepted) {
      attempts.begun(run);
    }
    return isAccepted;
  }

  @NotInlined
  private void answerRun(
      Requester to, GroupRequest run, CatalogGroup row, Group group, ProposeResult result) {
    if (result.output() instanceof RunResults results) {
      answerRun(to, run, group, results.all());
    } else {
      Runs.divide(run).forEach(each -> answerProposal(to, each, row, group, result, failure -> {}));
    }
    attempts.answered(run, Runs.count(run));
  }

  /** Sends the results of a run, with one reply for those that differ only in their outputs. */
  private void answerRun(Requester to, GroupRequest run, Group group, List<SessionResult> results) {
    int next = 0;
    while (next < results.size()) {
      List<@Nullable Object> outputs = CommonReply.outputs(results, next, maxOutputBytes);
      GroupReply.Builder reply =
          replyOf(run, results.get(next))
              .setSequence(run.getSequence() + next)
              .setFurther(outputs.size() - 1);
      answer(to, masterOf(group), reply.setGroup(group.id()), outputs);
      next += outputs.size();
    }
  }

  private void answerProposal(
      Requester to,
      GroupRequest request,
      CatalogGroup row,
      Group group,
      ProposeResult result,
      Consumer<GroupReply> refused) {
    if (result.output() instanceof SessionResult outcome) {
      GroupReply.Builder reply = replyOf(request, outcome).setGroup(group.id());
      answer(to, masterOf(group), reply, Collections.singletonList(outcome.output()));
      return;
    }
    GroupReply reply =
        result.fate() == Status.Fate.NEVER && result.status().retry() == Status.Retry.NEVER
            ? Replies.refusal(request, result.status(), result.detail())
            : retry(request, row, result.detail());
    refused.accept(reply);
    to.reply(reply);
  }

  private void propose(
      Requester from,
      GroupRequest request,
      CatalogGroup row,
      Group group,
      Consumer<GroupReply> refused) {
    boolean opens = request.getKind() == GroupRequest.Kind.OPEN;
    boolean proposes =
        request.getKind() == GroupRequest.Kind.PROPOSE
            || request.getKind() == GroupRequest.Kind.PROPOSE_IN_VERSION;
    if (opens
        ? request.getSequence() != 0
        : request.getSequence() < 1
            || !(proposes || request.getKind() == GroupRequest.Kind.CANCEL)) {
      throw new IllegalArgumentException(Replies.INVALID_KIND);
    }
    group
        .proposals()
        .proposeInSession(
            request.getSession(),
            request.getSequence(),
            opens ? from.owner() : request.getAnsweredUpTo(),
            proposes ? request.getValue() : null,
            proposes ? optionsOf(from, request) : ProposeOptions.DEFAULT,
            result -> {
              answerProposal(from, request, row, group, result, refused);
              attempts.answered(request, 1);
            });
    attempts.begun(request);
  }

  private static ProposeOptions optionsOf(Requester from, GroupRequest request) {
    ProposalCondition condition =
        from instanceof LocalRequester local ? local.conditionOf(request) : null;
    return condition == null ? optionsOf(request) : optionsOf(request).withCondition(condition);
  }

  private static ProposeOptions optionsOf(GroupRequest request) {
    ProposeOptions how = ProposeOptions.DEFAULT;
    how = request.getMachine() == 0 ? how : how.withMachine(request.getMachine());
    how = request.getMasterVersion() == 0 ? how : how.withMasterVersion(request.getMasterVersion());
    how =
        request.getRequiredVersion() == 0
            ? how
            : how.withRequiredVersion(request.getRequiredVersion());
    return request.getRequestMillis() == 0
        ? how
        : how.withRequestId(new RequestId(request.getRequestMillis(), request.getRequestRandom()));
  }

  private static GroupReply.Builder replyOf(GroupRequest request, SessionResult outcome) {
    return switch (outcome.kind()) {
      case OPENED -> Replies.to(request, GroupReply.Kind.OPENED).setOpened(outcome.number());
      case EXECUTED -> Replies.to(request, GroupReply.Kind.DONE).setInstance(outcome.number());
      case OUTPUT_LOST ->
          Replies.to(request, GroupReply.Kind.OUTPUT_LOST).setInstance(outcome.number());
      case CANCELLED -> Replies.to(request, GroupReply.Kind.CANCELLED);
      case UNKNOWN -> Replies.to(request, GroupReply.Kind.UNKNOWN);
      case FORGOTTEN -> Replies.to(request, GroupReply.Kind.FORGOTTEN);
      case EXPIRED -> Replies.to(request, GroupReply.Kind.EXPIRED);
      case EARLY ->
          Replies.to(request, GroupReply.Kind.RETRY).setDetail("an earlier proposal is missing");
    };
  }

  private static int masterOf(Group group) {
    return group.view().masterBallot().node();
  }

  /** Sends a result, and names the node to which further requests of its kind should go. */
  private void answer(
      Requester to, int best, GroupReply.Builder reply, List<? extends @Nullable Object> outputs) {
    if (to instanceof LocalRequester local) {
      local.reply(reply.build(), outputs);
      return;
    }
    if (best != view.self() && view.isUp(best)) {
      name(reply, best);
    }
    if (outputs.get(0) instanceof HeldBytes large && large.length() <= maxOutputBytes) {
      large.retain();
      if (reply.getSequence()
          != 0) { // A machine must not change an answer, but may change an output.
        large.detach();
      }
      GroupReply message = reply.build();
      attempts.sending(message);
      to.replyWhenRoom(new OutgoingReply(message, large, attempts::sent));
      return;
    }
    for (Object output : outputs) {
      if (output instanceof byte[] bytes && bytes.length <= maxOutputBytes) {
        reply.addOutput(ByteString.copyFrom(bytes));
      } else if (output != null) {
        reply.setKind(GroupReply.Kind.OUTPUT_LOST);
      }
    }
    to.reply(reply.build());
  }

  private void query(Requester from, GroupRequest request, CatalogGroup row, Group group) {
    ReadConsistency consistency =
        Enums.getIfPresent(ReadConsistency.class, request.getConsistency()).orNull();
    if (consistency == null) {
      throw new IllegalArgumentException("the consistency of the query is unknown");
    }
    OptionalInt machine =
        request.getKind() == GroupRequest.Kind.QUERY
            ? OptionalInt.empty()
            : OptionalInt.of(request.getMachine());
    CompletableFuture<?> answer;
    try {
      byte[] question = request.getValue().toByteArray();
      answer =
          turns.ask(
              from,
              request.getSession(),
              group,
              consistency,
              group.reads().question(machine, question));
    } catch (NodeException absent) {
      answer = CompletableFuture.failedFuture(absent);
    }
    answerLater(from, request, row, group, answer);
  }

  /** Sends an array or held bytes, and releases them. */
  private void answerQuery(
      Requester to, GroupRequest request, CatalogGroup row, Group group, Object found) {
    int length = found instanceof HeldBytes held ? held.length() : ((byte[]) found).length;
    // The answers of the library are bounded one by one, but a client can ask for many.
    Object answer = to.isClient() ? requireNonNull(results.holdIfLarge(found)) : found;
    if (length <= maxOutputBytes) {
      int best = nearest.find(request.getZone(), row, masterOf(group));
      answer(to, best, Replies.to(request, GroupReply.Kind.DONE), List.of(answer));
    } else {
      to.reply(
          Replies.refusal(
              request,
              Status.TOO_LARGE,
              "an answer has at most "
                  + maxOutputBytes
                  + " bytes (half of NodeOptions.maxFrameBytes); got "
                  + length));
    }
    if (answer instanceof HeldBytes held) {
      held.release();
    }
  }

  private void answerLater(
      Requester from,
      GroupRequest request,
      CatalogGroup row,
      Group group,
      CompletableFuture<?> result) {
    var unused =
        result.whenComplete(
            (found, thrown) -> {
              Throwable failure =
                  thrown instanceof CompletionException
                      ? requireNonNull(thrown.getCause())
                      : thrown;
              if (failure == null) {
                answerQuery(from, request, row, group, found);
              } else if (failure instanceof NodeException why && why.status() != Status.CONFLICT) {
                from.reply(retry(request, row, String.valueOf(why.getMessage())));
              } else {
                from.reply(
                    Replies.refusal(
                        request, Status.CONFLICT, String.valueOf(failure.getMessage())));
              }
              attempts.answered(request, 1);
            });
    attempts.begun(request);
  }
}

package io.github.skywalker.paxos.managed.requests;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.RunResults;
import io.github.skywalker.machine.SessionResult;
import io.github.skywalker.machine.SessionStep;
import io.github.skywalker.network.requests.ProposalCondition;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.NotInlined;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves the requests of sessions, which go through the log of a group. Thread: any. */
final class ProposalRequests {
  private final Clock clock;
  private final ClusterView view;
  private final RequestTargets targets;
  private final ResultSender sender;
  private final OpenAttempts attempts;

  ProposalRequests(
      Clock clock,
      ClusterView view,
      RequestTargets targets,
      ResultSender sender,
      OpenAttempts attempts) {
    this.clock = clock;
    this.view = view;
    this.targets = targets;
    this.sender = sender;
    this.attempts = attempts;
  }

  /** Proposes all values of a run, or none. Returns whether it has. */
  boolean proposeRun(Requester from, GroupRequest run) {
    CatalogGroup row = targets.find(from, run);
    Group group = row == null ? null : view.local(row.getId());
    if (row == null
        || group == null
        || !view.serves(row.getId())
        || targets.isFutile(run, row, group)) {
      return false;
    }
    long since = clock.nanos();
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
                    result -> answerRun(from, run, row, group, result, since));
    if (isAccepted) {
      attempts.begun(run);
    }
    return isAccepted;
  }

  @NotInlined
  private void answerRun(
      Requester to,
      GroupRequest run,
      CatalogGroup row,
      Group group,
      ProposeResult result,
      long since) {
    if (result.output() instanceof RunResults results) {
      answerRun(to, run, group, results.all(), result.detail(), group.proposals().isBusy(since));
    } else {
      Runs.divide(run)
          .forEach(each -> answerProposal(to, each, row, group, result, since, failure -> {}));
    }
    attempts.answered(run, Runs.count(run));
  }

  /** Sends the results of a run, with one reply for those that differ only in their outputs. */
  private void answerRun(
      Requester to,
      GroupRequest run,
      Group group,
      List<SessionResult> results,
      String detail,
      boolean isBusy) {
    int next = 0;
    while (next < results.size()) {
      List<@Nullable Object> outputs = CommonReply.outputs(results, next, sender.maxOutputBytes);
      GroupReply.Builder reply =
          replyOf(run, results.get(next), detail)
              .setSequence(run.getSequence() + next)
              .setFurther(outputs.size() - 1)
              .setIsBusy(isBusy);
      sender.send(to, ResultSender.masterOf(group), reply.setGroup(group.id()), outputs);
      next += outputs.size();
    }
  }

  private void answerProposal(
      Requester to,
      GroupRequest request,
      CatalogGroup row,
      Group group,
      ProposeResult result,
      long since,
      Consumer<GroupReply> refused) {
    if (result.output() instanceof SessionResult outcome) {
      GroupReply.Builder reply =
          replyOf(request, outcome, result.detail())
              .setGroup(group.id())
              .setIsBusy(group.proposals().isBusy(since));
      sender.send(
          to, ResultSender.masterOf(group), reply, Collections.singletonList(outcome.output()));
      return;
    }
    GroupReply reply =
        result.fate() == Status.Fate.NEVER && result.status().retry() == Status.Retry.NEVER
            ? Replies.refusal(request, result.status(), result.detail())
            : targets.retry(request, row, result.detail());
    if (result.status() == Status.OVERLOADED) {
      reply = reply.toBuilder().setStatus(Status.OVERLOADED.name()).build();
    }
    refused.accept(reply);
    to.reply(reply);
  }

  /** Opens a session, or proposes or cancels one value in it. */
  void propose(
      Requester from,
      GroupRequest request,
      CatalogGroup row,
      Group group,
      Consumer<GroupReply> refused) {
    String notReached =
        request.getRequiredVersion() == 0
            ? null
            : group.versions().lastingRefusal(optionsOf(request));
    // A repetition would delay the later proposals of the session. Rule U5.
    if (notReached != null) {
      GroupReply reply = Replies.refusal(request, Status.UNAVAILABLE, notReached);
      refused.accept(reply);
      from.reply(reply);
      return;
    }
    boolean opens = request.getKind() == GroupRequest.Kind.OPEN;
    boolean proposes =
        request.getKind() == GroupRequest.Kind.PROPOSE
            || request.getKind() == GroupRequest.Kind.PROPOSE_IN_VERSION;
    if (opens ? request.getSequence() != 0 : request.getSequence() < 1) {
      throw new IllegalArgumentException(Replies.INVALID_KIND);
    }
    long since = clock.nanos();
    group
        .proposals()
        .proposeInSession(
            request.getSession(),
            request.getSequence(),
            opens ? from.owner() : request.getAnsweredUpTo(),
            proposes ? request.getValue() : null,
            proposes ? optionsOf(from, request) : ProposeOptions.DEFAULT,
            result -> {
              answerProposal(from, request, row, group, result, since, refused);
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

  private static GroupReply.Builder replyOf(
      GroupRequest request, SessionResult outcome, String detail) {
    return switch (outcome.kind()) {
      case OPENED -> Replies.to(request, GroupReply.Kind.OPENED).setOpened(outcome.number());
      case EXECUTED ->
          Replies.to(request, GroupReply.Kind.DONE).setInstance(outcome.number()).setDetail(detail);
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
}

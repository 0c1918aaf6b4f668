package io.github.skywalker.paxos.managed.requests;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.machine.FirstResult;
import io.github.skywalker.machine.RunResults;
import io.github.skywalker.machine.SessionResult;
import io.github.skywalker.machine.SessionStep;
import io.github.skywalker.machine.StateMachines;
import io.github.skywalker.network.requests.Replies;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.network.requests.Runs;
import io.github.skywalker.network.requests.SessionReply;
import io.github.skywalker.network.requests.SessionRequest;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.NotInlined;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves the requests of sessions, which go through the log of a group. Thread: any. */
record ProposalRequests(
    Clock clock,
    NodeDirectory directory,
    RequestTargets targets,
    ResultSender sender,
    OpenAttempts attempts) {

  /** From this format on, all nodes know runs with request ids. Rule E10. */
  private static final int FORMAT_WITH_CALL_RUNS = 9;

  /**
   * Queues a request at a replica that serves it.
   *
   * @param refused gets the refusal of a single request, before its sender does
   * @return false if the request is a run that cannot be queued whole. None of it is queued then.
   * @throws IllegalArgumentException if the options do not suit the group
   */
  @NotInlined
  boolean propose(
      Requester from,
      SessionRequest request,
      CatalogGroup row,
      Group group,
      Consumer<GroupReply> refused) {
    long since = clock.nanos();
    if (request.isEnd()) {
      group.proposals().endSession(request.session());
      from.reply(Replies.to(request.message(), GroupReply.Kind.EXPIRED).build());
      return true;
    }
    ProposeCallback answer =
        result -> {
          answer(from, request, row, group, result, since, refused);
          attempts.answered(request.attempt(), request.count());
        };
    if (request.count() > 1) {
      int machine = request.how().machineId().orElse(0);
      SessionStep first =
          new SessionStep(request.session(), request.sequence(), request.answeredUpTo(), machine);
      if (!SessionRequest.allowsRun(request.how(), takesCalls())
          || !group.proposals().proposeRun(first, request, answer)) {
        return false;
      }
    } else if (refusesVersion(from, request, group, refused)) {
      return true;
    } else {
      group
          .proposals()
          .proposeInSession(
              request.session(),
              request.sequence(),
              request.sequence() == 0 ? from.owner() : request.answeredUpTo(),
              request.values().isEmpty() ? null : request.values().get(0),
              request.how(),
              request.how().trace().isEmpty() ? answer : traced(request, group, answer));
    }
    attempts.begun(request.attempt(), request.count());
    return true;
  }

  private boolean takesCalls() {
    return directory.finalizedFormat() >= FORMAT_WITH_CALL_RUNS;
  }

  private static ProposeCallback traced(
      SessionRequest request, Group group, ProposeCallback answer) {
    StateMachines machines = group.applier().machines();
    OptionalInt id = request.how().machineId();
    return machines.inOrderOfOptions().stream()
        .filter(machine ->
            id.isEmpty()
                ? machines.inOrderOfOptions().size() == 1
                : machine.machineId() == id.getAsInt())
        .findFirst()
        .map(machine ->
            requireNonNull(machines.source().meter())
                .received(
                    group.id(),
                    machine,
                    request.values().getFirst().toByteArray(),
                    request.how().trace(),
                    answer))
        .orElse(answer);
  }

  /** A repetition would delay the later proposals of the session. Rule U5. */
  private boolean refusesVersion(
      Requester from, SessionRequest request, Group group, Consumer<GroupReply> refused) {
    String notReached =
        request.how().requiredVersion() == 0
            ? null
            : group.versions().lastingRefusal(request.how());
    if (notReached != null) {
      GroupReply reply = Replies.refusal(request.message(), Status.UNAVAILABLE, notReached);
      refused.accept(reply);
      from.reply(reply);
    }
    return notReached != null;
  }

  @NotInlined
  private void answer(
      Requester to,
      SessionRequest request,
      CatalogGroup row,
      Group group,
      ProposeResult result,
      long since,
      Consumer<GroupReply> refused) {
    if (result.output() instanceof RunResults results) {
      send(to, request, row, group, results.all(), result.detail(), since);
    } else if (result.output() instanceof SessionResult outcome) {
      send(
          to,
          request,
          row,
          group,
          Collections.nCopies(request.count(), outcome),
          result.detail(),
          since);
    } else {
      for (SessionRequest single : request.divide()) {
        GroupReply reply = refusal(single.message(), row, result);
        if (request.count() == 1) {
          refused.accept(reply);
        }
        to.reply(reply);
      }
    }
  }

  private GroupReply refusal(GroupRequest request, CatalogGroup row, ProposeResult result) {
    GroupReply reply =
        result.fate() == Status.Fate.NEVER && result.status().retry() == Status.Retry.NEVER
            ? Replies.refusal(request, result.status(), result.detail())
            : targets.retry(request, row, result.detail());
    return result.status() == Status.OVERLOADED
        ? reply.toBuilder().setStatus(Status.OVERLOADED.name()).build()
        : reply;
  }

  /** Sends the results of a request, with one reply for those that differ only in their outputs. */
  private void send(
      Requester to,
      SessionRequest request,
      CatalogGroup row,
      Group group,
      List<SessionResult> results,
      String detail,
      long since) {
    boolean isBusy = group.proposals().isBusy(since);
    int next = 0;
    while (next < results.size()) {
      SessionResult first = results.get(next);
      if (first.kind() == SessionResult.Kind.SEALED) {
        request.divide().stream()
            .skip(next)
            .forEach(single -> to.reply(targets.sealed(single.message(), row)));
        return;
      } else if (first.kind() == SessionResult.Kind.CONFLICT && !request.values().isEmpty()) {
        // Senders report a refusal when they have cancelled its proposal.
        GroupRequest single = request.single(next++).message();
        to.reply(Replies.refusal(single, Status.CONFLICT, FirstResult.CONFLICT_DETAIL));
        continue;
      }
      List<@Nullable Object> outputs = outputsOfOneReply(results, next, sender.maxOutputBytes());
      SessionReply reply =
          new SessionReply(
              kindOf(first),
              group.id(),
              request.attempt(),
              request.session(),
              request.sequence() + next,
              outputs.size(),
              first.number(),
              switch (first.kind()) {
                case EXECUTED -> detail;
                case THROWN -> first.detail();
                case EARLY -> "an earlier proposal is missing";
                case HELD -> "the shard is being split";
                default -> "";
              },
              isBusy,
              takesCalls(),
              null);
      sender.send(to, ResultSender.masterOf(group), reply, outputs);
      next += outputs.size();
    }
  }

  private static GroupReply.Kind kindOf(SessionResult result) {
    return switch (result.kind()) {
      case OPENED -> GroupReply.Kind.OPENED;
      case EXECUTED -> GroupReply.Kind.DONE;
      case OUTPUT_LOST -> GroupReply.Kind.OUTPUT_LOST;
      case CANCELLED, CONFLICT, THROWN -> GroupReply.Kind.CANCELLED;
      case UNKNOWN -> GroupReply.Kind.UNKNOWN;
      case FORGOTTEN -> GroupReply.Kind.FORGOTTEN;
      case EXPIRED -> GroupReply.Kind.EXPIRED;
      case EARLY, HELD, SEALED -> GroupReply.Kind.RETRY;
    };
  }

  /**
   * Returns the output of the proposal at an index, and those of the following ones that were
   * executed in the same instance. If there are several, either all are null, or all are small
   * arrays.
   */
  private static List<@Nullable Object> outputsOfOneReply(
      List<SessionResult> results, int from, int maxOutputBytes) {
    SessionResult first = results.get(from);
    long room = Math.min(maxOutputBytes, Runs.MAX_BYTES);
    int end = from;
    while (end < results.size()) {
      SessionResult next = results.get(end);
      Object output = next.output();
      room -= output instanceof byte[] bytes ? bytes.length : 0;
      boolean fits =
          first.output() == null ? output == null : output instanceof byte[] && room >= 0;
      if (!fits || next.kind() != SessionResult.Kind.EXECUTED || next.number() != first.number()) {
        break;
      }
      end++;
    }
    int count = Math.max(1, end - from);
    if (first.output() == null || first.kind() == SessionResult.Kind.THROWN) {
      return Collections.<@Nullable Object>nCopies(count, null);
    }
    List<@Nullable Object> outputs = new ArrayList<>(count);
    results.subList(from, from + count).forEach(result -> outputs.add(result.output()));
    return outputs;
  }
}

package io.github.skywalker.paxos.managed.replicas;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.catalog.HostedGroups;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Inquiries;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.LoggedVotes;
import io.github.skywalker.proto.Survey;
import io.github.skywalker.proto.SurveyAnswer;
import io.github.skywalker.proto.VotesWanted;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the votes in a group that is being recovered from all running nodes, and answers these
 * requests. Rule G23.
 *
 * <p>Thread: management loop, unless a method says otherwise.
 */
public final class FormerVotes {
  private static final Logger log = LoggerFactory.getLogger(FormerVotes.class);

  /** The time for one piece, in leases. */
  private static final int PATIENCE_LEASES = 5;

  private final Network network;
  private final ClusterView view;
  private final HostedGroups groups;
  private final Inquiries<LoggedVotes> inquiries;
  private final Inquiries.Timing timing;

  public FormerVotes(Network network, ClusterView view, HostedGroups groups) {
    long leaseNanos = view.leaseNanos();
    this.network = network;
    this.view = view;
    this.groups = groups;
    this.inquiries = new Inquiries<>(view.loop(), view::now, view.resources().storage().boot());
    this.timing = Inquiries.Timing.repeated(PATIENCE_LEASES * leaseNanos, leaseNanos / 4);
  }

  /** Returns the pieces of each other node, with its votes after an instance. Thread: any. */
  CompletableFuture<List<List<LoggedVotes>>> fetch(int group, long after) {
    List<CompletableFuture<List<LoggedVotes>>> all = new ArrayList<>();
    for (int node : view.runningIds()) {
      if (node != view.self()) {
        VotesWanted.Builder wanted = VotesWanted.newBuilder().setGroup(group).setAfter(after);
        CompletableFuture<List<LoggedVotes>> done = new CompletableFuture<>();
        view.loop().execute(() -> ask(node, wanted, new ArrayList<>(), done));
        all.add(done);
      }
    }
    return Completions.results(all.stream());
  }

  private void ask(
      int node,
      VotesWanted.Builder wanted,
      List<LoggedVotes> pieces,
      CompletableFuture<List<LoggedVotes>> done) {
    inquiries.ask(
        () -> view.isUp(node) ? Set.of(node) : Set.of(),
        (same, id) ->
            network.send(
                node,
                Network.Lane.PROMPT,
                Envelope.newBuilder()
                    .setSurvey(Survey.newBuilder().setId(id).setVotes(wanted))
                    .build()),
        timing,
        result -> {
          LoggedVotes piece = result.answers().get(node);
          if (result.ending() == Inquiries.Ending.CLOSED) {
            done.completeExceptionally(new NodeException(Status.STOPPED, "the node was closed"));
          } else if (piece == null) {
            log.warn(
                "Group {}: node {} has not sent its votes, so the recovery lacks them.",
                view.labels().ofGroup(wanted.getGroup()),
                view.labels().ofNode(node));
            done.complete(pieces);
          } else if (piece.getRecordsCount() == 0) {
            done.complete(pieces);
          } else {
            pieces.add(piece);
            ask(
                node,
                wanted.setAfter(piece.getRecordsList().getLast().getInstance()),
                pieces,
                done);
          }
        });
  }

  /** Returns whether a survey or its answer concerns votes. Thread: any. */
  public static boolean isFor(Envelope message) {
    return message.getSurvey().hasVotes() || message.getSurveyAnswer().hasVotes();
  }

  /** Takes a question or an answer of another node. */
  public void received(int node, Envelope message) {
    if (!message.hasSurvey()) {
      inquiries.received(
          node, message.getSurveyAnswer().getId(), message.getSurveyAnswer().getVotes());
      return;
    }
    Survey question = message.getSurvey();
    int group = question.getVotes().getGroup();
    if (!view.catalog().isDeleted(group)) {
      return; // The replica may still vote. The question is repeated.
    }
    var _ =
        groups
            .votes(group, question.getVotes().getAfter())
            .exceptionally(failed -> {
              log.warn(
                  "Group {}: the votes of this node cannot be read for its recovery.",
                  view.labels().ofGroup(group),
                  failed);
              return LoggedVotes.getDefaultInstance();
            })
            .thenAccept(votes ->
                network.send(
                    node,
                    Network.Lane.BULK,
                    Envelope.newBuilder()
                        .setSurveyAnswer(
                            SurveyAnswer.newBuilder().setId(question.getId()).setVotes(votes))
                        .build()));
  }

  /** Fails the requests that wait. */
  public void stop() {
    inquiries.stopAll();
  }
}

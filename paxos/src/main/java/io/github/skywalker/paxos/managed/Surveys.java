package io.github.skywalker.paxos.managed;

import com.google.common.collect.Lists;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.managed.catalog.CatalogAccess;
import io.github.skywalker.paxos.managed.catalog.CatalogLoading;
import io.github.skywalker.paxos.managed.catalog.ClusterView;
import io.github.skywalker.paxos.managed.splits.SplitObstacles;
import io.github.skywalker.paxos.protocol.heartbeats.Majority;
import io.github.skywalker.paxos.protocol.life.ReplicaFacts;
import io.github.skywalker.paxos.runtime.Completions;
import io.github.skywalker.paxos.runtime.Inquiries;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Survey;
import io.github.skywalker.proto.SurveyAnswer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;

/**
 * Asks other nodes for their views of some groups, and answers their questions. Rule G9.
 *
 * <p>Thread: management loop.
 */
final class Surveys {

  /** The most groups in one question, so that its answer fits into the smallest frame. */
  private static final int MAX_GROUPS = 200;

  private final Inquiries.Timing timing;
  private final Network network;
  private final ClusterView view;
  private final CatalogAccess access;

  /** Whether this node is opening a replica of a group. */
  private final IntPredicate isOpening;

  private final SplitObstacles splits;
  private final Inquiries<SurveyAnswer> inquiries;
  private final Set<Runnable> pauses = new LinkedHashSet<>();
  private boolean isCatchingUp;
  private boolean isStopped;

  Surveys(Network network, ClusterView view, CatalogAccess access, IntPredicate isOpening) {
    this.timing = Inquiries.Timing.repeated(view.leaseNanos(), view.leaseNanos() / 4);
    this.network = network;
    this.view = view;
    this.access = access;
    this.isOpening = isOpening;
    this.splits = new SplitObstacles(view);
    this.inquiries = new Inquiries<>(view.loop(), view::now, view.resources().storage().boot());
  }

  /**
   * Asks the members of the catalog and of some groups. The future fails unless a majority of the
   * catalog's members answers.
   */
  CompletableFuture<Sightings> of(List<CatalogGroup> rows) {
    CompletableFuture<Sightings> all = CompletableFuture.completedFuture(new Sightings());
    for (List<CatalogGroup> part : Lists.partition(rows, MAX_GROUPS)) {
      all =
          all.thenCompose(seen ->
              ask(
                      part,
                      Survey.newBuilder().addAllGroups(Lists.transform(part, CatalogGroup::getId)))
                  .thenApply(seen::add));
    }
    return all;
  }

  /** Asks the running members of shards for a reason against their split. */
  CompletableFuture<Map<Integer, SurveyAnswer>> ofSplit(String name, List<CatalogGroup> rows) {
    return ask(rows, Survey.newBuilder().setSplitOf(name));
  }

  private CompletableFuture<Map<Integer, SurveyAnswer>> ask(
      List<CatalogGroup> rows, Survey.Builder subject) {
    Group catalog = view.local(Catalog.GROUP);
    if (isStopped || catalog == null) {
      return CompletableFuture.failedFuture(closing());
    }
    List<Integer> members = Members.idsOf(catalog.view().membership());
    Survey question = subject.setCatalogUpTo(view.catalogUpTo()).build();
    Set<Integer> nodes = new TreeSet<>(members);
    rows.forEach(row -> nodes.addAll(row.getMembersList()));
    nodes.removeIf(node -> node == view.self() || !view.isUp(node));
    CompletableFuture<Map<Integer, SurveyAnswer>> done = new CompletableFuture<>();
    inquiries.ask(
        () -> nodes,
        (node, id) ->
            network.send(
                node,
                Network.Lane.PROMPT,
                Envelope.newBuilder().setSurvey(question.toBuilder().setId(id)).build()),
        timing,
        result -> {
          if (result.ending() == Inquiries.Ending.CLOSED) {
            done.completeExceptionally(closing());
          } else {
            result.answers().put(view.self(), answerTo(question));
            done.complete(result.answers());
          }
        });
    return done.thenApply(answers -> requireMajority(answers, members));
  }

  private Map<Integer, SurveyAnswer> requireMajority(
      Map<Integer, SurveyAnswer> answers, List<Integer> members) {
    List<Integer> silent = members.stream().filter(node -> !answers.containsKey(node)).toList();
    if (Majority.isLostWithout(silent.size(), members.size())) {
      throw new NodeException(
          Status.UNAVAILABLE,
          "node "
              + view.selfLabel()
              + " may be cut off: the members "
              + view.labels().ofNodes(silent)
              + " of the catalog have not answered it. Repeat the call on another node");
    }
    return answers;
  }

  /** Takes a question or an answer of another node. */
  void received(int node, Envelope message) {
    if (message.hasSurvey()) {
      answer(node, message.getSurvey());
    } else {
      inquiries.received(node, message.getSurveyAnswer().getId(), message.getSurveyAnswer());
    }
  }

  private void answer(int node, Survey question) {
    if (isStopped || question.getGroupsCount() > MAX_GROUPS) {
      return;
    }
    if (view.catalogUpTo() < question.getCatalogUpTo() && !isCatchingUp) {
      isCatchingUp = true; // Otherwise a follower would learn only with the next heartbeat.
      var _ =
          access.catchUp().whenCompleteAsync((upTo, failure) -> isCatchingUp = false, view.loop());
    }
    network.send(
        node,
        Network.Lane.PROMPT,
        Envelope.newBuilder().setSurveyAnswer(answerTo(question)).build());
  }

  private SurveyAnswer answerTo(Survey question) {
    SurveyAnswer.Builder answer = SurveyAnswer.newBuilder().setId(question.getId());
    if (!question.getSplitOf().isEmpty()) {
      answer.setIsOpeningShards(
          view.catalogUpTo() < question.getCatalogUpTo()
              || splits.isOpening(question.getSplitOf()));
      splits.ofShards(question.getSplitOf()).ifPresent(answer::setSplitObstacle);
    }
    Set<Integer> running = new TreeSet<>(view.runningIds());
    running.add(view.self());
    for (int node : running) {
      boolean isSelf = node == view.self();
      answer
          .addNodesBuilder()
          .setNode(node)
          .setCatalogUpTo(
              isSelf ? view.catalogUpTo() : view.replica(node, Catalog.GROUP).chosenUpTo());
      for (int group : question.getGroupsList()) {
        ReplicaFacts replica = view.replica(node, group);
        if ((isSelf && isOpening.test(group)) || replica.isReported()) {
          SurveyAnswer.OpenReplica.Builder open =
              answer
                  .addReplicasBuilder()
                  .setGroup(group)
                  .setNode(node)
                  .setIsOpening(!replica.isReported())
                  .setVotes(replica.votes())
                  .setChosenUpTo(replica.chosenUpTo())
                  .setDeletedUpTo(isSelf ? deletedByWitness(group) : 0);
          if (isSelf) {
            OwedMessages.backlogOf(view.local(group)).ifPresent(open::setBacklog);
          }
        }
      }
    }
    return answer.build();
  }

  private long deletedByWitness(int group) {
    Group own = view.local(group);
    return own == null || !own.isWitness() ? 0 : own.readOnly().deletedUpTo();
  }

  /** Completes after a pause between two surveys, or earlier at the {@link #stop}. */
  CompletableFuture<Void> pause(long nanos) {
    CompletableFuture<Void> over = Completions.at(view.loop(), view.now() + nanos);
    Runnable end = () -> over.complete(null);
    pauses.add(end);
    return over.thenRun(() -> pauses.remove(end));
  }

  boolean isStopped() {
    return isStopped;
  }

  /** Fails the present surveys, and all later ones. */
  void stop() {
    isStopped = true;
    inquiries.stopAll();
    List.copyOf(pauses).forEach(Runnable::run);
  }

  private static NodeException closing() {
    return new NodeException(Status.UNAVAILABLE, CatalogLoading.CLOSING);
  }
}

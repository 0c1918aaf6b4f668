package io.github.skywalker.paxos.managed;

import com.google.common.collect.Lists;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Survey;
import io.github.skywalker.proto.SurveyAnswer;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

  /** One question to several nodes. */
  private static final class Round {
    final Survey question;
    final Set<Integer> pending = new TreeSet<>();
    final Map<Integer, SurveyAnswer> answers = new TreeMap<>();
    final CompletableFuture<Map<Integer, SurveyAnswer>> done = new CompletableFuture<>();

    Round(Survey question) {
      this.question = question;
    }
  }

  private final RunLoop loop;
  private final Clock clock;
  private final long leaseNanos;
  private final Network network;
  private final ClusterView view;
  private final CatalogAccess access;
  private final IntPredicate isOpening;
  private final IntPredicate isOlder;
  private final Map<Long, Round> rounds = new TreeMap<>();
  private long lastId;
  private boolean isCatchingUp;
  private boolean isStopped;

  /**
   * Creates the surveys of a node.
   *
   * @param isOpening whether this node is opening a replica of a group
   * @param isOlder whether a node runs a version that does not answer
   */
  Surveys(
      NodeResources resources,
      Network network,
      ClusterView view,
      CatalogAccess access,
      IntPredicate isOpening,
      IntPredicate isOlder) {
    this.loop = resources.loops().ofManagement();
    this.clock = resources.clock();
    this.leaseNanos = resources.options().lease().toNanos();
    this.network = network;
    this.view = view;
    this.access = access;
    this.isOpening = isOpening;
    this.isOlder = isOlder;
    this.lastId = (long) resources.storage().boot() << Integer.SIZE;
  }

  /**
   * Asks the members of the catalog and of some groups. The future fails unless a majority of the
   * catalog's members answers.
   */
  CompletableFuture<Sightings> of(List<CatalogGroup> rows) {
    CompletableFuture<Sightings> all = CompletableFuture.completedFuture(new Sightings());
    for (List<CatalogGroup> part : Lists.partition(rows, MAX_GROUPS)) {
      all = all.thenCompose(seen -> ask(part).thenApply(seen::add));
    }
    return all;
  }

  private CompletableFuture<Map<Integer, SurveyAnswer>> ask(List<CatalogGroup> rows) {
    Group catalog = view.local(Catalog.GROUP);
    if (isStopped || catalog == null) {
      return CompletableFuture.failedFuture(closing());
    }
    List<Integer> members = Members.idsOf(catalog.view().membership());
    Round round =
        new Round(
            Survey.newBuilder()
                .setId(++lastId)
                .addAllGroups(Lists.transform(rows, CatalogGroup::getId))
                .setCatalogUpTo(view.catalogUpTo())
                .build());
    round.pending.addAll(members);
    rows.forEach(row -> round.pending.addAll(row.getMembersList()));
    round.pending.removeIf(node -> node == view.self() || !view.isUp(node) || isOlder.test(node));
    rounds.put(lastId, round);
    repeat(round, clock.nanos() + leaseNanos);
    return round.done.thenApply(answers -> requireMajority(answers, members));
  }

  private void repeat(Round round, long deadline) {
    if (round.done.isDone()) {
      return;
    }
    if (round.pending.isEmpty() || clock.nanos() - deadline >= 0) {
      end(round);
      return;
    }
    Envelope message = Envelope.newBuilder().setSurvey(round.question).build();
    round.pending.forEach(node -> network.send(node, Network.Lane.PROMPT, message));
    loop.at(clock.nanos() + leaseNanos / 4, () -> repeat(round, deadline));
  }

  private void end(Round round) {
    rounds.remove(round.question.getId());
    round.answers.put(view.self(), answerTo(round.question));
    round.done.complete(round.answers);
  }

  private Map<Integer, SurveyAnswer> requireMajority(
      Map<Integer, SurveyAnswer> answers, List<Integer> members) {
    List<Integer> silent =
        members.stream()
            .filter(node -> !answers.containsKey(node) && !(view.isUp(node) && isOlder.test(node)))
            .toList();
    if (2 * silent.size() >= members.size()) {
      throw new NodeException(
          Status.UNAVAILABLE,
          "node "
              + view.self()
              + " may be cut off: the members "
              + silent
              + " of the catalog have not answered it. Repeat the call on another node");
    }
    return answers;
  }

  /** Takes a question or an answer of another node. */
  void received(int node, Envelope message) {
    if (message.hasSurvey()) {
      answer(node, message.getSurvey());
      return;
    }
    Round round = rounds.get(message.getSurveyAnswer().getId());
    if (round != null && round.pending.remove(node)) {
      round.answers.put(node, message.getSurveyAnswer());
      if (round.pending.isEmpty()) {
        end(round);
      }
    }
  }

  private void answer(int node, Survey question) {
    if (isStopped || question.getGroupsCount() > MAX_GROUPS) {
      return;
    }
    if (view.catalogUpTo() < question.getCatalogUpTo() && !isCatchingUp) {
      isCatchingUp = true; // Otherwise a follower would learn only with the next heartbeat.
      var unused =
          access.catchUp().whenCompleteAsync((upTo, failure) -> isCatchingUp = false, loop);
    }
    network.send(
        node,
        Network.Lane.PROMPT,
        Envelope.newBuilder().setSurveyAnswer(answerTo(question)).build());
  }

  private SurveyAnswer answerTo(Survey question) {
    SurveyAnswer.Builder answer = SurveyAnswer.newBuilder().setId(question.getId());
    Set<Integer> running = new TreeSet<>(Set.of(view.self()));
    view.runningNodes().forEach(node -> running.add(node.getMember().getNode()));
    for (int node : running) {
      boolean isSelf = node == view.self();
      answer
          .addNodesBuilder()
          .setNode(node)
          .setCatalogUpTo(
              isSelf ? view.catalogUpTo() : view.replica(node, Catalog.GROUP).chosenUpTo());
      for (int group : question.getGroupsList()) {
        if ((isSelf && isOpening.test(group)) || view.hasOpened(node, group)) {
          Layout.Replica replica = view.replica(node, group);
          answer
              .addReplicasBuilder()
              .setGroup(group)
              .setNode(node)
              .setIsOpening(!view.hasOpened(node, group))
              .setVotes(replica.isVoting())
              .setChosenUpTo(replica.chosenUpTo())
              .setDeletedUpTo(isSelf ? deletedByWitness(group) : 0);
        }
      }
    }
    return answer.build();
  }

  private long deletedByWitness(int group) {
    Group own = view.local(group);
    return own == null || !own.isWitness() ? 0 : own.readOnly().deletedUpTo();
  }

  boolean isStopped() {
    return isStopped;
  }

  /** Fails the present surveys, and all later ones. */
  void stop() {
    isStopped = true;
    List.copyOf(rounds.values()).forEach(round -> round.done.completeExceptionally(closing()));
    rounds.clear();
  }

  private static NodeException closing() {
    return new NodeException(Status.UNAVAILABLE, CatalogLoading.CLOSING);
  }
}

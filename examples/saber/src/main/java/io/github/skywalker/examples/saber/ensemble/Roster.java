package io.github.skywalker.examples.saber.ensemble;

import static java.util.function.Predicate.not;

import io.github.skywalker.api.Cluster;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.paxos.Visits;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the card of a running server, and makes the membership changes of the {@link
 * ChangePlanner}: it replaces the node of a server that has returned with another directory, and it
 * follows changed {@code server.N} lines.
 *
 * <p>Each is an ordinary change of the library, which a majority of the present members chooses. So
 * an outdated card can cause a needless change, but cannot lose a write. Every member tries, and
 * the expected version lets one of them succeed.
 *
 * <p>Thread: that of {@link #review}, unless a method says otherwise.
 */
public final class Roster {

  private static final Logger LOG = LoggerFactory.getLogger(Roster.class);

  private final Settings settings;
  private final Identity identity;
  private final Node node;
  private final int group;
  private final Standing standing;
  private final CardReader reader;
  private String lastReport = "";

  /** Shows the card from now on. */
  public Roster(Settings settings, Identity identity, Node node, int group) throws IOException {
    this.settings = settings;
    this.identity = identity;
    this.node = node;
    this.group = group;
    this.standing = new Standing(settings, node, group);
    identity.noteFile();
    CardReader all = CardReader.of(Visits.of(node, admitted -> card(admitted).encode()));
    // A witness shows no card.
    this.reader = places -> all.read(places.stream().filter(not(this::isWitness)).toList());
  }

  private boolean isWitness(Member other) {
    return node.control().isWitness(other.nodeId());
  }

  /** Thread: any. */
  private Card card(Set<Integer> admitted) {
    return new Card(
        node.health().isReady() ? Card.Phase.READY : Card.Phase.STARTED,
        node.self().nodeId(),
        0,
        settings.members(),
        List.copyOf(LocalReplica.of(node, group).membership().members()),
        identity.founderTokens(),
        admitted,
        identity.hasNewFile());
  }

  /** Returns why a rolling restart must not continue; empty if it may. Thread: any. */
  public Optional<String> obstacle() {
    return standing.obstacle();
  }

  /** Makes at most one change, and waits for its result. */
  public void review() throws IOException, InterruptedException, ExecutionException {
    identity.oldObservers().review(reader);
    standing.review(reader);
    boolean isReady = node.health().isReady();
    Cluster cluster = LocalReplica.of(node, group).cluster();
    Membership present = cluster.membership();
    if (!isReady || present.members().isEmpty()) {
      return;
    }
    identity.noteMembers(present.members());
    identity.compareFile(present);
    if (!present.contains(node.self().nodeId())) {
      return;
    }
    ChangePlanner.Plan plan =
        new ChangePlanner(node.self(), card(Set.of()), cluster, this::isWitness, reader).plan();
    if (plan.changes().isEmpty()) {
      report(plan.waitsFor());
      return;
    }
    ControlResult result =
        node.control().changeMembership(group, present.version(), plan.changes()).get();
    if (result.status() == Status.OK) {
      report("The members are now " + LocalReplica.of(node, group).membership().members());
    } else if (result.status() != Status.CONFLICT) {
      report("The members cannot be changed yet: " + result.detail());
    }
  }

  private void report(String state) {
    if (!state.isEmpty() && !state.equals(lastReport)) {
      lastReport = state;
      LOG.info("{}", state);
    }
  }
}

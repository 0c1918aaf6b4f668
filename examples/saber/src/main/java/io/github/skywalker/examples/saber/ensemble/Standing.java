package io.github.skywalker.examples.saber.ensemble;

import com.google.common.base.Stopwatch;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.examples.saber.config.Settings;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator why a running server is not a member, and what to do.
 *
 * <p>Thread: that of {@link Roster#review}, unless a method says otherwise.
 */
final class Standing {

  private static final Logger LOG = LoggerFactory.getLogger(Standing.class);

  /** A state that ends within this time is part of a normal start, and is not logged. */
  private static final Duration FIRST_WARNING = Duration.ofSeconds(2);

  private static final String HOW_TO_ADD =
      "list it in the files of all participants and restart them, or use reconfig.";

  private final Settings settings;
  private final Node node;
  private final int group;
  private final Stopwatch inState = Stopwatch.createStarted();
  private String state = "";
  private Duration nextWarning = FIRST_WARNING;

  /**
   * Whether this process has been a member. It is not stored, because a removed server that is
   * started again may be about to be added, and must then not stop a rolling restart.
   */
  private volatile boolean wasMember;

  /** Whether the servers that have a majority do not know the data directory of this one. */
  private volatile boolean isStranger;

  /** Whether the member with the {@code myid} of this server is another running node. */
  private volatile boolean isDuplicate;

  Standing(Settings settings, Node node, int group) {
    this.settings = settings;
    this.node = node;
    this.group = group;
  }

  /** Returns why a rolling restart must not continue; empty if it may. Thread: any. */
  Optional<String> obstacle() {
    boolean isReady = node.health().isReady();
    Membership present = LocalReplica.of(node, group).membership();
    if (present.contains(node.self().nodeId())) {
      if (isReady) { // Before that, the membership can be an old one.
        wasMember = true;
      }
      return Optional.empty();
    }
    if (wasMember && !settings.isObserver()) {
      return Optional.of(
          "This server was removed from the members, which are now "
              + Servers.idsOf(present.members())
              + ", and serves no clients. Stop it. To add it again, "
              + HOW_TO_ADD);
    }
    // A duplicate is not ready for a moment whenever it lags, and its advice must stay.
    if (present.members().isEmpty() || (!isReady && !isDuplicate)) {
      return Optional.of(whyNotCaughtUp());
    }
    return formerNode(present)
        .filter(former -> isDuplicate || !settings.isObserver())
        .map(this::whyNotReplaced)
        .or(() -> isReady ? Optional.empty() : Optional.of(whyNotCaughtUp()));
  }

  private Optional<Member> formerNode(Membership present) {
    return Servers.find(present.members(), settings.self().id())
        .filter(former -> former.nodeId() != node.self().nodeId());
  }

  private String whyNotCaughtUp() {
    if (isStranger) {
      return "The other servers have a majority, and do not know the data directory of this one."
          + " It may be from an earlier ensemble. If this lasts, stop this server, empty "
          + settings.data()
          + ", and start it again. Leave the other servers as they are.";
    }
    return "This server is not a member, and has not caught up with a majority. If that lasts: "
        + Search.WITHOUT_MAJORITY;
  }

  private String whyNotReplaced(Member former) {
    if (isDuplicate) {
      return "Another server runs with myid "
          + settings.self().id()
          + ", and is a member: node "
          + former
          + ". Stop this server, give it a myid of its own, empty "
          + settings.data()
          + ", and start it again. Only if this server is meant to replace the other one, stop"
          + " that one instead.";
    }
    return "This server has not replaced its former node "
        + former
        + " yet. If the address has changed, the"
        + " files of a majority of the members must list the new one. If this server had no former"
        + " node, its myid is wrong.";
  }

  /** Asks the other servers for the cause of an obstacle, and logs a state that lasts. */
  void review(CardReader reader) throws InterruptedException {
    boolean isReady = node.health().isReady();
    Membership present = LocalReplica.of(node, group).membership();
    boolean isMember = present.contains(node.self().nodeId());
    Optional<Member> former = formerNode(present);
    isDuplicate =
        (isReady || isDuplicate) && former.isPresent() && reader.readOf(former.get()).isPresent();
    isStranger =
        !isMember
            && !isReady
            && !present.members().isEmpty()
            && isUnknown(reader.read(settings.members()).values());
    boolean waitsToBeAdded = isReady && !isMember && !settings.isObserver();
    warn(obstacle().orElse(waitsToBeAdded ? whyNotServing(present) : ""));
  }

  private boolean isUnknown(Collection<Card> cards) {
    List<Card> ready = cards.stream().filter(card -> card.phase() == Card.Phase.READY).toList();
    return !ready.isEmpty()
        && ready.stream().noneMatch(card -> card.knownNodes().contains(node.self().nodeId()));
  }

  private static String whyNotServing(Membership present) {
    return "This server is not among the members "
        + Servers.idsOf(present.members())
        + ", and serves no clients until it is added. If it was removed on purpose, stop it."
        + " Otherwise, "
        + HOW_TO_ADD;
  }

  private void warn(String reason) {
    if (!reason.equals(state)) {
      state = reason;
      inState.reset().start();
      nextWarning = FIRST_WARNING;
    }
    if (!reason.isEmpty() && inState.elapsed().compareTo(nextWarning) >= 0) {
      nextWarning = inState.elapsed().plus(Lobby.REPORT_PERIOD);
      LOG.warn("{}", reason);
    }
  }
}

package io.github.skywalker.examples.journey.server;

import com.google.common.base.Throwables;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.store.Database;
import io.github.skywalker.examples.journey.store.SlotSteps;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins the conversion of a server, on a static node without clients. It checks the conditions,
 * and makes each group record its slots. The server can still return to {@code --members} after
 * that.
 */
final class ConversionStart {

  private static final Logger log = LoggerFactory.getLogger(ConversionStart.class);

  private static final int JOIN_ADDRESSES = 3;
  private static final long SHORT_REPLAY_INSTANCES = 500;
  private static final long PAUSE_MILLIS = 50;
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Node node;
  private final List<Database> databases;

  ConversionStart(Node node, List<Database> databases) {
    this.node = node;
    this.databases = databases;
  }

  /**
   * Waits for a majority of each group.
   *
   * @throws IOException if the cluster cannot be converted; it is unchanged then
   */
  void run(List<Address> join) throws IOException {
    require(
        databases.size() <= SlotPlan.MAX_GROUPS,
        "it has more than " + SlotPlan.MAX_GROUPS + " groups",
        "copy its keys to a new cluster with \"journey import\"");
    for (int group = 0; group < databases.size(); group++) {
      int id = group;
      repeat(id, () -> LocalReplica.of(node, id).readBarrier(ReadConsistency.LINEARIZABLE));
    }
    require(
        databases.stream().allMatch(database -> database.distribution() == Distribution.SLOTS),
        "it does not use hash slots",
        "run \"journey reshard\"");
    List<Member> members = List.copyOf(LocalReplica.of(node, 0).membership().members());
    checkMembers(members, join);
    for (int group = 0; group < databases.size(); group++) {
      int id = group;
      repeat(
          id,
          () ->
              node.propose(id, SlotSteps.convert(members.size()))
                  .thenAccept(ConversionStart::requireExecuted));
    }
    for (int group = 0; group < databases.size(); group++) {
      shortenReplay(group);
    }
  }

  /** A replica with a feed begins at the newest checkpoint, and executes the log after it. */
  private void shortenReplay(int group) {
    if (databases.get(group).executedUpTo()
            - LocalReplica.of(node, group).report().checkpointInstance()
        > SHORT_REPLAY_INSTANCES) {
      try {
        node.control().local().checkpoint(group).join();
      } catch (CompletionException failure) {
        log.warn(
            "Group {} takes no checkpoint, so its start takes longer: {}",
            group,
            Throwables.getRootCause(failure).getMessage());
      }
    }
  }

  private void checkMembers(List<Member> members, List<Address> join) throws IOException {
    require(
        members.size() <= Catalog.MAX_REPLICAS,
        "it has more than " + Catalog.MAX_REPLICAS + " members",
        "remove some with \"journey shell remove-member\"");
    for (Member member : members) {
      require(
          !node.control().isWitness(member.nodeId()),
          "its member " + member + " is a witness",
          "replace the witness with a server, or remove it");
    }
    // Other addresses could belong to another cluster with the same name, or found a second one.
    List<Address> addresses = members.stream().map(Address::of).toList();
    require(
        addresses.containsAll(join) && join.size() >= Math.min(members.size(), JOIN_ADDRESSES),
        "--join must name three of its members " + addresses + ", or all if there are fewer",
        "correct --join, or run \"journey shell update-addresses\" if these addresses are old");
    int self = node.self().nodeId();
    for (Member member : members) {
      require(
          member.nodeId() != self || member.equals(node.self()),
          "it knows this server as " + Address.of(member) + ", not as " + Address.of(node.self()),
          "correct --address");
    }
  }

  private static void require(boolean condition, String obstacle, String remedy)
      throws IOException {
    if (!condition) {
      throw new IOException(
          "The data directory belongs to a cluster with --members, which cannot be converted: "
              + obstacle
              + ". Nothing was converted. Start this server with its former options, and "
              + remedy
              + ".");
    }
  }

  private static void requireExecuted(ProposeResult result) {
    String refusal =
        result.output() instanceof byte[] output
            ? SlotSteps.decode(output).refusal()
            : result.status() + " " + result.detail();
    if (!refusal.isEmpty()) {
      throw new IllegalStateException(refusal);
    }
  }

  private void repeat(int group, Supplier<CompletableFuture<?>> step) throws IOException {
    long warnedNanos = System.nanoTime();
    try {
      while (true) {
        try {
          step.get().get();
          return;
        } catch (ExecutionException failure) {
          Optional<String> halt = LocalReplica.of(node, group).report().haltReason();
          if (halt.isPresent()) {
            throw new IOException(
                "The conversion cannot begin, because of group " + group + ": " + halt.get(),
                failure);
          }
          if (System.nanoTime() - warnedNanos > WARNING_NANOS) {
            warnedNanos = System.nanoTime();
            log.warn(
                "The conversion waits for group {}: {}",
                group,
                Throwables.getRootCause(failure).getMessage());
          }
          Thread.sleep(PAUSE_MILLIS);
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The conversion was interrupted");
    }
  }
}

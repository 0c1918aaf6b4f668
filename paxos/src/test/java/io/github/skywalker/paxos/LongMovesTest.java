package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.SlowCopyCluster.CATCH_UP_TIME;
import static io.github.skywalker.paxos.SlowCopyCluster.COPY_TIME;
import static io.github.skywalker.paxos.SlowCopyCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Drains and changes of witnesses with a large state, while the writes go on. Rules G8, G25, W4.
 */
@VirtualTime
@Tag("extended")
final class LongMovesTest {
  /** A copy can begin with a checkpoint that is several minutes old. */
  private static final Duration LIMIT = CATCH_UP_TIME.multipliedBy(3).dividedBy(2);

  @TempDir Path directory;
  private SlowCopyCluster cluster;

  /** Zero for the default. */
  private Duration maxDrainTime = Duration.ZERO;

  @BeforeEach
  void create() throws IOException {
    cluster = new SlowCopyCluster(directory, 4);
    cluster.managedOptions = managed -> managed.moveTimeout(Duration.ofMinutes(1));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static long now() {
    return VirtualBed.current().clock().nanos();
  }

  /** Returns the places of the members of the group, as a place knows them. */
  private List<Integer> members(int place) {
    Layout.Group group = cluster.nodes.catalog(place).layout().group(GROUP).orElseThrow();
    return group.replicas().stream().map(each -> cluster.nodes.placeOf(each.nodeId())).toList();
  }

  /** Starts the fourth place, and drains another one. */
  private void replace(int place) throws IOException {
    cluster.nodes.catalog(0).drain(cluster.nodes.id(place)).join();
    cluster.startNode(3);
  }

  private void awaitReplacement(int place, Duration limit) {
    cluster.await(limit, "the move", () -> !members(0).contains(place));
    assertTrue(members(0).contains(3));
  }

  /** Closes the only replica, and returns the time that this takes. */
  private Duration closeOwner(int place) {
    long began = now();
    cluster.nodes.stop(place);
    return Duration.ofNanos(now() - began);
  }

  private int startWithOneEphemeralReplica() throws IOException {
    cluster.managedOptions =
        managed ->
            maxDrainTime.isZero()
                ? managed.ephemeral(true)
                : managed.ephemeral(true).maxDrainTime(maxDrainTime);
    cluster.start(3, 1);
    int owner = members(0).get(0);
    cluster.await(COPY_TIME, "cleaning", () -> hasDeletedLog(owner));
    return owner;
  }

  private boolean hasDeletedLog(int place) {
    GroupReport report = LocalReplica.of(cluster.nodes.node(place), cluster.id()).report();
    return report.logInstances() < report.chosenUpTo() - 10;
  }

  @Test
  void aDrainCopiesTheStateOnce() throws IOException {
    cluster.start(3, 3);

    replace(2);

    awaitReplacement(2, LIMIT);
    cluster.assertCopies(1);
    cluster.assertHasAllWrites(3);
  }

  @Test
  void aClosingNodeStaysUntilItsLastStateIsCopied() throws IOException {
    int owner = startWithOneEphemeralReplica();

    Duration time = closeOwner(owner);

    cluster.assertCopies(1);
    cluster.assertHasAllWrites(members((owner + 1) % 3).get(0));
    assertTrue(time.compareTo(COPY_TIME) > 0 && time.compareTo(LIMIT) < 0, time.toString());
  }

  @Test
  void aClosingNodeSlowsWritesThatOutrunTheCopyAndLosesNone() throws IOException {
    cluster.stateBytes = 4 << 20;
    int owner = startWithOneEphemeralReplica();
    cluster.commandBytes *= 4;
    RunLoop load = VirtualBed.current().clock().loop("load");
    load.at(now() + LIMIT.toNanos(), () -> cluster.commandBytes = 1); // A wrong close ends too.
    long before = cluster.acknowledged();

    long seconds = closeOwner(owner).toSeconds();

    long acknowledged = cluster.acknowledged();
    assertTrue(seconds < LIMIT.toSeconds(), seconds + " s");
    assertTrue(
        acknowledged - before > seconds / 4,
        (acknowledged - before) + " writes in " + seconds + " s");
    long executed =
        Long.parseLong(
            ManagedCluster.text(cluster.client().group(GROUP).query(new byte[0]).join()));
    assertTrue(executed >= acknowledged, executed + " of " + acknowledged);
    assertEquals(Status.OK, cluster.client().group(GROUP).propose(new byte[1]).join().status());
    cluster.assertCopies(1);
  }

  @Test
  void twoMembersThatCloseTogetherSlowTheWritesOfTheirGroup() throws IOException {
    cluster.stateBytes = 4 << 20;
    cluster.managedOptions = managed -> managed.ephemeral(true);
    cluster.start(4, 2);
    cluster.commandBytes *= 4;
    VirtualBed.pass(Duration.ofMinutes(2));
    long began = now();
    RunLoop load = VirtualBed.current().clock().loop("load");
    load.at(began + LIMIT.toNanos(), () -> cluster.commandBytes = 1); // A wrong close ends too.

    VirtualBed.current().closeTogether(members(0).stream().map(cluster.nodes::node).toList());

    long acknowledged = cluster.acknowledged();
    assertTrue(now() - began < LIMIT.toNanos(), (now() - began) + " ns");
    byte[] executed = cluster.client().group(GROUP).query(new byte[0]).join();
    assertTrue(Long.parseLong(ManagedCluster.text(executed)) >= acknowledged);
  }

  @Test
  void maxDrainTimeEndsACloseWhoseMoveAdvances() throws IOException {
    maxDrainTime = Duration.ofMinutes(1);
    int owner = startWithOneEphemeralReplica();

    long seconds = closeOwner(owner).toSeconds();

    assertTrue(seconds >= 60 && seconds <= 70, seconds + " s");
  }

  @Test
  void nodesThatAllCloseAtOnceDoNotWaitForEachOther() throws IOException {
    startWithOneEphemeralReplica();
    long began = now();

    VirtualBed.current().closeTogether(cluster.nodes.runningNodes());

    assertTrue(now() - began < Duration.ofSeconds(30).toNanos(), (now() - began) + " ns");
  }

  @Test
  void aClosingNodeOutlastsTargetsThatFailAgainAndAgain() throws IOException {
    cluster.stateBytes = 4 << 20;
    int owner = startWithOneEphemeralReplica();
    Duration failing = Duration.ofMinutes(5);
    long endsAt = now() + failing.toNanos();
    cluster.nodes.worlds.get(owner).loses =
        message -> message.getPiece().getOffset() > (2 << 20) && now() < endsAt;

    Duration time = closeOwner(owner);

    assertTrue(time.compareTo(failing) > 0, time.toString());
    cluster.assertHasAllWrites(members((owner + 1) % 3).get(0));
  }

  @Test
  void aWitnessIsReplacedWithoutACopyOfTheState() throws IOException {
    cluster.nodes.witnesses = Set.of(2, 3);
    cluster.start(3, 3);
    VirtualBed.pass(COPY_TIME);

    replace(2);

    awaitReplacement(2, COPY_TIME);
    cluster.assertCopies(0);
    cluster.nodes.stop(1);
    cluster.assertHasAllWrites(0);
  }

  @Test
  void aFullNodeTakesThePlaceOfAWitnessWithOneCopy() throws IOException {
    cluster.nodes.witnesses = Set.of(2);
    cluster.start(3, 3);
    cluster.await(COPY_TIME, "cleaning", () -> hasDeletedLog(0) && hasDeletedLog(1));

    replace(2);

    awaitReplacement(2, LIMIT);
    cluster.assertCopies(1);
    cluster.assertHasAllWrites(3);
  }

  @Test
  void aFullMemberBesideAWitnessIsReplacedWithOneCopy() throws IOException {
    cluster.nodes.witnesses = Set.of(2);
    cluster.start(3, 3);
    cluster.await(COPY_TIME, "cleaning", () -> hasDeletedLog(0) && hasDeletedLog(1));

    replace(1);

    awaitReplacement(1, LIMIT);
    cluster.assertCopies(1);
    cluster.assertHasAllWrites(3);
  }
}

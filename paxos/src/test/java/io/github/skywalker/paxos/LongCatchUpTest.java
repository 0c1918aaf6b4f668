package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.SlowCopyCluster.CATCH_UP_TIME;
import static io.github.skywalker.paxos.SlowCopyCluster.COPY_TIME;
import static io.github.skywalker.paxos.SlowCopyCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that need many minutes to catch up, while the writes go on. Rules C22, C23. */
@VirtualTime
@Tag("extended")
final class LongCatchUpTest {
  /** A copy can begin with a checkpoint that is up to 375 commands old. */
  private static final Duration LIMIT = CATCH_UP_TIME.multipliedBy(3).dividedBy(2);

  private static final int SMALL_STATE_BYTES = 4 << 20;

  @TempDir Path directory;
  private SlowCopyCluster cluster;

  @BeforeEach
  void create() throws IOException {
    cluster = new SlowCopyCluster(directory, 4);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void addReplica() throws IOException {
    cluster.nodes.catalog(0).setReplicas(GROUP, 4).join();
    cluster.startNode(3);
  }

  private void assertCatchesUpWithOneCopy(int place) {
    cluster.await(LIMIT, "the replica", () -> cluster.hasCaughtUp(place));
    cluster.assertCopies(1);
    cluster.assertHasAllWrites(place);
  }

  private GroupReport report(int place) {
    return LocalReplica.of(cluster.nodes.node(place), cluster.id()).report();
  }

  private long deletedUpTo(int place) {
    return report(place).chosenUpTo() - report(place).logInstances();
  }

  private List<Health.Problem> rateWarnings() {
    return cluster.nodes.runningNodes().stream()
        .flatMap(node -> node.health().warnings().stream())
        .filter(warning -> warning.reason().contains("cannot catch up"))
        .toList();
  }

  @Test
  void aNewReplicaCopiesTheStateOnce() throws IOException {
    cluster.start(3, 3);
    addReplica();

    cluster.await(
        LIMIT,
        "the replica",
        () -> {
          assertEquals(List.of(), rateWarnings());
          return cluster.hasCaughtUp(3);
        });

    assertCatchesUpWithOneCopy(3);
  }

  @Test
  void aMemberThatReturnsCopiesTheStateOnce() throws IOException {
    cluster.start(3, 3);
    long last = report(2).chosenUpTo();
    cluster.nodes.stop(2);
    cluster.await(
        COPY_TIME, "cleaning", () -> deletedUpTo(0) > last + 9 && deletedUpTo(1) > last + 9);

    cluster.startNode(2);

    assertCatchesUpWithOneCopy(2);
  }

  @Test
  void aRepairCopiesTheStateOnce() throws IOException {
    cluster.start(3, 3);

    cluster.damage(2);
    cluster.await(Duration.ofMinutes(1), "the repair", () -> report(2).fetching().isPresent());

    assertCatchesUpWithOneCopy(2);
  }

  @Test
  void theLogStaysWhileTheReceivedStateIsVerified() throws IOException {
    cluster.stateBytes = SMALL_STATE_BYTES;
    cluster.groupOptions =
        group -> group.checkpointInstances(20).keptCheckpoints(1).keptInstances(0);
    cluster.start(3, 3);
    addReplica();
    boolean[] isDelayed = {false};
    HookedWorld world = cluster.nodes.worlds.get(3);
    world.diverts =
        (loop, task) -> {
          boolean isSeal = !isDelayed[0] && loop.contains("checkpoint") && hasAllPieces(3);
          if (isSeal) {
            isDelayed[0] = true;
            VirtualBed bed = VirtualBed.current();
            bed.clock().loop("slow disk").at(bed.clock().nanos() + 120_000_000_000L, task);
          }
          return isSeal;
        };

    assertCatchesUpWithOneCopy(3);
    assertTrue(isDelayed[0]);
  }

  @Test
  void aLongLoadOfTheReceivedStateCausesNoSecondCopy() throws IOException {
    cluster.stateBytes = SMALL_STATE_BYTES;
    cluster.groupOptions =
        group -> group.checkpointInstances(20).keptCheckpoints(1).keptInstances(0);
    cluster.start(3, 3);
    cluster.loadTime = Duration.ofMinutes(2);
    addReplica();

    assertCatchesUpWithOneCopy(3);
  }

  private boolean hasAllPieces(int place) {
    return cluster.nodes.node(place).groups().contains(cluster.id())
        && report(place)
            .fetching()
            .filter(each -> each.totalBytes() > 0 && each.doneBytes() >= each.totalBytes())
            .isPresent();
  }

  private void startWithTinyState() throws IOException {
    cluster.stateBytes = 1 << 10;
    cluster.groupOptions = group -> group;
    cluster.start(3, 3);
  }

  /** Returns when place 2 learns from the log, and lags by five minutes of writes. */
  private void returnWithLongLog() throws IOException {
    startWithTinyState();
    cluster.nodes.stop(2);
    VirtualBed.pass(Duration.ofMinutes(5));
    cluster.startNode(2);
    VirtualBed.pass(Duration.ofSeconds(10));
  }

  @Test
  void theBoundOfTheLogWaitsForAMemberThatAdvances() throws IOException {
    cluster.logBound = 12 << 20;
    returnWithLongLog();
    cluster.nodes.catalog(0).createGroup("busy", SlowCopyCluster.TYPE, 2).join();
    for (int i = 0; i < 40; i++) {
      cluster.client().group("busy").propose(new byte[500_000]).join();
    }

    cluster.await(LIMIT, "the replica", () -> cluster.hasCaughtUp(2));

    cluster.assertCopies(0);
    cluster.await(COPY_TIME, "cleaning", () -> deletedUpTo(0) > 300 && deletedUpTo(1) > 300);
  }

  @Test
  void theHealthNamesBothRatesWhileAReplicaCannotCatchUp() throws IOException {
    cluster.commandBytes = 2 * SlowCopyCluster.COPY_BYTES_PER_SECOND;
    startWithTinyState();
    VirtualBed.pass(Duration.ofMinutes(2)); // The newest values come from memory, at any rate.
    addReplica();
    cluster.await(COPY_TIME, "the warning", () -> !rateWarnings().isEmpty());
    VirtualBed.pass(Duration.ofMinutes(1));

    Health.Problem warning = rateWarnings().get(0);
    assertEquals(Set.of(cluster.id()), warning.groups());
    Matcher rates =
        Pattern.compile("learns ([0-9.]+) instances per second, while ([0-9.]+) are chosen")
            .matcher(warning.reason());
    assertTrue(rates.find(), warning.reason());
    assertEquals(0.5, Double.parseDouble(rates.group(1)), 0.1);
    assertEquals(1, Double.parseDouble(rates.group(2)), 0.1);

    cluster.commandBytes = 1;
    cluster.await(LIMIT, "the replica", () -> cluster.hasCaughtUp(3));
    assertEquals(List.of(), rateWarnings());
    cluster.assertCopies(0);
  }

  @Test
  void aReplicaThatAsksAndDoesNotAdvanceKeepsNoLog() throws IOException {
    cluster.logBound = 12 << 20;
    returnWithLongLog();

    cluster.nodes.worlds.get(2).drops = message -> message.hasLearned() || message.hasPiece();

    long stuck = report(2).chosenUpTo() + 9;
    cluster.await(COPY_TIME, "cleaning", () -> deletedUpTo(0) > stuck && deletedUpTo(1) > stuck);
    assertEquals(List.of(), rateWarnings());
  }

  @Test
  void aDiskThatIsShortOfSpaceDeletesTheLogOfAReplicaThatAdvances() throws IOException {
    cluster.nodeOptions = node -> node.diskReserveBytes(16 << 20);
    returnWithLongLog();
    assertFalse(cluster.hasCaughtUp(2));

    for (int place = 0; place < 2; place++) {
      HookedWorld world = cluster.nodes.worlds.get(place);
      world.diskBytes = world.usedPages.bytes() + (16 << 20);
    }

    cluster.await(Duration.ofMinutes(2), "a checkpoint", () -> cluster.copies() > 0);
  }

  @Test
  void theHealthSaysSoIfMaxLogBytesMakesAReplicaCopyTheStateAgain() throws IOException {
    cluster.nodeOptions = node -> node.maxLogBytes(32 << 20);
    cluster.commandBytes = 3 * SlowCopyCluster.COMMAND_BYTES / 2;
    cluster.start(3, 3);
    addReplica();

    cluster.await(COPY_TIME, "the warning", () -> !rateWarnings().isEmpty());
    VirtualBed.pass(Duration.ofSeconds(30));

    String reason = rateWarnings().get(0).reason();
    Matcher rates =
        Pattern.compile("copies ([0-9]+) KiB .* while ([0-9.]+) instances .*maxLogBytes")
            .matcher(reason);
    assertTrue(rates.find(), reason);
    assertEquals(64, Integer.parseInt(rates.group(1)), 10);
    assertEquals(1, Double.parseDouble(rates.group(2)), 0.1);
  }
}

package io.github.skywalker.paxos.protocol.budget;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replicas that reach one round each second. Rule Q19. */
class DigestScheduleTest {

  private static final long SECOND = 1_000_000_000;

  /** One group on one node. */
  private static final class Replica {
    final DigestSchedule.Rounds rounds;
    final double share;
    final TreeSet<Long> taken = new TreeSet<>();
    long costNanos;
    long leftNanos;
    long workedNanos;

    Replica(DigestSchedule node, double seconds, double share) {
      this.rounds = node.new Rounds();
      this.costNanos = (long) (seconds * SECOND);
      this.share = share;
    }

    void reach(long round) {
      if (rounds.take(round, leftNanos > 0, round * SECOND)) {
        taken.add(round);
        leftNanos = costNanos;
      }
      long piece = Math.min(leftNanos, (long) (share * SECOND));
      leftNanos -= piece;
      workedNanos += piece;
      rounds.worked(piece, (round + 1) * SECOND);
    }
  }

  private static void run(List<Replica> replicas, long from, long to) {
    for (long round = from; round <= to; round++) {
      for (Replica replica : replicas) {
        replica.reach(round);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 0.1", "1, 7", "50, 1", "1000, 0.001"})
  void requestsForDigestsKeepTheLimitOfTheNodeAndReachEachGroup(int groups, double seconds) {
    DigestSchedule node = new DigestSchedule(0);
    List<Replica> replicas = new ArrayList<>();
    for (int i = 0; i < groups; i++) {
      replicas.add(new Replica(node, seconds, 1));
    }
    long end = (long) (groups * seconds * 1_000 * SECOND);

    TreeMap<Long, Replica> turns = new TreeMap<>();
    replicas.forEach(replica -> turns.put(node.nextTurn(0), replica));

    while (turns.firstKey() < end) {
      long now = turns.firstKey();
      Replica replica = turns.remove(now);
      turns.put(node.nextTurn(now), replica);
      if (replica.rounds.mayAsk(now)) {
        replica.rounds.begin(now);
        replica.rounds.worked(replica.costNanos, now);
        replica.workedNanos += replica.costNanos;
      }
    }

    long worked = replicas.stream().mapToLong(each -> each.workedNanos).sum();
    assertTrue(worked <= 3 * SECOND + end / 18, () -> worked + " of " + end);
    replicas.forEach(each -> assertTrue(each.workedNanos >= 10 * each.costNanos));
  }

  @Test
  void theDebtOfLongDigestsHoldsNoShortOneUp() {
    DigestSchedule node = new DigestSchedule(0);
    DigestSchedule.Rounds tables = node.new Rounds();
    tables.begin(0);
    tables.worked(SECOND / 10_000, 0);
    for (int i = 0; i < 1_000; i++) {
      node.new Rounds().worked(SECOND, 0);
    }

    assertTrue(tables.mayAsk(node.nextTurn(0)));
  }

  /** As after a start, when each capture opens a database. */
  @Test
  void slowCapturesTakeAQuarterOfTheTime() {
    DigestSchedule node = new DigestSchedule(0);
    long captured = 0;

    for (long now = 0; now < 100 * SECOND; now += SECOND / 1_000) {
      if (node.mayCapture(now)) {
        node.captured(SECOND / 50, now);
        captured += SECOND / 50;
      }
    }

    assertEquals(25.0, (double) captured / SECOND, 0.5);
  }

  @Test
  void theTurnsOfManyGroupsAreAMillisecondApart() {
    DigestSchedule node = new DigestSchedule(0);

    assertEquals(2 * SECOND, node.nextTurn(0));
    for (int i = 1; i <= 10_000; i++) {
      assertEquals(2 * SECOND + i * 1_000_000L, node.nextTurn(0));
    }
    assertEquals(62 * SECOND, node.nextTurn(60 * SECOND));
  }

  @Test
  void aSmallStateIsComparedInEachRound() {
    Replica replica = new Replica(new DigestSchedule(0), 0.02, 1);

    run(List.of(replica), 1, 1_000);

    assertEquals(1_000, replica.taken.size());
  }

  @ParameterizedTest
  @CsvSource({"0.3, 1", "0.3, 0.05", "7, 1", "7, 0.05", "100, 1", "100, 0.05", "100, 0.3"})
  void replicasOfDifferentSpeedsKeepTheirLimitAndCompareTheSameRounds(
      double seconds, double share) {
    List<Replica> replicas = new ArrayList<>();
    for (double slowness : new double[] {0.4, 1, 1.7}) {
      replicas.add(new Replica(new DigestSchedule(0), seconds * slowness, share));
    }
    long rounds = (long) (2_000 * seconds) + 4_000;

    run(replicas, 1, rounds);

    TreeSet<Long> common = new TreeSet<>(replicas.get(2).taken);
    for (Replica replica : replicas) {
      assertTrue(replica.workedNanos < rounds * SECOND / 19, replica.workedNanos + " ns");
      common.retainAll(replica.taken);
    }
    // The slowest replica could take one of 43 * seconds rounds; the stride can halve that.
    assertTrue(common.size() > rounds / (90 * seconds), common.size() + " of " + rounds);
  }

  @Test
  void theLimitHoldsForAllGroupsTogetherAndEachOneIsCompared() {
    DigestSchedule node = new DigestSchedule(0);
    List<Replica> groups = new ArrayList<>();
    for (int group = 0; group < 100; group++) {
      groups.add(new Replica(node, 0.01 * (1 + group % 10), 1));
    }

    run(groups, 1, 20_000);

    long worked = groups.stream().mapToLong(each -> each.workedNanos).sum();
    assertTrue(worked < 20_000 * SECOND / 19, worked + " ns");
    assertTrue(groups.stream().allMatch(each -> each.taken.last() > 15_000));
  }

  @Test
  void manyGroupsKeepTheLimitFromTheSecondMinuteOn() {
    DigestSchedule node = new DigestSchedule(0);
    List<Replica> groups = new ArrayList<>();
    for (int group = 0; group < 20; group++) {
      groups.add(new Replica(node, 0.1, 1));
    }
    run(groups, 1, 60);
    long first = groups.stream().mapToLong(each -> each.workedNanos).sum();

    run(groups, 61, 360);

    long later = groups.stream().mapToLong(each -> each.workedNanos).sum() - first;
    assertTrue(first < 10 * SECOND, first + " ns");
    assertTrue(later < 300 * SECOND / 18, later + " ns");
  }

  @Test
  void aStateThatHasShrunkIsComparedInEachRoundAgain() {
    Replica replica = new Replica(new DigestSchedule(0), 30, 1);
    run(List.of(replica), 1, 10_000);

    replica.costNanos = SECOND / 1_000;
    run(List.of(replica), 10_001, 20_000);

    assertEquals(5_000, replica.taken.tailSet(15_000L, false).size());
  }
}

package io.github.skywalker.paxos.runtime.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WorkListTest {
  private final Set<Integer> withWork = new HashSet<>();
  private final List<Integer> missed = new ArrayList<>();
  private long now;
  private String facts = "";
  private final ChangedGroups changes =
      new ChangedGroups(
          new ChangedGroups.Observer() {
            @Override
            public void missed(String list, int group) {
              missed.add(group);
            }
          },
          () -> now);
  private final Subscription three =
      changes
          .subscribe("test")
          .over(() -> new TreeSet<>(List.of(1, 2, 3)))
          .dependingOn(() -> facts);
  private final WorkList list = three.list(withWork::contains);

  @Test
  void aChangedGroupStaysUntilItsWorkIsDone() {
    assertEquals(Set.of(), list.nextRound());
    withWork.add(2);
    changes.publish(2);
    changes.publish(3);
    assertEquals(Set.of(2), list.nextRound());
    assertEquals(Set.of(2), list.nextRound());
    withWork.clear();
    assertEquals(Set.of(), list.nextRound());
    assertEquals(List.of(), missed);
  }

  @Test
  void theAuditReportsAndListsWorkThatWasNotPublished() {
    assertEquals(Set.of(), list.nextRound());
    withWork.add(2);
    assertEquals(Set.of(2), list.nextRound());
    assertEquals(List.of(2), missed);
  }

  @Test
  void aChangeOfTheFactsExaminesAllGroups() {
    assertEquals(Set.of(), list.nextRound());
    withWork.addAll(List.of(1, 3));
    facts = "a peer is down";
    assertEquals(Set.of(1, 3), list.nextRound());
    assertEquals(List.of(), missed);
  }

  @Test
  void progressReachesOnlyTheListsThatFollowIt() {
    WorkList following = three.withProgress().list(withWork::contains);
    assertEquals(Set.of(), following.nextRound());
    assertEquals(Set.of(), list.nextRound());
    withWork.add(3);
    changes.progressed(3);
    assertEquals(Set.of(3), following.nextRound());
    assertEquals(Set.of(), list.nextRound());
  }

  @Test
  void theAuditReportsProgressWhosePublicationDoesNotFollow() {
    WorkList following = three.withProgress().list(withWork::contains);
    following.nextRound();
    withWork.addAll(List.of(2, 3));
    following.nextRound();
    assertEquals(Set.of(2, 3), following.nextRound());
    changes.progressed(2);
    now += TimeUnit.SECONDS.toNanos(10);
    following.nextRound();
    assertEquals(List.of(3), missed);
  }

  @Test
  void aTallyInSlicesReadsPublishedGroupsAtOnceAndTheOthersInTurn() {
    int groups = 3 * Subscription.SLICE;
    IntStream.range(0, groups).forEach(group -> changes.setOpen(group, true));
    int[] sum = {0};
    Tally<Integer> tally =
        changes
            .subscribe("sum")
            .dependingOn(() -> facts)
            .tallyInSlices(group -> facts.length(), (group, share, sign) -> sum[0] += sign * share);
    tally.update();
    facts = "1";
    changes.publish(groups - 1);

    List<Integer> sums = new ArrayList<>();
    do {
      tally.update();
      sums.add(sum[0]);
    } while (tally.isBehind());

    assertEquals(List.of(Subscription.SLICE + 1, 2 * Subscription.SLICE + 1, groups), sums);
    assertEquals(List.of(), missed);
  }

  @Test
  void aSearchEndsAtItsFirstResult() {
    withWork.addAll(List.of(2, 3));
    List<Integer> searched = new ArrayList<>();
    assertEquals(
        Optional.of("group 2"),
        list.findFirst(group -> {
          searched.add(group);
          return Optional.of("group " + group);
        }));
    assertEquals(List.of(2), searched);
    assertEquals(Set.of(2, 3), list.nextRound());
  }

  @Test
  void aTallyReplacesTheSharesOfChangedGroups() {
    Map<Integer, Integer> sizes = new HashMap<>(Map.of(1, 10, 2, 20));
    AtomicInteger sum = new AtomicInteger();
    Tally<Integer> tally =
        three.tally(sizes::get, (group, size, sign) -> sum.addAndGet(sign * size));
    tally.update();
    assertEquals(30, sum.get());
    sizes.put(1, 15);
    sizes.remove(2);
    changes.publish(1);
    changes.publish(2);
    tally.update();
    assertEquals(15, sum.get());
    assertEquals(List.of(), missed);
    sizes.put(3, 1);
    tally.update();
    assertEquals(16, sum.get());
    assertEquals(List.of(3), missed);
  }

  @Test
  void eachListReadsTheProgressSinceItsOwnLastRound() {
    WorkList often = three.withProgress().list(withWork::contains);
    WorkList rarely = three.withProgress().list(withWork::contains);
    often.nextRound();
    rarely.nextRound();
    for (int group : List.of(3, 1, 3)) {
      withWork.add(group);
      changes.progressed(group);
      assertEquals(withWork, often.nextRound());
    }
    assertEquals(Set.of(1, 3), rarely.nextRound());
  }
}

package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.ManagedCluster.text;
import static io.github.skywalker.paxos.TestCluster.bytes;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.Mirror;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies of states that change while they are read, through a client of three nodes. */
@VirtualTime
final class MirrorTest {

  private static final int KEYS = 10 * TallyMachine.PAGE_ROWS;

  @TempDir Path directory;
  private TallyCluster cluster;
  private final SplittableRandom random = new SplittableRandom(1);

  /** The calls of the mirror that are due. The test makes them between its writes. */
  private final Queue<Runnable> due = new ArrayDeque<>();

  private static class Copy implements Mirror {
    final Map<String, Map<String, Integer>> groups = new TreeMap<>();
    final List<String> cleared = new ArrayList<>();

    @Override
    public void clear(String group) {
      groups.remove(group);
      cleared.add(group);
    }

    @Override
    public byte[] question(String group, byte[] from) {
      return from;
    }

    @Override
    public Optional<byte[]> load(String group, byte[] page) {
      NavigableMap<String, Integer> rows = TallyMachine.rowsOf(page);
      groups.computeIfAbsent(group, first -> new TreeMap<>()).putAll(rows);
      return rows.size() < TallyMachine.PAGE_ROWS
          ? Optional.empty()
          : Optional.of(bytes(rows.lastKey() + "\0"));
    }

    @Override
    public void onEvent(FeedEvent event) {
      groups.get(event.group()).merge(text(event.key()), 1, Integer::sum);
    }

    /** Each event adds 1, so the sum of a complete copy is the number of its position. */
    @Override
    public void onProgress(String group, FeedPosition position) {
      assertEquals(
          position.number(), groups.get(group).values().stream().mapToInt(count -> count).sum());
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster = new TallyCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void write(String group, int count) {
    cluster.count(
        group, random.ints(count, 0, KEYS).mapToObj(key -> "k" + key).toArray(String[]::new));
  }

  private void makeCalls() {
    while (!due.isEmpty()) {
      due.remove().run();
    }
  }

  private void awaitEqual(Copy copy, FeedSubscription subscription) {
    Wait.seconds(60)
        .untilAsserted(() -> {
          makeCalls();
          assertEquals(cluster.counts, copy.groups, subscription.ended()::toString);
        });
  }

  @Test
  void theCopyIsCompleteWhileWritersEmitMoreEventsThanTheGroupKeeps() {
    cluster.create("a");
    write("a", 5 * KEYS);
    Copy copy = new Copy();
    FeedSubscription subscription = cluster.ofGroup("a").deliverOn(due::add).mirror(copy);

    int written = 0;
    for (; !subscription.started().isDone(); written += 8) {
      assertTrue(written < 10_000, "the copy is never complete");
      write("a", 8);
      makeCalls();
    }

    awaitEqual(copy, subscription);
    assertTrue(written > 2 * TallyMachine.KEPT_EVENTS, written + " events");
    assertEquals(List.of("a"), copy.cleared);
  }

  @Test
  void onlyTheGroupThatHasFallenBehindIsReadAgain() {
    cluster.create("quiet", "k1");
    cluster.create("busy", "k1");
    Copy copy = new Copy();
    FeedSubscription subscription = cluster.ofType().deliverOn(due::add).mirror(copy);
    awaitEqual(copy, subscription);
    copy.cleared.clear();

    for (int i = 0; i < 12; i++) { // More than the queue of the subscriber and the group hold.
      cluster.flood("busy");
    }

    awaitEqual(copy, subscription);
    assertEquals(List.of("busy"), copy.cleared);
  }

  @Test
  @Tag("extended")
  void theCopyOfATypeFollowsRestartsDeletionsAndNewGroups() throws IOException {
    List<String> names = IntStream.range(0, 12).mapToObj(i -> "g" + i).toList();
    names.forEach(cluster::create);
    names.forEach(group -> write(group, KEYS));
    Copy copy = new Copy();
    FeedSubscription subscription = cluster.ofType().deliverOn(due::add).mirror(copy);

    for (int round = 0; round < 300; round++) {
      String group = names.get(random.nextInt(names.size()));
      switch (random.nextInt(40)) {
        case 0 -> cluster.restart(random.nextInt(3));
        case 1, 2 -> cluster.flood(group);
        case 3, 4, 5, 6 -> {
          cluster.delete(group);
          cluster.create(group);
          write(group, KEYS);
        }
        default -> write(group, 4);
      }
      makeCalls();
    }

    cluster.delete("g0");
    awaitEqual(copy, subscription);
  }

  @Test
  @Tag("extended")
  void theCopyFollowsARestoreThatRevivesOneGroupAndLosesAnother() throws IOException {
    cluster.create("kept", "k1");
    cluster.create("revived", "k1");
    cluster.backUp();
    Copy copy = new Copy();
    FeedSubscription subscription = cluster.ofType().mirror(copy);
    awaitEqual(copy, subscription);
    cluster.delete("revived");
    cluster.create("lost", "k1");
    write("kept", KEYS);
    awaitEqual(copy, subscription);

    cluster.restore();
    awaitEqual(copy, subscription);
  }

  @Test
  void aGroupOfAnotherTypeDoesNotTakeThePlaceOfADeletedOne() {
    cluster.create("a", "k1");
    Copy copy = new Copy();
    FeedSubscription subscription = cluster.ofType().deliverOn(due::add).mirror(copy);
    Wait.seconds(30).until(() -> !due.isEmpty()); // The first question is due.
    cluster.delete("a");
    cluster.nodes.catalog(0).createGroup("a", EchoMachine.TYPE, 3).join();

    Wait.seconds(30)
        .until(() -> {
          makeCalls();
          return subscription.started().isDone();
        });
    subscription.started().join();
    assertEquals(Map.of(), copy.groups);
  }

  @Test
  void aPageThatDoesNotAdvanceEndsTheSubscription() {
    cluster.create("a", "k1");
    FeedSubscription subscription =
        cluster
            .ofGroup("a")
            .mirror(
                new Copy() {
                  @Override
                  public Optional<byte[]> load(String group, byte[] page) {
                    return Optional.of(new byte[0]);
                  }
                });
    Throwable failure =
        assertThrows(ExecutionException.class, () -> subscription.ended().get(30, SECONDS));
    assertTrue(failure.getMessage().contains("Mirror.load must return"), failure::toString);
  }
}

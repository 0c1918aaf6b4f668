package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.TestProcess.LEASE;
import static io.github.skywalker.coordination.TestProcess.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.coordination.SharedMap.Entry;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@VirtualTime
@Tag("extended")
class SharedMapTest extends ThreeNodes {
  private final List<String> changes = new ArrayList<>();

  private Watch watch(SharedMap map, String prefix) {
    Watch watch =
        map.watch(
            prefix, (key, entry) -> changes.add(key + "=" + entry.map(Entry::value).orElse("-")));
    await(watch.started());
    return watch;
  }

  private static List<String> keys(SharedMap map, String prefix) {
    return await(map.list(prefix)).stream().map(Entry::key).toList();
  }

  @Test
  void aComparisonSucceedsOnlyWithThePresentVersion() {
    SharedMap a = start("a").map;
    SharedMap b = start("b").map;
    assertTrue(await(a.compareAndSet("key", SharedMap.ABSENT, "one")));
    assertFalse(await(b.compareAndSet("key", SharedMap.ABSENT, "two")));
    Entry first = await(b.get("key")).orElseThrow();
    assertEquals("one", first.value());

    assertTrue(await(a.delete("key")));
    assertFalse(await(a.delete("key")));
    assertEquals(Optional.empty(), await(b.get("key")));
    long version = await(a.put("key", "one"));
    assertFalse(await(b.compareAndSet("key", first.version(), "two")));
    assertFalse(await(b.compareAndDelete("key", first.version())));
    assertEquals(Optional.of(new Entry("key", "one", version)), await(b.get("key")));
    assertTrue(await(b.compareAndDelete("key", version)));
  }

  @Test
  void entriesEndAfterTheirTimeOrWithTheLeaseOfTheirLastWriter() {
    TestProcess a = start("a");
    TestProcess b = start("b");
    TestProcess c = start("c");
    await(a.map.put("timed", "", Expiry.after(Duration.ofSeconds(1))));
    await(a.map.put("timed, then kept", "", Expiry.after(Duration.ofSeconds(1))));
    await(a.map.put("timed, then kept", ""));
    await(a.map.put("of a", "", Expiry.WITH_LEASE));
    await(a.map.put("of a, then of b", "", Expiry.WITH_LEASE));
    await(b.map.put("of a, then of b", "", Expiry.WITH_LEASE));
    a.coordination.onNewLease(() -> {
      var _ = a.map.put("of a", "again", Expiry.WITH_LEASE);
    });
    VirtualBed.pass(Duration.ofMillis(900));
    assertEquals(4, keys(c.map, "").size());

    a.pause();
    VirtualBed.pass(LEASE.plusMillis(50));
    assertEquals(List.of("of a, then of b", "timed, then kept"), keys(c.map, ""));
    await(b.coordination.closeAsync());
    assertEquals(List.of("timed, then kept"), keys(c.map, ""));
    a.resume();
    Wait.seconds(1).until(() -> keys(c.map, "of"), List.of("of a")::equals);
  }

  @Test
  void aWatchGetsTheStateAndThenTheChangesOfItsPrefix() {
    SharedMap a = start("a").map;
    await(a.put("x/1", "old"));
    Watch watch = watch(start("b").map, "x/");
    assertEquals(List.of("x/1=old"), changes);
    await(a.put("y/1", "other"));
    await(a.put("x/2", "", Expiry.after(Duration.ofMillis(500))));
    await(a.delete("x/1"));
    List<String> all = List.of("x/1=old", "x/2=", "x/1=-", "x/2=-");
    Wait.seconds(1).until(() -> changes, all::equals);

    watch.close();
    await(a.put("x/3", "late"));
    VirtualBed.pass(LEASE);
    assertEquals(all, changes);
  }

  @Test
  void aWatchFollowsAGroupThatWasCreatedAgain() {
    SharedMap a = start("a").map;
    await(a.put("old", "1"));
    watch(a, "");
    cluster.catalog(0).deleteGroup(GROUP).join();
    VirtualBed.pass(LEASE);
    cluster.node(0).group(GROUP).create(Coordination.TYPE, 3).join();
    Wait.seconds(10).until(() -> changes, List.of("old=1", "old=-")::equals);
    await(a.put("new", "2"));
    Wait.seconds(1).until(() -> changes, List.of("old=1", "old=-", "new=2")::equals);
  }

  @Test
  void aFullMapRefusesGrowthAndSurvivesARestartFromCheckpoints() throws IOException {
    TestProcess a = start("a");
    String value = "v".repeat(SharedMap.MAX_VALUE_BYTES - SharedMap.ENTRY_OVERHEAD_BYTES - 4);
    int fitting = SharedMap.MAX_BYTES / SharedMap.MAX_VALUE_BYTES;
    for (int i = 0; i < fitting; i++) {
      await(a.map.put(Integer.toString(1000 + i), value));
    }
    int id = cluster.catalog(0).findGroup(GROUP).join();
    for (int place = 0; place < 3; place++) {
      cluster.node(place).control().local().checkpoint(id).join();
    }
    cluster.close();
    cluster.startFirst(3);

    NodeException refusal =
        (NodeException)
            assertThrows(CompletionException.class, () -> await(a.map.put("k", ""))).getCause();
    assertEquals(Status.TOO_LARGE, refusal.status());
    assertEquals(
        "The map is full: it has 16777216 of 16777216 bytes, and the entry needs 129 more."
            + " Delete entries, or use a further group",
        refusal.getMessage());
    assertTrue(a.lock("locks still work").isHeld());
    assertEquals(fitting, keys(a.map, "1").stream().distinct().count());
    await(a.map.put("1000", "shorter"));
    await(a.map.put("k", ""));
  }

  @Test
  void badInputIsRefusedAtOnce() {
    TestProcess a = start("a");
    List<Runnable> calls =
        List.of(
            () -> await(a.map.get("k".repeat(1_001))),
            () -> await(a.map.put("k", "v".repeat(SharedMap.MAX_VALUE_BYTES + 1))),
            () -> await(a.map.put("half \ud800", "")),
            () -> await(a.map.compareAndSet("k", -1, "")),
            () -> Expiry.after(Duration.ZERO),
            () -> a.coordination.campaign(""),
            () -> a.lock("ü".repeat(101)),
            () -> await(a.coordination.lockAsync("lock", Duration.ZERO)),
            () -> OPTIONS.withLease(Duration.ofMillis(99)));
    calls.forEach(call -> assertThrows(IllegalArgumentException.class, call::run));
  }
}

package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.DrawersCluster.neighbourOf;
import static io.github.skywalker.paxos.tool.DrawersCluster.now;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.FeedException;
import io.github.skywalker.api.FeedListener;
import io.github.skywalker.api.FeedSubscription;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.client.Client;
import io.github.skywalker.machine.tables.undo.HistoryWalk;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.tool.Drawers.Clear;
import io.github.skywalker.paxos.tool.Drawers.Put;
import io.github.skywalker.util.Await;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each test has its own tenants in one cluster. */
@Tag("real-time")
class RestoreKeyTest {
  @TempDir private static Path directory;
  private static DrawersCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new DrawersCluster(directory, 3).found();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void assertHas(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void aRestoreShowsItsChangesAsksAndCanBeUndone() {
    String other = neighbourOf("ann", "ann");
    cluster.call(new Put("ann", "a", "first"));
    cluster.call(new Put("ann", "b", "second"));
    cluster.call(new Put("ann", "gone", "third"));
    cluster.call(new Drawers.Expire("ann", "gone", Duration.ofDays(1)));
    List<String> earlier = cluster.dump("ann");
    Instant time = now();
    cluster.call(new Drawers.Erase("ann"));
    cluster.call(new Put("ann", "a", "second")); // The unique values change their rows.
    cluster.call(new Put("ann", "b", "first"));
    cluster.call(new Put("ann", "new", "\u001b[2J"));
    cluster.call(new Put(other, "a", "stays"));
    List<String> later = cluster.dump("ann");

    DrawersCluster.Run declined =
        cluster.attempt(_ -> "n", "restore-key office ann --before " + time);

    assertHas(declined.out(), "2 added, 2 changed, 1 deleted.");
    assertHas(
        declined.out(),
        """
        change items {"tenant":"ann","name":"a"} "second" -> "first"
        change items {"tenant":"ann","name":"b"} "first" -> "second"
        add items {"tenant":"ann","name":"gone"} "third"
        delete items {"tenant":"ann","name":"new"} "\\u001b[2J"
        add expiry {"tenant":"ann","name":"gone"} "20\
        """);
    assertHas(declined.errors(), "Nothing was changed.");
    assertEquals(later, cluster.dump("ann"));

    String out = cluster.attempt(_ -> "y", "restore-key office ann --before " + time).out();

    assertEquals(earlier, cluster.dump("ann"));
    assertEquals(List.of("a=stays", "a"), cluster.dump(other));
    assertHas(
        cluster.run("history office ann --limit 1"),
        "operator restored {\"restore-key\":\"before ");
    assertHas(cluster.run("restore-key office ann --before " + time), "already.");

    cluster.restore("ann", out.strip().replaceFirst("(?s).* --before ", ""));

    assertEquals(later, cluster.dump("ann"));
  }

  @Test
  void changesDuringTheQuestionAreUndoneToo() {
    cluster.call(new Put("late", "a", "1"));
    Instant time = now();
    cluster.call(new Put("late", "a", "2"));

    cluster.attempt(
        _ -> {
          cluster.call(new Put("late", "b", "3"));
          return "y";
        },
        "restore-key office late --before " + time);

    assertEquals(List.of("a=1", "a"), cluster.dump("late"));
  }

  @Test
  void theHistoryHasTimesCallersAndEffectsInPages() throws Exception {
    try (Client client = Client.connect(cluster.nodes.address(1))) {
      var _ = Drawers.SERVICE.on(client.shards("office")).call(new Put("bob", "a", "1")).join();
    }
    assertThrows(CompletionException.class, () -> cluster.call(new Put("bob", "b", "")));
    cluster.call(new Drawers.Fill("bob", "x", 100));
    cluster.call(new Clear("bob", "x"));
    cluster.call(new Drawers.Expire("bob", "a", Duration.ZERO));
    Await.seconds(30).until(() -> cluster.dump("bob").isEmpty());

    String text = cluster.run("history office bob");

    assertEquals(
        """
        time caller effect command
        T timer 2 deleted {"expiry":{"tenant":"bob","name":"a"}}
        T node N 1 written {"Expire":{"after":"PT0S","name":"a","tenant":"bob"}}
        T node N many deleted {"Clear":{"start":"x","tenant":"bob"}}
        T node N 100 written {"Fill":{"count":100,"start":"x","tenant":"bob"}}
        T node N refused: No text {"Put":{"name":"b","tenant":"bob","text":""}}
        T client 127.0.0.1:N 1 written {"Put":{"name":"a","tenant":"bob","text":"1"}}
        The earliest time for restore-key is T.
        """,
        text.replaceAll("\\d{4}-\\S{14}\\.\\d{3}Z", "T").replaceAll("(node |1:)\\d+", "$1N"));
    List<String> paged = new ArrayList<>();
    for (String after = ""; paged.isEmpty() || !after.isEmpty(); ) {
      JsonObject page = cluster.json("history office bob --limit 4" + after);
      Json.objects(page, "rows").forEach(row -> paged.add(Json.text(row, "command")));
      after = page.has("next") ? " --after " + Json.text(page, "next") : "";
    }
    assertEquals(List.of("expiry", "Expire", "Clear", "Fill", "Put", "Put"), paged);
    List<JsonObject> found =
        Json.objects(cluster.json("history office bob --command Put --contains \"a\""), "rows");
    assertEquals(
        "1", Json.text(found.getFirst().getAsJsonObject("record").getAsJsonObject("Put"), "text"));
    assertEquals(1, found.size());
  }

  @Test
  void wrongTimesAndMissingTokensAreRefused() {
    cluster.call(new Put("eve", "a", "1"));
    String earliest = Json.text(cluster.json("history office eve"), "earliest");
    Instant tooEarly = Instant.parse(earliest).minusMillis(1);

    assertHas(
        cluster.refusal(1, "restore-key office eve -y --before " + tooEarly),
        "The earliest time is " + earliest);
    assertHas(
        cluster.refusal(1, "restore-key office eve -y --before 2999-01-01T00:00:00Z"),
        "ahead of the group");
    assertHas(
        cluster.refusal(2, "restore-key office eve --before 2030-01-01T00:00"),
        "a time with its zone");
    assertHas(cluster.refusal(2, "restore-key office eve"), "either --before TIME or --backup");
    assertHas(cluster.refusal(1, "restore-key office eve --before " + earliest), "add --yes");
    assertHas(cluster.refusal(1, "restore-key office eve -y --before 1s --no-token"), "token");
    assertHas(cluster.refusal(1, "history office eve --no-token"), "token");
    assertEquals(List.of("a=1", "a"), cluster.dump("eve"));
  }

  @Test
  void theAuditHasTheKeyAndTheStepsButNoRows() {
    cluster.call(new Put("joe", "a", "1"));
    Instant time = now();
    cluster.call(new Put("joe", "a", "2"));
    try (LogLines audit = new LogLines("io.github.skywalker.audit")) {
      cluster.run("history office joe");
      cluster.restore("joe", time);

      assertEquals(1, audit.count("/data/history?name=office&key=joe"));
      assertEquals(1, audit.count("/data/restore-step?name=office&key=joe&step=Commit"));
      assertEquals(0, audit.count("request="));
    }
  }

  @Test
  void aTimeBetweenOverlappingDeletionsIsRefused() {
    Note.Former row = new Note.Former(new byte[1], new byte[1], 10, 20);
    HistoryWalk.Executed sweep = new HistoryWalk.Executed(5, 30, List.of(row));

    assertDoesNotThrow(() -> new RestorePlan().undo(sweep, 10));
    assertThrows(IOException.class, () -> new RestorePlan().undo(sweep, 11));
    assertDoesNotThrow(() -> new RestorePlan().undo(sweep, 21));
  }

  @Test
  void aClientCannotProposeTheStepsOfARestore() throws Exception {
    byte[] begin = Restore.commandOf(new Restore.Begin("mal".getBytes(UTF_8), 1));
    try (Client client = Client.connect(cluster.nodes.address(1))) {
      byte[] output = client.shards("office").of("mal").propose(begin).join().outputBytes();

      assertThrows(RefusedException.class, () -> Restore.SERVICE.codecs().result(output));
    }
    cluster.call(new Put("mal", "a", "is not locked"));
  }

  @Test
  void aBackupOrAnEarlierStateCanGoToAnotherKey() {
    cluster.call(new Put("kim", "a", "1"));
    cluster.call(new Put("kim", "b", "2"));
    List<String> saved = cluster.dump("kim");
    Path backup = directory.resolve("monday");
    cluster.run("backup --to " + backup);
    Instant time = now();
    cluster.call(new Clear("kim", "a"));
    cluster.call(new Put("kim", "c", "3"));
    List<String> present = cluster.dump("kim");
    cluster.call(new Put("copy", "z", "is replaced"));

    cluster.run("restore-key office kim -y --as copy --before " + time);
    cluster.run("restore-key office kim -y --as kim-monday --backup " + backup);

    assertEquals(saved, cluster.dump("copy"));
    assertEquals(saved, cluster.dump("kim-monday"));
    assertEquals(present, cluster.dump("kim"));

    for (String origin : List.of("--before " + time, "--backup " + backup)) {
      assertHas(
          cluster.refusal(1, "restore-key office kimm -y --as copy " + origin),
          "The key kimm has no rows or timers ");
      assertEquals(saved, cluster.dump("copy"));
    }

    assertHas(
        cluster.run("restore-key office kim -y --backup " + backup),
        "1 added, 0 changed, 1 deleted");
    assertEquals(saved, cluster.dump("kim"));
  }

  @Test
  void theMessagesThatCannotBeTakenBackAreListed() {
    cluster.call(new Put("giver", "a", "gift"));
    Instant time = now();
    cluster.call(new Drawers.Give("giver", "a", "taker"));
    Await.seconds(30).until(() -> !cluster.dump("taker").isEmpty());

    String ofGiver = cluster.run("restore-key office giver -y --before " + time);
    String ofTaker = cluster.run("restore-key office taker --dry-run --before " + time);

    String gift = " {\"Put\":{\"name\":\"a\",\"tenant\":\"taker\",\"text\":\"gift\"}}";
    assertHas(ofGiver, "These messages cannot be taken back.");
    assertHas(ofGiver, "sent to office" + gift);
    assertHas(
        ofTaker,
        "received from " + Shard.of("office", DrawersCluster.SHARDS, "giver").group() + gift);
    assertEquals(cluster.dump("taker"), cluster.dump("giver"));
  }

  @Test
  void consumersLearnOfARestoreBetweenTheEvents() {
    String other = neighbourOf("sue", "tom");
    GroupFeed feed = cluster.nodes.node(1).shards("office").of("sue").feed();
    var start = feed.status().join().newest();
    cluster.call(new Put("sue", "a", "1"));
    Instant time = now();
    cluster.call(new Put("sue", "a", "2"));
    cluster.restore("sue", time);
    cluster.call(new Put(other, "b", "3"));
    List<String> aware = new CopyOnWriteArrayList<>();
    List<FeedEvent> ofOther = new CopyOnWriteArrayList<>();

    try (FeedSubscription unaware = feed.after(start).listen(_ -> {});
        var _ = feed.after(start).withPrefix(other.getBytes(UTF_8)).listen(ofOther::add);
        var _ =
            feed.after(start)
                .listen(
                    new FeedListener() {
                      @Override
                      public void onEvent(FeedEvent event) {
                        aware.add(new String(event.key(), UTF_8));
                      }

                      @Override
                      public boolean onRestored(FeedEvent restore) {
                        return aware.add("restored " + new String(restore.key(), UTF_8));
                      }
                    })) {
      Await.seconds(30).until(() -> aware.size() == 4 && ofOther.size() == 1);
      Throwable end = assertThrows(CompletionException.class, unaware.ended()::join).getCause();

      assertEquals(List.of("sue", "sue", "restored sue", other), aware);
      assertEquals(
          FeedException.Reason.HISTORY_CHANGED,
          assertInstanceOf(FeedException.class, end).reason());
    }
    String shard = Shard.of("office", DrawersCluster.SHARDS, "sue").group();
    String watched = cluster.run("watch " + shard + " --count 4 --after " + start);
    assertHas(watched, "\tsue\t{\"name\":\"a\"}\n");
    assertHas(watched, "\tsue\t(restored by an operator)\n");
    assertHas(
        cluster.run("watch " + shard + " --json --count 1 --after " + start),
        "\"record\":{\"name\":\"a\"}");
  }

  @Test
  void aCommandWithoutAKeyIsInTheHistoryOfTheKeysThatItChanges() {
    cluster.call(new Put("pat", "secret", "1"));
    Instant time = now();
    var _ = cluster.office().of("pat").call(new Drawers.Purge("secret")).join();

    assertHas(cluster.run("history office pat"), "1 deleted {\"Purge\":");
    assertFalse(cluster.restore("pat", time).isEmpty());
    assertEquals(List.of("secret=1", "secret"), cluster.dump("pat"));
  }
}

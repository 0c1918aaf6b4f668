package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.metrics.NodeMetrics;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.admin.AdminOptions;
import io.github.skywalker.paxos.admin.AdminServer;
import io.github.skywalker.paxos.admin.data.Json;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Four nodes, of which only one has an admin port. So most data is on other nodes. */
@Tag("extended")
@Tag("real-time")
class DataCommandsTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final String READ_TOKEN = "fedcba9876543210";
  private static final String HOSTILE = "\u001b[2J\u009b\n\u202e\"«x»";

  @TempDir private static Path directory;
  private static ManagedCluster cluster;
  private static AdminServer server;
  private static ServiceShards shelves;

  private String errors = "";

  @BeforeAll
  static void start() throws Exception {
    Files.writeString(directory.resolve("token"), TOKEN);
    Files.writeString(directory.resolve("read-token"), READ_TOKEN);
    cluster = new ManagedCluster(directory, 4);
    cluster.managedOptions =
        managed -> managed.groupType("shelves", group -> group.machine(Shelves::new));
    cluster.startFirst(4);
    server =
        AdminServer.start(
            cluster.node(0), AdminOptions.onLoopback(0).withToken(TOKEN).withReadToken(READ_TOKEN));
    cluster.node(1).shards("shop").create("shelves", 4, 3).join();
    shelves = Shelves.SERVICE.on(cluster.node(1).shards("shop"));
    shelves.call(new Shelves.Put("ann", "Emma", Long.MAX_VALUE, "")).join();
    shelves.call(new Shelves.Put("ann", "Ulysses", 2, HOSTILE)).join();
    shelves.call(new Shelves.Put("anna", "Large", 1, "x".repeat(500_000))).join();
    shelves.call(new Shelves.Fill("bob", 5000)).join();
    shelves.call(new Shelves.Fill("eve", 7)).join();
  }

  @AfterAll
  static void stop() {
    server.close();
    cluster.close();
  }

  /** Returns the standard output, with single blanks. */
  private String run(int code, String line) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.add("--admin=127.0.0.1:" + server.address().getPort());
    if (!line.contains("token-file")) {
      words.add("--admin-token-file=" + directory.resolve("token"));
    }
    int result =
        Main.program(null)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(words.toArray(String[]::new));
    errors = err.toString();
    assertEquals(code, result, out + errors);
    return out.toString().replaceAll(" +", " ");
  }

  private JsonObject json(String line) {
    return JsonParser.parseString(run(0, line + " --json")).getAsJsonObject();
  }

  private static void assertHas(String text, String part) {
    assertTrue(text.contains(part), text);
  }

  @Test
  void tablesAddsUpTheRowsOfAllShards() {
    String text = run(0, "tables shop");
    assertHas(text, "books table 5010 ");
    assertHas(text, "{tenant: String, title: String} -> {copies: long, note: String}");
    assertHas(text, "books/by-copies index 5010 ");
    assertHas(text, "audits timers 2 ");
    long bytes = Json.objects(json("tables shop"), "tables").get(1).get("bytes").getAsLong();
    assertTrue(bytes > 600_000 && bytes < 700_000, () -> "" + bytes);
  }

  @Test
  void theRowsOfAKeyComeWithItsShard() {
    assertEquals(
        """
        The key is in %s.
        table key value
        books {"tenant":"ann","title":"Emma"} {"copies":9223372036854775807,"note":""}
        books {"tenant":"ann","title":"Ulysses"} {"copies":2,"note":"\\u001b[2J\\u009b\\n\\u202e\\"«x»"}
        audits "ann" "2999-01-01T00:00:00Z"
        """
            .formatted(Shard.of("shop", 4, "ann").group()),
        run(0, "rows shop --key ann"));
    List<JsonObject> rows = Json.objects(json("rows shop books ann --starts-with U"), "rows");
    assertEquals(1, rows.size());
    assertEquals(HOSTILE, Json.text(rows.getFirst().getAsJsonObject("value"), "note"));
    assertHas(run(0, "rows shop books ann Emma --json"), "\"copies\":9223372036854775807,");
    assertHas(run(0, "rows shop books anna"), "xxx... (Only the start of 500022 characters");
    assertHas(run(0, "rows shop --key nobody"), "There are no such rows.");
  }

  @Test
  void thePagesHaveEachRowOnce() {
    List<String> keys = new ArrayList<>();
    for (String after = ""; ; ) {
      JsonObject page = json("rows shop books --limit 700" + after);
      Json.objects(page, "rows").forEach(row -> keys.add(row.get("key").toString()));
      if (!page.has("next")) {
        break;
      }
      after = " --after " + Json.text(page, "next");
    }
    assertEquals(5010, keys.size());
    assertEquals(5010, Set.copyOf(keys).size());
    assertFalse(json("rows shop books eve --limit 7").has("next"));
    run(0, "rows shop books eve --limit 6");
    assertHas(run(0, "rows shop books eve " + errors.strip().replaceAll(".*Add ", "")), "00006");
  }

  @Test
  void topFindsTheKeyThatCausesALoadAndCountsEachRequestOnce() throws Exception {
    cluster.node(1).shards("busy").create("shelves", 3, 3).join();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      ServiceShards busy = Shelves.SERVICE.on(cluster.node(i % 4).shards("busy"));
      calls.add(busy.call(new Shelves.Put(HOSTILE, "a", i % 3 - 1, "")).exceptionally(_ -> null));
      calls.add(busy.query(new Shelves.Has("reader-" + i % 20, "a")));
    }
    calls.forEach(CompletableFuture::join);
    Shelves.SERVICE
        .on(cluster.node(0).shards("busy"))
        .call(new Shelves.Fill("slow", 20_000))
        .join();

    JsonObject top = json("top busy");
    JsonObject first = Json.objects(top, "keys").getFirst();
    assertEquals(
        List.of(HOSTILE, Shard.of("busy", 3, HOSTILE).group(), "60", "20"),
        Stream.of("name", "group", "requests", "refused").map(f -> Json.text(first, f)).toList());
    assertEquals(
        Json.text(first, "group"), Json.text(Json.objects(top, "groups").getFirst(), "name"));
    assertEquals(
        Set.of("command Put 60", "query Has 60", "command Fill 1"),
        Json.objects(top, "commands").stream()
            .map(row ->
                Json.text(row, "kind") + " " + Json.text(row, "name") + " " + row.get("requests"))
            .collect(Collectors.toSet()));
    assertEquals(
        "slow", Json.text(Json.objects(json("top busy --by time"), "keys").getFirst(), "name"));
    assertHas(run(0, "top"), "\n\\u001b[2J\\u009b\\u000a\\u202e\"«x» ");

    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    cluster.runningNodes().forEach(node -> new NodeMetrics(node).bindTo(registry));
    shelves.call(new Shelves.Put("ann", "none", -1, "")).exceptionally(_ -> null).join();
    assertEquals(
        1,
        registry
            .get("skywalker.machine.duration")
            .tags("type", "Put", "outcome", "refused")
            .timer()
            .count());
  }

  @Test
  void badInputGetsARemedy() {
    for (String each :
        List.of(
            "rows nothing | \"placement\" lists the groups",
            "top shop --by size | rate, time or refusals",
            "rows shop boks | The tables and timers are [books, audits]",
            "rows shop books a b c | has only 2: {tenant: String, title: String}",
            "rows shop --limit 1001 | from 1 to 1000",
            "rows shop --after x | the value that the last page has named",
            "rows shop --after 7.AA | start without it",
            "tables (catalog) | There is no group")) {
      assertHas(run(2, each.replaceAll(" \\|.*", " --json")), "\"ok\":false");
      assertHas(errors, each.replaceAll(".*\\| ", ""));
    }
  }

  @Test
  void dataNeedsTheTokenAndIsAudited() {
    Logger audit = (Logger) LoggerFactory.getLogger("io.github.skywalker.audit");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    audit.setLevel(Level.INFO);
    audit.addAppender(lines);
    try {
      for (String command : List.of("tables", "rows", "top")) {
        assertEquals(
            "", run(1, command + " shop --admin-token-file=" + directory.resolve("read-token")));
        assertHas(errors, "This token can only read");
        run(0, command + " shop");
        assertHas(lines.list.getLast().getFormattedMessage(), "/data/" + command + "?name=shop");
      }
      run(0, "rows shop books a\nb");
      assertHas(lines.list.getLast().getFormattedMessage(), "name=shop&table=books&field=a%0Ab");
    } finally {
      audit.detachAppender(lines);
      audit.setLevel(null);
    }
  }
}

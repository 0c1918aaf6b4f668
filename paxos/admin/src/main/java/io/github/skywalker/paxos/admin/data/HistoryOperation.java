package io.github.skywalker.paxos.admin.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.github.skywalker.api.HistoryPage.Position;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.machine.tables.TableJson;
import io.github.skywalker.machine.tables.undo.HistoryWalk;
import io.github.skywalker.machine.tables.undo.Note;
import io.github.skywalker.machine.tables.undo.Restore;
import io.github.skywalker.paxos.operations.Request;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Returns a page of the calls of a key, the newest one first, and the earliest time to which it can
 * be restored. If the answer has {@code next}, the same request with that value as {@code after}
 * returns the next page.
 */
final class HistoryOperation implements DataOperation {
  private static final int DEFAULT_ROWS = 20;
  private static final int MAX_ROWS = 1000;
  private static final int PAGE_CHARACTERS = 1 << 20;

  /** A page ends after this time, even without a row. */
  private static final Duration SEARCH_TIME = Duration.ofSeconds(20);

  /** After a full page, the search for the earliest time ends after this time. */
  private static final Duration EARLIEST_TIME = Duration.ofSeconds(3);

  /** An instance, and the number of its calls that the earlier pages have passed. */
  private static final Pattern PLACE = Pattern.compile("([0-9]{1,18})\\.([0-9]{1,9})");

  @Override
  public String name() {
    return "history";
  }

  @Override
  public List<String> parameters() {
    return List.of("name", "key", "command", "contains", "since", "before", "limit", "after");
  }

  @Override
  public CompletableFuture<JsonObject> run(Node node, Arguments given) {
    try {
      return CompletableFuture.completedFuture(new Page(node, given).read());
    } catch (IOException unreadable) {
      return CompletableFuture.failedFuture(unreadable);
    }
  }

  /** One answer. */
  private static final class Page {
    private final KeyPlace place;
    private final Schema schema;
    private final HistoryWalk walk;
    private final List<String> commands;
    private final String contained;
    private final long since;
    private final long before;
    private final int limit;
    private final long firstInstance;
    private final int passed;

    private final JsonArray rows = new JsonArray();
    private long characters;

    /** Why the first node may lack the newest calls; empty if it has them. */
    private final Optional<String> doubt;

    /** Whether the page has all its rows. */
    private boolean isDone;

    /** Empty if there are no further rows. */
    private String next = "";

    Page(Node door, Arguments given) {
      this.commands = given.all("command");
      this.contained = given.optional("contains").orElse("");
      this.since = millisOf(given, "since").orElse(0L);
      this.before = millisOf(given, "before").orElse(Long.MAX_VALUE);
      this.limit = given.count("limit", DEFAULT_ROWS, MAX_ROWS);
      Optional<Matcher> after = given.optional("after").map(PLACE::matcher);
      if (after.isPresent() && !after.get().matches()) {
        throw new IllegalArgumentException("\"after\" must be the \"next\" of an earlier page");
      }
      this.firstInstance =
          after.map(it -> Long.valueOf(it.group(1))).orElse(Position.NEWEST.instance());
      this.passed = after.map(it -> Integer.valueOf(it.group(2))).orElse(0);
      this.place = KeyPlace.of(door, given);
      this.schema = place.schema();
      byte[] bytes = Keys.bytesOf(place.types(), given.text("key"));
      this.doubt = after.isPresent() ? Optional.empty() : catchUp(door, place, bytes);
      byte[] key = Note.callsOf(bytes);
      this.walk =
          new HistoryWalk(
              (node, request) -> ask(door, node, request),
              place.holders(),
              place.nodes(),
              key,
              Position.at(firstInstance),
              0);
    }

    JsonObject read() throws IOException {
      long end = System.nanoTime() + SEARCH_TIME.toNanos();
      while (!isDone && !walk.hasEnded()) {
        walk.advance().forEach(this::add);
        isDone |= walk.reaches(since);
        if (!isDone
            && !walk.hasEnded()
            && System.nanoTime() - end > 0
            && walk.earliestMillis().isPresent()) {
          next = walk.nextInstance() + ".0";
          isDone = true;
        }
      }
      walk.skipNotes();
      end = System.nanoTime() + EARLIEST_TIME.toNanos();
      while (!walk.hasEnded() && System.nanoTime() - end < 0) {
        var _ = walk.advance();
      }
      JsonObject answer = Json.of("group", place.group());
      walk.earliestMillis()
          .ifPresent(millis -> answer.addProperty("earliest", CommandText.time(millis)));
      answer.addProperty("mayBeEarlier", !walk.hasEnded());
      answer.add("rows", rows);
      answer.add(
          "missing", Json.array(Stream.concat(doubt.stream(), walk.failures().stream()).toList()));
      if (!next.isEmpty()) {
        answer.addProperty("next", next);
      }
      return answer;
    }

    private void add(HistoryWalk.Executed executed) {
      List<Note> calls = executed.notes().reversed();
      boolean isInTime = executed.millis() >= since && executed.millis() < before;
      for (int i = executed.instance() == firstInstance ? passed : 0;
          isInTime && !isDone && i < calls.size();
          i++) {
        if (calls.get(i) instanceof Note.Call call
            && (commands.isEmpty() || commands.contains(nameOf(call)))) {
          JsonObject row = row(executed, call);
          if (!Json.text(row, "record").contains(contained)) {
            continue;
          }
          if (rows.size() == limit || characters > PAGE_CHARACTERS) {
            next = executed.instance() + "." + i;
            isDone = true;
          } else {
            rows.add(row);
            characters += row.toString().length();
          }
        }
      }
    }

    private String nameOf(Note.Call call) {
      return switch (call.cause()) {
        case COMMAND, MESSAGE, REPLY -> CommandText.name(call.content());
        case TIMER -> TableJson.tableOf(schema, call.content()).map(Schema.Table::name).orElse("");
        case RESTORE -> "restore-key";
      };
    }

    private JsonObject row(HistoryWalk.Executed executed, Note.Call call) {
      JsonObject row = Json.of("time", CommandText.time(executed.millis()));
      row.addProperty("instance", executed.instance());
      row.addProperty("cause", call.cause().name().toLowerCase(Locale.ROOT));
      row.addProperty("caller", call.caller());
      row.addProperty("command", nameOf(call));
      recordOf(call).ifPresent(json -> row.addProperty("record", json));
      row.addProperty("bytes", call.size());
      if (call.refusal() != null) {
        row.addProperty("refusal", call.refusal());
      }
      row.addProperty("written", call.written());
      row.addProperty("deleted", call.deleted());
      row.addProperty("deletedRanges", call.ranges());
      return row;
    }

    private Optional<String> recordOf(Note.Call call) {
      return switch (call.cause()) {
        case COMMAND, MESSAGE, REPLY -> CommandText.json(schema, call.content());
        case TIMER ->
            TableJson.tableOf(schema, call.content())
                .flatMap(table -> timer(table, call.content()));
        case RESTORE ->
            Optional.of(Json.of("restore-key", new String(call.content(), UTF_8)).toString());
      };
    }

    private static Optional<String> timer(Schema.Table table, byte[] key) {
      try {
        return Optional.of("{\"" + table.name() + "\":" + TableJson.keyToJson(table, key) + "}");
      } catch (IOException otherTypes) {
        return Optional.empty();
      }
    }
  }

  /**
   * Lets the first node of a walk execute all acknowledged commands, by a linearizable read of no
   * rows. Returns the reason if that fails.
   */
  private static Optional<String> catchUp(Node door, KeyPlace place, byte[] key) {
    try {
      var _ =
          UndoExtension.ask(
              door,
              place.nodes().getFirst(),
              place.holders().getFirst().group(),
              new Restore.Compare(key, List.of()));
      return Optional.empty();
    } catch (CompletionException failed) {
      return Optional.of("the newest commands may be missing. " + Request.reason(failed));
    }
  }

  private static Restore.Notes ask(Node door, int node, Restore.ReadNotes request)
      throws IOException {
    try {
      return Restore.SERVICE.resultOf(request, UndoExtension.ask(door, node, 0, request));
    } catch (CompletionException silent) {
      throw new IOException(Request.reason(silent), silent);
    }
  }

  private static Optional<Long> millisOf(Arguments given, String name) {
    try {
      return given.optional(name).map(Instant::parse).map(Instant::toEpochMilli);
    } catch (DateTimeParseException | ArithmeticException invalid) {
      throw new IllegalArgumentException(
          "\"" + name + "\" must be a time such as 2030-12-31T23:59:00Z", invalid);
    }
  }
}

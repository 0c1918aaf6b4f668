package io.github.skywalker.paxos.tool;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedPosition;
import io.github.skywalker.api.records.DataType;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.admin.data.StateReads;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code watch}. */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    description = {
      "Prints the events of a group as they happen. Needs the token.",
      "A line has the position, the time, the key and the value, with tabs between them. The"
          + " events that a service declares with withEvents appear as JSON. Otherwise, bytes other"
          + " than printable ASCII appear as \\xNN."
    })
final class WatchCommand implements Callable<Integer> {
  /** A node answers after five seconds at the latest. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(20);

  private static final long PAUSE_MILLIS = 500;

  /** The pause between two requests for the types, while the events are no records. */
  private static final Duration TYPES_PAUSE = Duration.ofMinutes(1);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Parameters(paramLabel = "GROUP", description = "the name or the number of a group")
  private String group = "";

  @Option(
      names = "--after",
      paramLabel = "POSITION",
      description =
          "begins after this position; \"oldest\" prints all kept events; default: only new events")
  private @Nullable String after;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "only events whose keys begin with this text; \\xNN is a byte")
  private String prefix = "";

  @Option(names = "--count", paramLabel = "N", description = "ends after this number of events")
  private long count = Long.MAX_VALUE;

  @Option(
      names = "--json",
      description =
          "prints each event as JSON, with the key and the value in Base64, and its record")
  private boolean json;

  /** Before the first answer, a silent port is probably a wrong address, and ends the command. */
  private boolean hasConnected;

  private Optional<DataType> events = Optional.empty();
  private long typesDueAt = System.nanoTime();

  @Override
  public Integer call() throws IOException {
    Map<String, String> query = firstQuery();
    PrintWriter out = spec.commandLine().getOut();
    long left = count;
    // System.out hides a closed pipe from the writer around it.
    while (left > 0 && !out.checkError() && !System.out.checkError()) {
      JsonObject batch = nextBatch(query);
      String position = batch.get("position").getAsString();
      if (query.put("after", position) == null) {
        tell("Waiting for the events after " + position + ".");
      }
      for (JsonElement event :
          batch.getAsJsonArray("events").asList().stream().limit(left).toList()) {
        out.println(line(event.getAsJsonObject()));
        left--;
      }
      out.flush();
    }
    return 0;
  }

  private Map<String, String> firstQuery() {
    if (count < 1) {
      throw new IllegalArgumentException("--count must be at least 1; got " + count);
    }
    byte[] start = EscapedBytes.parse("--prefix", prefix);
    if (start.length > Feed.MAX_PREFIX_BYTES) {
      throw new IllegalArgumentException(
          "--prefix may have at most " + Feed.MAX_PREFIX_BYTES + " bytes; got " + start.length);
    }
    Map<String, String> query = new LinkedHashMap<>();
    query.put("group", Catalog.checkName("GROUP", group));
    query.put("prefix", HexFormat.of().formatHex(start));
    if (after != null) {
      query.put("after", after.equals("oldest") ? after : FeedPosition.parse(after).toString());
    }
    return query;
  }

  /** Repeats a request for as long as the admin ports or the group are unavailable. */
  private JsonObject nextBatch(Map<String, String> query) throws IOException {
    AdminClient client = access.client();
    String told = "";
    while (true) {
      String obstacle;
      try {
        AdminAnswer answer = client.send(true, "/feed/events", query, ANSWER_TIME);
        if (answer.statusCode() != HttpURLConnection.HTTP_UNAVAILABLE) {
          JsonObject batch = AdminClient.json(answer, "events");
          hasConnected = true;
          client.prefer(answer);
          if (!told.isEmpty()) {
            tell("The watch continues.");
          }
          return batch;
        }
        obstacle = String.valueOf(AdminClient.refusal(answer).getMessage());
      } catch (AdminClient.NoAnswerException silent) {
        if (!hasConnected) {
          throw silent;
        }
        obstacle = "The admin port does not answer.";
      }
      if (!obstacle.equals(told)) {
        tell(obstacle + " Trying again.");
        told = obstacle;
      }
      Waiting.pause(PAUSE_MILLIS, "The command was interrupted");
    }
  }

  private void tell(String line) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(line);
    err.flush();
  }

  private String line(JsonObject event) throws IOException {
    boolean isRestore = event.has("restored");
    Optional<String> record = isRestore ? Optional.empty() : recordOf(event.get("value"));
    if (json) {
      record.ifPresent(text -> event.add("record", JsonParser.parseString(text)));
      return DataCommand.printable(event.toString());
    }
    return String.join(
        "\t",
        event.get("position").getAsString(),
        event.get("time").getAsString(),
        text(event.get("key")),
        isRestore ? "(restored by an operator)" : record.orElse(text(event.get("value"))));
  }

  /** An event that does not fit may be of a later version, so the types are read again. */
  private Optional<String> recordOf(JsonElement base64) throws IOException {
    byte[] value = Base64.getDecoder().decode(base64.getAsString());
    Optional<String> record = decode(value);
    if (record.isEmpty() && System.nanoTime() - typesDueAt >= 0) {
      String types = readTypes();
      events = StateReads.isOfRecords(types) ? Schema.parse(types).event() : events;
      record = decode(value);
      typesDueAt = System.nanoTime() + (record.isEmpty() ? TYPES_PAUSE.toNanos() : 0);
    }
    return record;
  }

  /** Returns no text if the node cannot tell them. The watch then prints bytes. */
  private String readTypes() throws IOException {
    try {
      AdminAnswer answer =
          access.client().send(true, "/data/types", Map.of("name", group), ANSWER_TIME);
      boolean isKnown = answer.statusCode() == HttpURLConnection.HTTP_OK;
      return isKnown ? Json.text(AdminClient.json(answer, "ok"), "types") : "";
    } catch (AdminClient.NoAnswerException silent) { // The next batch reports it.
      return "";
    }
  }

  private Optional<String> decode(byte[] value) {
    try {
      return events.isEmpty() ? Optional.empty() : Optional.of(events.get().toJson(value));
    } catch (IOException otherType) {
      return Optional.empty();
    }
  }

  private static String text(JsonElement base64) {
    return EscapedBytes.format(Base64.getDecoder().decode(base64.getAsString()));
  }
}

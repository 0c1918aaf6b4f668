package io.github.skywalker.paxos.tool;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedPosition;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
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
      "A line has the position, the time, the key and the value, with tabs between them. Bytes"
          + " other than printable ASCII appear as \\xNN."
    })
final class WatchCommand implements Callable<Integer> {
  /** A node answers after five seconds at the latest. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(20);

  private static final long PAUSE_MILLIS = 500;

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
      description = "prints each event as JSON, with the key and the value in Base64")
  private boolean json;

  /** Before the first answer, a silent port is probably a wrong address, and ends the command. */
  private boolean hasConnected;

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
        out.println(json ? event.toString() : line(event.getAsJsonObject()));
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

  private static String line(JsonObject event) {
    return String.join(
        "\t",
        event.get("position").getAsString(),
        event.get("time").getAsString(),
        text(event.get("key")),
        text(event.get("value")));
  }

  private static String text(JsonElement base64) {
    return EscapedBytes.format(Base64.getDecoder().decode(base64.getAsString()));
  }
}

package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Adds the records to the result of {@code failed-command}, which itself needs no token. */
final class FailedCommandRecords {
  private FailedCommandRecords() {}

  /** Returns none without the token for actions, or if the commands are no records. */
  static List<JsonObject> read(AdminAccess access, Report report) throws IOException {
    List<JsonObject> records = new ArrayList<>();
    for (Row failure : report.rows()) {
      if (!access.hasToken() || !failure.has("exception")) {
        continue;
      }
      long group = failure.number("group");
      AdminAnswer answer =
          access
              .client()
              .send(true, "/data/failed-records", Map.of("name", group), AdminClient.READ_TIME);
      JsonObject found =
          answer.statusCode() == HttpURLConnection.HTTP_OK
              ? AdminClient.json(answer, "ok")
              : new JsonObject();
      if (Json.text(found, "instance").equals(failure.text("instance"))) {
        for (JsonObject row : Json.objects(found, "rows")) {
          row.addProperty("group", group);
          if (row.has("record")) {
            row.add("record", JsonParser.parseString(Json.text(row, "record")));
          }
          records.add(row);
        }
      }
    }
    return records;
  }

  static String text(List<JsonObject> records) {
    return records.stream()
        .map(row ->
            String.format(
                "Command %s of group %s is %s\n",
                Json.text(row, "command"),
                Json.text(row, "group"),
                DataCommand.printable(
                    row.has("record")
                        ? row.get("record").toString()
                        : Json.text(row, "start") + "...")))
        .collect(Collectors.joining());
  }
}

package io.github.skywalker.paxos.admin;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The answer to a request. The content is not copied. */
record Response(HttpResponseStatus status, String type, byte[] content) {

  private static final String TEXT = "text/plain; charset=utf-8";

  private static final String JSON = "application/json";

  /** {@link Json} writes no quotation mark within a text. */
  private static final Pattern JSON_TEXT = Pattern.compile("\"[^\"]*\"");

  static Response text(HttpResponseStatus status, String text) {
    return new Response(status, TEXT, (text + "\n").getBytes(StandardCharsets.UTF_8));
  }

  static Response json(String json) {
    return new Response(HttpResponseStatus.OK, JSON, json.getBytes(StandardCharsets.UTF_8));
  }

  static Response json(HttpResponseStatus status, Map<String, ?> value) {
    return new Response(status, JSON, Json.write(value).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a refusal as JSON. */
  static Response error(HttpResponseStatus status, String reason) {
    return json(status, Map.of("ok", false, "error", reason));
  }

  /** Returns this answer with changed texts. Files and pieces of backups stay as they are. */
  Response withTexts(UnaryOperator<String> change) {
    if (!type.equals(TEXT) && !type.equals(JSON)) {
      return this;
    }
    String all = new String(content, StandardCharsets.UTF_8);
    String changed =
        type.equals(TEXT)
            ? change.apply(all)
            : JSON_TEXT
                .matcher(all)
                .replaceAll(
                    text ->
                        Matcher.quoteReplacement(
                            Json.write(change.apply(Json.readText(text.group())))));
    return new Response(status, type, changed.getBytes(StandardCharsets.UTF_8));
  }
}

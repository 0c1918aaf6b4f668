package io.github.skywalker.paxos.admin;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonNull;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.gson.TypeAdapter;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The answer to a request. The content is not copied. */
record Response(HttpResponseStatus status, String type, byte[] content) {

  private static final String TEXT = "text/plain; charset=utf-8";

  private static final String JSON = "application/json";

  /** Writes maps, collections, numbers and booleans as such, and all other values as text. */
  private static final Gson GSON =
      new GsonBuilder()
          .serializeNulls()
          .registerTypeAdapter(
              Double.class,
              (JsonSerializer<Double>)
                  (number, type, context) ->
                      Double.isFinite(number) ? new JsonPrimitive(number) : JsonNull.INSTANCE)
          .registerTypeAdapterFactory(Response::asText)
          .create();

  private static final Pattern JSON_TEXT = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"");

  /** Keeps Gson from writing the fields of an object. */
  private static <T> @Nullable TypeAdapter<T> asText(Gson gson, TypeToken<T> type) {
    if (Stream.of(Map.class, Collection.class, Number.class, Boolean.class)
        .anyMatch(known -> known.isAssignableFrom(type.getRawType()))) {
      return null;
    }
    return new TypeAdapter<T>() {
      @Override
      public void write(JsonWriter out, T value) throws IOException {
        out.value(value.toString());
      }

      @Override
      public T read(JsonReader in) {
        throw new UnsupportedOperationException("Responses are only written");
      }
    }.nullSafe();
  }

  static Response text(HttpResponseStatus status, String text) {
    return new Response(status, TEXT, (text + "\n").getBytes(StandardCharsets.UTF_8));
  }

  static Response json(Object value) {
    return json(HttpResponseStatus.OK, value);
  }

  static Response json(HttpResponseStatus status, Object value) {
    return new Response(status, JSON, GSON.toJson(value).getBytes(StandardCharsets.UTF_8));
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
                .replaceAll(text ->
                    Matcher.quoteReplacement(
                        GSON.toJson(
                            change.apply(JsonParser.parseString(text.group()).getAsString()))));
    return new Response(status, type, changed.getBytes(StandardCharsets.UTF_8));
  }
}

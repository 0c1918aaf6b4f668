package io.github.skywalker.paxos.admin.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Collection;
import java.util.List;

/** Helpers for the requests and answers of data operations. */
public final class Json {
  private Json() {}

  /** Returns an object in UTF-8. */
  public static byte[] bytesOf(JsonObject json) {
    return json.toString().getBytes(UTF_8);
  }

  /** Reads a result of {@link #bytesOf}. */
  public static JsonObject parse(byte[] bytes) {
    return JsonParser.parseString(new String(bytes, UTF_8)).getAsJsonObject();
  }

  /** Returns an object with one text. */
  public static JsonObject of(String name, String text) {
    JsonObject json = new JsonObject();
    json.addProperty(name, text);
    return json;
  }

  /** Returns an array of texts. */
  public static JsonArray array(Collection<String> texts) {
    JsonArray array = new JsonArray();
    texts.forEach(array::add);
    return array;
  }

  /** Returns a field as text; empty if it is missing. */
  public static String text(JsonObject json, String name) {
    return json.has(name) ? json.get(name).getAsString() : "";
  }

  /** Returns the texts of an array; none if it is missing. */
  public static List<String> texts(JsonObject json, String name) {
    return elements(json, name).stream().map(JsonElement::getAsString).toList();
  }

  /** Returns the objects of an array; none if it is missing. */
  public static List<JsonObject> objects(JsonObject json, String name) {
    return elements(json, name).stream().map(JsonElement::getAsJsonObject).toList();
  }

  private static List<JsonElement> elements(JsonObject json, String name) {
    return json.has(name) ? json.getAsJsonArray(name).asList() : List.of();
  }
}

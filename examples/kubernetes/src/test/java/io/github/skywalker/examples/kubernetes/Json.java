package io.github.skywalker.examples.kubernetes;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParser;
import java.util.List;

/** A part of an object of Kubernetes, which may be missing. A path has names with dots between. */
record Json(JsonElement element) {
  static Json parse(String text) {
    return new Json(JsonParser.parseString(text));
  }

  Json field(String name) {
    JsonElement found = element.isJsonObject() ? element.getAsJsonObject().get(name) : null;
    return new Json(found == null ? JsonNull.INSTANCE : found);
  }

  Json at(String path) {
    Json found = this;
    for (String name : path.split("\\.", -1)) {
      found = found.field(name);
    }
    return found;
  }

  boolean has(String path) {
    return !at(path).element.isJsonNull();
  }

  /** Returns an empty text for a missing value. */
  String text() {
    return element.isJsonNull() ? "" : element.getAsString();
  }

  String text(String path) {
    return at(path).text();
  }

  int number(String path) {
    return at(path).element.getAsInt();
  }

  List<Json> list() {
    return element.isJsonNull()
        ? List.of()
        : element.getAsJsonArray().asList().stream().map(Json::new).toList();
  }

  List<Json> list(String path) {
    return at(path).list();
  }

  String name() {
    return text("metadata.name");
  }
}

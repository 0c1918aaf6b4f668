package io.github.skywalker.api.records;

import static java.util.Objects.requireNonNull;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON of one value of a {@link DataType}. It follows the type, so it stops at the first
 * token that does not fit. Its methods throw {@link Mismatch}. Thread: one.
 */
final class JsonInput {
  private final JsonReader in;
  private final Limits limits = new Limits(Limits.NO_VERSION);

  private JsonInput(String json) {
    in = new JsonReader(new StringReader(json));
    in.setStrictness(Strictness.STRICT);
  }

  static @Nullable Object read(DataType type, String json) {
    JsonInput input = new JsonInput(json);
    try {
      Object value = input.value(type);
      var _ = input.in.peek(); // Throws at anything but the end.
      return value;
    } catch (IOException malformed) {
      String place =
          input.in.toString().replaceFirst("(?s)^\\S+ (at line \\d+ column \\d+).*", "$1");
      throw new Mismatch("the JSON is malformed " + place);
    }
  }

  private @Nullable Object value(DataType type) throws IOException {
    return switch (type.kind()) {
      case "record" -> record(type);
      case "sealed" -> choice(type);
      case "List", "Set" -> elements(type);
      case "Map" -> map(type);
      case "Optional" -> {
        if (in.peek() != JsonToken.NULL) {
          yield Optional.ofNullable(value(type.content()));
        }
        in.nextNull();
        yield Optional.empty();
      }
      case "Void" -> {
        expect(JsonToken.NULL, type);
        in.nextNull();
        yield null;
      }
      case "boolean" -> {
        expect(JsonToken.BOOLEAN, type);
        yield in.nextBoolean();
      }
      case "byte", "short", "int", "long", "BigInteger", "BigDecimal", "float", "double" -> {
        expect(in.peek() == JsonToken.STRING ? JsonToken.STRING : JsonToken.NUMBER, type);
        yield ScalarTexts.parse(type, in.nextString());
      }
      default -> {
        expect(JsonToken.STRING, type);
        yield ScalarTexts.parse(type, in.nextString());
      }
    };
  }

  private void expect(JsonToken token, DataType type) throws IOException {
    JsonToken next = in.peek();
    if (next != token) {
      String found =
          switch (next) {
            case BEGIN_ARRAY -> "an array";
            case BEGIN_OBJECT -> "an object";
            case NULL -> "null";
            case END_OBJECT -> "no name";
            case NAME -> "a further name";
            default -> "a " + next.name().toLowerCase(Locale.ROOT);
          };
      throw new Mismatch("expected " + ScalarTexts.expected(type) + ", and found " + found);
    }
  }

  private @Nullable Object valueIn(String name, DataType type) throws IOException {
    try {
      limits.count(1);
      return value(type);
    } catch (Mismatch mismatch) {
      throw mismatch.in(name);
    }
  }

  private void beginObject(DataType type) throws IOException {
    expect(JsonToken.BEGIN_OBJECT, type);
    limits.enter(0);
    in.beginObject();
  }

  private void endObject() throws IOException {
    in.endObject();
    limits.leave();
  }

  private Map<String, @Nullable Object> fields(DataType type) throws IOException {
    Map<String, @Nullable Object> found = new HashMap<>();
    beginObject(type);
    while (in.hasNext()) {
      DataType.Part field = type.require("field", in.nextName());
      if (found.containsKey(field.name())) {
        throw new Mismatch("the field occurs twice").in(field.name());
      }
      found.put(field.name(), valueIn(field.name(), field.type()));
    }
    endObject();
    for (DataType.Part field : type.parts()) {
      if (field.isRequired() && !found.containsKey(field.name())) {
        throw new Mismatch("the field is missing").in(field.name());
      }
    }
    return found;
  }

  private Object record(DataType type) throws IOException {
    return DescribedShape.whole(type, fields(type), limits);
  }

  private Object choice(DataType type) throws IOException {
    beginObject(type);
    expect(JsonToken.NAME, type);
    DataType.Part member = type.require("type", in.nextName());
    Object value = valueIn(member.name(), member.type());
    expect(JsonToken.END_OBJECT, type);
    endObject();
    return new SimpleImmutableEntry<String, @Nullable Object>(member.name(), value);
  }

  private List<@Nullable Object> elements(DataType type) throws IOException {
    List<@Nullable Object> elements = new ArrayList<>();
    expect(JsonToken.BEGIN_ARRAY, type);
    limits.enter(0);
    in.beginArray();
    while (in.hasNext()) {
      elements.add(valueIn(Integer.toString(elements.size()), type.content()));
    }
    in.endArray();
    limits.leave();
    return elements;
  }

  /** Returns a map that is only iterated. A caller could choose keys with equal hashes. */
  private Object map(DataType type) throws IOException {
    DataType key = type.parts().getFirst().type();
    List<@Nullable Object> keys = new ArrayList<>();
    List<@Nullable Object> values = new ArrayList<>();
    if (type.hasNamesAsKeys()) {
      beginObject(type);
      while (in.hasNext()) {
        String name = in.nextName();
        keys.add(ScalarTexts.parse(key, name));
        values.add(valueIn(Mismatch.quote(name), type.content()));
      }
      endObject();
    } else {
      DataType pair = new DataType("pair", "record");
      pair.complete(type.parts());
      DataType pairs = new DataType("pairs", "List");
      pairs.complete(List.of(new DataType.Part("element", pair, 0, 0)));
      expect(JsonToken.BEGIN_ARRAY, type);
      for (Object each : elements(pairs)) {
        Map<?, ?> fields = (Map<?, ?>) requireNonNull(each);
        keys.add(fields.get("key"));
        values.add(fields.get("value"));
      }
    }
    return new DecodedMap(key.shape, CborWriter.Form.PRESENT, keys.toArray(), values.toArray());
  }
}

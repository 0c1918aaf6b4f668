package io.github.skywalker.paxos.admin.gateway;

import io.github.skywalker.api.records.DataType;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Describes the JSON of {@link DataType}s in JSON Schema. A description has no names of nested
 * types, so each one is named after its place. Thread: one.
 */
final class JsonSchemas {
  private static final String INTEGER = "^-?[0-9]+$";

  /** The named schemas. */
  final Map<String, Object> components = new TreeMap<>();

  private final IdentityHashMap<DataType, String> names = new IdentityHashMap<>();

  /** Returns a map with names and values in turn, in their order. */
  static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      object.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return object;
  }

  static Map<String, Object> reference(String name) {
    return object("$ref", "#/components/schemas/" + name);
  }

  /** Returns a name with the characters that all generators accept, which is not taken yet. */
  static String freeName(String wanted, Map<String, ?> taken) {
    String plain = wanted.replaceAll("[^A-Za-z0-9]", "_");
    String name = plain;
    for (int number = 2; taken.containsKey(name); number++) {
      name = plain + number;
    }
    return name;
  }

  /**
   * Returns the schema of a type.
   *
   * @param place the name for the type, if it needs one
   */
  Map<String, Object> of(DataType type, String place) {
    return switch (type.kind()) {
      case "record", "sealed", "enum" -> named(type, place);
      case "Optional" ->
          object(
              "anyOf", List.of(of(type.parts().getLast().type(), place), object("type", "null")));
      case "List", "Set" ->
          object("type", "array", "items", of(type.parts().getLast().type(), place + "Item"));
      case "Map" -> map(type.parts().getFirst().type(), type.parts().getLast().type(), place);
      case "Void" -> object("type", "null");
      case "boolean" -> object("type", "boolean");
      case "byte" -> integer(Byte.MIN_VALUE, Byte.MAX_VALUE);
      case "short" -> integer(Short.MIN_VALUE, Short.MAX_VALUE);
      case "int" -> object("type", "integer", "format", "int32");
      // With the format int64, some generators would round the text to a number again.
      case "long", "BigInteger" -> object("type", "string", "pattern", INTEGER);
      case "BigDecimal" ->
          object("type", "string", "pattern", "^-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?$");
      case "float", "double" ->
          object(
              "type", "number",
              "format", type.kind(),
              "description", "NaN, Infinity and -Infinity are strings.");
      case "byte[]" -> object("type", "string", "contentEncoding", "base64");
      case "char" -> object("type", "string", "minLength", 1, "maxLength", 1);
      case "UUID" -> object("type", "string", "format", "uuid");
      case "Instant", "OffsetDateTime" -> object("type", "string", "format", "date-time");
      case "LocalDate" -> object("type", "string", "format", "date");
      case "String" -> object("type", "string");
      default -> object("type", "string", "description", "A " + type.kind() + " in ISO 8601.");
    };
  }

  private static Map<String, Object> integer(int lowest, int highest) {
    return object("type", "integer", "format", "int32", "minimum", lowest, "maximum", highest);
  }

  private Map<String, Object> map(DataType key, DataType value, String place) {
    Map<String, Object> values = of(value, place + "Value");
    if (key.kind().equals("String") || key.kind().equals("enum")) {
      return object("type", "object", "additionalProperties", values);
    }
    Map<String, Object> pair = object("key", of(key, place + "Key"), "value", values);
    return object("type", "array", "items", fields(pair, List.of("key", "value")));
  }

  static Map<String, Object> fields(Map<String, Object> properties, List<String> required) {
    return object("type", "object", "properties", properties, "required", required);
  }

  private Map<String, Object> named(DataType type, String place) {
    String name = names.get(type);
    if (name == null) {
      name = freeName(place, components);
      names.put(type, name);
      components.put(name, Map.of()); // A part can have this type again.
      components.put(name, definition(type, name));
    }
    return reference(name);
  }

  private Map<String, Object> definition(DataType type, String name) {
    List<DataType.Part> parts = type.parts();
    if (type.kind().equals("enum")) {
      return object("type", "string", "enum", parts.stream().map(DataType.Part::name).toList());
    }
    Map<String, Object> properties = new LinkedHashMap<>();
    for (DataType.Part part : parts) {
      String own = part.name();
      properties.put(
          own, of(part.type(), name + Character.toUpperCase(own.charAt(0)) + own.substring(1)));
    }
    if (type.kind().equals("record")) {
      return fields(
          properties,
          parts.stream().filter(DataType.Part::isRequired).map(DataType.Part::name).toList());
    }
    return object(
        "oneOf",
        properties.entrySet().stream()
            .map(each -> fields(object(each.getKey(), each.getValue()), List.of(each.getKey())))
            .toList());
  }
}

package io.github.skywalker.api.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A type of a {@link Schema}. It converts between the bytes of {@link RecordCodec}, values, and
 * JSON. The methods for JSON need the artifact {@code com.google.code.gson:gson}.
 *
 * <table>
 *   <caption>The forms of the types</caption>
 *   <tr><th>{@link #kind}<th>value<th>JSON
 *   <tr><td>record<td>{@code Map<String, Object>}<td>an object with the stored names
 *   <tr><td>sealed<td>{@code Map.Entry<String, Object>}<td>an object with the name of one type
 *   <tr><td>enum<td>{@code String}<td>the name of the constant
 *   <tr><td>Optional<td>{@code Optional}<td>null, or the content
 *   <tr><td>List, Set<td>{@code Collection}<td>an array
 *   <tr><td>Map<td>{@code Map}<td>an object if the keys are texts or constants, and otherwise an
 *       array of objects with {@code key} and {@code value}
 *   <tr><td>numbers<td>their classes<td>see {@link Numbers}. NaN and infinities are strings.
 *   <tr><td>byte[]<td>{@code byte[]}<td>a string in Base64
 *   <tr><td>boolean, Void<td>{@code Boolean}, null<td>true, false, null
 *   <tr><td>String, char, UUID, times<td>their classes<td>a string; times are in ISO 8601
 * </table>
 *
 * <p>Immutable. Thread: any.
 */
public final class DataType {

  /** The JSON of {@code long}, {@code BigInteger} and {@code BigDecimal}. Input may have either. */
  public enum Numbers {
    /** A number with all its digits. */
    EXACT,
    /** A string, for readers such as JavaScript that round large numbers. */
    AS_TEXT
  }

  /**
   * A field, a constant, a type of a sealed interface, or the content of a collection: "element" of
   * a list or set, "key" and "value" of a map, and "value" of an optional.
   *
   * @param type in a recursive type, it can be the same object as an enclosing one
   * @param since the version that has added it
   * @param until the version that has removed it from rows; 0 if none has
   */
  public record Part(String name, DataType type, int since, int until) {
    /**
     * Whether JSON must have this field. It may lack an optional, a field with a default, and one
     * that a version has added or removed.
     */
    public boolean isRequired() {
      return type.shape.empty() == null
          || !(type.hasDefault || type.kind.equals("Optional") || since != 0 || until != 0);
    }
  }

  private final String path;
  private final String kind;

  // These fields are set after the construction, because a part can contain this type again.
  private List<Part> parts = List.of();
  private boolean hasDefault;
  final SortedMap<String, Part> byName = new TreeMap<>();
  Shape shape;

  DataType(String path, String kind) {
    this.path = path;
    this.kind = kind;
    this.shape = DescribedShape.of(this, path, kind);
  }

  void complete(List<Part> all) {
    parts = all;
    all.forEach(part -> byName.put(part.name, part));
  }

  void setDefault(String text) {
    hasDefault = true;
    Object value = kind.equals("enum") ? text : ChangedFields.parse(shape, text);
    shape = new ChangedFields.WithDefault(shape, value, "");
  }

  /**
   * Returns "record", "sealed" or "enum", or else the simple name of the Java type, such as "List"
   * or "long". A box has the name of its primitive.
   */
  public String kind() {
    return kind;
  }

  /** Returns the parts in the order of their names. The fields of a key are in its own order. */
  public List<Part> parts() {
    return parts;
  }

  /** Returns the part with a name. */
  public Optional<Part> part(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Returns the type of the last part, which is the content of a collection or an optional. */
  DataType content() {
    return parts.getLast().type;
  }

  /**
   * Returns the value of stored bytes. A record has all fields, apart from removed ones.
   *
   * @throws IOException if the bytes do not have this type
   */
  public @Nullable Object decode(byte[] bytes) throws IOException {
    try {
      CborReader in = new CborReader(bytes, 0, bytes.length);
      Object value = shape.read(in);
      if (!in.isAtEnd()) {
        throw new Mismatch("further bytes follow the value");
      }
      return value;
    } catch (Mismatch mismatch) {
      throw new IOException("Cannot decode " + mismatch.describe(path), mismatch.getCause());
    }
  }

  /**
   * Returns the bytes that the codec of the Java type gives the same value.
   *
   * @throws IllegalArgumentException if the value does not have this type, or exceeds a limit
   */
  public byte[] encode(@Nullable Object value) {
    return write(value, CborWriter::toBytes);
  }

  /** Returns the highest version that has added a field, a constant or a type in a value. */
  public int versionOf(@Nullable Object value) {
    return write(value, CborWriter::version);
  }

  private <R> R write(@Nullable Object value, Function<CborWriter, R> result) {
    try (CborWriter out = new CborWriter(CborWriter.Form.PRESENT)) {
      out.write(shape, value);
      return result.apply(out);
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid("Cannot encode ", path, mismatch);
    }
  }

  /**
   * Returns a value of {@link #decode} or {@link #fromJson} as one line of JSON. It escapes all
   * control and formatting characters, so it is safe to print.
   */
  public String toJson(@Nullable Object value, Numbers numbers) {
    return JsonOutput.of(this, value, numbers);
  }

  /**
   * Returns stored bytes as JSON, with {@link Numbers#EXACT}.
   *
   * @throws IOException if the bytes do not have this type
   */
  public String toJson(byte[] stored) throws IOException {
    return toJson(decode(stored), Numbers.EXACT);
  }

  /**
   * Reads strict JSON. It rounds only for {@code float} and {@code double}, and stops at the limits
   * of {@link RecordCodec}.
   *
   * @throws IllegalArgumentException with the place of a fault, such as an unknown, repeated or
   *     missing field, or a number that the type cannot hold
   */
  public @Nullable Object fromJson(String json) {
    try {
      return JsonInput.read(this, json);
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid("Invalid ", path, mismatch);
    }
  }

  /**
   * Reads a word of a command line or an address. It is the JSON of the value, without the quotes
   * and escapes of a string.
   *
   * @throws IllegalArgumentException as {@link #fromJson}
   */
  public @Nullable Object fromWord(String word) {
    try {
      return switch (kind) {
        case "record", "sealed", "Optional", "List", "Set", "Map", "Void" ->
            JsonInput.read(this, word);
        default -> ScalarTexts.parse(this, word);
      };
    } catch (Mismatch mismatch) {
      throw RecordCodec.invalid("Invalid ", path, mismatch);
    }
  }

  /** Whether the JSON of this map is an object. */
  boolean hasNamesAsKeys() {
    String ofKey = parts.getFirst().type.kind;
    return ofKey.equals("String") || ofKey.equals("enum");
  }

  /** Returns the part with a name from foreign input. */
  Part require(String noun, String name) {
    Part part = byName.get(name);
    if (part == null) {
      throw new Mismatch(
          "the " + noun + " " + Mismatch.quote(name) + " is unknown; use " + byName.keySet());
    }
    return part;
  }

  /** Returns the type on one line, such as {@code {owner: String, tags: List<String>}}. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    append(text, new ArrayList<>());
    return text.toString();
  }

  private void append(StringBuilder text, List<DataType> enclosing) {
    if (enclosing.contains(this)) {
      text.append("...");
      return;
    }
    enclosing.add(this);
    List<Part> shown = parts.stream().filter(part -> part.until == 0).toList();
    boolean isNamed = kind.equals("record") || kind.equals("sealed");
    text.append(
        switch (kind) {
          case "record" -> "{";
          case "sealed", "enum" -> "(";
          default -> shown.isEmpty() ? kind : kind + "<";
        });
    for (int i = 0; i < shown.size(); i++) {
      Part part = shown.get(i);
      text.append(i == 0 ? "" : kind.equals("sealed") || kind.equals("enum") ? " | " : ", ");
      if (kind.equals("enum")) {
        text.append(part.name);
      } else {
        text.append(isNamed ? part.name + (kind.equals("record") ? ": " : " ") : "");
        part.type.append(text, enclosing);
      }
    }
    text.append(
        switch (kind) {
          case "record" -> "}";
          case "sealed", "enum" -> ")";
          default -> shown.isEmpty() ? "" : ">";
        });
    enclosing.removeLast();
  }
}

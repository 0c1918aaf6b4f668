package io.github.skywalker.api.records;

import static java.util.Objects.requireNonNull;

import com.google.gson.stream.JsonWriter;
import io.github.skywalker.api.records.DataType.Numbers;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes the JSON of one value of a {@link DataType}. Thread: one. */
record JsonOutput(JsonWriter out, Numbers numbers) {

  static String of(DataType type, @Nullable Object value, Numbers numbers) {
    StringWriter text = new StringWriter();
    try {
      new JsonOutput(new JsonWriter(text), numbers).write(type, value);
    } catch (IOException impossible) {
      throw new AssertionError("Writing to memory failed", impossible);
    }
    return escapeInvisible(text.toString());
  }

  /** These characters can command a terminal, or reverse a line. They occur only in strings. */
  private static String escapeInvisible(String json) {
    int plain = 0;
    while (plain < json.length() && json.charAt(plain) < 0x7F) {
      plain++;
    }
    if (plain == json.length()) {
      return json;
    }
    StringBuilder safe = new StringBuilder(json.length()).append(json, 0, plain);
    for (int i = plain; i < json.length(); ) {
      int point = json.codePointAt(i);
      int end = i + Character.charCount(point);
      int kind = point < 0x7F ? Character.UNASSIGNED : Character.getType(point);
      for (; i < end; i++) {
        if (kind == Character.CONTROL || kind == Character.FORMAT || kind == Character.SURROGATE) {
          safe.append("\\u").append(HexFormat.of().toHexDigits(json.charAt(i)));
        } else {
          safe.append(json.charAt(i));
        }
      }
    }
    return safe.toString();
  }

  private void write(DataType type, @Nullable Object value) throws IOException {
    switch (value) {
      case null -> out.nullValue();
      case Optional<?> optional -> write(type.content(), optional.orElse(null));
      case Map<?, ?> map when type.kind().equals("Map") -> writeMap(type, map);
      case Map<?, ?> fields -> writeFields(type, fields.entrySet());
      case Map.Entry<?, ?> chosen -> writeFields(type, List.of(chosen));
      case Collection<?> elements -> {
        out.beginArray();
        for (Object each : elements) {
          write(type.content(), each);
        }
        out.endArray();
      }
      case Boolean truth -> out.value(truth);
      case Number number when !isText(number) -> out.value(number);
      // Base64 needs no escapes, and the writer would check each character.
      case byte[] bytes -> out.jsonValue('"' + Base64.getEncoder().encodeToString(bytes) + '"');
      // Their own texts omit the seconds, which RFC 3339 requires.
      case LocalTime time -> out.value(DateTimeFormatter.ISO_LOCAL_TIME.format(time));
      case LocalDateTime time -> out.value(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time));
      case OffsetDateTime time -> out.value(DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time));
      default -> out.value(value.toString());
    }
  }

  private boolean isText(Number number) {
    return (number instanceof Long || number instanceof BigInteger || number instanceof BigDecimal)
        ? numbers == Numbers.AS_TEXT
        : !Double.isFinite(number.doubleValue());
  }

  private void writeFields(DataType type, Collection<? extends Map.Entry<?, ?>> fields)
      throws IOException {
    out.beginObject();
    for (Map.Entry<?, ?> field : fields) {
      String name = String.valueOf(field.getKey());
      out.name(name);
      write(requireNonNull(type.byName.get(name), name).type(), field.getValue());
    }
    out.endObject();
  }

  private void writeMap(DataType type, Map<?, ?> map) throws IOException {
    if (type.hasNamesAsKeys()) {
      out.beginObject();
      for (Map.Entry<?, ?> each : map.entrySet()) {
        out.name(String.valueOf(each.getKey()));
        write(type.content(), each.getValue());
      }
      out.endObject();
      return;
    }
    out.beginArray();
    for (Map.Entry<?, ?> each : map.entrySet()) {
      out.beginObject().name("key");
      write(type.parts().getFirst().type(), each.getKey());
      out.name("value");
      write(type.content(), each.getValue());
      out.endObject();
    }
    out.endArray();
  }
}

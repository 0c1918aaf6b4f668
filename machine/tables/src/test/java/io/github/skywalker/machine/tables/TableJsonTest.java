package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.github.skywalker.api.records.Schema;
import io.github.skywalker.api.records.Service;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TableJsonTest {
  enum Kind {
    FILE
  }

  record Place(String tenant, long number) {}

  record Times(Instant i, Duration d, LocalDate day, LocalTime t, LocalDateTime at) {}

  record Key(
      Place place, Kind kind, byte[] b, boolean on, float f, short s, UUID id, Times times) {}

  private final Schema schema =
      Schema.parse(Service.of().withTable("a.b", Key.class, Long.class).describe());
  private final Schema.Table table = schema.tables().getFirst();
  private final KeyCodec<Key> codec = new KeyCodec<>(Layout.prefixOfTable("a.b"), Key.class);

  @Test
  void aKeyHasTheBytesOfItsClass() throws IOException {
    Times times =
        new Times(
            Instant.EPOCH,
            Duration.ZERO,
            LocalDate.EPOCH,
            LocalTime.NOON,
            LocalDate.EPOCH.atTime(1, 2));
    byte[] stored =
        codec.encode(
            new Key(
                new Place("a\0é", Long.MIN_VALUE),
                Kind.FILE,
                new byte[] {0},
                true,
                0.1f,
                (short) -2,
                new UUID(0, 1),
                times));
    String json = TableJson.keyToJson(table, stored);
    assertEquals(
        "{'place':{'tenant':'a\\u0000é','number':-9223372036854775808},'kind':'FILE',"
            + "'b':'AA==','on':true,'f':0.1,'s':-2,'id':'00000000-0000-0000-0000-000000000001',"
            + "'times':{'i':'1970-01-01T00:00:00Z','d':'PT0S','day':'1970-01-01','t':'12:00:00',"
            + "'at':'1970-01-01T01:02:00'}}",
        json.replace('"', '\''));
    assertArrayEquals(stored, TableJson.keyFromJson(table, json));
    assertEquals(Optional.of(table), TableJson.tableOf(schema, stored));
    assertEquals(Optional.empty(), TableJson.tableOf(schema, Layout.DIGEST));
    assertEquals("7", TableJson.valueToJson(table, TableJson.valueFromJson(table, "7")));
  }

  @Test
  void wordsGiveThePrefixOfTheirValues() {
    assertArrayEquals(
        codec.encodePrefix(new Object[] {"7", 7L, Kind.FILE}, false),
        TableJson.prefix(table, List.of("7", "7", "FILE")));
    assertArrayEquals(
        codec.encodePrefix(new Object[] {"An"}, true),
        TableJson.textPrefix(table, List.of(), "An"));
    assertThrows(IllegalArgumentException.class, () -> TableJson.prefix(table, List.of("a", "b")));
    assertThrows(
        IllegalArgumentException.class, () -> TableJson.textPrefix(table, List.of("a"), "1"));
    assertThrows(
        IOException.class, () -> TableJson.keyToJson(table, TableJson.prefix(table, List.of("a"))));
  }
}

package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.DataType.Numbers;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaTest {
  enum Colour implements Figure {
    RED,
    @Since(1)
    BLUE
  }

  sealed interface Figure {}

  record Dot(int y, int x) implements Figure {}

  record Tree(String name, List<Tree> children) {}

  record Amounts(long count, BigInteger huge, BigDecimal price, double ratio, float small) {}

  record Times(
      Instant a, Duration b, LocalDate c, LocalTime d, LocalDateTime e, OffsetDateTime f) {}

  record Misc(boolean on, byte b, short s, char c, byte[] bytes, UUID id, Optional<String> note) {}

  record Many(Set<Figure> figures, Map<String, Integer> byName, Map<Dot, Colour> byDot) {}

  record Changed(
      @StoredAs("owner") String holder,
      @Since(1) @Default("a = b, c") String currency,
      @Since(1) @Default("RED") Colour colour) {}

  record Put(String tenant, long amount) implements Command<Optional<Long>> {}

  record Get(String tenant) implements Query<Tree> {}

  record TooMuch(long most) implements Refusal {}

  private static DataType typeOf(Class<?> type) {
    return Schema.parse(Service.of().withEvents(type).describe()).event().orElseThrow();
  }

  /** Checks both directions against the codec of the class. */
  private static <T> void assertForms(Class<T> type, T value, String json) throws IOException {
    byte[] stored = RecordCodec.of(type).encode(value);
    DataType described = typeOf(type);
    assertEquals(json.replace('\'', '"'), described.toJson(stored));
    for (Numbers numbers : Numbers.values()) {
      String text = described.toJson(described.decode(stored), numbers);
      assertArrayEquals(stored, described.encode(described.fromJson(text)), text);
    }
  }

  @Test
  void largeNumbersKeepTheirValues() throws IOException {
    Amounts value =
        new Amounts(
            Long.MAX_VALUE,
            BigInteger.TEN.pow(30).negate(),
            new BigDecimal("0.10000000000000000000010"),
            Double.NaN,
            0.1f);
    assertForms(
        Amounts.class,
        value,
        "{'count':9223372036854775807,'huge':-1000000000000000000000000000000,"
            + "'price':0.10000000000000000000010,'ratio':'NaN','small':0.1}");
    assertForms(
        Amounts.class,
        new Amounts(0, BigInteger.ZERO, new BigDecimal("0.00"), -0.0, 0),
        "{'count':0,'huge':0,'price':0.00,'ratio':-0.0,'small':0.0}");
    assertEquals(
        "\"9007199254740993\"", typeOf(Long.class).toJson((1L << 53) + 1, Numbers.AS_TEXT));
  }

  @Test
  void eachKindHasTheBytesOfItsCodec() throws IOException {
    assertForms(
        Times.class,
        new Times(
            Instant.ofEpochSecond(1, 5),
            Duration.ofMillis(-1),
            LocalDate.EPOCH,
            LocalTime.NOON,
            LocalDate.EPOCH.atStartOfDay(),
            OffsetDateTime.parse("2030-01-01T00:00+02:00")),
        "{'a':'1970-01-01T00:00:01.000000005Z','b':'PT-0.001S','c':'1970-01-01','d':'12:00:00',"
            + "'e':'1970-01-01T00:00:00','f':'2030-01-01T00:00:00+02:00'}");
    assertForms(
        Misc.class,
        new Misc(
            true, (byte) -1, (short) 300, 'é', new byte[] {-1}, new UUID(0, 1), Optional.empty()),
        "{'b':-1,'bytes':'/w==','c':'é','id':'00000000-0000-0000-0000-000000000001','note':null,"
            + "'on':true,'s':300}");
    assertForms(
        Many.class,
        new Many(
            Set.of(new Dot(0, 1), Colour.RED), Map.of("", 0), Map.of(new Dot(1, 2), Colour.RED)),
        "{'byDot':[{'key':{'x':2,'y':1},'value':'RED'}],'byName':{'':0},"
            + "'figures':[{'Colour':'RED'},{'Dot':{'x':1,'y':0}}]}");
    assertForms(
        Tree.class,
        new Tree("a", List.of(new Tree("b", List.of()))),
        "{'children':[{'children':[],'name':'b'}],'name':'a'}");
    assertForms(
        Changed.class,
        new Changed("", "a = b, c", Colour.RED),
        "{'colour':'RED','currency':'a = b, c','owner':''}");
    assertEquals("{children: List<...>, name: String}", typeOf(Tree.class).toString());
  }

  @Test
  void theOrderOfTheInputDoesNotChangeTheBytes() {
    DataType type = typeOf(Many.class);
    String json =
        "{'figures':[{'Dot':{'y':0,'x':1}},{'Colour':'RED'}],'byName':{'b':1,'a':2},'byDot':[]}";
    assertArrayEquals(
        RecordCodec.of(Many.class)
            .encode(new Many(Set.of(new Dot(0, 1), Colour.RED), Map.of("a", 2, "b", 1), Map.of())),
        type.encode(type.fromJson(json.replace('\'', '"'))));
  }

  @Test
  void aValueTellsTheVersionThatItNeeds() {
    DataType type = typeOf(Changed.class);
    assertEquals(0, type.versionOf(type.fromJson("{\"owner\":\"Ann\"}")));
    assertEquals(1, type.versionOf(type.fromJson("{\"owner\":\"Ann\",\"currency\":\"\"}")));
  }

  @Test
  void textCannotCommandATerminal() throws IOException {
    assertForms(String.class, "\u001b[2J\u009b\u202e<b>😀", "'\\u001b[2J\\u009b\\u202e<b>😀'");
  }

  @Test
  void requestsHaveTheBytesOfTheService() throws IOException {
    Service service = Service.of(Put.class, Get.class, TooMuch.class).withKey("tenant");
    Schema schema = Schema.parse(service.describe());
    Object put = schema.command().fromJson("{\"Put\": {\"tenant\": \"t\", \"amount\": \"7\"}}");
    assertArrayEquals(service.codecs().command(new Put("t", 7)), schema.command().encode(put));
    assertEquals(
        "{\"Get\":{\"tenant\":\"t\"}}",
        schema.query().toJson(service.codecs().query(new Get("t"))));
    assertEquals("Optional<long>", schema.commands().get("Put").result().toString());
    assertEquals("(TooMuch {most: long})", schema.refusal().toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'Put':{'tenant':'t'}}                              | command.Put.amount: the field is missing
          {'Put':{'tenant':'t','amount':1,'amuont':2}}        | "amuont" is unknown; use [amount, tenant]
          {'Put':{'tenant':'t','amount':1,'amount':2}}        | amount: the field occurs twice
          {'Put':{'tenant':'t','amount':1.5}}                 | amount: expected an integer from
          {'Put':{'tenant':'t','amount':9223372036854775808}} | amount: expected an integer from
          {'Put':{'tenant':'t','amount':1e999999999}}         | amount: expected an integer from
          {'Put':{'tenant':7,'amount':1}}                     | tenant: expected a string, and found a number
          {'Put':{'tenant':null,'amount':1}}                  | tenant: expected a string, and found null
          {'Put':{'tenant':'t','amount':1},'Put':{}}          | and found a further name
          {'Put':{'tenant':'t','amount':1}} 1                 | the JSON is malformed at line 1 column 36
          {Put:{}}                                            | the JSON is malformed at line 1 column 3
          {}                                                  | one of the names [Put], and found no name
          ``                                                  | the JSON is malformed
          """)
  void badInputGetsItsPlace(String json, String expected) {
    DataType command = Schema.parse(Service.of(Put.class).describe()).command();
    String message =
        assertThrows(
                IllegalArgumentException.class, () -> command.fromJson(json.replace('\'', '"')))
            .getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void inputBeyondALimitIsRefusedWhileItIsRead() {
    DataType tree = typeOf(Tree.class);
    for (Map.Entry<String, String> each :
        Map.of(
                "{\"children\":[".repeat(100_000),
                "more than 64 levels",
                "{\"children\":[" + "{\"name\":\"\",\"children\":[]},".repeat(200_000),
                "parts")
            .entrySet()) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> tree.fromJson(each.getKey()))
              .getMessage();
      assertTrue(message.contains(each.getValue()), message);
    }
    assertThrows(
        IllegalArgumentException.class, () -> typeOf(BigInteger.class).fromJson("1e999999999"));
    assertThrows(IllegalArgumentException.class, () -> typeOf(Double.class).fromJson("1e999"));
    assertThrows(
        IOException.class, () -> tree.decode(RecordCodec.of(Dot.class).encode(new Dot(1, 1))));
  }
}

package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Fields with a default, wider numbers, removed fields, and results of later releases. */
class ChangedFieldsTest {
  enum Plan {
    FREE,
    PAID,
    @Since(5)
    GIFT
  }

  record First(int balance, List<Short> days, String note, Instant opened) {}

  record Next(
      @Widened(since = 2, from = int.class) long balance,
      @Widened(since = 2, from = short.class) List<Long> days,
      @Removed(3) String note,
      @Removed(3) Instant opened,
      @Since(1) @Default("EUR: €, or\n") String currency,
      @Since(1) @Default("PAID") Plan plan,
      @Since(1) @Default("PT30S") Duration timeout) {
    Next(long balance, long day, String currency) {
      this(
          balance,
          List.of(day),
          "note",
          Instant.EPOCH,
          currency,
          Plan.PAID,
          Duration.ofSeconds(30));
    }
  }

  private static final String EUR = "EUR: €, or\n";
  private static final RecordCodec<Next> NEXT = RecordCodec.of(Next.class);
  private static final byte[] OLD_BYTES =
      RecordCodec.of(First.class).encode(new First(-7, List.of((short) 1), "note", Instant.EPOCH));

  private static Service withRow(Class<?> row) {
    return Service.of().withTable("t", Long.class, row);
  }

  @Test
  void oldDataHasTheDefaultsAndKeepsItsBytes() throws IOException {
    assertEquals(new Next(-7, 1, EUR), NEXT.decode(OLD_BYTES));
    assertArrayEquals(OLD_BYTES, NEXT.encode(new Next(-7, 1, EUR)));
    assertEquals(new Next(0, 0, ""), NEXT.decode(NEXT.encode(new Next(0, 0, ""))));
  }

  @Test
  void onlyAValueThatTheFormerTypeLacksNeedsTheVersion() {
    assertEquals(0, NEXT.versionOf(new Next(Integer.MIN_VALUE, Short.MAX_VALUE, EUR)));
    assertEquals(1, NEXT.versionOf(new Next(0, 0, "")));
    assertEquals(2, NEXT.versionOf(new Next(Integer.MIN_VALUE - 1L, 0, EUR)));
    assertEquals(2, NEXT.versionOf(new Next(0, Short.MAX_VALUE + 1L, EUR)));
    record Real(@Widened(since = 1, from = float.class) Optional<Double> share) {}
    assertEquals(0, RecordCodec.of(Real.class).versionOf(new Real(Optional.of((double) 0.1f))));
    assertEquals(1, RecordCodec.of(Real.class).versionOf(new Real(Optional.of(0.1))));
  }

  @Test
  void aRowLosesARemovedFieldInItsVersion() throws IOException {
    assertEquals("note", NEXT.forRows(2).decode(OLD_BYTES).note());
    Next without = NEXT.forRows(3).decode(OLD_BYTES);
    assertEquals(
        new Next(-7, List.of(1L), "", null, EUR, Plan.PAID, Duration.ofSeconds(30)), without);
    record Rest(int balance, List<Short> days) {}
    assertArrayEquals(
        RecordCodec.of(Rest.class).encode(new Rest(-7, List.of((short) 1))),
        NEXT.forRows(3).encode(new Next(-7, 1, EUR)));
  }

  @Test
  void theDescriptionOfAnEarlierVersionIsThatOfItsRelease() {
    String first = withRow(First.class).describe();
    assertEquals(first, withRow(Next.class).types().describe(0));
    for (int version = 0; version <= 5; version++) {
      String stored = withRow(Next.class).types().describe(version);
      assertEquals(List.of(), withRow(Next.class).types().conflictsWith(stored));
      assertEquals(version == 0, withRow(First.class).types().conflictsWith(stored).isEmpty());
    }
  }

  @Test
  void aReleasedDeclarationMustStay() {
    record Released(@Since(1) @Default("EUR") String currency, @Removed(1) int old, int used) {}
    record Other(@Since(1) @Default("USD") String currency, int old, @Removed(1) int used) {}
    List<String> changes =
        withRow(Other.class).forbiddenChangesSince(withRow(Released.class).describe());
    assertEquals(3, changes.size(), changes::toString);
    assertTrue(changes.get(0).contains("from String = EUR to String = USD"), changes::toString);
    assertTrue(changes.get(1).contains("Keep that declaration"), changes::toString);
    assertTrue(changes.get(2).contains("Use version 2"), changes::toString);
  }

  private static void assertRefused(String part, Class<?> type) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> RecordCodec.of(type)).getMessage();
    assertTrue(message.contains(".value") && message.contains(part), message);
  }

  @Test
  void aWrongAnnotationIsRefusedWithItsField() {
    record Text(@Default("1.5") int value) {}
    record Truth(@Default("yes") boolean value) {}
    record Many(@Default("") List<String> value) {}
    record Later(@Since(1) @Default("GIFT") Plan value) {}
    record Narrower(@Widened(since = 1, from = long.class) int value) {}
    record Mixed(@Widened(since = 1, from = int.class) double value) {}
    record Early(@Since(2) @Removed(2) int value) {}
    assertRefused("is no int", Text.class);
    assertRefused("is no boolean", Truth.class);
    assertRefused("@Default works for", Many.class);
    assertRefused("newer than its field", Later.class);
    assertRefused("narrower number", Narrower.class);
    assertRefused("narrower number", Mixed.class);
    assertRefused("a version above 2", Early.class);
  }

  @Test
  void aCallerOfTheLastReleaseDropsTheNewFieldsOfAResult() {
    record Item(String name) {}
    record Found(Set<Item> items) {}
    record Find() implements Query<Found> {}
    record NewItem(@Since(1) int age, String name) {}
    record NewFound(@Since(1) List<NewItem> all, Set<NewItem> items) {}
    @StoredAs("Find")
    record NewFind() implements Query<NewFound> {}

    Service next = Service.of(NewFind.class);
    Set<NewItem> items = Set.of(new NewItem(1, "z"), new NewItem(2, "a"), new NewItem(0, "m"));
    Result result = next.result(new NewFind(), new NewFound(List.copyOf(items), items));
    byte[] answer = assertDoesNotThrow(() -> next.codecs().answer(() -> result));

    Set<Item> found = Service.of(Find.class).resultOf(new Find(), answer).items();
    assertEquals(List.of(new Item("a"), new Item("m"), new Item("z")), List.copyOf(found));
    assertTrue(found.contains(new Item("z")));
    assertThrows(IOException.class, () -> RecordCodec.of(Found.class).decode(result.bytes));
  }
}

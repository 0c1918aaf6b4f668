package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class ShardKeyTest {
  record Name(String path, String tenant) {}

  record TenantId(String value) {}

  record Put(List<Name> before, @StoredAs("customer") String tenant) implements Command<Void> {}

  record Delete(Name name) implements Command<Void> {}

  record Copy(@Key Name source, Name target) implements Command<Void> {}

  record Close(TenantId tenant) implements Command<Void> {}

  record Compact() implements Command<Void> {}

  record Get(String tenant) implements Query<Long> {}

  private static final Service PLAIN =
      Service.of(Put.class, Delete.class, Copy.class, Close.class, Compact.class, Get.class);

  private static void assertKey(String expected, Service service, Command<?> command) {
    ShardKey stored = ShardKey.of(service.describe()).orElseThrow();
    assertEquals(expected, text(service.keyOf(command)));
    assertEquals(expected, text(stored.ofCommand(service.codecs().command(command))));
  }

  private static String text(Optional<byte[]> key) {
    return key.map(bytes -> new String(bytes, UTF_8)).orElse("none");
  }

  private static void assertInvalid(String part, Executable call) {
    String message =
        String.valueOf(assertThrows(IllegalArgumentException.class, call).getMessage());
    assertTrue(message.contains(part), message);
  }

  @Test
  void theClassesAndTheDescriptionFindTheSameKey() {
    Service service = PLAIN.withKey("tenant");
    Name other = new Name("p", "other");

    assertKey("Zürich", service, new Put(List.of(other), "Zürich"));
    assertKey("", service, new Put(List.of(other), ""));
    assertKey("a", service, new Delete(new Name("p", "a")));
    assertKey("a", service, new Copy(new Name("p", "a"), other));
    assertKey("a", service, new Close(new TenantId("a")));
    assertKey("none", service, new Compact());
    ShardKey stored = ShardKey.of(service.describe()).orElseThrow();
    assertEquals("a", text(stored.ofQuery(service.codecs().query(new Get("a")))));
    assertInvalid("Cannot find the key", () -> stored.ofCommand(new byte[] {(byte) 0xA1}));
  }

  @Test
  void aNumberOrUuidIsTheSameKeyAsItsText() {
    record Small(int id) implements Command<Void> {}
    record Large(long id) implements Command<Void> {}
    record Random(UUID id) implements Command<Void> {}
    Service numbers = Service.of(Small.class, Large.class).withKey("id");
    UUID id = new UUID(1, -2);

    assertKey("-7", numbers, new Small(-7));
    assertKey("0", numbers, new Large(0));
    assertKey(id.toString(), Service.of(Random.class).withKey("id"), new Random(id));
  }

  @Test
  void aDeclarationThatCannotWorkIsRejected() {
    record Move(Name source, Name target) implements Command<Void> {}
    record ByNumber(long tenant) implements Command<Void> {}
    record Maybe(Optional<String> tenant) implements Command<Void> {}
    record Usual(@Default("main") String tenant) implements Command<Void> {}

    assertInvalid("\"tennant\"", () -> Service.of(Put.class).withKey("tennant"));
    assertInvalid(
        "source.tenant and target.tenant", () -> Service.of(Move.class).withKey("tenant"));
    assertInvalid("use one type", () -> Service.of(Put.class, ByNumber.class).withKey("tenant"));
    assertInvalid("Maybe.tenant", () -> Service.of(Maybe.class).withKey("tenant"));
    assertInvalid("@Default", () -> Service.of(Usual.class).withKey("tenant"));
    assertInvalid("once", () -> PLAIN.withKey("tenant").withKey("path"));
  }

  @Test
  void aReleasedServiceAddsItsKeyOnlyInANewVersion() {
    Service keyed = PLAIN.withKey("tenant", 1);

    assertEquals(List.of(), keyed.forbiddenChangesSince(PLAIN.describe()));
    assertEquals(PLAIN.describe(), keyed.types().describe(0));
    assertEquals(Optional.empty(), ShardKey.of(keyed.types().describe(0)));
    assertEquals(1, ShardKey.of(keyed.describe()).orElseThrow().since());
    assertOneChange("withKey(name, 1)", PLAIN.withKey("tenant"), PLAIN);
  }

  @Test
  void aReleasedKeyCannotChange() {
    record Pair(String tenant, String path) implements Command<Void> {}
    record Single(String path) implements Command<Void> {}
    Service pairs = Service.of(Pair.class);

    assertOneChange("shard key was removed", PLAIN, PLAIN.withKey("tenant"));
    assertOneChange("shard key has changed", PLAIN.withKey("tenant", 1), PLAIN.withKey("tenant"));
    assertOneChange("from \"tenant\" to \"path\"", pairs.withKey("path"), pairs.withKey("tenant"));
    @StoredAs("Single")
    record Marked(@Key String path) implements Command<Void> {}
    assertOneChange(
        "shard key of command Single is new",
        Service.of(Pair.class, Marked.class).withKey("tenant"),
        Service.of(Pair.class, Single.class).withKey("tenant"));
  }

  @Test
  void queriesAndRefusalsComeAndGoWithoutAVersion() {
    record Full(long free) implements Refusal {}
    Service small = Service.of(Put.class).withKey("tenant");
    Service large = Service.of(Put.class, Get.class, Full.class).withKey("tenant");

    assertEquals(List.of(), small.forbiddenChangesSince(large.describe()));
    assertEquals(List.of(), large.forbiddenChangesSince(small.describe()));
  }

  private static void assertOneChange(String part, Service next, Service released) {
    List<String> changes = next.forbiddenChangesSince(released.describe());
    assertEquals(1, changes.size(), changes::toString);
    assertTrue(changes.getFirst().contains(part), changes::toString);
  }
}

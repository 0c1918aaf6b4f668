package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Refusal;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ShardKey;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.testkit.RecordingEffects;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The rows that a call of a service with a key may use. */
final class KeyScopeTest {
  record Name(String tenant, String path) {}

  record Run(String tenant) implements Command<Void> {}

  record Sweep() implements Command<Void> {}

  record Ask(String tenant) implements Query<Long> {}

  record Full(long free, String folder) implements Refusal {}

  private static final Service PLAIN = Service.of(Run.class, Sweep.class, Ask.class, Full.class);
  private static final Shard SHARD = Shard.of("files", 2, "a");
  private static final String NEIGHBOUR = keyIn(SHARD.index());
  private static final String FOREIGN = keyIn(1 - SHARD.index());

  private static final class Files extends TableMachine {
    transient Consumer<Files> script = _ -> {};
    final Table<Name, Long> sizes = table("sizes", Name.class, Long.class);
    final Timers<Name> trash = timers("trash", Name.class, _ -> script.accept(this));

    Files(Service service) {
      super(service);
      onVoidCommand(Run.class, _ -> script.accept(this));
      onVoidCommand(Sweep.class, _ -> script.accept(this));
      onQuery(Ask.class, _ -> sizes.all().stream().count());
      onGroupName(SHARD.group());
    }
  }

  private Files files = new Files(PLAIN.withKey("tenant"));
  private RecordingEffects effects = new RecordingEffects(0);

  private static String keyIn(int index) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "t" + i)
        .filter(key -> Shard.of("files", 2, key).index() == index)
        .findFirst()
        .orElseThrow();
  }

  private void run(Command<Void> command, Consumer<Files> script) throws Exception {
    files.script = script;
    PLAIN.resultOf(command, files.execute(effects.proposal(PLAIN.codecs().command(command))));
  }

  private static void assertWrongKey(String part, Executable call) {
    String message = String.valueOf(assertThrows(RefusedException.class, call).getMessage());
    assertTrue(message.startsWith(RefusedException.WRONG_KEY) && message.contains(part), message);
  }

  @Test
  void eachUseOfAnotherKeyIsRefusedAndUndone() throws Exception {
    for (String tenant : List.of(NEIGHBOUR, FOREIGN, "", "ab", "a\0", "a\0b")) {
      Name other = new Name(tenant, "x");
      for (Consumer<Files> use :
          List.<Consumer<Files>>of(
              m -> m.sizes.get(other),
              m -> m.sizes.contains(other),
              m -> m.sizes.put(other, 1L),
              m -> m.sizes.delete(other),
              m -> m.sizes.prefix(tenant).first(),
              m -> m.sizes.all().first(),
              m -> m.sizes.textPrefix("a").first(),
              m -> m.sizes.all().atLeast(new Name("a", "")).first(),
              m -> m.trash.get(other),
              m -> m.trash.set(other, Duration.ZERO),
              m -> m.trash.cancel(other))) {
        Consumer<Files> write = m -> m.sizes.put(new Name("a", "x"), 1L);
        assertWrongKey("the key \"a\"", () -> run(new Run("a"), write.andThen(use)));
      }
    }
    run(new Sweep(), m -> assertEquals(0, m.sizes.all().stream().count()));
  }

  @Test
  void aCallUsesAllRowsOfItsKey() throws Exception {
    run(
        new Run("a"),
        m -> {
          IntStream.range(0, 9).forEach(i -> m.sizes.put(new Name("a", "f" + i), 1L));
          assertEquals(9, m.sizes.prefix("a").reversed().stream().count());
          assertEquals(9, m.sizes.textPrefix("a", "f").stream().count());
          assertEquals(
              3,
              m.sizes.all().above(new Name("a", "f2")).atMost(new Name("a", "f5")).stream()
                  .count());
        });
  }

  @Test
  void aRequestForAnotherShardIsRefused() {
    String right = Shard.of("files", 2, FOREIGN).group();
    assertWrongKey(right, () -> run(new Run(FOREIGN), _ -> {}));
    Ask ask = new Ask(FOREIGN);
    assertWrongKey(right, () -> PLAIN.resultOf(ask, files.query(PLAIN.codecs().query(ask))));
  }

  @Test
  void aQueryReadsOnlyItsKey() {
    Ask ask = new Ask("a");
    assertWrongKey("range", () -> PLAIN.resultOf(ask, files.query(PLAIN.codecs().query(ask))));
  }

  @Test
  void aCommandWithoutAKeyStoresOnlyTheKeysOfItsShard() throws Exception {
    run(new Sweep(), m -> m.sizes.put(new Name(NEIGHBOUR, "x"), 1L));
    assertWrongKey(FOREIGN, () -> run(new Sweep(), m -> m.sizes.put(new Name(FOREIGN, "x"), 1L)));
  }

  @Test
  void aTimerUsesOnlyItsKey() throws Exception {
    run(new Run("a"), m -> m.trash.set(new Name("a", "x"), Duration.ZERO));
    run(new Run(NEIGHBOUR), m -> m.trash.set(new Name(NEIGHBOUR, "x"), Duration.ZERO));

    files.script = m -> m.sizes.put(new Name("a", "x"), 1L);
    var _ = files.wakeUpStep(Instant.ofEpochSecond(1), Effects.NONE, 9);

    assertEquals(1, files.firedTimers().getFirst().accepted());
    assertTrue(
        files.firedTimers().getFirst().firstRefusal().startsWith(RefusedException.WRONG_KEY));
  }

  @Test
  void aLaterKeyIsCheckedFromItsVersionWhichRowsOfOtherShardsPrevent() throws Exception {
    files = new Files(PLAIN.withKey("tenant", 1));
    Name misplaced = new Name(FOREIGN, "x");
    run(new Run("a"), m -> m.sizes.put(new Name(NEIGHBOUR, "x"), 1L));
    run(new Run(FOREIGN), m -> m.sizes.put(misplaced, 1L));
    assertTrue(conflict().orElseThrow().contains('"' + FOREIGN + "\" in " + SHARD.group()));

    run(new Run(FOREIGN), m -> m.sizes.delete(misplaced));
    assertEquals(Optional.empty(), conflict());
    effects = new RecordingEffects(1);
    assertWrongKey(FOREIGN, () -> run(new Run(FOREIGN), _ -> {}));
  }

  private Optional<String> conflict() {
    return files.machineTypes().orElseThrow().checkState(new byte[0]).conflict();
  }

  private static TableMachine machineWith(int since, TableHistory<?, Long> history) {
    return new TableMachine(Service.of(Run.class).withKey("tenant", since)) {
      {
        var _ = table(history);
        onVoidCommand(Run.class, _ -> {});
      }
    };
  }

  @Test
  void eachTableMustBeginWithTheKeyFromItsVersionOn() {
    TableHistory<Long, Long> byNumber = TableHistory.ofTable("ids", Long.class, Long.class);
    TableHistory<String, Long> converted =
        byNumber.keys(1, String.class, 0, String::valueOf, Long::valueOf);

    var _ = machineWith(1, converted).service();
    var _ = machineWith(1, byNumber.removedIn(1)).service();
    assertThrows(IllegalStateException.class, () -> machineWith(1, byNumber).service());
    assertThrows(
        IllegalStateException.class,
        () -> machineWith(1, converted.keys(2, String.class, 0, key -> key, key -> key)).service());
  }

  @Test
  void anImportedRowMustHaveTheKeyOfItsShard(@TempDir Path directory) throws IOException {
    try (TableStateBuilder state = TableStateBuilder.inMemory(directory, 2)) {
      Name name = new Name("a", "x");
      state.shardOf("a").put(files.sizes, name, 1L);

      assertWrongKey("shardOf", () -> state.shardOf(FOREIGN).put(files.sizes, name, 1L));
      assertWrongKey("shardOf", () -> state.shardOf(FOREIGN).set(files.trash, name, Instant.MAX));
    }
  }

  @Test
  void storedKeysNeedNoClasses() {
    record Numbered(int tenant, String path) {}
    UUID id = UUID.fromString("00000000-0000-0001-8000-000000000002");
    assertStored(ShardKey.Type.TEXT, "Zü\0rich", Name.class, new Name("Zü\0rich", "x"));
    assertStored(ShardKey.Type.INTEGER, "-300", Numbered.class, new Numbered(-300, "x"));
    assertStored(ShardKey.Type.UUID, id.toString(), UUID.class, id);
    assertStored(ShardKey.Type.BYTES, "a\0", byte[].class, new byte[] {'a', 0});
  }

  private static <K> void assertStored(ShardKey.Type type, String key, Class<K> keys, K value) {
    byte[] stored = new KeyCodec<>(Layout.prefixOfTable("rows"), keys).encode(value);
    byte[] prefix = StoredKeys.prefixOfRows("rows", type, key.getBytes(UTF_8));
    assertArrayEquals(key.getBytes(UTF_8), StoredKeys.keyOf(stored));
    assertArrayEquals(prefix, Arrays.copyOf(stored, prefix.length));
  }

  private RefusedException refusalWith(Object reason) {
    return assertThrows(
        RefusedException.class,
        () ->
            run(
                new Run("a"),
                _ -> {
                  throw RefusedException.of(reason);
                }));
  }

  @Test
  void aRefusalCarriesItsRecordToTheCallersThatKnowIt() throws Exception {
    record Undeclared() implements Refusal {}
    Full full = new Full(3, "ÿ");

    assertEquals(Optional.of(full), refusalWith(full).reason(Full.class));
    byte[] output = files.execute(effects.proposal(PLAIN.codecs().command(new Run("a"))));
    RefusedException inOlderCaller =
        assertThrows(
            RefusedException.class, () -> Service.of(Run.class).resultOf(new Run("a"), output));
    assertEquals("Full", inOlderCaller.getMessage());
    assertEquals(Optional.empty(), inOlderCaller.reason());
    assertTrue(String.valueOf(refusalWith(new Undeclared()).getMessage()).contains("Service.of"));
  }
}

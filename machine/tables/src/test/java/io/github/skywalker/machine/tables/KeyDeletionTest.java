package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.testkit.RecordingEffects;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The deletion of a key, and the indexes of a service with a key. */
final class KeyDeletionTest {
  record Name(String tenant, int number) {}

  record Run(String tenant) implements Command<Void> {}

  record Sweep() implements Command<Void> {}

  private static final Service PLAIN = Service.of(Run.class, Sweep.class);

  private static final class Files extends TableMachine {
    transient Consumer<Files> script = _ -> {};
    final Table<Name, String> owners = table("owners", Name.class, String.class);
    final Table<String, Long> quotas = table("quotas", String.class, Long.class);
    final Timers<Name> trash = timers("trash", Name.class, owners::delete);
    final Index<String, Name, String> byOwner = owners.index("by-owner", owner -> owner).unique();

    Files(Service service) {
      super(service);
      onVoidCommand(Run.class, _ -> script.accept(this));
      onVoidCommand(Sweep.class, _ -> script.accept(this));
    }

    void fill(String tenant, int rows) {
      quotas.put(tenant, 1L);
      for (int i = 0; i < rows; i++) {
        owners.put(new Name(tenant, i), "owner " + i);
        trash.set(new Name(tenant, i), Duration.ofDays(1));
      }
    }
  }

  private final Files files = new Files(PLAIN.withKey("tenant"));
  private final RecordingEffects effects = new RecordingEffects(0);

  private void run(Command<Void> command, Consumer<Files> script) throws Exception {
    files.script = script;
    PLAIN.resultOf(command, files.execute(effects.proposal(PLAIN.codecs().command(command))));
  }

  @Test
  void theRowsTimersAndIndexesOfOneKeyVanishAtOnce() throws Exception {
    run(new Run("a\0"), it -> it.fill("a\0", 2));
    run(new Run("ab"), it -> it.fill("ab", 2));
    String others = BothStores.digestOf(files);
    run(new Run("a"), it -> it.fill("a", 500));

    run(
        new Run("a"),
        it -> {
          it.deleteKey();
          assertEquals(Optional.empty(), it.quotas.get("a"));
          assertEquals(Optional.empty(), it.owners.prefix("a").first());
          assertEquals(Optional.empty(), it.trash.get(new Name("a", 7)));
          assertEquals(Optional.empty(), it.byOwner.all().first());
          it.fill("a", 1);
          assertEquals(1, it.byOwner.all().stream().count());
          it.deleteKey();
        });
    List<byte[]> shown = new ArrayList<>();
    ((StoredEntries) files.machineTypes().orElseThrow())
        .scan(new byte[] {'r'}, new byte[] {'u'}, (key, _) -> shown.add(key));
    assertEquals(10, shown.size());

    Instant time = Instant.ofEpochMilli(1);
    while (files.machineTypes().orElseThrow().conversion().isPresent() || time.toEpochMilli() < 2) {
      time = time.plusMillis(10);
      var _ = files.wakeUpStep(time, Effects.NONE, 9);
      var _ = files.wakeUpTime();
    }
    assertEquals(others, BothStores.digestOf(files));
  }

  @Test
  void eachKeyHasItsOwnIndex() throws Exception {
    run(new Run("a"), it -> it.fill("a", 3));
    run(new Run("b"), it -> it.fill("b", 2));

    run(
        new Run("b"),
        it -> {
          assertEquals(new Name("b", 1), it.byOwner.all().reversed().first().orElseThrow().key());
          assertThrows(RefusedException.class, () -> it.owners.put(new Name("b", 9), "owner 1"));
        });
    assertThrows(RefusedException.class, () -> run(new Sweep(), it -> it.byOwner.all().first()));
  }

  @Test
  void aCallDeletesNoRangeOfAnotherKeyAndNeedsAKeyToDeleteOne() {
    String message =
        assertThrows(
                RefusedException.class, () -> run(new Run("a"), it -> it.owners.all().delete()))
            .getMessage();
    assertTrue(message.startsWith(RefusedException.WRONG_KEY), message);
    assertThrows(IllegalStateException.class, () -> run(new Sweep(), Files::deleteKey));
  }

  @Test
  void aKeyThatLeavesNoRoomForTheValueOfAnIndexIsRefused() {
    String tenant = "t".repeat(KeyWriter.MAX_BYTES - 20);

    assertThrows(
        RefusedException.class,
        () -> run(new Run(tenant), it -> it.owners.put(new Name(tenant, 1), "o".repeat(100))));
  }

  @Test
  void anIndexMustEndWhenItsServiceGetsAKey() {
    Files later = new Files(PLAIN.withKey("tenant", 2));

    String message = assertThrows(IllegalStateException.class, later::service).getMessage();
    assertTrue(message.contains("removedIn(2)"), message);
  }
}

package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.MachineTypes;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.testkit.RecordingEffects;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard splits while it removes deleted keys and ranges, and fills an index or has done so. */
final class IndexInSplitTest {
  private static final int TENANTS = 9;
  private static final int ROWS = 600;

  record Name(String tenant, int number) {}

  record Put(String tenant, int from, int to) implements Command<Void> {}

  record Clear(String tenant, int below) implements Command<Void> {}

  record Leave(String tenant) implements Command<Void> {}

  record Numbers(String tenant) implements Query<List<Integer>> {}

  private static final Service SERVICE =
      Service.of(Put.class, Clear.class, Leave.class, Numbers.class).withKey("tenant");

  private static final class Files extends TableMachine {
    final Table<Name, Integer> files = table("files", Name.class, Integer.class);
    final Index<Integer, Name, Integer> index = files.index("down", it -> it).unique().addedIn(1);
    final Timers<Name> expiry = timers("expiry", Name.class, files::delete);

    Files() {
      super(SERVICE);
      onVoidCommand(
          Put.class,
          put -> {
            for (int number = put.from; number < put.to; number++) {
              files.put(new Name(put.tenant, number), -number);
              if (number < 100) {
                expiry.set(new Name(put.tenant, number), Duration.ofDays(1));
              }
            }
          });
      onVoidCommand(
          Clear.class, it -> files.prefix(it.tenant).below(new Name(it.tenant, it.below)).delete());
      onVoidCommand(Leave.class, _ -> deleteKey());
      onQuery(Numbers.class, _ -> index.all().stream().map(row -> row.key().number).toList());
    }
  }

  @TempDir Path directory;

  private Instant time = Instant.EPOCH;

  private static void call(Files machine, int version, Command<Void> command) throws Exception {
    byte[] bytes = SERVICE.codecs().command(command);
    SERVICE.resultOf(command, machine.execute(new RecordingEffects(version).proposal(bytes)));
  }

  /** Returns the work that remains. */
  private String step(TableMachine machine) throws Exception {
    time = time.plusMillis(10);
    var _ = machine.wakeUpStep(time, Effects.NONE, 9);
    var _ = machine.wakeUpTime();
    return machine.machineTypes().orElseThrow().conversion().orElse("");
  }

  private static List<Integer> numbers(Files machine, String tenant) throws Exception {
    Numbers query = new Numbers(tenant);
    return SERVICE.resultOf(query, machine.query(SERVICE.codecs().query(query)));
  }

  /** Runs the check of a new release. */
  private static Optional<String> conflictOf(Files machine) {
    MachineTypes types = machine.machineTypes().orElseThrow();
    MachineTypes.Checked step = types.checkState(new byte[0]);
    while (step.next().isPresent()) {
      step = types.checkState(step.next().get());
    }
    return step.conflict();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void bothChildrenFinishTheWorkOfTheirParent(int versionOfRows) throws Exception {
    Files parent = new Files();
    for (int tenant = 0; tenant < TENANTS; tenant++) {
      call(parent, versionOfRows, new Put("t" + tenant, 0, ROWS));
    }
    for (int tenant = 0; tenant < TENANTS; tenant++) {
      String name = "t" + tenant;
      call(
          parent,
          1,
          tenant % 3 == 0 ? new Leave(name) : new Clear(name, tenant % 3 == 1 ? ROWS - 2 : 0));
      call(parent, 1, new Put(name, 500, 502));
    }
    String work = step(parent);
    assertTrue(work.contains("removing") && work.contains("filling") == (versionOfRows == 0), work);
    try (Checkpoint.Snapshot state = parent.checkpoint().orElseThrow().capture()) {
      state.writeTo(directory);
    }

    for (int index = 0; index < 2; index++) {
      Shard shard = new Shard("files", index, 2);
      Files child = new Files();
      child.onGroupName(shard.group());
      child.onGroupVersion(1);
      child.splitting().orElseThrow().onSplit(shard, 1);
      child.checkpoint().orElseThrow().restore(1, directory);
      for (int steps = 0; !step(child).isEmpty(); steps++) {
        assertEquals(Optional.empty(), steps % 3 == 0 ? conflictOf(child) : Optional.empty());
      }

      Files expected = new Files();
      for (int tenant = 0; tenant < TENANTS; tenant++) {
        String name = "t" + tenant;
        if (Shard.of("files", 2, name).equals(shard)) {
          call(expected, 1, new Put(name, 0, tenant % 3 == 0 ? 0 : ROWS));
          call(expected, 1, new Clear(name, tenant % 3 == 1 ? ROWS - 2 : 0));
          call(expected, 1, new Put(name, 500, 502));
          assertEquals(numbers(expected, name), numbers(child, name));
        }
      }
      while (!step(expected).isEmpty()) {}
      assertEquals(BothStores.digestOf(expected), BothStores.digestOf(child));
    }
  }

  private static final class LaterKey extends TableMachine {
    LaterKey() {
      super(Service.of(Leave.class).withKey("tenant", 1));
      onVoidCommand(Leave.class, _ -> deleteKey());
      var _ = table(TableHistory.ofTable("without-key", Double.class, Long.class).removedIn(1));
    }
  }

  @Test
  void aShardCannotSplitWhileRowsWithoutAKeyMayRemain() throws Exception {
    LaterKey machine = new LaterKey();
    machine.onGroupVersion(1);
    var _ = machine.wakeUpTime();
    assertTrue(machine.splitting().orElseThrow().obstacle(1).isPresent());

    assertEquals("", step(machine));
    assertEquals(Optional.empty(), machine.splitting().orElseThrow().obstacle(1));
  }
}

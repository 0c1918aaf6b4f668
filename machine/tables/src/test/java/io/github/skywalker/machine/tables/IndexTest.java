package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.records.Removed;
import io.github.skywalker.api.typed.RefusedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The ranges, the uniqueness and the filling of indexes, and the checks of a release. */
final class IndexTest {
  record User(String name, int age) {}

  record AgeAndId(int age, int id) {}

  private static class Plain extends Replicas.Machine {
    final Table<Integer, User> users = table("users", Integer.class, User.class);
  }

  private static final class Indexed extends Plain {
    final Table<Integer, byte[]> blobs = table("blobs", Integer.class, byte[].class);
    final Index<String, Integer, User> byName = users.index("by-name", User::name).unique();
    final Index<Integer, Integer, User> adults =
        users.index("adults", user -> user.age() >= 18 ? user.age() : null);
    final Index<AgeAndId, Integer, User> newest =
        users.index("newest", (id, user) -> new AgeAndId(user.age(), -id));
  }

  private static final class Added extends Plain {
    final Index<String, Integer, User> byName;

    Added(Function<User, String> function) {
      byName = users.index("by-name", function).unique().addedIn(1).removedIn(2);
    }
  }

  @TempDir Path directory;

  private static <M extends Replicas.Machine> void run(Replicas<M> replicas, Consumer<M> script)
      throws Exception {
    var _ =
        replicas.call(
            0,
            machine -> {
              script.accept(machine);
              return "";
            });
  }

  private static void assertIds(IndexRange<?, Integer, User> range, Integer... ids) {
    assertEquals(List.of(ids), range.stream().map(Row::key).toList());
  }

  private static void assertRefused(String text, Executable call) {
    String message = assertThrows(RefusedException.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }

  @Test
  void anIndexHasTheRangesOfATableFromTheFirstCommandOn() throws Exception {
    try (Replicas<Indexed> replicas = new Replicas<>(directory, Indexed::new)) {
      run(
          replicas,
          machine -> {
            machine.users.put(1, new User("Bob", 30));
            machine.users.put(2, new User("Ann", 9));
            machine.users.put(3, new User("Anna", 30));
            machine.users.put(4, new User("Cy", 20));
            assertIds(machine.byName.all(), 2, 3, 1, 4);
            assertIds(machine.byName.textPrefix("Ann"), 2, 3);
            assertIds(machine.byName.all().above("Ann").atMost("Bob"), 3, 1);
            assertIds(machine.byName.all().atLeast("Anna").below("Cy").reversed(), 1, 3);
            assertIds(machine.adults.all(), 4, 1, 3);
            assertIds(machine.adults.all().after(30, 1), 3);
            assertIds(machine.adults.all().reversed().after(30, 3), 1, 4);
            assertIds(machine.newest.prefix(30), 3, 1);
            assertEquals(Optional.of(new Row<>(2, new User("Ann", 9))), machine.byName.get("Ann"));

            machine.adults.equalTo(30).forEach(row -> machine.users.delete(row.key()));
            machine.users.put(2, new User("Zoe", 18));
            assertIds(machine.adults.all(), 2, 4);
            assertFalse(machine.byName.contains("Ann"));
            assertThrows(IllegalArgumentException.class, () -> machine.newest.prefix("30"));
          });
    }
  }

  @Test
  void aSecondRowWithAUniqueValueChangesNothingEvenIfTheRefusalIsCaught() throws Exception {
    try (Replicas<Indexed> replicas = new Replicas<>(directory, Indexed::new)) {
      run(replicas, machine -> machine.users.put(1, new User("Ann", 20)));
      String before = replicas.digest();

      run(
          replicas,
          machine ->
              assertRefused("users/by-name", () -> machine.users.put(2, new User("Ann", 30))));
      assertEquals(before, replicas.digest());
      run(replicas, machine -> machine.users.put(1, new User("Ann", 21)));
    }
  }

  @Test
  void aCallThatCatchesTheLimitBetweenARowAndItsEntriesIsRefused() throws Exception {
    try (Replicas<Indexed> replicas = new Replicas<>(directory, Indexed::new)) {
      Consumer<Indexed> script =
          machine -> {
            machine.blobs.put(1, new byte[Transaction.MAX_BYTES - 8000]);
            assertRefused("15 MiB", () -> machine.users.put(1, new User("x".repeat(5000), 1)));
          };

      assertRefused("15 MiB", () -> run(replicas, script));
    }
  }

  @Test
  void theValueOfARowInADeletedRangeIsFreeAtOnce() throws Exception {
    try (Replicas<Indexed> replicas = new Replicas<>(directory, Indexed::new);
        Replicas<Indexed> expected = new Replicas<>(directory, Indexed::new)) {
      Consumer<Indexed> rest =
          machine -> {
            machine.users.put(500, new User("user 7", 20));
            machine.users.put(8, new User("user 8", 20));
            machine.users.put(299, new User("user 299", 20));
          };
      run(
          replicas,
          machine -> {
            fill(machine, 300);
            machine.users.all().below(299).delete();
            rest.accept(machine);
            assertIds(machine.byName.all(), 299, 500, 8);
          });
      run(expected, rest);
      var _ = replicas.finishConversion();

      assertEquals(expected.digest(), replicas.digest());
    }
  }

  private static void fill(Plain machine, int rows) {
    for (int id = 0; id < rows; id++) {
      machine.users.put(id, new User("user " + id, 20));
    }
  }

  private Replicas<Added> added(Function<User, String> function, Consumer<Plain> rows)
      throws Exception {
    try (Replicas<Plain> before = new Replicas<>(directory, Plain::new)) {
      run(before, rows);
      Replicas<Added> replicas = new Replicas<>(directory, () -> new Added(function));
      replicas.load(before);
      return replicas;
    }
  }

  @Test
  void aNewIndexIsRefusedUntilItIsFilledAndARemovedOneLeavesNoEntry() throws Exception {
    try (Replicas<Added> replicas = added(User::name, machine -> fill(machine, 1500))) {
      String withoutIndex = replicas.digest();
      assertEquals(Optional.empty(), replicas.conflict());
      run(replicas, it -> assertRefused("not complete", () -> it.byName.get("user 0")));

      replicas.raise(1);
      run(replicas, it -> assertRefused("not complete", () -> it.byName.get("user 0")));
      assertEquals(
          Optional.of("filling the index \"users/by-name\": 1024 rows are done"),
          replicas.conversion());
      assertEquals("1500", replicas.call(10, it -> it.byName.all().stream().count()));

      replicas.raise(2);
      run(replicas, it -> assertRefused("is removed", () -> it.byName.get("user 0")));
      var _ = replicas.finishConversion();
      assertEquals(withoutIndex, replicas.digest());
    }
  }

  @Test
  void theFillingWaitsAtTwoRowsWithOneValueUntilOneIsChanged() throws Exception {
    Consumer<Plain> rows =
        machine -> {
          fill(machine, 5);
          machine.users.put(3, new User("user 1", 20));
        };
    try (Replicas<Added> replicas = added(User::name, rows)) {
      replicas.raise(1);
      run(replicas, it -> assertRefused("not complete", () -> it.byName.get("user 1")));
      assertEquals(
          "the index \"users/by-name\" cannot be filled: the rows 1 and 3 have the same value."
              + " Change or delete one of them",
          replicas.conversion().orElseThrow());
      assertEquals(Optional.empty(), replicas.wakeUpTime());

      run(replicas, machine -> machine.users.put(1, new User("other", 20)));
      assertEquals("3", replicas.call(10, it -> it.byName.get("user 1").orElseThrow().key()));
    }
  }

  @Test
  void aRowThatTheFunctionCannotTakeStopsTheRolloutOrTheFillingButNotTheGroup() throws Exception {
    Consumer<Plain> rows = machine -> machine.users.put(1, new User("", 20));
    try (Replicas<Added> replicas = added(user -> user.name().substring(1), rows)) {
      assertTrue(replicas.conflict().orElseThrow().contains("cannot take a stored row"));

      replicas.raise(1);
      run(replicas, _ -> {});
      assertTrue(replicas.conversion().orElseThrow().contains("fails for the row 1"));
      run(replicas, machine -> machine.users.put(1, new User("Ann", 20)));
      assertEquals("true", replicas.call(10, it -> it.byName.contains("nn")));
    }
  }

  @Test
  void aReleaseWithAnotherFunctionIsFound() throws Exception {
    try (Replicas<Added> released = added(User::name, machine -> fill(machine, 3))) {
      released.raise(1);
      var _ = released.finishConversion();
      assertEquals(Optional.empty(), released.conflict());
      for (Function<User, String> changed :
          List.<Function<User, String>>of(user -> user.name() + "!", _ -> null)) {
        try (Replicas<Added> next = new Replicas<>(directory, () -> new Added(changed))) {
          next.load(released);
          assertTrue(next.conflict().orElseThrow().contains("gives another value"));
        }
      }
    }
  }

  @Test
  void anImportedTableGetsItsIndexesAfterwards() throws Exception {
    Path files = directory.resolve("import");
    try (TableStateBuilder state = TableStateBuilder.inMemory(files)) {
      state.put(new Indexed().users, 1, new User("Ann", 20));
      state.finish();
    }
    try (Replicas<Indexed> replicas = new Replicas<>(directory, Indexed::new)) {
      replicas.load(files);
      assertTrue(replicas.conversion().orElseThrow().contains("filling the index"));

      run(replicas, machine -> assertIds(machine.byName.equalTo("Ann"), 1));
    }
  }

  @Test
  void aLogOfFormat8IsExecutedWithoutAnIndexThatHasNoVersion() throws Exception {
    try (Replicas<Plain> released = new Replicas<>(directory, Plain::new);
        Replicas<Indexed> replicas = new Replicas<>(directory, Indexed::new)) {
      replicas.format = 8;
      run(released, machine -> fill(machine, 3));
      run(replicas, machine -> fill(machine, 3));
      run(replicas, it -> assertRefused("not complete", () -> it.adults.all().first()));
      assertEquals(released.digest(), replicas.digest());

      replicas.format = 9;
      run(replicas, machine -> assertIds(machine.adults.all(), 0, 1, 2));
    }
  }

  record Shorter(@Removed(1) String name, int age) {}

  private static final class OfRemovedField extends Replicas.Machine {
    final Table<Integer, Shorter> users = table("users", Integer.class, Shorter.class);

    OfRemovedField() {
      var _ = users.index("by-name", Shorter::name);
    }
  }

  @Test
  void anIndexOfAFieldThatAVersionRemovesIsFound() throws Exception {
    try (Replicas<OfRemovedField> replicas = new Replicas<>(directory, OfRemovedField::new)) {
      run(replicas, machine -> machine.users.put(1, new Shorter("Ann", 1)));

      assertTrue(replicas.conflict().orElseThrow().contains("uses a field that is removed"));
    }
  }

  private static List<String> changes(Consumer<Plain> released, Consumer<Plain> next) {
    Plain before = new Plain();
    Plain after = new Plain();
    released.accept(before);
    next.accept(after);
    return after.service().forbiddenChangesSince(before.service().describe());
  }

  @Test
  void theDescriptionFindsAChangeOfAnIndexWithoutAVersion() {
    Consumer<Plain> byName = machine -> machine.users.index("i", User::name);

    assertEquals(
        List.of(
            "The index \"users/i\" is new, and the last release lacks it. Declare it with"
                + " addedIn(1)."),
        changes(_ -> {}, byName));
    assertEquals(
        List.of(
            "The index \"users/i\" was removed or changed. Keep its declaration, and add"
                + " removedIn(1)."),
        changes(byName, _ -> {}));
    assertEquals(2, changes(byName, it -> it.users.index("i", User::name).unique()).size());
    assertEquals(1, changes(byName, it -> it.users.index("i", User::age)).size());
    assertEquals(List.of(), changes(_ -> {}, it -> it.users.index("i", User::name).addedIn(1)));
    assertEquals(List.of(), changes(byName, it -> it.users.index("i", User::name).removedIn(1)));
  }

  @Test
  void wrongDeclarationsAreRefused() {
    Plain machine = new Plain();
    assertThrows(IllegalArgumentException.class, () -> machine.users.index("a/b", User::name));
    assertThrows(IllegalArgumentException.class, () -> machine.users.index("a", _ -> List.of(1)));
    var _ = machine.users.index("twice", User::name);
    var _ = machine.users.index("twice", User::age);
    assertThrows(IllegalStateException.class, machine::service);
  }
}

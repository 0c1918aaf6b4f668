package io.github.skywalker.api.records;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The changes that a later release may make, and those that it may not. */
class ChangesTest {
  enum State {
    READY,
    DEAD
  }

  record Key(String tenant, long id) {}

  record Job(State state, List<Job> children, int tries) {}

  record Put(Key key) implements Command<Void> {}

  record Get(long id) implements Query<Optional<State>> {}

  sealed interface Event {
    record Added(long id) implements Event {}
  }

  /** A file of a release, which all later versions of the library must understand. */
  private static final String RELEASED =
      """
      skywalker types 2
      version 2
      command Put: record
      command Put.key: record
      command Put.key.id: long
      command Put.key.tenant: String
      event: sealed
      event.Added: record
      event.Added.id: long
      key of table "jobs": record
      key of table "jobs".id: long at position 1
      key of table "jobs".tenant: String at position 0
      query Get: record
      query Get.id: long
      result of command Put: Void
      result of query Get: Optional
      result of query Get.value: enum
      result of query Get.value.DEAD: constant
      result of query Get.value.READY: constant
      row of table "jobs": record
      row of table "jobs".children: List
      row of table "jobs".children.element: the record of level 0
      row of table "jobs".state: enum
      row of table "jobs".state.DEAD: constant
      row of table "jobs".state.READY: constant
      row of table "jobs".tries: int
      checksum 82f3390
      """;

  private static Service service(Class<?> key, Class<?> row, Class<?> event, Class<?>... requests) {
    return Service.of(requests).withTable("jobs", key, row).withEvents(event).withVersion(2);
  }

  private static Service withRequests(Class<?>... requests) {
    return service(Key.class, Job.class, Event.class, requests);
  }

  private static Service withTable(Class<?> key, Class<?> row) {
    return service(key, row, Event.class, Put.class, Get.class);
  }

  private static void assertChanges(Service service, String... starts) {
    List<String> changes = service.forbiddenChangesSince(RELEASED);
    assertEquals(starts.length, changes.size(), changes::toString);
    for (int i = 0; i < starts.length; i++) {
      assertTrue(changes.get(i).startsWith(starts[i]), changes::toString);
    }
  }

  @Test
  void theDescriptionDependsOnlyOnTheStoredForm() {
    assertEquals(RELEASED, withRequests(Get.class, Put.class).describe());
    assertEquals(
        List.of(),
        withRequests(Put.class, Get.class).forbiddenChangesSince(RELEASED.replace("\n", "\r\n")));
  }

  @Test
  void aReleaseMayAddReorderAndRenameInJava() {
    enum Phase {
      @Since(3)
      LEASED,
      @StoredAs("DEAD")
      FAILED,
      READY
    }
    record Task(
        @StoredAs("tries") Integer attempts,
        @Since(3) Optional<Instant> due,
        Phase state,
        List<Task> children) {}
    @StoredAs("Put")
    record Store(Key key, @Since(4) Set<Job> after) implements Command<Void> {}
    @Since(3)
    record Purge(Instant before) implements Command<Job> {}
    record Count() implements Query<Long> {}

    Service next =
        service(
                Key.class,
                Task.class,
                Event.class,
                Store.class,
                Purge.class,
                Get.class,
                Count.class)
            .withTable(new StoredTable("more", Instant.class, Optional.of(Job.class), 3, 0));
    assertChanges(next);
    assertEquals(4, next.version());
  }

  sealed interface MoreEvents {
    record Added(long id) implements MoreEvents {}

    record Removed(long id) implements MoreEvents {}
  }

  @Test
  void anAdditionNeedsAVersionAboveTheReleasedOne() {
    enum Phase {
      READY,
      DEAD,
      LEASED
    }
    record Task(Phase state, List<Task> children, int tries, @Since(2) int rank) {}
    record Purge(Instant before) implements Command<Job> {}

    String why = " is new, and the last release cannot decode it. Mark it with @Since(3).";
    assertChanges(
        service(Key.class, Task.class, MoreEvents.class, Put.class, Get.class, Purge.class),
        "command Purge" + why,
        "event.Removed" + why,
        "row of table \"jobs\".rank" + why,
        "row of table \"jobs\".state.LEASED" + why);
  }

  @Test
  void aNewFieldNeedsAnEmptyValue() {
    record Task(State state, List<Task> children, int tries, @Since(3) Instant due) {}
    assertChanges(
        withTable(Key.class, Task.class),
        "row of table \"jobs\".due is new, and its type has no empty value");
  }

  @Test
  void nothingMayBeRemoved() {
    enum Phase {
      READY
    }
    record Task(Phase state, int tries) {}
    assertChanges(
        service(Key.class, Task.class, Event.class, Get.class),
        "command Put was removed",
        "row of table \"jobs\".children was removed",
        "row of table \"jobs\".state.DEAD was removed");
    assertChanges(
        Service.of(Put.class, Get.class).withVersion(1),
        "The version has fallen from 2 to 1",
        "table \"jobs\" was removed");
  }

  @Test
  void aReleaseWithoutAQueryOrTheEventsCanReturn() {
    assertChanges(Service.of(Put.class).withTable("jobs", Key.class, Job.class).withVersion(2));
  }

  @Test
  void aTableNeedsAVersionAndStaysATable() {
    assertChanges(
        withTable(Key.class, Job.class).withTable("more.jobs", Long.class, Job.class),
        "table \"more.jobs\" is new, and the last release lacks it. Declare it with a TableHistory"
            + " that has version 3");
    assertChanges(
        Service.of(Put.class)
            .withTable(new StoredTable("jobs", Key.class, Optional.empty(), 0, 0))
            .withVersion(2),
        "table \"jobs\" was removed",
        "timers \"jobs\" is new");
  }

  @Test
  void aTypeAndItsVersionMayNotChange() {
    record Task(@Since(3) State state, Set<Task> children, long tries) {}
    @StoredAs("Get")
    record Find(long id) implements Query<State> {}
    assertChanges(
        service(Key.class, Task.class, Event.class, Put.class, Find.class),
        "result of query Get has changed from Optional to enum",
        "row of table \"jobs\".children has changed from List to Set",
        "row of table \"jobs\".state has changed its @Since from 0 to 3",
        "row of table \"jobs\".tries has changed from int to long");
  }

  @Test
  void anEnumInAKeyMayGetAConstant() {
    enum Phase {
      DEAD,
      @Since(3)
      LEASED,
      READY
    }
    String released = withTable(State.class, Job.class).describe();
    assertEquals(List.of(), withTable(Phase.class, Job.class).forbiddenChangesSince(released));
  }

  @Test
  void theFieldsOfAKeyMayNotChange() {
    record Swapped(long id, String tenant) {}
    record Longer(String tenant, long id, @Since(3) int part) {}
    assertChanges(
        withTable(Swapped.class, Job.class),
        "key of table \"jobs\".id has changed from long at position 1 to long at position 0",
        "key of table \"jobs\".tenant has changed");
    assertChanges(
        withTable(Longer.class, Job.class), "key of table \"jobs\".part is new in the key");
  }

  @Test
  void aDescriptionThatIsCutOffOrEditedApprovesNothing() {
    Service service = withRequests(Put.class, Get.class);
    List<String> damaged =
        new ArrayList<>(
            List.of(RELEASED + "=======\n", RELEASED.replace("tries: int", "tries: long")));
    RELEASED.lines().forEach(line -> damaged.add(RELEASED.replace(line + "\n", "")));
    for (int length = 0; length < RELEASED.length() - 1; length++) {
      damaged.add(RELEASED.substring(0, length));
    }
    for (String text : damaged) {
      assertThrows(IllegalArgumentException.class, () -> service.forbiddenChangesSince(text), text);
    }
  }
}

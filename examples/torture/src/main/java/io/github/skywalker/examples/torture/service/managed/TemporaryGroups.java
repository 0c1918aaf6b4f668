package io.github.skywalker.examples.torture.service.managed;

import io.github.skywalker.api.Layout;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.history.OperationKind;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.ManagedGroups;
import io.github.skywalker.examples.torture.node.NodeRequest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * Creates, uses and deletes groups during the faults. Each name is used once, because a call with
 * an unknown outcome may take effect later. Thread: one at a time.
 */
final class TemporaryGroups {
  /** The number of groups that exist between two steps. */
  private static final int LIVING = 2;

  private static final int PAUSE_MILLIS = 1500;
  private static final String KEY = "name";

  private record Created(int number, int id) {}

  private final Operator operator;
  private final Results results;
  private final Deque<Created> living = new ArrayDeque<>();
  private final Set<Integer> deletedIds = new HashSet<>();
  private int nextNumber;
  private int lastId;

  TemporaryGroups(RunSettings settings, Operator operator, Results results) {
    this.operator = operator;
    this.results = results;
    this.nextNumber = settings.groups();
  }

  /** Creates a group and writes its name into it. Then checks and deletes the oldest group. */
  void replaceOne() throws InterruptedException {
    try {
      create(nextNumber++);
      if (living.size() > LIVING) {
        delete(living.remove());
      }
    } catch (IOException failedForMinutes) {
      results.wrong(String.valueOf(failedForMinutes.getMessage()));
    }
    Thread.sleep(PAUSE_MILLIS);
  }

  private void create(int number) throws IOException, InterruptedException {
    String name = ManagedGroups.name(number);
    int id = operator.create(number);
    if (id <= lastId) {
      results.wrong(name + " has the id " + id + ", although an earlier group had " + lastId);
    }
    lastId = id;
    expect(number, "");
    operator.askAny(
        "write to " + name,
        NodeRequest.execute(number, new Command(OperationKind.WRITE, KEY, name, "", 0)));
    living.add(new Created(number, id));
  }

  private void delete(Created group) throws IOException, InterruptedException {
    String name = ManagedGroups.name(group.number());
    expect(group.number(), name);
    operator.askAny("delete " + name, NodeRequest.of(NodeRequest.Verb.DELETE, group.number()));
    deletedIds.add(group.id());
  }

  private void expect(int number, String expected) throws IOException, InterruptedException {
    String value = operator.read(number, KEY);
    if (!value.equals(expected)) {
      results.wrong(
          ManagedGroups.name(number) + " holds \"" + value + "\"; expected: \"" + expected + "\"");
    }
  }

  /** Checks that the living groups have their data, and that the deleted ones are gone. */
  void check() throws IOException, InterruptedException {
    for (Created group : living) {
      expect(group.number(), ManagedGroups.name(group.number()));
    }
    for (Layout.Group group : operator.layout(1).groups()) {
      if (deletedIds.contains(group.id())) {
        results.wrong("a deleted group is in the catalog: " + group);
      }
    }
    results.note(deletedIds.size() + " groups created, used and deleted");
  }
}

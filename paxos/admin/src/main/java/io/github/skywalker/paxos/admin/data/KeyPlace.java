package io.github.skywalker.paxos.admin.data;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.machine.tables.undo.HistoryWalk;
import io.github.skywalker.paxos.operations.LayoutRows;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The groups and nodes that can have the history of a key.
 *
 * @param group the name of the group that has the key now
 * @param types the description of its service
 * @param holders that group, and then the shards from which it was split
 * @param nodes its master, its other members, and then the nodes that may have been members
 */
public record KeyPlace(
    String group, String types, List<HistoryWalk.Holder> holders, List<Integer> nodes) {

  /** Finds the place of the key that the arguments {@code name} and {@code key} have. */
  static KeyPlace of(Node door, Arguments given) {
    Target target = Target.of(door, given.text("name"));
    String types = States.through(door).typesOf(target);
    if (Keys.declaredIn(types).isEmpty()) {
      throw new IllegalArgumentException(
          "\""
              + target.name()
              + "\" has no history of keys. That needs a machine with tables, whose service"
              + " declares its key with withKey in the present version");
    }
    Target.Group group = target.groupOf(Keys.bytesOf(types, given.text("key")));
    Stream<Integer> others =
        door.control().nodes().stream()
            .map(Member::nodeId)
            .filter(id -> !door.control().isWitness(id));
    return new KeyPlace(
        group.name(),
        States.through(door).typesOf(new Target(group.name(), List.of(group))),
        holdersOf(door, group),
        Stream.concat(group.nodes().stream(), others).distinct().toList());
  }

  private static List<HistoryWalk.Holder> holdersOf(Node door, Target.Group group) {
    List<HistoryWalk.Holder> holders = new ArrayList<>();
    long after = 0;
    for (Catalog.Ancestor ancestor :
        LayoutRows.catalogOf(door).map(it -> it.ancestorsOf(group.id())).orElse(List.of())) {
      holders.add(new HistoryWalk.Holder(ancestor.id(), after));
      after = ancestor.sealedAt();
    }
    holders.add(new HistoryWalk.Holder(group.id(), after));
    return holders.reversed();
  }

  /** Returns the types of the service. */
  public Schema schema() {
    return Schema.parse(types);
  }
}

package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.managed.placement.Placement;
import io.github.skywalker.proto.CatalogGroup;
import io.github.skywalker.proto.CatalogResult;
import io.github.skywalker.proto.CreateGroup;
import io.github.skywalker.proto.FirstState;
import io.github.skywalker.proto.ImportedGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The catalog's rules for groups that begin from a state. Rule G31. Deterministic. Thread: any. */
public final class FirstStates {
  private FirstStates() {}

  /** Returns whether a group was created from a state. */
  public static boolean hasBegunFrom(CatalogGroup group, FirstState state) {
    return group.hasFirstState()
        && group.getFirstState().getFingerprint().equals(state.getFingerprint());
  }

  /** Returns a group of a creation, with the descriptions that it shares with the first one. */
  static ImportedGroup groupAt(CreateGroup asked, int index) {
    ImportedGroup.Builder group = asked.getImported(index).toBuilder();
    if (group.getHasFirstDescriptions()) {
      group
          .getStateBuilder()
          .putAllDescriptions(asked.getImported(0).getState().getDescriptionsMap());
    }
    return group.build();
  }

  /** Refuses a creation from states, unless none of its groups exists, or it is a repetition. */
  static Optional<CatalogResult> refusal(
      CatalogState state, CreateGroup asked, List<String> names) {
    if (asked.getImportedCount() == 0) {
      return Optional.empty();
    } else if (asked.getImportedCount() != names.size()) {
      return conflict("the " + names.size() + " groups need one state each");
    }
    boolean anyExists = names.stream().anyMatch(name -> state.group(name) != null);
    for (int i = 0; anyExists && i < names.size(); i++) {
      CatalogGroup row = state.group(names.get(i));
      if (row == null) {
        return conflict(
            "other shards exist, and \"" + names.get(i) + "\" does not. Delete all shards first");
      } else if (!hasBegunFrom(row, asked.getImported(i).getState())) {
        return conflict(
            "the group \""
                + row.getName()
                + "\" exists. It was not created from this state, or was restored or recovered"
                + " since. An import replaces no group: use another name, or delete the group if"
                + " you do not need its data");
      }
    }
    return Optional.empty();
  }

  private static Optional<CatalogResult> conflict(String detail) {
    return Optional.of(CatalogCommands.refusal(Status.CONFLICT, detail));
  }

  /** Returns whether all planned founders still take replicas. */
  static boolean fit(CreateGroup asked, List<Placement.Site> sites) {
    List<Integer> ids = sites.stream().map(Placement.Site::id).toList();
    return asked.getImportedList().stream()
        .map(ImportedGroup::getMembersList)
        .allMatch(members ->
            members.size() == asked.getReplicas()
                && members.stream().distinct().filter(ids::contains).count() == members.size());
  }

  /** Returns the founders that new groups would get now. */
  static List<ImportedGroup> place(
      CatalogState state, int groups, int replicas, List<Placement.Site> sites) {
    CatalogGroup catalog = Objects.requireNonNull(state.group(Catalog.GROUP));
    Map<Integer, Integer> added = new HashMap<>();
    List<ImportedGroup> placed = new ArrayList<>();
    for (int i = 0; i < groups; i++) {
      List<Integer> members =
          Placement.ofNewGroup(
              state.nextGroup() + i,
              replicas,
              sites,
              node ->
                  state.replicasOn(node)
                      - (CatalogState.holds(catalog, node) ? 1 : 0)
                      + added.getOrDefault(node, 0));
      members.forEach(node -> added.merge(node, 1, Integer::sum));
      placed.add(ImportedGroup.newBuilder().addAllMembers(members).build());
    }
    return placed;
  }
}

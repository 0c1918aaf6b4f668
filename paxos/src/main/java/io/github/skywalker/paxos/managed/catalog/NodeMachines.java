package io.github.skywalker.paxos.managed.catalog;

import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.proto.CatalogNode;
import io.github.skywalker.proto.TypeMachines;
import io.github.skywalker.proto.TypeMachines.Machine;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** The versions of the machines of each type in the row of a node. Rule U7. */
public final class NodeMachines {

  private NodeMachines() {}

  /** Returns the entry for a type; null if the node has had no replica of it. */
  public static @Nullable TypeMachines find(CatalogNode node, String type) {
    return node.getTypesList().stream()
        .filter(each -> each.getType().equals(type))
        .findAny()
        .orElse(null);
  }

  public static MachineVersions supported(TypeMachines type) {
    return read(type, Machine::getSupported);
  }

  public static MachineVersions reached(TypeMachines type) {
    return read(type, Machine::getReached);
  }

  private static MachineVersions read(TypeMachines type, ToIntFunction<Machine> version) {
    Map<Integer, Integer> versions = new TreeMap<>();
    type.getMachinesList().forEach(each -> versions.put(each.getId(), version.applyAsInt(each)));
    return MachineVersions.of(versions);
  }

  public static TypeMachines of(String type, MachineVersions supported, MachineVersions reached) {
    TypeMachines.Builder entry = TypeMachines.newBuilder().setType(type);
    supported
        .byMachine()
        .forEach((id, version) ->
            entry.addMachinesBuilder().setId(id).setSupported(version).setReached(reached.get(id)));
    return entry.build();
  }

  /** Lets the reported entries replace those of the same types. */
  static CatalogNode.Builder merge(CatalogNode.Builder node, CatalogNode report) {
    Map<String, TypeMachines> types = new TreeMap<>();
    node.getTypesList().forEach(each -> types.put(each.getType(), each));
    report.getTypesList().forEach(each -> types.put(each.getType(), each));
    return node.clearTypes().addAllTypes(types.values());
  }
}

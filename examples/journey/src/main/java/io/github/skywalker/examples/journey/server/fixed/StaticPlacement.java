package io.github.skywalker.examples.journey.server.fixed;

import io.github.skywalker.api.ClusterControl;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.Slots;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** A cluster in which every server holds all groups, and each group has one range of slots. */
record StaticPlacement(StaticGroups groups) implements SlotPlacement {

  @Override
  public List<SlotPlan.Range> ranges() {
    return groups.all().stream()
        .map(group ->
            new SlotPlan.Range(
                Slots.first(group, groups.count()), Slots.last(group, groups.count()), group))
        .toList();
  }

  @Override
  public OptionalInt groupOf(int slot) {
    return OptionalInt.of(Slots.groupOf(slot, groups.count()));
  }

  @Override
  public Collection<Member> servers() {
    return withoutWitnesses(groups.node().control().nodes());
  }

  @Override
  public Collection<Member> members(int group) {
    return withoutWitnesses(LocalReplica.of(groups.node(), group).membership().members());
  }

  private List<Member> withoutWitnesses(Collection<Member> nodes) {
    ClusterControl control = groups.node().control();
    return nodes.stream().filter(node -> !control.isWitness(node.nodeId())).toList();
  }

  @Override
  public Optional<Member> master(int group) {
    return LocalReplica.of(groups.node(), group).master().map(Master::member);
  }

  @Override
  public boolean leads(int group) {
    return LocalReplica.of(groups.node(), group).isMaster();
  }

  @Override
  public boolean answers(Member server) {
    return groups.availability().answers(server);
  }

  @Override
  public boolean isDown(int group) {
    return groups.availability().refusal(group) != null;
  }

  @Override
  public boolean isHealthy(int group) {
    return groups.availability().isHealthy(group);
  }

  /** Rises with each change of a master. */
  @Override
  public long epoch() {
    return groups.all().stream()
        .mapToLong(
            group -> LocalReplica.of(groups.node(), group).master().map(Master::version).orElse(0L))
        .sum();
  }

  @Override
  public long offset() {
    return groups.all().stream().mapToLong(group -> groups.database(group).executedUpTo()).sum();
  }

  @Override
  public Map<String, String> notes(int group) {
    return groups.database(group).notes();
  }

  @Override
  public OptionalInt id(int group) {
    return OptionalInt.of(group);
  }

  @Override
  public boolean exists(int id) {
    return id < groups.count();
  }

  @Override
  public int groupCount() {
    return groups.count();
  }

  @Override
  public boolean announcesDefaultPort() {
    return false;
  }

  @Override
  public boolean allAnnounceTheirPorts() {
    return false;
  }
}

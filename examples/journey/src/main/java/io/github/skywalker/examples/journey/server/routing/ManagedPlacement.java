package io.github.skywalker.examples.journey.server.routing;

import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.server.groups.SlotPlacement;
import io.github.skywalker.examples.journey.server.managed.GroupDirectory;
import io.github.skywalker.examples.journey.server.managed.SlotMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** A cluster in which the library places the groups, and slots move between them. */
record ManagedPlacement(GroupDirectory cluster) implements SlotPlacement {

  private Optional<Layout.Group> placed(int group) {
    return Optional.ofNullable(cluster.placement(cluster.map().id(group)));
  }

  private Optional<Layout.Host> host(int nodeId) {
    return cluster.hosts().stream().filter(host -> host.member().nodeId() == nodeId).findFirst();
  }

  private static OptionalInt known(int group) {
    return group == SlotMap.NO_GROUP ? OptionalInt.empty() : OptionalInt.of(group);
  }

  @Override
  public List<SlotPlan.Range> ranges() {
    return cluster.map().ranges();
  }

  @Override
  public OptionalInt groupOf(int slot) {
    return known(cluster.map().serverOf(slot));
  }

  /** Omits a lost server, because another one has its address. */
  @Override
  public Collection<Member> servers() {
    return cluster.hosts().stream()
        .filter(host -> host.state() != Layout.State.LOST && !host.isWitness())
        .map(Layout.Host::member)
        .toList();
  }

  @Override
  public Collection<Member> members(int group) {
    return placed(group).stream()
        .flatMap(each -> each.replicas().stream())
        .flatMap(replica -> host(replica.nodeId()).stream())
        .map(Layout.Host::member)
        .toList();
  }

  @Override
  public Optional<Member> master(int group) {
    return leads(group)
        ? Optional.of(cluster.node().self())
        : placed(group).flatMap(each -> host(each.master())).map(Layout.Host::member);
  }

  @Override
  public boolean leads(int group) {
    return cluster.leads(cluster.map().id(group));
  }

  @Override
  public boolean answers(Member server) {
    return host(server.nodeId()).filter(Layout.Host::isUp).isPresent();
  }

  @Override
  public boolean isDown(int group) {
    return cluster.map().plan() == null || cluster.refusal(cluster.map().id(group)) != null;
  }

  @Override
  public boolean isHealthy(int group) {
    return master(group).filter(this::answers).isPresent();
  }

  /** Rises with each resharding. */
  @Override
  public long epoch() {
    SlotPlan plan = cluster.map().plan();
    return plan == null ? 0 : plan.number() + 1L;
  }

  @Override
  public long offset() {
    return IntStream.range(0, cluster.map().groups())
        .mapToLong(group ->
            placed(group).stream()
                .flatMap(each -> each.replicas().stream())
                .mapToLong(Layout.Replica::chosenUpTo)
                .max()
                .orElse(0))
        .sum();
  }

  @Override
  public Map<String, String> notes(int group) {
    return cluster.facts(group).notes();
  }

  @Override
  public OptionalInt id(int group) {
    return known(cluster.map().id(group));
  }

  @Override
  public boolean exists(int id) {
    return cluster.placement(id) != null;
  }

  @Override
  public int groupCount() {
    return cluster.map().groups();
  }

  @Override
  public boolean announcesDefaultPort() {
    return true;
  }

  @Override
  public boolean allAnnounceTheirPorts() {
    return !cluster.hasStaticGroups();
  }
}

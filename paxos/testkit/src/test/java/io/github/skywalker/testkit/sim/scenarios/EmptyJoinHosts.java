package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.List;
import java.util.stream.Stream;

/**
 * Empties the disks at all join addresses of a living cluster, several times. Each time, only one
 * condition of Rule J3 keeps the empty nodes from founding a second cluster. {@link
 * ManagedHosts#watch} notices if they do.
 */
final class EmptyJoinHosts {
  private final Script script;
  private final ManagedHosts managed;
  private final List<Host> empty;
  private final List<Host> living;

  /** The empty host that differs from the others. */
  private final Host objector;

  EmptyJoinHosts(Script script, ManagedHosts managed) {
    this.script = script;
    this.managed = managed;
    this.empty = managed.joinHosts();
    this.living = script.hosts.subList(empty.size(), script.hosts.size());
    this.objector = empty.get(script.random.nextInt(empty.size()));
  }

  void play() {
    script.fabric.figures().count("last task: empty join addresses");
    theLivingNodesCallLate();
    oneMayNotFound();
    oneHasAnotherJoinAddress();
    oneCannotStoreTheCluster();
  }

  private void theLivingNodesCallLate() {
    empty.forEach(managed::emptyDisk);
    living.forEach(host -> host.pause(false));
    empty.forEach(Host::start);
    script.pass(managed.foundingNanos() / 3);
    living.forEach(Host::resume);
    startAndJoin();
  }

  private void oneMayNotFound() {
    empty.forEach(managed::emptyDisk);
    living.forEach(Host::kill);
    managed.start(objector, options -> options.mayFound(false));
    startAndWait();
    startAndJoin();
  }

  private void oneHasAnotherJoinAddress() {
    empty.forEach(managed::emptyDisk);
    living.forEach(Host::kill);
    String[] more =
        Stream.concat(empty.stream(), Stream.of(living.get(0)))
            .map(ManagedHosts::address)
            .toArray(String[]::new);
    managed.start(objector, options -> options.join(more));
    startAndWait();
    startAndJoin();
  }

  /** The living nodes reach only one of the empty nodes, whose disk fails. */
  private void oneCannotStoreTheCluster() {
    empty.forEach(managed::emptyDisk);
    for (Host host : empty) {
      for (Host other : host == objector ? List.<Host>of() : living) {
        script.fabric.conditions().cut(host.id(), other.id());
        script.fabric.conditions().cut(other.id(), host.id());
      }
    }
    objector.start();
    objector.storage().cutPowerAfter(0);
    startAndWait();
    objector.kill();
    script.fabric.conditions().healAll();
    startAndJoin();
  }

  private void startAndWait() {
    empty.forEach(Host::start);
    script.pass(2 * managed.foundingNanos());
  }

  private void startAndJoin() {
    script.hosts.forEach(Host::start);
    script.await("nodes that join again", () -> empty.stream().allMatch(managed::hasJoined));
  }
}

package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ListMachine;
import io.github.skywalker.testkit.sim.world.Script;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Each node founds a group of its own, and all use the same id. The nodes are connected as seeds.
 * Each must execute only its own values, and warn of the other groups. Rule M8.
 */
@NullMarked
final class Namesakes {

  private final Script script;

  Namesakes(Script script) {
    this.script = script;
  }

  /** A node of this scenario can also warn that its clock is wrong. */
  private static long namesakeWarnings(Host host) {
    return Script.node(host).health().warnings().stream()
        .filter(warning -> warning.reason().contains("has another group with this id"))
        .count();
  }

  void play() {
    script.hosts.forEach(Host::start);
    Map<Host, Integer> written = new HashMap<>();
    for (Host host : script.hosts) {
      int count = 1 + script.random.nextInt(10);
      script.write(host, count);
      script.fabric.figures().add("values in groups with one id", count);
      written.put(host, count);
    }
    script.fabric.conditions().calm();
    script.await(
        "a warning of each other node",
        () ->
            script.hosts.stream()
                .allMatch(host -> namesakeWarnings(host) == script.hosts.size() - 1));
    script.pass(script.swarm.longestNanos());
    for (Host host : script.hosts) {
      List<ListMachine.Item> items = script.stored(host).items;
      if (!written.getOrDefault(host, 0).equals(items.size())
          || !Script.node(host).health().problems().isEmpty()) {
        script
            .fabric
            .judge()
            .fail(
                "groups stay apart",
                "node %d has executed %s; %s",
                host.id(),
                items,
                script.healths());
      }
    }
  }
}

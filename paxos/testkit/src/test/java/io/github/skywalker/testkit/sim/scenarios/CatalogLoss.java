package io.github.skywalker.testkit.sim.scenarios;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.managed.catalog.CatalogImages;
import io.github.skywalker.proto.CatalogCopy;
import io.github.skywalker.proto.CatalogImage;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.testkit.sim.checks.ChosenLog;
import io.github.skywalker.testkit.sim.checks.Oracle;
import io.github.skywalker.testkit.sim.loads.RoutedClients;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.ManagedHosts;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Recovers the catalog without one node, from a part of its log that lacks the last two groups. The
 * remaining nodes host the first of them, and only the lost part names the second. Rule G7.
 */
final class CatalogLoss {
  private static final String CLUSTER_ID = "recovered";
  private static final Path DATA = Path.of("/data").toAbsolutePath();

  private final Script script;
  private final Oracle oracle;
  private final ManagedHosts managed;
  private final RoutedClients clients;
  private final Host lost;
  private final List<Host> remaining;

  CatalogLoss(Script script, Oracle oracle, ManagedHosts managed, RoutedClients clients) {
    this.script = script;
    this.oracle = oracle;
    this.managed = managed;
    this.clients = clients;
    this.lost = script.hosts.get(script.random.nextInt(script.hosts.size()));
    this.remaining = script.hosts.stream().filter(host -> host != lost).toList();
  }

  private Catalog catalog() {
    return Script.node(remaining.get(0)).control().catalog();
  }

  /** Creates a group with a value, and returns its id. */
  private int create(String name) {
    int id =
        script
            .call(
                "the creation of " + name, () -> catalog().createGroup(name, ManagedHosts.TYPE, 3))
            .orElse(0);
    clients.write(remaining.get(0), id, 1);
    return id;
  }

  void play() {
    script.fabric.figures().count("last task: recovery of the catalog");
    long known = oracle.group(Catalog.GROUP).chosen().size();
    int hosted = create("hosted");
    int forgotten = create("forgotten");
    if (script.hasFailed()) {
      return;
    }
    oracle.group(forgotten).end();
    script.call("the deletion", () -> catalog().deleteGroup("forgotten"));
    script.await(
        "the removal of all replicas",
        () -> remaining.stream().noneMatch(host -> Script.node(host).groups().contains(forgotten)));

    List<CatalogCopy> copies = remaining.stream().map(this::copyOf).toList();
    script.hosts.forEach(Host::kill);
    replaceCatalog(copies, known);
    script.hosts.forEach(Host::start);

    remaining.forEach(host -> clients.write(host, hosted, 1));
    int later = create("later");
    if (!script.hasFailed() && later <= forgotten) {
      script.fabric.judge().fail("one id for each group", "the id %d is used again", later);
    }
    if (lost.process().network().isConnectedWithAny()) {
      script.fabric.judge().fail("one cluster", "the lost host %d is connected", lost.id());
    }
  }

  private CatalogCopy copyOf(Host host) {
    CatalogCopy.Builder copy =
        CatalogCopy.newBuilder()
            .setNode(host.nodeId())
            .addAllFounders(host.process().network().visitors().card().getFoundersList());
    for (int group : Script.node(host).groups()) {
      if (group != Catalog.GROUP) {
        copy.addHostedBuilder()
            .setId(group)
            .addAllFounders(oracle.group(group).chosen().members(0));
      }
    }
    return copy.build();
  }

  /** Writes the order to replace the catalog, as the command {@code recover-catalog} does. */
  private void replaceCatalog(List<CatalogCopy> copies, long upTo) {
    ChosenLog log = oracle.group(Catalog.GROUP).chosen();
    try {
      CatalogImage former =
          CatalogImages.replay(
              copies.get(0), LongStream.rangeClosed(1, upTo).mapToObj(log::value).toList());
      CatalogImage recovered = CatalogImages.recovered(former, copies);
      for (Host host : remaining) {
        NodeCard.Builder card =
            NodeCard.parseFrom(NodeDirectory.readCluster(host.disk(), DATA)).toBuilder()
                .setReplacement(CatalogImages.replacement(CLUSTER_ID, recovered));
        NodeDirectory.writeCluster(host.disk(), DATA, card.build().toByteArray());
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    oracle.ignoreCatalog();
    managed.replaceCluster(CLUSTER_ID, lost);
  }
}

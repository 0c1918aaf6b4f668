package io.github.skywalker.paxos;

import static io.github.skywalker.paxos.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Parameter;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import io.github.skywalker.paxos.virtual.VirtualTime;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator of a managed cluster reads names and addresses, and needs no number. */
@Tag("extended")
@VirtualTime
final class NamesInTextsTest {

  /** The id of a managed group or node, unless it is part of a path or of id=host:port. */
  private static final Pattern BARE =
      Pattern.compile("(?<![\\w/-])(10000\\d\\d|\\d{9})(?![\\w/=]| bytes)");

  /** These texts have each number beside its name or address. */
  private static final Pattern BESIDE_LABEL =
      Pattern.compile(
          "(?m)\\d{9} +(at )?(?=127\\.0\\.0\\.1:)|^10000\\d\\d +(?=\\(catalog\\)|orders|jobs)");

  @TempDir Path directory;

  private final List<String> texts = new ArrayList<>();

  private static <T> CompletableFuture<T> ended(CompletableFuture<T> future) {
    Wait.seconds(120).until(future::isDone, isDone -> isDone);
    return future;
  }

  private static Request request(int node, String line) {
    List<String> words = List.of(line.split(" ", -1));
    return new Request(Operations.named(words.get(0)), words.subList(1, words.size()), node);
  }

  /** Returns and notes the text of an operation, or its error. */
  private String run(Node door, int node, String line) {
    Request request = request(node, line);
    String text =
        ended(request.runThrough(door))
            .handle((report, failure) ->
                failure == null
                    ? request.show(report) + request.complaint(report)
                    : Request.reason(failure))
            .join();
    texts.add(BESIDE_LABEL.matcher(text).replaceAll(""));
    return text;
  }

  private String run(Node door, String line) {
    return run(door, 0, line);
  }

  private void noteFailure(CompletableFuture<?> future) {
    texts.add(ended(future).handle((done, why) -> why == null ? "" : Request.reason(why)).join());
  }

  /** Notes all that an operator or an application can read at present. */
  private void look(ManagedCluster cluster) {
    for (Node node : cluster.runningNodes()) {
      texts.add(node.health().toString());
      texts.addAll(node.control().catalog().layout().notes());
      node.groups()
          .forEach(id -> LocalReplica.of(node, id).report().haltReason().ifPresent(texts::add));
    }
    // The first node is a founder, and the last one lacks some replicas.
    for (Node node : List.of(cluster.node(0), cluster.node(3))) {
      for (Operation operation : Operations.ALL) {
        if (operation.isReadOnly()
            && operation.parameters().stream().allMatch(Parameter::isOptional)) {
          run(node, operation.name());
        }
      }
      for (String group : List.of("orders", "jobs")) {
        texts.add(node.group(group).propose(bytes("good")).join().detail());
        noteFailure(node.group(group).query(bytes("unknown"), ReadConsistency.LINEARIZABLE));
        List.of("failed-command ", "dispute ", "feed ", "checkpoint ", "raise-versions ")
            .forEach(operation -> run(node, operation + group));
      }
      run(node, "check-stop " + cluster.address(0));
    }
  }

  private static int placeWithout(ManagedCluster cluster, Layout.Group group) {
    return cluster.placeOf(
        cluster.runningNodes().stream()
            .map(node -> node.self().nodeId())
            .filter(id -> !group.hasMember(id))
            .findFirst()
            .orElseThrow());
  }

  @Test
  void noLogLineErrorOrReportHasABareNumber() throws IOException {
    try (LogLines log = new LogLines("io.github.skywalker")) {
      try (ManagedCluster cluster = new ManagedCluster(directory, 4)) {
        cluster.managedOptions =
            managed ->
                managed
                    .replaceAfter(Duration.ofSeconds(20))
                    .groupType(
                        "fragile",
                        group ->
                            group.machine(FailedCommandTest.fragile()).skipFailedCommands(false));
        Node door = cluster.startFirst(4).node(0);
        door.control().catalog().createGroup("orders", ManagedCluster.TYPE, 3).join();
        door.control().catalog().createGroup("jobs", "fragile", 3).join();
        Layout.Group orders = cluster.awaitSettled(0, all -> true).group("orders").orElseThrow();
        look(cluster);

        String member = cluster.address(cluster.placeOf(orders.master()));
        String other = cluster.address(placeWithout(cluster, orders));
        run(door, "move-master orders " + other);
        run(door, "resolve-dispute orders " + member);
        run(door, "skip-command orders 1 1");
        run(door, "move orders " + other + " " + member);
        run(door, cluster.id(1), "remove-group orders");
        run(door, cluster.id(1), "retire-master orders");
        run(door, "move orders " + member + " " + member);
        int stranger = cluster.id(placeWithout(cluster, orders));
        noteFailure(door.control().catalog().moveReplica("orders", stranger, orders.master()));
        texts.add(door.control().moveMaster(orders.id(), cluster.id(3)).join().detail());
        run(door, "move orders " + member + " " + other);
        run(door, "moves");
        cluster.awaitSettled(0, all -> true);

        run(door, "drain " + cluster.address(3));
        cluster.awaitSettled(0, all -> ManagedCluster.replicasOn(all, cluster.id(3)) == 0);
        run(door, "undrain " + cluster.address(3));

        texts.add(door.group("jobs").propose(bytes("bad")).join().detail());
        look(cluster);

        cluster.loseDisk(2);
        look(cluster);
        cluster.start(2);
        cluster.awaitLayout(2, all -> all.group("orders").isPresent());
        look(cluster);

        run(door, "delete-group jobs");
        cluster.awaitSettled(0, all -> all.group("jobs").isEmpty());
        cluster.stop(1);
        cluster.stop(2);
        look(cluster);
        for (Node node : cluster.runningNodes()) {
          noteFailure(node.query(orders.id(), bytes(""), ReadConsistency.LINEARIZABLE));
        }
        cluster.start(1);
        cluster.start(2);
        cluster.awaitSettled(1, all -> all.group("orders").isPresent());
      }
      texts.addAll(log.all());

      assertEquals(
          "",
          String.join(
              "\n",
              texts.stream()
                  .flatMap(String::lines)
                  .filter(BARE.asPredicate())
                  .distinct()
                  .toList()));
      assertTrue(log.count("Group \"jobs\"", "told to fail") > 0);
      assertTrue(texts.stream().anyMatch(text -> text.contains("skywalker failed-command jobs")));
    }
  }

  @Test
  void twoClustersInOneProcessLogTheirOwnNamesForOneNumber() throws IOException {
    try (LogLines log = new LogLines("io.github.skywalker");
        ManagedCluster first = new ManagedCluster(directory.resolve("first"), 1);
        ManagedCluster second = new ManagedCluster(directory.resolve("second"), 1)) {
      assertEquals(createFragile(first, "orders"), createFragile(second, "jobs"));

      first.node(0).group("orders").propose(bytes("bad")).join();
      second.node(0).group("jobs").propose(bytes("bad")).join();

      assertTrue(log.count("Group \"orders\"", first.address(0), "told to fail") > 0);
      assertTrue(log.count("Group \"jobs\"", second.address(0), "told to fail") > 0);
      assertEquals(List.of(), log.all().stream().filter(BARE.asPredicate()).toList());
    }
  }

  private static int createFragile(ManagedCluster cluster, String name) throws IOException {
    cluster.managedOptions =
        managed ->
            managed.groupType(
                "fragile",
                group -> group.machine(FailedCommandTest.fragile()).skipFailedCommands(false));
    return cluster.startFirst(1).catalog(0).createGroup(name, "fragile", 1).join();
  }

  @Test
  void rowsKeepTheirNumbersBesideTheLabels() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      int id = cluster.startFirst(1).catalog(0).createGroup("a", ManagedCluster.TYPE, 1).join();

      Report report = ended(request(0, "checkpoint a").runThrough(cluster.node(0))).join();

      Row row = report.results().get(0);
      assertEquals(Catalog.GROUP, Labels.CATALOG);
      assertTrue(run(cluster.node(0), "checkpoint (catalog)").contains("\n(catalog) "));
      assertTrue(run(cluster.node(0), "placement catalog").contains(" (catalog) "));
      assertEquals(id, row.number("group"));
      assertEquals("a", row.text("groupName"));
      assertEquals(cluster.id(0), row.number("node"));
      assertEquals(cluster.address(0), row.text("nodeAddress"));
    }
  }

  @Test
  void allOperationsHaveOneErrorForAnUnknownNode() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.startFirst(1).catalog(0).createGroup("a", ManagedCluster.TYPE, 1).join();
      Node door = cluster.node(0);
      String error =
          "The cluster has no node %s. \"status\" lists the ids and addresses of its nodes";

      assertEquals(error.replace("%s", "9"), run(door, 9, "health"));
      for (String node : List.of("9", "db9:7001")) {
        for (String line :
            List.of(
                "drain %s",
                "move a %s %s", "move-master a %s", "check-stop %s", "resolve-dispute a %s")) {
          assertEquals(error.replace("%s", node), run(door, line.replace("%s", node)), line);
        }
      }
    }
  }

  private static List<String> column(String table, int column) {
    return table.lines().skip(1).limit(4).map(line -> line.split(" +", -1)[column]).toList();
  }

  @Test
  void tablesOrderTheGroupsByNameAndTheirRowsKeepTheOrderOfTheIds() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      Node door = cluster.startFirst(3).node(0);
      for (String name : List.of("tenant-10", "tenant-2", "alpha")) {
        door.control().catalog().createGroup(name, ManagedCluster.TYPE, 3).join();
      }
      Wait.seconds(30).until(() -> door.groups().size(), size -> size == 4);

      List<String> byName = List.of("(catalog)", "alpha", "tenant-2", "tenant-10");
      assertEquals(byName, column(run(door, "masters"), 0));
      assertEquals(byName, column(run(door, "placement"), 1));
      for (String operation : List.of("masters", "placement")) {
        assertEquals(
            List.of(1_000_000L, 1_000_001L, 1_000_002L, 1_000_003L),
            ended(request(0, operation).runThrough(door)).join().rows().stream()
                .filter(row -> row.has("group"))
                .map(row -> row.number("group"))
                .toList());
      }
    }
  }

  @Test
  void aProposalThatMissesItsDeadlineNamesItsGroup() throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 3)) {
      Node door = cluster.startFirst(3).node(0);
      int orders = door.group("orders").create(ManagedCluster.TYPE, 3).join();
      assertEquals(Status.OK, door.propose(orders, bytes("first")).join().status());
      cluster.stop(1);
      cluster.stop(2);

      for (int attempt = 0; attempt < 2; attempt++) {
        String detail = ended(door.propose(orders, bytes("late"))).join().detail();
        assertTrue(detail.contains("the proposal to group \"orders\" "), detail);
      }
      String detail = ended(door.group("unknown").propose(bytes("late"))).join().detail();
      assertTrue(detail.contains("group \"unknown\""), detail);
    }
  }
}

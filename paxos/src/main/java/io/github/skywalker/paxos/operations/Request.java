package io.github.skywalker.paxos.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.runtime.Completions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operation with valid arguments.
 *
 * @param arguments a word for each parameter; optional ones may be missing at the end
 * @param node the id of the node that runs the operation; 0 for the default of its {@link
 *     Operation#scope}
 */
public record Request(Operation operation, List<String> arguments, int node) {

  private static final Logger log = LoggerFactory.getLogger(Request.class);

  /**
   * Checks the arguments.
   *
   * @throws IllegalArgumentException if one is missing or invalid
   */
  public Request {
    arguments = List.copyOf(arguments);
    operation.check(arguments);
    if (node < 0 || (node == 0 && operation.scope() == Operation.Scope.NAMED_NODE)) {
      throw new IllegalArgumentException(
          operation.name() + " needs the id of the node that runs it");
    }
  }

  /** Returns the argument for a parameter; empty if there is none. */
  public Optional<String> argument(Parameter parameter) {
    int position = operation.parameters().indexOf(parameter);
    return position < 0 || position >= arguments.size()
        ? Optional.empty()
        : Optional.of(arguments.get(position));
  }

  int number(Parameter parameter) {
    return Integer.parseInt(argument(parameter).orElseThrow());
  }

  String text(Parameter parameter) {
    return argument(parameter).orElse("");
  }

  Member member() {
    return Member.parse(argument(Parameter.MEMBER).orElseThrow());
  }

  /** Returns the same request with another first argument. */
  Request withGroup(String word) {
    List<String> words = new ArrayList<>(arguments);
    words.set(0, word);
    return new Request(operation, words, node);
  }

  /** Returns the named group, the node's replicas of the named shards, or all its groups. */
  Collection<Integer> groupsOf(Node host) {
    return argument(Parameter.ANY_GROUP).isPresent()
        ? ShardRequests.on(host, text(Parameter.ANY_GROUP))
            .orElseGet(() -> List.of(number(Parameter.ANY_GROUP)))
        : host.groups();
  }

  /** Returns what a destructive operation will do; empty for other operations. */
  public String warning() {
    String text = operation.warning().replace("{node}", Integer.toString(node));
    for (Parameter parameter : operation.parameters()) {
      text = text.replace("{" + parameter.name() + "}", argument(parameter).orElse("all"));
    }
    return text;
  }

  /** Returns the request whose result an operator should see before the {@link #warning}. */
  public Optional<Request> preview() {
    return Optional.ofNullable(operation.preview)
        .map(first -> new Request(first, arguments.subList(0, first.parameters().size()), node));
  }

  /** Returns the rows for a person, then the notes and the nodes that have not answered. */
  public String show(Report report) {
    return operation.view.apply(this, report.results())
        + Stream.concat(report.notes().stream(), report.missing().stream())
            .map(line -> line + "\n")
            .collect(Collectors.joining());
  }

  /** Returns further lines on a failure, for standard error; empty if {@link #show} says it all. */
  public String complaint(Report report) {
    return operation.isSuccess(report) ? "" : operation.complaint.apply(this, report.results());
  }

  /** Runs the effect on a node of this process. The future fails if the node refuses as a whole. */
  public CompletableFuture<List<Row>> runOn(Node host) {
    return ShardRequests.forEach(
            this, host, (one, shard) -> one.runEffect(host).thenApply(Report::of))
        .map(all -> all.thenApply(Request::requireComplete))
        .orElseGet(() -> runEffect(host));
  }

  private static List<Row> requireComplete(Report report) {
    if (!report.missing().isEmpty()) {
      throw new NodeException(Status.UNAVAILABLE, report.missing().get(0));
    }
    return report.rows();
  }

  private CompletableFuture<List<Row>> runEffect(Node host) {
    CompletableFuture<List<Row>> rows =
        operation.needsFullNode() && Witnesses.isOne(host)
            ? CompletableFuture.failedFuture(Witnesses.refusal(host, operation))
            : completedFuture(this)
                .thenCompose(request -> operation.effect.apply(host, Names.resolve(request, host)));
    return operation.isReadOnly()
        ? rows
        : rows.whenComplete((done, failure) -> logChange(host, done, failure));
  }

  private void logChange(Node host, List<Row> rows, @Nullable Throwable failure) {
    String line = String.join(" ", operation.name(), Names.words(this, host)).strip();
    String outcome =
        failure != null
            ? reason(failure)
            : rows.stream().allMatch(Operation::isOk) ? "done" : "refused";
    log.info("Node {}: an operator has requested \"{}\": {}", Names.of(host), line, outcome);
  }

  /** Runs the operation on the nodes that it concerns, and reaches them through one node. */
  public CompletableFuture<Report> runThrough(Node door) {
    return completedFuture(this)
        .thenCompose(request ->
            ShardRequests.forEach(request, door, (one, shard) -> one.pass(door, Optional.of(shard)))
                .orElseGet(() -> request.resolveAndPass(door)))
        .thenApply(report -> RowLabels.add(report, operation, Names.labelsOf(door)));
  }

  /** Other nodes get the numbers of single groups. */
  private CompletableFuture<Report> resolveAndPass(Node door) {
    Request resolved = Names.requireKnown(Names.resolve(this, door), door);
    return resolved.pass(door, resolved.managedGroup(door));
  }

  private CompletableFuture<Report> pass(Node door, Optional<Layout.Group> managed) {
    if (node != 0) {
      return runAt(door, node).thenApply(Report::of);
    }
    if (operation.scope() != Operation.Scope.EACH_NODE) {
      return chooseNode(door, managed)
          .thenCompose(target -> runAt(door, target))
          .thenApply(Report::of);
    }
    Collection<Member> targets = new ArrayList<>(door.control().nodes());
    if (operation.needsFullNode()) {
      IntPredicate isWitness = Witnesses.knownTo(door);
      targets.removeIf(each -> isWitness.test(each.nodeId()));
    }
    // All nodes follow the catalog.
    managed
        .filter(group -> group.id() != Catalog.GROUP)
        .ifPresent(group -> targets.removeIf(each -> !group.hasMember(each.nodeId())));
    return Completions.results(targets.stream().map(each -> reportOf(door, each)))
        .thenApply(all ->
            new Report(
                all.stream().flatMap(one -> one.rows().stream()).toList(),
                all.stream().flatMap(one -> one.missing().stream()).toList()));
  }

  private CompletableFuture<Report> reportOf(Node door, Member target) {
    return runAt(door, target.nodeId())
        .thenApply(Report::of)
        .exceptionally(failure ->
            new Report(List.of(), List.of(target + " gives no result: " + reason(failure))));
  }

  private CompletableFuture<Integer> chooseNode(Node door, Optional<Layout.Group> managed) {
    int master = managed.map(Layout.Group::master).orElse(0);
    if (master != 0) {
      return completedFuture(master);
    }
    return operation.needsFullNode() && Witnesses.isOne(door)
        ? Witnesses.findFullNode(door, managed)
        : completedFuture(door.self().nodeId());
  }

  /** Returns the group that the arguments name, if it is a managed one. */
  private Optional<Layout.Group> managedGroup(Node door) {
    return argument(Parameter.GROUP)
        .or(() -> argument(Parameter.ANY_GROUP))
        .map(Ints::tryParse)
        .flatMap(id -> CatalogEffects.group(door, id));
  }

  private CompletableFuture<List<Row>> runAt(Node door, int target) {
    return target == door.self().nodeId()
        ? runOn(door)
        : door.control()
            .on(target)
            .run(operation.name(), arguments)
            .thenApply(rows -> rows.stream().map(Row::new).toList());
  }

  /** Returns the message of the failure of a future. */
  public static String reason(Throwable failure) {
    return ControlResult.ofFailure(failure).detail();
  }
}

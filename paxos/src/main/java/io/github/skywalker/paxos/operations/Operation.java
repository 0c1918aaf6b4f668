package io.github.skywalker.paxos.operations;

import io.github.skywalker.api.Node;
import io.github.skywalker.api.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the table {@link Operations}. It does not change after the table is built. Thread:
 * any.
 */
public final class Operation {

  /** The nodes that run an operation if the operator names none. */
  public enum Scope {
    /** The node that receives the request. */
    ANY_NODE,
    /** All members and followers; for a managed group, its members. */
    EACH_NODE,
    /** The operator must name a node. */
    NAMED_NODE
  }

  private final String name;
  private final boolean isReadOnly;
  private final String help;
  final BiFunction<Node, Request, CompletableFuture<List<Row>>> effect;
  private String wireName;
  private List<String> aliases = List.of();
  private List<Parameter> parameters = List.of();
  private Scope scope = Scope.ANY_NODE;
  ShardUse shardUse = ShardUse.REFUSED;

  /** Why an operation that refuses shards needs a single group. */
  String whyOneGroup = "it concerns one group";

  private String warning = "";
  private String task = "Other tasks";
  private boolean needsCatalog;
  private boolean needsFullNode;
  boolean changesMembers;
  private boolean drains;
  private boolean saves;
  @Nullable Operation preview;
  BiFunction<Request, List<Row>, String> view =
      (request, rows) -> Views.table(rows, "group", "status", "detail");
  BiFunction<Request, List<Row>, String> complaint = (request, rows) -> "";
  private Predicate<Report> success = report -> report.all(Operation::isOk);

  /**
   * Creates an operation without parameters, for any node. Its rows are shown with the columns
   * group, status and detail. It succeeds if no row has a status other than OK.
   */
  Operation(
      String name,
      boolean isReadOnly,
      String help,
      BiFunction<Node, Request, CompletableFuture<List<Row>>> effect) {
    this.name = name;
    this.wireName = name;
    this.isReadOnly = isReadOnly;
    this.help = help;
    this.effect = effect;
  }

  static boolean isOk(Row row) {
    return !row.has("failed") && (!row.has("status") || row.is("status", Status.OK));
  }

  Operation alias(String other) {
    aliases = List.of(other);
    return this;
  }

  /** Sets the name that the operation had in a release. It stays an alias, and the wire name. */
  Operation formerly(String released) {
    wireName = released;
    return alias(released);
  }

  Operation inTask(String title) {
    task = title;
    return this;
  }

  /** The title under which a menu lists the operation. */
  public String task() {
    return task;
  }

  Operation takes(Parameter... all) {
    parameters = List.of(all);
    return this;
  }

  /** Sets what the name of shards means as the first argument, which must be a GROUP. */
  Operation withShards(ShardUse use) {
    shardUse = use;
    return this;
  }

  /** Lets each full node run the operation in its replicas of the named groups, or of all. */
  Operation inEachReplica() {
    return onFullNodes()
        .takes(Parameter.ANY_GROUP)
        .withShards(ShardUse.ON_EACH_NODE)
        .runsOn(Scope.EACH_NODE);
  }

  Operation refusesShards(String because) {
    whyOneGroup = because;
    return this;
  }

  /**
   * Whether a conflict means that the operation does not apply to a group, which callers must know.
   */
  public boolean mayNotApply() {
    return shardUse == ShardUse.WHERE_IT_APPLIES;
  }

  Operation runsOn(Scope nodes) {
    scope = nodes;
    return this;
  }

  /** Marks the operation as destructive. The text may contain parameters and "node" in braces. */
  Operation warns(String text) {
    warning = text;
    return this;
  }

  Operation onlyManaged() {
    needsCatalog = true;
    return this;
  }

  /**
   * Marks an operation that a witness cannot run. It skips a witness, or goes on to a full node.
   */
  Operation onFullNodes() {
    needsFullNode = true;
    return this;
  }

  Operation changingMembers() {
    changesMembers = true;
    return this;
  }

  Operation draining() {
    drains = true;
    return this;
  }

  Operation saving() {
    saves = true;
    return this;
  }

  /** Sets an operation that shows the present state. It takes the first of the arguments. */
  Operation previewedBy(Operation reading) {
    preview = reading;
    return this;
  }

  /** Shows each row as a sentence. The text may contain fields in braces. */
  Operation says(String sentence) {
    return shows((request, rows) -> Views.sentences(sentence, rows));
  }

  Operation shows(String... columns) {
    return shows((request, rows) -> Views.table(rows, columns));
  }

  Operation shows(Function<List<Row>, String> text) {
    return shows((request, rows) -> text.apply(rows));
  }

  /** Shows a sentence after a success, and a prefix with the reason of each refusal. */
  Operation confirms(String sentence, String refusal) {
    return shows(rows -> Views.ifOk(rows, sentence))
        .complains((request, rows) -> Views.refusals(rows, refusal));
  }

  Operation shows(BiFunction<Request, List<Row>, String> text) {
    view = text;
    return this;
  }

  /** Sets the text that explains a failure, if the view does not. */
  Operation complains(BiFunction<Request, List<Row>, String> text) {
    complaint = text;
    return this;
  }

  Operation succeedsIf(Predicate<Report> condition) {
    success = condition;
    return this;
  }

  /** The name of the command, and the last part of its address on the admin port. */
  public String name() {
    return name;
  }

  /** The name to send to a node: the first released one, which nodes of all versions know. */
  public String wireName() {
    return wireName;
  }

  /** Further names of the command. */
  public List<String> aliases() {
    return aliases;
  }

  /** Whether the operation changes nothing, and so needs no token. */
  public boolean isReadOnly() {
    return isReadOnly;
  }

  /** Whether only the nodes of a managed cluster run the operation. */
  public boolean needsCatalog() {
    return needsCatalog;
  }

  /** Whether the node in the result is emptied afterwards. Command lines wait for that. */
  public boolean drains() {
    return drains;
  }

  /** Whether the result has the field "base64", which command lines can write to a file. */
  public boolean saves() {
    return saves;
  }

  /** Whether a witness cannot run the operation. */
  public boolean needsFullNode() {
    return needsFullNode;
  }

  /** One sentence on the effect. */
  public String help() {
    return help;
  }

  /** The parameters, in the order of a command line. */
  public List<Parameter> parameters() {
    return parameters;
  }

  /** The nodes that run the operation if the operator names none. */
  public Scope scope() {
    return scope;
  }

  /** The pattern of {@link Request#warning}; empty if the operation is not destructive. */
  public String warning() {
    return warning;
  }

  /** Whether the operation takes this number of arguments. */
  public boolean accepts(int arguments) {
    return arguments <= parameters.size()
        && (arguments == parameters.size() || parameters.get(arguments).isOptional());
  }

  /** Returns the name and the parameters, for example {@code replace-member ID MEMBER}. */
  public String usage() {
    return Stream.concat(Stream.of(name), parameters.stream().map(Parameter::label))
        .collect(Collectors.joining(" "));
  }

  /** Whether a result counts as a success, for an exit code or the status of an answer. */
  public boolean isSuccess(Report report) {
    return success.test(report);
  }

  /**
   * Checks the arguments of a request.
   *
   * @throws IllegalArgumentException if one is missing or invalid
   */
  public void check(List<String> arguments) {
    if (!accepts(arguments.size())) {
      throw new IllegalArgumentException("Usage: " + usage());
    }
    for (int i = 0; i < arguments.size(); i++) {
      parameters.get(i).check().accept(arguments.get(i));
    }
  }
}

package io.github.skywalker.paxos.tool;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.operations.Names;
import io.github.skywalker.paxos.operations.NodeProgress;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Parameter;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Runs the operations of the table for a command line or a shell, and prints their results. */
public final class OperationRunner {

  private static final String NODE = "--node";
  private static final String NO_WAIT = "--no-wait";
  private static final String OUT = "--out";

  /** The code behind the command of an operation. */
  interface Action {
    int run(Words words, CommandLine command) throws IOException;
  }

  /**
   * A parsed command line.
   *
   * @param node the id or the address of the node that runs the operation; empty for the default
   */
  record Words(Operation operation, List<String> arguments, String node) {
    Words { // A wrong argument is reported without a connection.
      operation.check(arguments);
    }
  }

  private final Transport transport;
  private final PrintWriter out;
  private final PrintWriter err;

  /** Creates a runner. Results go to {@code out}, warnings and failures to {@code err}. */
  public OperationRunner(Transport transport, PrintWriter out, PrintWriter err) {
    this.transport = transport;
    this.out = out;
    this.err = err;
  }

  /** Adds a command for each operation to the parser of a shell. */
  public void addTo(CommandLine shell) {
    for (Operation operation : Operations.ALL) {
      shell.addSubcommand(
          command(
              operation,
              (parsed, command) -> {
                Request request = requestOf(parsed);
                preview(request);
                if (!request.warning().isEmpty()) {
                  err.println(request.warning());
                  err.flush();
                }
                return show(request, call(request, command, out));
              }));
    }
  }

  /** Returns a line for each operation, for the help of a shell. */
  public static String help() {
    return Operations.ALL.stream()
            .map(each -> String.format("%-31s %s\n", each.usage(), each.help()))
            .collect(Collectors.joining())
        + "MEMBER is id=host:port, with the port for other nodes. --node ID runs a command on one"
        + " node.\n";
  }

  /** Returns the command of an operation. */
  static CommandSpec command(Operation operation, Action action) {
    Call call = new Call(operation, action);
    CommandSpec spec =
        call.spec.name(operation.name()).aliases(operation.aliases().toArray(String[]::new));
    spec.usageMessage().description(operation.help());
    for (Parameter each : operation.parameters()) {
      if (each.kind() == Parameter.Kind.FLAG) {
        spec.addOption(flag("--" + each.name(), each.help()));
        continue;
      }
      spec.addPositional(
          PositionalParamSpec.builder()
              .index(Integer.toString(spec.positionalParameters().size()))
              .arity(each.isOptional() ? "0..1" : "1")
              .required(!each.isOptional())
              .paramLabel(each.name().toUpperCase(Locale.ROOT))
              .description(each.help())
              .type(each.kind() == Parameter.Kind.NUMBER ? Integer.class : String.class)
              .converters(word -> each.kind() == Parameter.Kind.NUMBER ? number(word) : word)
              .build());
    }
    if (operation.saves()) {
      spec.addOption(
          OptionSpec.builder(OUT)
              .paramLabel("FILE")
              .type(Path.class)
              .description("a new file for the bytes; default: prints them in Base64")
              .build());
    }
    if (operation.drains()) {
      spec.addOption(flag(NO_WAIT, "ends at once, without waiting until the node is empty"));
    }
    return spec.addOption(
        OptionSpec.builder(NODE)
            .paramLabel("ID")
            .type(String.class)
            .required(operation.scope() == Operation.Scope.NAMED_NODE)
            .description(
                "the id or the host:port of the node that runs the command"
                    + switch (operation.scope()) {
                      case ANY_NODE -> "; default: the first one that answers";
                      case EACH_NODE -> "; default: each node";
                      case NAMED_NODE -> "";
                    })
            .build());
  }

  private static Integer number(String word) {
    try {
      return Integer.valueOf(word);
    } catch (NumberFormatException other) {
      throw new CommandLine.TypeConversionException("'" + word + "' is not a number");
    }
  }

  private static OptionSpec flag(String name, String help) {
    return OptionSpec.builder(name).arity("0").type(boolean.class).description(help).build();
  }

  /** Passes the parsed words to an action. */
  private static final class Call implements Callable<Integer> {
    private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);
    private final Operation operation;
    private final Action action;

    Call(Operation operation, Action action) {
      this.operation = operation;
      this.action = action;
    }

    @Override
    public Integer call() throws IOException {
      CommandLine.ParseResult parsed = spec.commandLine().getParseResult();
      List<String> words = new ArrayList<>();
      parsed.matchedPositionals().forEach(each -> words.add(each.stringValues().get(0)));
      for (Parameter each : operation.parameters()) {
        if (each.kind() == Parameter.Kind.FLAG && parsed.hasMatchedOption("--" + each.name())) {
          words.addAll(
              Collections.nCopies(operation.parameters().indexOf(each) - words.size(), ""));
          words.add("true");
        }
      }
      String node = parsed.matchedOptionValue(NODE, "");
      if (parsed.hasMatchedOption(NODE)) {
        Parameter.ID.check().accept(node);
      }
      return action.run(new Words(operation, words, node), spec.commandLine());
    }
  }

  /** Returns the request of a command line. Asks the cluster for the id of a node's address. */
  Request requestOf(Words words) throws IOException {
    String node = words.node();
    int id = node.isEmpty() ? 0 : node.contains(":") ? idAt(node) : Integer.parseInt(node);
    return new Request(words.operation(), words.arguments(), id);
  }

  private int idAt(String address) throws IOException {
    // A lost node has the address of its successor, and does not answer.
    return transport.call(new Request(Operations.named("status"), List.of(), 0)).results().stream()
        .sorted(Comparator.comparing(row -> row.is("state", "MISSING")))
        .map(row -> Member.parse(row.text("node") + "=" + row.text("address")))
        .filter(member -> Names.isNamed(member, address))
        .findFirst()
        .orElseThrow(() -> new IOException(Names.unknownNode(address).getMessage()))
        .nodeId();
  }

  /**
   * Runs an operation, and waits for a node that is drained or joins.
   *
   * @param progress receives lines on the progress of that node
   */
  Report call(Request request, CommandLine command, PrintWriter progress) throws IOException {
    Report report = repeat(request, progress);
    if (request.operation().drains() && !command.getParseResult().hasMatchedOption(NO_WAIT)) {
      progress.print(request.show(report));
      progress.flush();
      Row node = report.rows().get(0);
      new DrainWait(transport, progress).untilEmpty(node.number("node"), request.node());
      return Report.of(List.of(node.with("replicas", 0)));
    }
    if (command.getParseResult().hasMatchedOption(OUT)) {
      save(report.rows().get(0), command.getParseResult().matchedOption(OUT).getValue());
    }
    return report;
  }

  private static void save(Row row, Path file) throws IOException {
    try {
      Files.write(DataPaths.createFile(file), Base64.getDecoder().decode(row.text("base64")));
    } catch (FileAlreadyExistsException exists) {
      throw new IOException(file + " exists. Name a new file.", exists);
    } catch (IOException failed) {
      throw new IOException(file + " cannot be written: " + failed, failed);
    }
    row.with("file", file).fields().remove("base64");
  }

  /** Prints the state that an operation will change, if it has a preview. */
  void preview(Request request) {
    request
        .preview()
        .ifPresent(first -> {
          try {
            err.print(first.show(transport.call(first)));
          } catch (IOException unavailable) { // The operation may be done already.
            err.println(Request.reason(unavailable));
          }
          err.flush();
        });
  }

  /** Repeats an operation as long as a node that joins is catching up, or replicas are moving. */
  private Report repeat(Request request, PrintWriter progress) throws IOException {
    Member joining = request.argument(Parameter.MEMBER).map(Member::parse).orElse(null);
    long before = -1;
    while (true) {
      Report report =
          Waiting.during(request.operation().name(), err, () -> transport.call(request));
      if (report.results().stream().anyMatch(row -> row.is("awaits", "shards"))) {
        return SplitWait.untilDone(transport, request, report, progress);
      } else if (report.results().stream().anyMatch(row -> row.has("awaits"))) {
        return MemberWait.untilDone(transport, request, report, progress);
      }
      if (joining == null || !report.has(Status.NOT_CAUGHT_UP)) {
        return report;
      }
      List<Row> state;
      try {
        state = transport.reportOf(joining);
      } catch (IOException unreachable) {
        err.println(
            "The progress of node " + joining + " is unknown: " + Request.reason(unreachable));
        return report;
      }
      if (NodeProgress.amount(state) <= before) {
        return report;
      }
      before = NodeProgress.amount(state);
      progress.println(NodeProgress.catchingUp(joining.nodeId(), state));
      progress.flush();
    }
  }

  /** Prints a result, and returns the exit code. */
  int show(Request request, Report report) {
    out.print(request.show(report));
    out.flush();
    err.print(request.complaint(report));
    err.flush();
    return request.operation().isSuccess(report) ? 0 : 1;
  }
}

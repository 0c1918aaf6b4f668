package io.github.skywalker.paxos.tool;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that {@code skywalker} adds to the command of each operation, and their effect. */
final class OperationCommand {

  @Mixin private AdminAccess access = new AdminAccess(Main.DEFAULT_ADDRESS);

  @Option(names = "--json", description = "prints the result as JSON")
  private boolean json;

  @Option(
      names = {"-y", "--yes"},
      description = "runs a destructive command without a question")
  private boolean isConfirmed;

  /** Reads the answer to a question; null if nobody can be asked. */
  private final @Nullable UnaryOperator<String> user;

  OperationCommand(@Nullable UnaryOperator<String> user) {
    this.user = user;
  }

  int run(OperationRunner.Words parsed, CommandLine command) throws IOException {
    PrintWriter out = command.getOut();
    PrintWriter err = command.getErr();
    OperationRunner runner = new OperationRunner(access, out, err);
    Map<String, Object> result = new LinkedHashMap<>(Map.of("ok", false));
    try {
      Request request = runner.requestOf(parsed);
      runner.preview(request);
      confirm(request.warning(), err);
      Report report = runner.call(request, command, err);
      List<JsonObject> records =
          request.operation().name().equals("failed-command")
              ? FailedCommandRecords.read(access, report)
              : List.of();
      if (!json) {
        int code = runner.show(request, report);
        out.print(FailedCommandRecords.text(records));
        out.flush();
        return code;
      } else if (!records.isEmpty()) {
        result.put("records", records);
      }
      boolean isSuccess = request.operation().isSuccess(report);
      result.put("ok", isSuccess);
      result.put("rows", report.rows().stream().map(Row::fields).toList());
      result.put("missing", report.missing());
      return isSuccess ? 0 : 1;
    } catch (IOException | IllegalArgumentException failure) {
      result.put("error", Request.reason(failure));
      throw failure;
    } finally {
      if (json) {
        out.println(new GsonBuilder().disableHtmlEscaping().create().toJson(result));
        out.flush();
      }
    }
  }

  private void confirm(String warning, PrintWriter err) throws IOException {
    if (warning.isEmpty()) {
      return;
    }
    err.println(warning);
    err.flush();
    confirm(isConfirmed, user);
  }

  /** Throws unless the operator has agreed, or agrees now. */
  static void confirm(boolean isConfirmed, @Nullable UnaryOperator<String> user)
      throws IOException {
    if (!isConfirmed
        && (user == null || !user.apply("Continue? [y/N] ").matches("(?i)\\s*y(es)?\\s*"))) {
      throw new IOException(
          "Nothing was changed." + (user == null ? " To continue, add --yes." : ""));
    }
  }
}

package io.github.skywalker.paxos.admin;

import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;

import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.operations.Operation;
import io.github.skywalker.paxos.operations.Operations;
import io.github.skywalker.paxos.operations.Parameter;
import io.github.skywalker.paxos.operations.Request;
import io.github.skywalker.paxos.operations.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Serves the table {@link Operations}. Thread: any. */
record OperationRoutes(Node node) {

  private static final String NODE = "node";

  /** Describes all operations, for the page and for scripts. Released names keep their entries. */
  static Response table() {
    List<Map<String, Object>> entries = new ArrayList<>();
    for (Operation operation : Operations.ALL) {
      entries.add(json(operation));
      if (!operation.wireName().equals(operation.name())) {
        Map<String, Object> released = new LinkedHashMap<>(json(operation));
        released.put("name", operation.wireName());
        released.put("aliases", List.of());
        released.put("renamedTo", operation.name());
        entries.add(released);
      }
    }
    return Response.json(entries);
  }

  private static Map<String, Object> json(Operation operation) {
    return Map.of(
        "name", operation.name(),
        "aliases", operation.aliases(),
        "help", operation.help(),
        "task", operation.task(),
        "method", operation.isReadOnly() ? "GET" : "POST",
        "scope", operation.scope(),
        "warning", operation.warning(),
        "parameters",
            operation.parameters().stream()
                .map(each ->
                    Map.of(
                        "name",
                        each.name(),
                        "help",
                        each.help(),
                        "kind",
                        each.kind(),
                        "optional",
                        each.isOptional()))
                .toList());
  }

  /** Runs an operation, and answers with JSON. */
  CompletableFuture<Response> run(Operation operation, Parameters given) {
    List<String> names = operation.parameters().stream().map(Parameter::name).toList();
    // A misspelled optional parameter would make the operation concern all groups or nodes.
    for (String name : given.query().parameters().keySet()) {
      if (!name.equals(NODE) && !names.contains(name)) {
        throw new IllegalArgumentException(
            String.format(
                "\"%s\" is no parameter of %s; it has %s and node", name, operation.name(), names));
      }
    }
    List<String> arguments = new ArrayList<>();
    for (Parameter each : operation.parameters()) {
      boolean isLaterGiven = names.stream().skip(arguments.size()).anyMatch(given::has);
      if (!given.has(each.name()) && !(each.isOptional() && isLaterGiven)) {
        break;
      }
      arguments.add(given.text(each.name()));
    }
    Request request = new Request(operation, arguments, given.has(NODE) ? given.node(node) : 0);
    return request
        .runThrough(node)
        .handle((report, failure) -> {
          if (failure != null) {
            return Response.error(CONFLICT, Request.reason(failure));
          }
          Map<String, Object> json = new LinkedHashMap<>();
          json.put("ok", operation.isSuccess(report));
          json.put("rows", report.rows().stream().map(Row::fields).toList());
          json.put("missing", report.missing());
          json.put("text", request.show(report) + request.complaint(report));
          return Response.json(operation.isSuccess(report) ? OK : CONFLICT, json);
        });
  }

  /** Runs an operation for an address of version 0.2.0, and answers with text. */
  CompletableFuture<Response> action(String name, int target, String... arguments) {
    Request request = new Request(Operations.named(name), List.of(arguments), target);
    return request
        .runThrough(node)
        .handle((report, failure) ->
            failure != null
                ? Response.text(CONFLICT, Request.reason(failure))
                : Response.text(
                    request.operation().isSuccess(report) ? OK : CONFLICT,
                    (request.show(report) + request.complaint(report)).strip()));
  }
}

package io.github.skywalker.paxos.admin;

import static io.netty.handler.codec.http.HttpResponseStatus.BAD_REQUEST;
import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.NOT_FOUND;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import io.github.skywalker.api.Node;
import io.github.skywalker.paxos.admin.data.Arguments;
import io.github.skywalker.paxos.admin.data.DataOperation;
import io.github.skywalker.paxos.admin.data.DataOperations;
import io.github.skywalker.paxos.admin.data.Json;
import io.github.skywalker.paxos.operations.Request;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.QueryStringEncoder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Serves the {@link DataOperations}, for callers with the token. Thread: the one of the server. */
record DataRoutes(Node node, AuditLog audit) {
  static final String PREFIX = "/data/";

  /** Differs from the type of other JSON, whose texts {@link Response#withTexts} changes. */
  private static final String TYPE = "application/json; charset=utf-8";

  /** Runs an operation. Its parameters are in the address, or in a form in the body. */
  CompletableFuture<Response> answer(FullHttpRequest request, String caller) {
    QueryStringDecoder address = new QueryStringDecoder(request.uri());
    DataOperation operation =
        DataOperations.find(address.path().substring(PREFIX.length())).orElse(null);
    if (operation == null) {
      return CompletableFuture.completedFuture(
          Response.error(NOT_FOUND, "This node has no such operation."));
    }
    String all = "?" + address.rawQuery() + "&" + request.content().toString(UTF_8);
    Map<String, List<String>> given = new QueryStringDecoder(all).parameters();
    for (String name : given.keySet()) {
      if (!operation.parameters().contains(name)) {
        throw new IllegalArgumentException(
            String.format(
                "\"%s\" is no parameter of %s; it has %s",
                name, operation.name(), operation.parameters()));
      }
    }
    Arguments arguments = new Arguments(given);
    QueryStringEncoder audited = new QueryStringEncoder(address.path());
    for (String name : operation.parameters()) {
      if (operation.isAudited(name)) {
        arguments.all(name).forEach(value -> audited.addParam(name, value));
      }
    }
    audit.action(caller, new QueryStringDecoder(audited.toString()));
    return CompletableFuture.supplyAsync(
            () -> operation.run(node, arguments).join(), Thread::startVirtualThread)
        .thenApply(DataRoutes::success)
        .exceptionally(DataRoutes::failure);
  }

  private static Response success(JsonObject answer) {
    if (!answer.has("ok")) {
      answer.addProperty("ok", true);
    }
    return new Response(OK, TYPE, Json.bytesOf(answer));
  }

  private static Response failure(Throwable failure) {
    Throwable cause = ClusterWatch.cause(failure);
    return cause instanceof IllegalArgumentException
        ? Response.error(BAD_REQUEST, String.valueOf(cause.getMessage()))
        : Response.error(CONFLICT, Request.reason(cause));
  }
}

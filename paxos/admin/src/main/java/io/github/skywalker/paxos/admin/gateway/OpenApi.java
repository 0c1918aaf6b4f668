package io.github.skywalker.paxos.admin.gateway;

import static io.github.skywalker.paxos.admin.gateway.JsonSchemas.fields;
import static io.github.skywalker.paxos.admin.gateway.JsonSchemas.object;
import static io.github.skywalker.paxos.admin.gateway.JsonSchemas.reference;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.paxos.admin.gateway.Endpoint.ServiceName;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the description of one service in OpenAPI 3.1. Thread: one. */
final class OpenApi {
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  private static final Map<String, Object> TEXT = Map.of("type", "string");

  private final ServiceName service;
  private final ServiceApi api;
  private final boolean hasTokens;
  private final JsonSchemas schemas = new JsonSchemas();
  private final Map<String, Object> paths = new LinkedHashMap<>();
  private final Map<String, Object> operations = new HashMap<>();

  OpenApi(ServiceName service, ServiceApi api, boolean hasTokens) {
    this.service = service;
    this.api = api;
    this.hasTokens = hasTokens;
  }

  String json() {
    Schema schema = api.schema();
    // These names come first, so that the types of the service get others.
    schemas.components.put("FeedEvent", Map.of());
    schemas.components.put("Problem", Map.of());
    schema.commands().values().forEach(this::addCommand);
    schema.queries().values().forEach(this::addQuery);
    addEvents();
    schemas.components.put("Problem", problem());
    Map<String, Object> components =
        object(
            "schemas",
            schemas.components,
            "responses",
            object("Problem", content(kinds(), HttpProblem.MEDIA_TYPE, reference("Problem"))));
    Map<String, Object> document =
        object(
            "openapi",
            "3.1.0",
            "info",
            object("title", service.name(), "version", Integer.toString(schema.version())),
            "servers",
            List.of(object("url", service.path())),
            "paths",
            paths,
            "components",
            components);
    if (hasTokens) {
      components.put(
          "securitySchemes", object("token", object("type", "http", "scheme", "bearer")));
      document.put("security", List.of(object("token", List.of())));
    }
    return GSON.toJson(document);
  }

  private void addCommand(Schema.Request command) {
    List<Object> parameters = keyOf(api.hasKey(true, command.name()));
    parameters.add(
        parameter(
            GatewayCalls.IDEMPOTENCY_KEY,
            "header",
            "A unique text, such as a UUID. Calls with it are executed once within 10 minutes.",
            object("type", "string", "minLength", 1, "maxLength", GatewayCalls.MAX_KEY_LENGTH)));
    addPost("/commands/", "", command, parameters, resultOf(command));
  }

  private void addQuery(Schema.Request query) {
    boolean hasKey = api.hasKey(false, query.name());
    Map<String, Object> consistency =
        parameter(
            "consistency",
            "query",
            "A local query can miss recent commands.",
            object("type", "string", "enum", List.of("linearizable", "local")));
    List<Object> parameters = keyOf(hasKey);
    parameters.add(consistency);
    parameters.add(
        parameter(
            "position",
            "query",
            "Adds the header Feed-Position. The events after it are all later changes.",
            object("type", "boolean")));
    addPost("/queries/", "", query, parameters, resultOf(query));
    if (service.isShards() && !hasKey) {
      Map<String, Object> all =
          object("type", "array", "items", schemas.of(query.result(), query.name() + "Result"));
      addPost(
          "/queries/",
          "/all",
          query,
          List.of(consistency),
          object("200", content("The result of each shard.", "application/json", all)));
    }
  }

  private Map<String, Object> resultOf(Schema.Request request) {
    return request.result().kind().equals("Void")
        ? object("204", object("description", "Done."))
        : object(
            "200",
            content(
                "The result.",
                "application/json",
                schemas.of(request.result(), request.name() + "Result")));
  }

  /** Returns the parameter that selects a shard, if a request needs it. */
  private List<Object> keyOf(boolean hasOwnKey) {
    List<Object> parameters = new ArrayList<>();
    if (service.isShards() && !hasOwnKey) {
      Map<String, Object> key = parameter("key", "query", "Selects the shard.", TEXT);
      key.put("required", true);
      parameters.add(key);
    }
    return parameters;
  }

  private void addPost(
      String start,
      String end,
      Schema.Request request,
      List<Object> parameters,
      Map<String, Object> responses) {
    String name = request.name();
    Map<String, Object> body = object("schema", schemas.of(request.type(), name));
    Map<String, Object> post =
        operation(
            Character.toLowerCase(name.charAt(0))
                + name.substring(1)
                + (end.isEmpty() ? "" : "InAll"),
            parameters,
            responses);
    post.put("requestBody", object("required", true, "content", object("application/json", body)));
    paths.put(
        start + URLEncoder.encode(name, UTF_8).replace("+", "%20") + end, object("post", post));
  }

  private void addEvents() {
    Map<String, Object> bytes = object("type", "string", "contentEncoding", "base64");
    Map<String, Object> properties =
        object(
            "time", object("type", "string", "format", "date-time"),
            "key", TEXT,
            "keyBase64", bytes,
            "valueBase64", bytes);
    api.schema().event().ifPresent(type -> properties.put("value", schemas.of(type, "Event")));
    schemas.components.put("FeedEvent", fields(properties, List.of("time")));
    List<Object> parameters = keyOf(false);
    parameters.add(
        parameter("prefix", "query", "Selects events by the start of their keys.", TEXT));
    parameters.add(
        parameter(
            "after",
            "query",
            "The id of an event, or \"oldest\". Default: the newest event.",
            TEXT));
    parameters.add(parameter(EventStream.LAST_EVENT_ID, "header", "Replaces \"after\".", TEXT));
    Map<String, Object> stream =
        content(
            "Server-sent events. The data of each is a FeedEvent. The event \"restored\" has no"
                + " value: an operator has set its key back, so read that key again. If the stream"
                + " cannot continue, it ends with the event \"problem\", whose data is a Problem.",
            "text/event-stream",
            reference("FeedEvent"));
    paths.put("/events", object("get", operation("events", parameters, object("200", stream))));
  }

  private Map<String, Object> operation(
      String wantedId, List<Object> parameters, Map<String, Object> responses) {
    String id = JsonSchemas.freeName(wantedId, operations);
    responses.put("default", object("$ref", "#/components/responses/Problem"));
    Map<String, Object> operation =
        object("operationId", id, "parameters", parameters, "responses", responses);
    operations.put(id, operation);
    return operation;
  }

  private Map<String, Object> problem() {
    Map<String, Object> properties =
        object(
            "type", TEXT,
            "title", TEXT,
            "status", object("type", "integer"),
            "detail", TEXT,
            "fate",
                object(
                    "type", "string",
                    "enum", Stream.of(Status.Fate.values()).map(Enum::name).toList(),
                    "description", "Whether this attempt has had an effect."));
    List<String> required = List.copyOf(properties.keySet());
    if (!api.schema().refusal().parts().isEmpty()) {
      properties.put("refusal", schemas.of(api.schema().refusal(), "Refusal"));
    }
    return fields(properties, required);
  }

  private static String kinds() {
    return Stream.of(Kind.values())
        .map(kind -> "- " + kind.status.code() + " `" + kind.uri() + "`: " + kind.title + ".")
        .collect(Collectors.joining("\n", "A problem as in RFC 9457.\n\n", ""));
  }

  private static Map<String, Object> content(String description, String type, Object schema) {
    return object("description", description, "content", object(type, object("schema", schema)));
  }

  private static Map<String, Object> parameter(
      String name, String place, String description, Object schema) {
    return object("name", name, "in", place, "description", description, "schema", schema);
  }
}

package io.github.skywalker.paxos.admin.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.admin.gateway.Descriptions.Described;
import io.github.skywalker.paxos.admin.gateway.Endpoint.ServiceName;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Passes admitted requests to their groups. Thread: the loop of the request's connection. */
record GatewayCalls(Descriptions descriptions, CallerRights rights, boolean hasTokens) {
  static final String IDEMPOTENCY_KEY = "Idempotency-Key";
  static final int MAX_KEY_LENGTH = 255;

  /** The successful answer to a request. */
  sealed interface Answer {}

  /**
   * An answer with a body.
   *
   * @param json empty for no content
   * @param position the place in the feed that the result of a query reflects, if that was asked
   */
  record JsonAnswer(String json, Optional<String> position) implements Answer {
    JsonAnswer(String json) {
      this(json, Optional.empty());
    }
  }

  /** An answer that lasts until a side ends it. */
  record StreamAnswer(EventStream stream) implements Answer {}

  /** Reads outputs with the types of one version. */
  private interface OutputReader {
    String read(ServiceApi api) throws IOException;
  }

  /** Serves a request. The call or its future fails with anything but a successful answer. */
  CompletableFuture<? extends Answer> answer(HttpCall call) {
    return then(
        descriptions.find(call.endpoint().service(), call.client()),
        call,
        service ->
            switch (call.endpoint().verb()) {
              case COMMAND -> command(call, service.api());
              case QUERY -> query(call, service.api());
              case QUERY_ALL -> queryAll(call, service);
              case EVENTS -> events(call, service.api());
              case OPENAPI ->
                  completedFuture(
                      new JsonAnswer(
                          new OpenApi(call.endpoint().service(), service.api(), hasTokens).json()));
            });
  }

  /** Continues on the loop, because conversions must not delay the thread of all callbacks. */
  private static <T> CompletableFuture<Answer> then(
      CompletableFuture<T> first, HttpCall call, Function<T, CompletableFuture<Answer>> next) {
    return first.isDone() ? next.apply(first.join()) : first.thenComposeAsync(next, call.loop());
  }

  private CompletableFuture<Answer> command(HttpCall call, ServiceApi api) {
    String name = call.endpoint().request();
    ServiceApi.Encoded command = api.encode(true, name, call.body());
    ProposeOptions versioned =
        ProposeOptions.DEFAULT.withRequiredVersion(command.version()).withTrace(traceOf(call));
    ProposeOptions options = requestId(call).map(versioned::withRequestId).orElse(versioned);
    return then(
        target(call, api, command.key(), Action.WRITE),
        call,
        group ->
            then(
                group.call(command.bytes(), options),
                call,
                result -> {
                  byte[] output = outputOf(result);
                  return read(
                      call, api, Optional.empty(), types -> types.result(true, name, output));
                }));
  }

  /** Returns the headers of W3C Trace Context. */
  private static Map<String, String> traceOf(HttpCall call) {
    String parent = call.headers().get("traceparent");
    String state = parent == null ? null : call.headers().get("tracestate");
    return parent == null
        ? Map.of()
        : state == null
            ? Map.of("traceparent", parent)
            : Map.of("traceparent", parent, "tracestate", state);
  }

  /** The header is a quoted string by its specification, but most callers omit the quotes. */
  private static Optional<RequestId> requestId(HttpCall call) {
    List<String> keys = call.headers().getAll(IDEMPOTENCY_KEY);
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    String key = keys.getFirst();
    if (key.length() >= 2 && key.startsWith("\"") && key.endsWith("\"")) {
      key = key.substring(1, key.length() - 1);
    }
    if (keys.size() > 1 || key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
      throw new HttpProblem(
          Kind.INVALID,
          "Send one Idempotency-Key with 1 to " + MAX_KEY_LENGTH + " characters, such as a UUID.");
    }
    return Optional.of(RequestId.ofKey(key));
  }

  private static byte[] outputOf(ProposeResult result) {
    if (result.status() != Status.OK) {
      throw HttpProblem.ofCommand(result.status(), result.detail());
    } else if (result.output() instanceof byte[] output) {
      return output;
    }
    throw new HttpProblem(
        Kind.RESULT_LOST, "The service may also have refused the command. Query the state.");
  }

  private CompletableFuture<Answer> query(HttpCall call, ServiceApi api) {
    String name = call.endpoint().request();
    ServiceApi.Encoded query = api.encode(false, name, call.body());
    ReadConsistency consistency = consistency(call);
    boolean needsPosition = isChosen(call, "position", "false", "true");
    return then(
        target(call, api, query.key(), Action.READ),
        call,
        group ->
            needsPosition
                ? then(
                    group.feed().query(query.bytes(), consistency),
                    call,
                    answer ->
                        read(
                            call,
                            api,
                            Optional.of(answer.position().toString()),
                            types -> types.result(false, name, answer.value())))
                : then(
                    group.query(query.bytes(), consistency),
                    call,
                    answer ->
                        read(
                            call,
                            api,
                            Optional.empty(),
                            types -> types.result(false, name, answer))));
  }

  private CompletableFuture<Answer> queryAll(HttpCall call, Described service) {
    String name = call.endpoint().request();
    ServiceApi.Encoded query = service.api().encode(false, name, call.body());
    if (query.key().isPresent()) {
      throw new HttpProblem(Kind.INVALID, "This query has a key. Ask it without /all.");
    }
    service.groups().forEach(group -> rights.require(call.client(), Action.READ, group));
    return then(
        descriptions.shards(call.endpoint().service()).queryAll(query.bytes(), consistency(call)),
        call,
        answers ->
            read(
                call,
                service.api(),
                Optional.empty(),
                types -> {
                  StringJoiner all = new StringJoiner(",", "[", "]");
                  for (byte[] answer : answers) {
                    String json = types.result(false, name, answer);
                    all.add(json.isEmpty() ? "null" : json);
                  }
                  return all.toString();
                }));
  }

  private static ReadConsistency consistency(HttpCall call) {
    return isChosen(call, "consistency", "linearizable", "local")
        ? ReadConsistency.LOCAL
        : ReadConsistency.LINEARIZABLE;
  }

  /** Returns whether a parameter with two values has the second one. */
  private static boolean isChosen(HttpCall call, String parameter, String usual, String other) {
    String value = call.endpoint().parameter(parameter).orElse(usual);
    if (!value.equals(usual) && !value.equals(other)) {
      throw new HttpProblem(
          Kind.INVALID, "The parameter \"%s\" is %s or %s.".formatted(parameter, usual, other));
    }
    return value.equals(other);
  }

  private CompletableFuture<Answer> events(HttpCall call, ServiceApi api) {
    return then(
        target(call, api, Optional.empty(), Action.SUBSCRIBE),
        call,
        group ->
            completedFuture(new StreamAnswer(new EventStream(call, group, descriptions, rights))));
  }

  /** Returns the group of a request, if the caller may act in it. */
  private CompletableFuture<GroupHandle> target(
      HttpCall call, ServiceApi api, Optional<byte[]> ownKey, Action action) {
    ServiceName service = call.endpoint().service();
    if (!service.isShards()) {
      rights.require(call.client(), action, service.name());
      return completedFuture(descriptions.group(service));
    }
    Optional<String> given = call.endpoint().parameter("key");
    if (given.isPresent() == ownKey.isPresent()) {
      throw new HttpProblem(
          Kind.INVALID,
          given.isPresent()
              ? "The body has the key of this request. Omit the parameter \"key\"."
              : "Select the shard with the parameter \"key\""
                  + (action == Action.READ ? ", or add /all to ask all shards." : "."));
    }
    Shards shards = descriptions.shards(service);
    GroupHandle shard = shards.of(ownKey.orElseGet(() -> api.keyOf(given.orElseThrow())));
    // A handle has the name of its group as soon as the number of shards is known.
    boolean isNamed = rights.policy().isEmpty() || !shard.name().equals(service.name());
    return (isNamed ? completedFuture(0) : shards.count())
        .thenApply(_ -> {
          rights.require(call.client(), action, rights.policy().isEmpty() ? "" : shard.name());
          return shard;
        });
  }

  /** Converts an output. If it has a type that the gateway lacks, the group has just risen. */
  private CompletableFuture<Answer> read(
      HttpCall call, ServiceApi api, Optional<String> position, OutputReader reader) {
    try {
      return completedFuture(new JsonAnswer(reader.read(api), position));
    } catch (IOException ofLaterVersion) {
      return descriptions
          .renew(call.endpoint().service())
          .handleAsync(
              (renewed, _) -> {
                try {
                  return new JsonAnswer(
                      reader.read(renewed == null ? api : renewed.api()), position);
                } catch (IOException unreadable) {
                  throw new HttpProblem(
                      call.endpoint().verb() == Endpoint.Verb.COMMAND
                          ? Kind.RESULT_LOST
                          : Kind.FAILED,
                      String.valueOf(unreadable.getMessage()));
                }
              },
              call.loop());
    }
  }
}

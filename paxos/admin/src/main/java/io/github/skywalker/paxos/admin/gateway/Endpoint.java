package io.github.skywalker.paxos.admin.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parts of the address of a request.
 *
 * @param request the name of the command or query; otherwise empty
 */
record Endpoint(ServiceName service, Verb verb, String request, Map<String, List<String>> query) {

  /** The name of a group, or of shards. */
  record ServiceName(boolean isShards, String name) {
    String path() {
      return (isShards ? "/shards/" : "/groups/")
          + URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }
  }

  /** The things that a caller can ask of a service. */
  enum Verb {
    COMMAND(HttpMethod.POST, "key"),
    QUERY(HttpMethod.POST, "key", "consistency", "position"),
    QUERY_ALL(HttpMethod.POST, "consistency"),
    EVENTS(HttpMethod.GET, "key", "prefix", "after"),
    OPENAPI(HttpMethod.GET);

    @SuppressWarnings("ImmutableEnumChecker") // Netty's constants do not change.
    final HttpMethod method;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> parameters;

    Verb(HttpMethod method, String... parameters) {
      this.method = method;
      this.parameters = List.of(parameters);
    }
  }

  /** Throws an {@link HttpProblem} unless the address has a known form. */
  static Endpoint parse(String uri) {
    try {
      QueryStringDecoder address = new QueryStringDecoder(uri, UTF_8, true, 16, true);
      String[] parts = address.rawPath().split("/", -1);
      Verb verb = verbOf(parts);
      ServiceName service =
          new ServiceName(
              parts[1].equals("shards"), Catalog.checkName("the name", decode(parts[2])));
      Endpoint endpoint =
          new Endpoint(
              service, verb, parts.length > 4 ? decode(parts[4]) : "", address.parameters());
      endpoint.checkParameters();
      return endpoint;
    } catch (IllegalArgumentException malformed) {
      throw new HttpProblem(Kind.INVALID, String.valueOf(malformed.getMessage()));
    }
  }

  private static Verb verbOf(String[] parts) {
    boolean isShards = parts.length > 3 && parts[1].equals("shards");
    boolean isService = isShards || (parts.length > 3 && parts[1].equals("groups"));
    String word = isService && parts[0].isEmpty() ? parts[3] : "";
    if (parts.length == 4 && word.equals("openapi.json")) {
      return Verb.OPENAPI;
    } else if (parts.length == 4 && word.equals("events")) {
      return Verb.EVENTS;
    } else if (parts.length == 5 && word.equals("commands")) {
      return Verb.COMMAND;
    } else if (parts.length == 5 && word.equals("queries")) {
      return Verb.QUERY;
    } else if (parts.length == 6 && word.equals("queries") && isShards && parts[5].equals("all")) {
      return Verb.QUERY_ALL;
    }
    throw new HttpProblem(
        Kind.NOT_FOUND,
        "An address begins with /groups/NAME or /shards/NAME, with %2F for a slash in the name. It"
            + " continues with /commands/COMMAND, /queries/QUERY, /events or /openapi.json.");
  }

  /** In a path, a plus sign is no blank. */
  private static String decode(String segment) {
    return QueryStringDecoder.decodeComponent(segment.replace("+", "%2B"), UTF_8);
  }

  /** A misspelled parameter would silently have its default. */
  private void checkParameters() {
    query.forEach((name, values) -> {
      if (!verb.parameters.contains(name) || values.size() > 1) {
        throw new IllegalArgumentException(
            "The parameter \"%s\" is unknown or repeated. This address has %s."
                .formatted(name, verb.parameters));
      }
    });
    if (query.containsKey("key") && !service.isShards) {
      throw new IllegalArgumentException(
          "The parameter \"key\" selects a shard, and this is a group.");
    }
  }

  Optional<String> parameter(String name) {
    List<String> values = query.get(name);
    return values == null ? Optional.empty() : Optional.of(values.getFirst());
  }
}

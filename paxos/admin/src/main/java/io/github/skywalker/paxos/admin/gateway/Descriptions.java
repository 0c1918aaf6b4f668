package io.github.skywalker.paxos.admin.gateway;

import io.github.skywalker.api.ClientPolicy.Action;
import io.github.skywalker.api.GroupAccess;
import io.github.skywalker.api.GroupHandle;
import io.github.skywalker.api.Shards;
import io.github.skywalker.paxos.admin.gateway.Endpoint.ServiceName;
import io.github.skywalker.paxos.admin.gateway.HttpProblem.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Keeps the types of the services that are in use. Only a request makes it ask for them again, so a
 * service without callers costs nothing. Thread: any.
 */
final class Descriptions {

  /** After this time, a request causes a new question, and does not wait for the answer. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** After this time, it waits. */
  private static final long USABLE_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** If a service does not answer in this time, its known types stay in use. */
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(1);

  /** The shards of so many keys are asked, because some may be down. */
  private static final int ASKED_KEYS = 4;

  /** At these sizes, the tables begin anew. */
  private static final int MAX_SERVICES = 20_000;

  private static final int MAX_DESCRIPTIONS = 100;

  /**
   * A service with its types.
   *
   * @param groups the names of its group or of its shards, if the gateway checks a policy
   */
  record Described(ServiceApi api, List<String> groups, long checkedAt) {}

  private final GroupAccess cluster;
  private final CallerRights rights;
  private final Duration timeout;
  private final Map<ServiceName, Described> known = new ConcurrentHashMap<>();
  private final Map<ServiceName, CompletableFuture<Described>> asked = new ConcurrentHashMap<>();

  /** Thousands of groups have the same description. */
  private final Map<String, ServiceApi> byText = new ConcurrentHashMap<>();

  Descriptions(GroupAccess cluster, CallerRights rights, Duration timeout) {
    this.cluster = cluster;
    this.rights = rights;
    this.timeout = timeout;
  }

  GroupHandle group(ServiceName service) {
    return cluster.group(service.name()).withTimeout(timeout);
  }

  Shards shards(ServiceName service) {
    try {
      return cluster.shards(service.name()).withTimeout(timeout);
    } catch (IllegalArgumentException impossibleName) {
      throw new HttpProblem(Kind.INVALID, String.valueOf(impossibleName.getMessage()));
    }
  }

  /** Returns a service for a client. One without a right in it cannot tell whether it exists. */
  CompletableFuture<Described> find(ServiceName service, String client) {
    if (!service.isShards() && !rights.allowTypes(client, service.name())) {
      rights.require(client, Action.READ, service.name());
    }
    Described present = known.get(service);
    long age = present == null ? Long.MAX_VALUE : System.nanoTime() - present.checkedAt;
    CompletableFuture<Described> found =
        age < FRESH_NANOS ? CompletableFuture.completedFuture(present) : renew(service);
    found = age < USABLE_NANOS ? CompletableFuture.completedFuture(present) : found;
    return service.isShards() && rights.policy().isPresent()
        ? hideUnlessAllowed(service, client, found)
        : found;
  }

  private CompletableFuture<Described> hideUnlessAllowed(
      ServiceName service, String client, CompletableFuture<Described> found) {
    return found
        .thenApply(Described::groups)
        .exceptionallyCompose(_ -> namesOfShards(service, timeout).exceptionally(_ -> List.of()))
        .thenCompose(groups -> {
          if (groups.stream().noneMatch(group -> rights.allowTypes(client, group))) {
            throw new HttpProblem(
                Kind.NOT_FOUND,
                "The gateway finds no shards with this name, or the policy hides them.");
          }
          return found;
        });
  }

  /** Asks for the types of a service, unless such a question is on its way. */
  CompletableFuture<Described> renew(ServiceName service) {
    CompletableFuture<Described> answer = new CompletableFuture<>();
    CompletableFuture<Described> earlier = asked.putIfAbsent(service, answer);
    if (earlier != null) {
      return earlier;
    }
    Described before = known.get(service);
    var _ =
        CompletableFuture.completedFuture(before == null ? timeout : RENEWAL_TIMEOUT)
            .thenCompose(time -> ask(service, time))
            .exceptionally(failure -> {
              HttpProblem problem = HttpProblem.of(failure);
              if (before == null
                  || (problem.kind != Kind.UNAVAILABLE && problem.kind != Kind.OVERLOADED)) {
                throw problem;
              }
              return new Described(before.api, before.groups, System.nanoTime());
            })
            .whenComplete((found, failure) -> {
              if (known.size() >= MAX_SERVICES) {
                known.clear();
              }
              known.compute(service, (_, _) -> found);
              asked.remove(service);
              var _ =
                  failure == null ? answer.complete(found) : answer.completeExceptionally(failure);
            });
    return answer;
  }

  private CompletableFuture<Described> ask(ServiceName service, Duration time) {
    CompletableFuture<Optional<String>> text =
        service.isShards()
            ? describeAny(shards(service).withTimeout(time))
            : group(service).withTimeout(time).describe();
    CompletableFuture<List<String>> groups =
        service.isShards() && rights.policy().isPresent()
            ? namesOfShards(service, time)
            : CompletableFuture.completedFuture(List.of(service.name()));
    // Parsing must not delay the other results of the node or client.
    return text.thenCombineAsync(
        groups, (found, names) -> new Described(parse(found), names, System.nanoTime()));
  }

  private CompletableFuture<List<String>> namesOfShards(ServiceName service, Duration time) {
    return shards(service)
        .withTimeout(time)
        .all()
        .thenApply(all -> all.stream().map(GroupHandle::name).toList());
  }

  private static CompletableFuture<Optional<String>> describeAny(Shards shards) {
    CompletableFuture<Optional<String>> first = new CompletableFuture<>();
    AtomicInteger failures = new AtomicInteger();
    IntStream.range(0, ASKED_KEYS)
        .mapToObj(key -> shards.of(Integer.toString(key)).describe())
        .forEach(asking -> {
          var _ =
              asking.whenComplete((text, failure) -> {
                if (failure == null) {
                  first.complete(text);
                } else if (failures.incrementAndGet() == ASKED_KEYS) {
                  first.completeExceptionally(failure);
                }
              });
        });
    return first;
  }

  private ServiceApi parse(Optional<String> description) {
    String text =
        description.orElseThrow(() ->
            new HttpProblem(
                Kind.NOT_FOUND,
                "The group has no description of its types. Its machine needs a Service with"
                    + " records. \"skywalker versions\" tells why such a group lacks one."));
    if (byText.size() >= MAX_DESCRIPTIONS) {
      byText.clear();
    }
    return byText.computeIfAbsent(text, ServiceApi::of);
  }
}

package io.github.skywalker.api.records;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shards;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * {@link Shards} with the commands and queries of a {@link Service}. The futures fail like those of
 * a {@link ServiceGroup}. Thread: any. No method blocks.
 */
public final class ServiceShards {
  private final Service service;
  private final Shards shards;

  ServiceShards(Service service, Shards shards) {
    this.service = service;
    this.shards = requireNonNull(shards, "shards");
  }

  /** Returns the shards without types, which can also be created and counted. */
  public Shards shards() {
    return shards;
  }

  /** See {@link ServiceGroup#withTimeout}. */
  public ServiceShards withTimeout(Duration timeout) {
    return new ServiceShards(service, shards.withTimeout(timeout));
  }

  /** Returns the shard of a key; see {@link Shards#of(String)}. */
  public ServiceGroup of(String key) {
    return new ServiceGroup(service, shards.of(key));
  }

  /** Returns the shard of a key; see {@link Shards#of(byte[])}. */
  public ServiceGroup of(byte[] key) {
    return new ServiceGroup(service, shards.of(key));
  }

  /** Calls {@link #queryAll(Query, ReadConsistency)} with {@link ReadConsistency#LINEARIZABLE}. */
  public <R> CompletableFuture<List<R>> queryAll(Query<R> query) {
    return queryAll(query, ReadConsistency.LINEARIZABLE);
  }

  /** Returns the answers by the indexes of the shards; see {@link Shards#queryAll}. */
  public <R> CompletableFuture<List<R>> queryAll(Query<R> query, ReadConsistency consistency) {
    return shards
        .queryAll(service.codecs().query(query), consistency)
        .thenApply(answers ->
            answers.stream()
                .map(answer -> ServiceGroup.decodeAnswer(service, query, answer))
                .toList());
  }

  @Override
  public String toString() {
    return shards.toString();
  }
}

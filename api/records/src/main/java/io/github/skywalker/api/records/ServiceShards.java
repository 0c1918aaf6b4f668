package io.github.skywalker.api.records;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Shards;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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

  /** Calls {@link #call(Command, ProposeOptions)} with the default options. */
  public <R extends @Nullable Object> CompletableFuture<R> call(Command<R> command) {
    return call(command, ProposeOptions.DEFAULT);
  }

  /**
   * Executes a command in the shard of its {@linkplain Service#withKey key}; see {@link
   * ServiceGroup#call(Command, ProposeOptions)}.
   *
   * @throws IllegalArgumentException if the command has no key, or cannot be encoded
   */
  public <R extends @Nullable Object> CompletableFuture<R> call(
      Command<R> command, ProposeOptions options) {
    return shardOf(service.keyOf(command), command).call(command, options);
  }

  /** Calls {@link #query(Query, ReadConsistency)} with {@link ReadConsistency#LINEARIZABLE}. */
  public <R extends @Nullable Object> CompletableFuture<R> query(Query<R> query) {
    return query(query, ReadConsistency.LINEARIZABLE);
  }

  /**
   * Asks the shard of the query's {@linkplain Service#withKey key}.
   *
   * @throws IllegalArgumentException if the query has no key, or cannot be encoded
   */
  public <R extends @Nullable Object> CompletableFuture<R> query(
      Query<R> query, ReadConsistency consistency) {
    return shardOf(service.keyOf(query), query).query(query, consistency);
  }

  private ServiceGroup shardOf(Optional<byte[]> key, Object request) {
    if (key.isPresent()) {
      return of(key.get());
    }
    throw new IllegalArgumentException(
        service.key().isEmpty()
            ? "The service has no key. Declare it with Service.withKey, or choose the shard with"
                + " of(key)"
            : request.getClass().getSimpleName()
                + " has no key. Mark one of its fields with @Key, or pass it to each shard, as"
                + " queryAll does");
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

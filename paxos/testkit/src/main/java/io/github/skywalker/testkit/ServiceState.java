package io.github.skywalker.testkit;

import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.typed.RefusedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state of all shards of a service at one moment, in a test. */
public interface ServiceState {

  /**
   * Asks the shard of the query's key, or the only group.
   *
   * @throws RefusedException if the machine refuses the query
   * @throws IllegalArgumentException if there are several shards, and the query has no key
   */
  <R extends @Nullable Object> R query(Query<R> query);

  /** Returns the answers by the indexes of the shards. */
  <R> List<R> queryAll(Query<R> query);
}

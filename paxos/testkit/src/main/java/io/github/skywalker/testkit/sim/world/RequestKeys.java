package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.ShardKey;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Finds the keys of a user's encoded commands and questions; empty for those without one. */
@NullMarked
public record RequestKeys(
    Function<byte[], Optional<byte[]>> ofCommand, Function<byte[], Optional<byte[]>> ofQuestion) {
  private static final RequestKeys NONE =
      new RequestKeys(_ -> Optional.empty(), _ -> Optional.empty());

  /** Returns the keys that the service of a machine declares. */
  public static RequestKeys of(StateMachine machine) {
    return machine
        .machineTypes()
        .map(types -> types.describe(machine.version()))
        .filter(description -> description.contains("\nshard key: "))
        .map(description -> OfRecords.of(description))
        .orElse(NONE);
  }

  /** Is loaded only if the program has the optional artifact for records. */
  private static final class OfRecords {
    static RequestKeys of(String description) {
      ShardKey key = ShardKey.of(description).orElseThrow();
      return new RequestKeys(lenient(key::ofCommand), lenient(key::ofQuery));
    }

    /** A test may draw malformed requests, which each shard must refuse. */
    private static Function<byte[], Optional<byte[]>> lenient(
        Function<byte[], Optional<byte[]>> keyOf) {
      return request -> {
        try {
          return keyOf.apply(request);
        } catch (IllegalArgumentException malformed) {
          return Optional.empty();
        }
      };
    }
  }
}

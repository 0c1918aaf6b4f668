package io.github.skywalker.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Asks the machines of a service directly.
 *
 * @param machines by the indexes of their shards
 */
record ServiceMachines(Service service, List<? extends StateMachine> machines)
    implements ServiceState {

  @Override
  public <R extends @Nullable Object> R query(Query<R> query) {
    return ask(machines.get(indexOf(service.keyOf(query), query)), query);
  }

  @Override
  public <R> List<R> queryAll(Query<R> query) {
    return machines.stream().map(machine -> ask(machine, query)).toList();
  }

  int indexOf(Optional<byte[]> key, Object request) {
    if (key.isEmpty() && machines.size() > 1) {
      throw new IllegalArgumentException(
          request.getClass().getSimpleName()
              + " has no key. Declare one with Service.withKey, or pass it to all shards");
    }
    return key.map(bytes -> Shard.indexOf(bytes, machines.size())).orElse(0);
  }

  private <R extends @Nullable Object> R ask(StateMachine machine, Query<R> query) {
    if (!(machine instanceof QueryMachine asked)) {
      throw new IllegalArgumentException(machine.getClass().getName() + " is no QueryMachine");
    }
    byte[] answer = unchecked(() -> asked.query(service.codecs().query(query)));
    requireOwnKey(answer);
    return service.resultOf(query, answer);
  }

  /**
   * Fails the test if an output is the refusal of another key, which is a mistake of the machine.
   */
  static void requireOwnKey(@Nullable Object output) {
    if (output instanceof byte[] bytes && bytes.length > 0 && bytes[0] == 1) {
      requireOwnKey(new String(bytes, 1, bytes.length - 1, UTF_8));
    }
  }

  static void requireOwnKey(String refusal) {
    if (refusal.startsWith(RefusedException.WRONG_KEY)) {
      throw new AssertionError(refusal);
    }
  }

  static <T extends @Nullable Object> T unchecked(Callable<T> ofMachine) {
    try {
      return ofMachine.call();
    } catch (RuntimeException thrown) {
      throw thrown;
    } catch (Exception thrown) {
      throw new IllegalStateException("The machine has thrown " + thrown, thrown);
    }
  }
}

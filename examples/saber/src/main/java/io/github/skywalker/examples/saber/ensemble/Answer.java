package io.github.skywalker.examples.saber.ensemble;

import com.google.common.base.Throwables;
import io.github.skywalker.api.Address;
import io.github.skywalker.paxos.Visits;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The result of a visit to another server.
 *
 * @param card null if the server has shown none
 * @param failure the reason why there is no card
 */
record Answer(@Nullable Card card, String failure) {

  /** Longer than a visit can take. Ends the wait if the network was closed before the visit. */
  private static final int LIMIT_SECONDS = 30;

  static Answer of(Card card) {
    return new Answer(card, "");
  }

  /** Visits some addresses at the same time, and waits for all results. */
  static Map<Address, Answer> collect(Visits visits, Collection<Address> addresses)
      throws InterruptedException {
    Map<Address, CompletableFuture<byte[]>> notes = new LinkedHashMap<>();
    addresses.forEach(address -> notes.computeIfAbsent(address, visits::visit));
    Map<Address, Answer> answers = new LinkedHashMap<>();
    for (Map.Entry<Address, CompletableFuture<byte[]>> note : notes.entrySet()) {
      answers.put(note.getKey(), await(note.getValue()));
    }
    return answers;
  }

  private static Answer await(CompletableFuture<byte[]> note) throws InterruptedException {
    try {
      return of(Card.decode(note.get(LIMIT_SECONDS, TimeUnit.SECONDS)));
    } catch (ExecutionException failed) {
      Throwable cause = Throwables.getRootCause(failed);
      return new Answer(null, String.valueOf(cause.getMessage()));
    } catch (TimeoutException late) {
      return new Answer(null, "it has not answered");
    } catch (IOException malformed) {
      return new Answer(null, "its answer is not that of saber: " + malformed.getMessage());
    }
  }
}

package io.github.skywalker.examples.queue;

import static io.github.skywalker.examples.queue.Request.SERVICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Validity;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.examples.queue.Request.Acknowledge;
import io.github.skywalker.examples.queue.Request.Count;
import io.github.skywalker.examples.queue.Request.Discard;
import io.github.skywalker.examples.queue.Request.Enqueue;
import io.github.skywalker.examples.queue.Request.Lease;
import io.github.skywalker.examples.queue.Request.Leased;
import io.github.skywalker.examples.queue.Request.State;
import io.github.skywalker.testkit.StoredTypes;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules of the queue on one machine. */
final class JobsTest {
  private final Jobs jobs = new Jobs();
  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private int version = 1;

  private <R> R call(Command<R> command) throws Exception {
    ByteBuffer bytes = ByteBuffer.wrap(SERVICE.codecs().command(command));
    return SERVICE.resultOf(
        command,
        jobs.execute(
            new Execution(
                1,
                1,
                1,
                bytes,
                now,
                version,
                false,
                Effects.NONE,
                Optional.empty(),
                Optional.empty(),
                Validity.UNCHECKED,
                /* format= */ 9)));
  }

  private void enqueue(String id, long delayMillis, int priority) throws Exception {
    call(new Enqueue("acme", id, Duration.ofMillis(delayMillis), 2, "work", priority));
  }

  /** Returns the id and the attempt. */
  private String lease() throws Exception {
    Optional<Leased> job = call(new Lease("acme", Duration.ofSeconds(1)));
    return job.map(leased -> leased.id() + leased.attempt()).orElse("none");
  }

  private void pass(long millis) throws Exception {
    now = now.plusMillis(millis);
    jobs.wakeUp(now);
  }

  private Map<State, Long> counts() throws Exception {
    Count count = new Count("acme");
    return SERVICE.resultOf(count, jobs.query(SERVICE.codecs().query(count)));
  }

  @Test
  void aTenantGetsItsReadyJobsByPriorityAndThenByAge() throws Exception {
    call(new Enqueue("acme2", "foreign", Duration.ZERO, 1, "", 9));
    enqueue("delayed", 10, 9);
    enqueue("old", 0, 0);
    pass(1);
    enqueue("new", 0, 0);
    enqueue("high", 0, 1);
    enqueue("top", 0, 2);

    assertEquals("top1high1old1new1none", lease() + lease() + lease() + lease() + lease());
    pass(9);
    assertEquals("delayed1", lease());
  }

  @Test
  void aJobReturnsAfterItsLeaseAndAPauseUntilItIsDead() throws Exception {
    enqueue("a", 0, 0);
    assertEquals("a1", lease());
    pass(1000);
    assertEquals("none", lease());
    pass(500);
    assertEquals("a2", lease());
    pass(1000);

    assertEquals(Map.of(State.DEAD, 1L), counts());
    assertTrue(call(new Discard("acme", "a")));
    assertFalse(call(new Discard("acme", "a")));
    assertEquals(Map.of(), counts());
  }

  @Test
  void onlyThePresentLeaseIsAcknowledged() throws Exception {
    version = 0; // It has no pause.
    enqueue("a", 0, 0);
    assertEquals("a1", lease());
    pass(1000);
    assertEquals("a2", lease());

    assertThrows(RefusedException.class, () -> call(new Acknowledge("acme", "a", 1)));
    assertThrows(RefusedException.class, () -> enqueue("a", 0, 0));
    assertEquals(Map.of(State.LEASED, 1L), counts());
    call(new Acknowledge("acme", "a", 2));

    assertEquals(Map.of(State.DONE, 1L), counts());
    assertEquals(Optional.empty(), jobs.wakeUpTime());
  }

  @Test
  void theTypesFitThoseOfTheFirstRelease() {
    StoredTypes.check(jobs.service(), Path.of("src/test/resources/released-types.txt"));
  }
}

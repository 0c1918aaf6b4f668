package io.github.skywalker.coordination;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.Validity;
import io.github.skywalker.coordination.Protocol.Owner;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CoordinationMachineTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final long LEASE_MILLIS = 1_000;

  private long nanos;
  private Instant time = Instant.parse("2026-01-01T00:00:00Z");
  private boolean isDiskFull;
  private final CoordinationMachine machine = new CoordinationMachine(() -> nanos);

  private static Bytes owned(byte tag, long lease) {
    return new Owner(lease, LEASE_MILLIS, "process").writeTo(new Bytes().tag(tag));
  }

  private static Bytes put(String key, long expiry) {
    Bytes command = new Bytes().tag(Protocol.PUT).array(Protocol.entryKey(key));
    return command.number(Protocol.ANY).text("value").number(expiry);
  }

  private void wakeUp(CoordinationMachine target) {
    if (target.wakeUpTime().filter(due -> !due.isAfter(time)).isPresent()) {
      target.wakeUp(time, Effects.NONE);
    }
  }

  private byte[] execute(CoordinationMachine target, byte[] command) {
    wakeUp(target);
    return target.execute(
        new Execution(
            1,
            1,
            1,
            ByteBuffer.wrap(command),
            time,
            0,
            isDiskFull,
            Effects.NONE,
            Optional.empty(),
            Optional.empty(),
            Validity.UNCHECKED,
            /* format= */ 9));
  }

  private ByteBuffer execute(Bytes command) {
    return GroupLink.open(execute(machine, command.toArray()));
  }

  private long acquire(long lease, String name) {
    return execute(owned(Protocol.ACQUIRE, lease).number(1).text("l" + name).flag(true)).getLong();
  }

  private ByteBuffer ask(Bytes question) {
    wakeUp(machine);
    return GroupLink.open(machine.query(question.toArray()));
  }

  private int countEntries() {
    int[] count = new int[1];
    byte[] all = Protocol.entryKey("");
    Watch.readPage(ask(Watch.pageQuestion(all, all)), (key, row) -> count[0]++);
    return count[0];
  }

  @Test
  void onlyTheMonotonicClockEndsALeaseAndALaterRenewalVoidsTheEnd() {
    acquire(1, "lock");
    time = time.plus(YEAR);
    nanos += MILLISECONDS.toNanos(LEASE_MILLIS) - 1;
    ByteBuffer early = ask(new Bytes().tag(Protocol.SUSPECTS));
    assertEquals(1, early.getLong());
    assertFalse(early.hasRemaining());

    nanos++;
    ByteBuffer over = ask(new Bytes().tag(Protocol.SUSPECTS));
    assertEquals(List.of(0L, 1L), List.of(over.getLong(), over.getLong()));
    execute(owned(Protocol.RENEW, 1).number(0));
    execute(new Bytes().tag(Protocol.END_LEASE).number(1).number(over.getLong()));
    assertEquals(0, acquire(2, "lock"));
  }

  @Test
  void tokensRiseAndExpiriesKeepTheirLengthWhenTheTimeIsReset() {
    time = time.plus(YEAR);
    long before = acquire(1, "first");
    execute(put("key", 100));
    time = time.minus(YEAR);
    assertTrue(acquire(2, "second") > before);
    assertEquals(Optional.of(time.plusMillis(100)), machine.wakeUpTime());
  }

  @Test
  void manyEntriesExpireInBoundedSteps() {
    for (int i = 0; i < 2_500; i++) {
      execute(put("key " + i, 100));
    }
    time = time.plusMillis(99);
    for (int left : new int[] {1_500, 500, 0}) {
      time = time.plusMillis(1);
      assertEquals(left, countEntries());
    }
    assertEquals(Optional.empty(), machine.wakeUpTime());
  }

  @Test
  void aFullDiskStopsOnlyTheGrowthOfTheMap() {
    execute(put("old", 0));
    isDiskFull = true;
    assertEquals(Protocol.FULL, execute(machine, put("new", 0).toArray())[0]);
    assertTrue(execute(put("old", 0)).getLong() > 0);
    assertTrue(acquire(1, "lock") > 0);
  }

  private static byte[] anyCommand(SplittableRandom random) {
    long lease = 1L + random.nextInt(4);
    int claim = random.nextInt(6);
    String key = "key " + random.nextInt(5);
    Bytes command =
        switch (random.nextInt(10)) {
          case 0 -> owned(Protocol.RENEW, lease).number(0);
          case 1 -> new Bytes().tag(Protocol.END_LEASE).number(lease).number(Protocol.ANY);
          case 2 -> new Bytes().tag(Protocol.RELEASE).number(lease).number(claim);
          case 3 -> put(key, random.nextInt(3) * 500L);
          case 4 -> new Owner(lease, LEASE_MILLIS, "p").writeTo(put(key, Protocol.WITH_LEASE));
          case 5 -> new Bytes().tag(Protocol.DELETE).array(Protocol.entryKey(key)).number(-1);
          default ->
              owned(Protocol.ACQUIRE, lease)
                  .number(claim)
                  .text(random.nextBoolean() ? "la" : "ea")
                  .flag(random.nextInt(4) > 0);
        };
    byte[] bytes = command.toArray();
    if (random.nextInt(4) == 0) {
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
    }
    return random.nextInt(20) == 0 ? Arrays.copyOf(bytes, random.nextInt(60)) : bytes;
  }

  private static byte[] stateOf(CoordinationMachine source) throws IOException {
    return source.stateDigest().orElseThrow().compute();
  }

  @Test
  void aReplicaFromACheckpointWithAnotherClockAgreesAlsoOnDamagedCommands() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    CoordinationMachine copy = new CoordinationMachine(random::nextLong);
    Set<Byte> kinds = new TreeSet<>();
    for (int i = 1; i <= 3_000; i++) {
      time = time.plusMillis(random.nextInt(-10, 100));
      byte[] command = anyCommand(random);
      byte[] output = execute(machine, command);
      assertArrayEquals(output, execute(copy, command));
      kinds.add(output[0]);
      if (i % 50 == 0) {
        assertArrayEquals(stateOf(machine), stateOf(copy));
        copy.restoreStream(new DataInputStream(new ByteArrayInputStream(stateOf(machine))));
      }
    }
    assertEquals(Set.of(Protocol.DONE, Protocol.MALFORMED), kinds);
  }
}

package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Shards;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.machine.tables.Diaries.Counts;
import io.github.skywalker.machine.tables.Diaries.Read;
import io.github.skywalker.machine.tables.Diaries.Total;
import io.github.skywalker.machine.tables.Diaries.Write;
import io.github.skywalker.paxos.Wait;
import io.github.skywalker.paxos.virtual.VirtualBed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A steady load on {@link Diaries} in virtual time. It waits for no result, so each tenant has many
 * proposals and reads on their way.
 */
final class DiaryWriters {
  static final int TENANTS = 16;

  final int[] written = new int[TENANTS];
  long longestWaitNanos;
  Duration period = Duration.ofMillis(20);

  private final List<Shards> senders;
  private final int[] acknowledged = new int[TENANTS];
  private final List<String> faults = new ArrayList<>();
  private int open;

  /** Each tenant uses one of the senders. */
  DiaryWriters(Shards... senders) {
    this.senders = List.of(senders);
  }

  void runFor(Duration time) {
    long end = now() + time.toNanos();
    runUntil(() -> now() >= end);
  }

  void runUntil(BooleanSupplier condition) {
    long end = now() + Duration.ofSeconds(90).toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(now() < end, "The load has run for 90 s");
      for (int tenant = 0; tenant < TENANTS; tenant++) {
        write(tenant);
      }
      read(written[0] % TENANTS);
      VirtualBed.pass(period);
      assertEquals(List.of(), faults);
    }
  }

  int leastAcknowledged() {
    return Arrays.stream(acknowledged).min().orElseThrow();
  }

  private static long now() {
    return VirtualBed.current().clock().nanos();
  }

  private void write(int tenant) {
    Write write = new Write("t" + tenant, ++written[tenant]);
    long began = now();
    open++;
    senders
        .get(tenant % senders.size())
        .of(write.tenant())
        .propose(
            Diaries.SERVICE.codecs().command(write),
            result -> {
              open--;
              longestWaitNanos = Math.max(longestWaitNanos, now() - began);
              acknowledged[tenant] = write.number();
              if (result.status() != Status.OK) {
                faults.add(write + ": " + result);
              }
            });
  }

  /** Reads through another sender than the one that writes. */
  private void read(int tenant) {
    int least = acknowledged[tenant];
    open++;
    var _ =
        Diaries.SERVICE
            .on(senders.get((tenant + 1) % senders.size()))
            .query(new Read("t" + tenant))
            .whenComplete((counts, failure) -> {
              open--;
              if (failure != null || counts.lines() < least) {
                faults.add(
                    "t"
                        + tenant
                        + " has written "
                        + least
                        + ", and reads "
                        + counts
                        + ", "
                        + failure);
              }
            });
  }

  /** Checks that each line, timer, message and reply has taken effect once. */
  void assertComplete(Shards shards) {
    Wait.seconds(30).until(() -> open == 0);
    assertEquals(List.of(), faults);
    ServiceShards service = Diaries.SERVICE.on(shards);
    int lines = written[0];
    for (int tenant = 0; tenant < TENANTS; tenant++) {
      Read read = new Read("t" + tenant);
      Wait.slowly(30, "all effects")
          .until(() -> service.query(read).join(), new Counts(lines, lines, lines, lines)::equals);
    }
    assertEquals((long) TENANTS * lines, total(shards));
  }

  static long total(Shards shards) {
    return Diaries.SERVICE.on(shards).queryAll(new Total()).join().stream()
        .mapToLong(Long::longValue)
        .sum();
  }
}

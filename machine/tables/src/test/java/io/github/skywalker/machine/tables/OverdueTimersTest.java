package io.github.skywalker.machine.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.records.ServiceGroup;
import io.github.skywalker.paxos.ManagedCluster;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.paxos.virtual.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node fires more timers than one call of its machine can, before anything else. */
@VirtualTime
final class OverdueTimersTest {
  record Reserve() implements Command<Void> {}

  record Count() implements Command<Long>, Query<Long> {}

  private static final Service SERVICE = Service.of(Reserve.class, Count.class);
  private static final int TIMERS = 30_001;

  private static final class Seats extends TableMachine {
    Seats() {
      super(SERVICE);
      Table<Integer, Long> fired = table("fired", Integer.class, Long.class);
      Timers<Integer> unpaid = timers("unpaid", Integer.class, seat -> fired.put(0, seat + 1L));
      onVoidCommand(
          Reserve.class,
          all ->
              IntStream.range(0, TIMERS).forEach(seat -> unpaid.set(seat, Duration.ofSeconds(1))));
      onCommand(Count.class, count -> fired.get(0).orElse(0L));
      onQuery(Count.class, count -> fired.get(0).orElse(0L));
    }
  }

  @TempDir Path directory;

  private long firstCountAboveZero(boolean byCommand) throws IOException {
    try (ManagedCluster cluster = new ManagedCluster(directory, 1)) {
      cluster.managedOptions =
          managed -> managed.groupType("seats", group -> group.machine(Seats::new));
      cluster.start(0).ready().join();
      cluster.node(0).group("seats").create("seats", 1).join();
      ServiceGroup seats = SERVICE.on(cluster.node(0).group("seats"));
      seats.call(new Reserve()).join();
      long count = 0;
      for (int i = 0; i < 400 && count == 0; i++) {
        VirtualBed.pass(Duration.ofMillis(5));
        count = (byCommand ? seats.call(new Count()) : seats.query(new Count())).join();
      }
      return count;
    }
  }

  @Test
  void aCommandFindsAllTimersOfOneTimeFiredOrNone() throws IOException {
    assertEquals(TIMERS, firstCountAboveZero(true));
  }

  @Test
  void aQueryFindsAllTimersOfOneTimeFiredOrNone() throws IOException {
    assertEquals(TIMERS, firstCountAboveZero(false));
  }
}

package io.github.skywalker.machine.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.records.Command;
import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.Service;
import io.github.skywalker.api.typed.RefusedException;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * A service in which each loss, repetition or change of order leaves a trace. Each line of a tenant
 * sets a timer, emits an event, and sends a message to another tenant.
 */
final class Diaries extends TableMachine {

  /** Is refused unless it is the next line of the tenant. */
  record Write(String tenant, int number) implements Command<Integer> {}

  /** Is refused unless it is the next message. Each tenant has one sender. */
  record Tell(String tenant, int number) implements Command<Void> {}

  record Fill(String tenant, int first, int rows, int bytes) implements Command<Void> {}

  record Read(String tenant) implements Query<Counts> {}

  record Total() implements Query<Long> {}

  record Counts(int lines, int fired, int told, int confirmed) {}

  record Line(String tenant, int number) {}

  static final Service SERVICE =
      Service.of(Write.class, Tell.class, Fill.class, Read.class, Total.class).withKey("tenant");

  final Table<String, Counts> counts = table("counts", String.class, Counts.class);
  final Table<Line, byte[]> lines = table("lines", Line.class, byte[].class);
  final Timers<Line> timers = timers("timers", Line.class, line -> add(line.tenant, 0, 1, 0, 0));
  final Messages<Tell> tells = messages(Tell.class, this::confirmed);

  Diaries() {
    super(SERVICE);
    onCommand(Write.class, this::write);
    onVoidCommand(
        Tell.class,
        tell -> {
          requireNext(tell.number, of(tell.tenant).told);
          add(tell.tenant, 0, 0, 1, 0);
        });
    onVoidCommand(Fill.class, this::fill);
    onQuery(Read.class, read -> of(read.tenant));
    onQuery(Total.class, _ -> lines.all().stream().count());
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  private int write(Write write) {
    requireNext(write.number, of(write.tenant).lines);
    add(write.tenant, 1, 0, 0, 0);
    Line line = new Line(write.tenant, write.number);
    lines.put(line, new byte[1]);
    timers.set(line, Duration.ofMillis(300));
    effects().emit(write.tenant.getBytes(UTF_8), Integer.toString(write.number).getBytes(UTF_8));
    tells.send(new Tell(senderOf(write.tenant), write.number));
    return write.number;
  }

  private void fill(Fill fill) {
    Random random = new Random(31L * fill.tenant.hashCode() + fill.first);
    for (int row = fill.first; row < fill.first + fill.rows; row++) {
      byte[] value = new byte[fill.bytes];
      random.nextBytes(value);
      lines.put(new Line(fill.tenant, -1 - row), value);
    }
  }

  private void confirmed(Tell tell, Receipt<Void> reply) {
    if (reply instanceof Receipt.Done) {
      add(senderOf(tell.tenant), 0, 0, 0, 1);
    }
  }

  /** The tenants t0 and t1 write to each other, and so do t2 and t3. */
  static String senderOf(String tenant) {
    return "t" + (Integer.parseInt(tenant.substring(1)) ^ 1);
  }

  private static void requireNext(int number, int before) {
    if (number != before + 1) {
      throw new RefusedException(number + " follows " + before);
    }
  }

  private Counts of(String tenant) {
    return counts.get(tenant).orElse(new Counts(0, 0, 0, 0));
  }

  private void add(String tenant, int written, int fired, int told, int confirmed) {
    Counts was = of(tenant);
    counts.put(
        tenant,
        new Counts(
            was.lines + written, was.fired + fired, was.told + told, was.confirmed + confirmed));
  }
}

package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.simulation.Scheduler;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.Payload;
import io.github.skywalker.testkit.sim.world.Swarm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * A machine with one balance, which begins at 0. Each proposal sends an amount to a group. The
 * target refuses some amounts, and the sender then takes them back. Each execution is a {@link
 * Booking}, and emits one event. A {@link CountingMachine} beside it checks the proposals.
 *
 * <p>The machine sends and emits only if the run has these {@link Feature}s. With {@link
 * Feature#TIME}, a proposal also sets a timer, whose end is a booking too. Rule T3.
 */
@NullMarked
public final class TransferMachine implements QueryMachine, Checkpoint {

  private static final String FILE = "balance";
  private static final int MAX_AMOUNT = 1_000_000;

  private final Host host;
  private final Swarm swarm;
  private final Disk disk;
  private final int group;
  private final CountingMachine counter;
  private final Bookings bookings;
  private final FeedOptions feed;
  private int number;
  private long balance;
  private long wakeUpAt;

  public TransferMachine(Host host, GroupHistory history, Bookings bookings, FeedOptions feed) {
    this.host = host;
    this.swarm = host.swarm();
    this.disk = host.disk();
    this.group = history.group();
    this.counter = new CountingMachine(machineId(), host, history, 0, bookings.judge);
    this.bookings = bookings;
    this.feed = feed;
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return swarm.hasEvents() || swarm.has(Feature.MESSAGES) ? Optional.of(feed) : Optional.empty();
  }

  /** Returns the number of bookings. */
  public int bookings() {
    return number;
  }

  /** Takes the state after an instance, as a machine does that has stored it. */
  public void continueAfter(long instance) {
    List<Booking> contained = bookings.upTo(group, instance);
    counter.continueAfter(instance);
    number = contained.size();
    balance = Bookings.balanceAfter(contained);
    wakeUpAt = contained.isEmpty() ? 0 : contained.get(number - 1).wakeUpAt();
  }

  @Override
  public boolean usesTime() {
    return swarm.has(Feature.TIME);
  }

  @Override
  public Optional<Instant> wakeUpTime() {
    return wakeUpAt == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(wakeUpAt));
  }

  @Override
  public void wakeUp(Instant time, Effects effects) {
    if (wakeUpAt == 0 || time.toEpochMilli() < wakeUpAt) {
      failTimer("is woken", time);
    }
    wakeUpAt = 0;
    number++;
    book(
        host.process().applying(group),
        effects,
        Booking.Kind.WOKEN,
        new Booking.Transfer(group, number, 0),
        "");
  }

  private void failTimer(String what, Instant time) {
    bookings.judge.fail(
        "a machine is woken at its time",
        "group %d, host %d %s at %d, with a timer for %d",
        group,
        host.id(),
        what,
        time.toEpochMilli(),
        wakeUpAt);
  }

  @Override
  public byte[] execute(Execution execution) {
    if (wakeUpAt != 0 && execution.time().toEpochMilli() >= wakeUpAt) {
      failTimer("executes", execution.time());
    }
    number++;
    if (execution.reply().isPresent()) {
      settle(execution, execution.reply().get());
      return new byte[0];
    }
    if (execution.sender().isPresent()) {
      return receive(execution, execution.sender().get());
    }
    send(execution);
    return counter.execute(execution);
  }

  /** The targets include this group, and a name whose group may be created later. */
  private void send(Execution execution) {
    SplittableRandom random =
        new SplittableRandom(Payload.operation(execution.value()) << Integer.SIZE | group);
    String target = "group-" + random.nextInt(swarm.groups + 1);
    Booking.Transfer transfer = new Booking.Transfer(group, number, 1 + random.nextInt(MAX_AMOUNT));
    if (usesTime() && wakeUpAt == 0) {
      wakeUpAt =
          execution.time().toEpochMilli()
              + 1
              + random.nextLong(swarm.leaseNanos / Scheduler.MILLIS);
    }
    if (!swarm.has(Feature.MESSAGES) || (swarm.has(Feature.FULL_DISKS) && execution.isDiskFull())) {
      book(execution, Booking.Kind.KEPT, transfer, target);
      return;
    }
    byte[] command = Booking.commandOf(transfer);
    Effects effects = execution.effects();
    if (random.nextInt(4) == 0) {
      int savepoint = effects.savepoint();
      effects.emit(command, command);
      effects.send(target, command);
      effects.rollBack(savepoint);
    }
    boolean isSent = effects.send(target, command);
    balance -= isSent ? transfer.amount() : 0;
    book(execution, isSent ? Booking.Kind.SENT : Booking.Kind.BACKLOG_FULL, transfer, target);
  }

  /** Returns the command if the amount is credited, and otherwise no bytes. */
  private byte[] receive(Execution execution, String sender) {
    byte[] command = execution.copyValue();
    Booking.Transfer transfer = Booking.transferIn(command);
    boolean accepts = number % 5 != 0;
    balance += accepts ? transfer.amount() : 0;
    book(execution, accepts ? Booking.Kind.CREDITED : Booking.Kind.REFUSED, transfer, sender);
    return accepts ? command : new byte[0];
  }

  private void settle(Execution execution, MessageReply reply) {
    Booking.Transfer transfer = Booking.transferIn(reply.command());
    Booking.Kind kind =
        switch (reply.outcome()) {
          case EXECUTED ->
              Arrays.equals(reply.output(), reply.command())
                  ? Booking.Kind.CONFIRMED
                  : Booking.Kind.REFUNDED;
          case NO_GROUP -> Booking.Kind.NO_GROUP;
          case TARGET_DELETED -> Booking.Kind.TARGET_DELETED;
          case OUTPUT_LOST, NOT_EXECUTED, REPLY_LOST -> Booking.Kind.OTHER_REPLY;
        };
    balance +=
        kind == Booking.Kind.REFUNDED || kind == Booking.Kind.NO_GROUP ? transfer.amount() : 0;
    book(execution, kind, transfer, reply.target());
  }

  private void book(
      Execution execution, Booking.Kind kind, Booking.Transfer transfer, String partner) {
    book(execution.instance(), execution.effects(), kind, transfer, partner);
  }

  private void book(
      long instance,
      Effects effects,
      Booking.Kind kind,
      Booking.Transfer transfer,
      String partner) {
    Booking booking =
        new Booking(group, number, instance, kind, transfer, balance, partner, wakeUpAt);
    if (swarm.hasEvents()) {
      effects.emit(kind.key(), booking.encode());
    }
    bookings.executed(host, booking);
  }

  /** Returns the number of proposals for an empty question, and otherwise that of bookings. */
  @Override
  public byte[] query(byte[] question) {
    return question.length == 0
        ? counter.query(question)
        : ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  private byte[] state() {
    return ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(number).putLong(balance).array();
  }

  @Override
  public Snapshot capture() {
    Snapshot counted = counter.capture();
    byte[] state = state();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        counted.writeTo(directory);
        try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
          file.write(ByteBuffer.wrap(state), 0);
        }
      }

      @Override
      public void close() {
        counted.close();
      }
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The simulator checks each load itself.
  }

  /** Compares the file with the bookings, in place of a checksum. */
  @Override
  public void restore(long instance, Path directory) throws IOException {
    counter.restore(instance, directory);
    continueAfter(instance);
    if (!Arrays.equals(state(), DurableFiles.read(disk, directory.resolve(FILE)))) {
      if (!host.storage().mayReturnWrongData()) {
        bookings.judge.fail(
            Bookings.EQUAL_STATES,
            "group %d, host %d restores another balance at %d",
            group,
            host.id(),
            instance);
      }
      throw new IOException(directory + " is damaged");
    }
  }
}

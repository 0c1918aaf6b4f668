package io.github.skywalker.coordination;

import static io.github.skywalker.coordination.Protocol.ANY;
import static io.github.skywalker.coordination.Protocol.MAX_CLAIMS;
import static io.github.skywalker.coordination.Protocol.MAX_LEASES;
import static io.github.skywalker.coordination.Protocol.MAX_PER_LEASE;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.coordination.LeaseTable.Lease;
import io.github.skywalker.coordination.Protocol.Owner;
import io.github.skywalker.coordination.Queues.Place;
import io.github.skywalker.coordination.Rows.Row;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes the {@link Protocol}. No command throws, whatever its bytes. Thread: apply loop. */
final class CoordinationMachine implements QueryMachine, StreamCheckpoint {
  private static final byte CHECKPOINT_FORMAT = 1;

  /** More than a group can use, and few enough that a double holds a token until the year 2255. */
  private static final long NUMBERS_PER_MILLI = 1_000;

  private static final Optional<FeedOptions> FEED =
      Optional.of(FeedOptions.DEFAULT.withKeptBytes(16 << 20));

  /** A second file of a checkpoint. Releases up to 0.8.0 neither write nor read it. */
  private static final String LAST_COMMAND_FILE = "last-command";

  private final LongSupplier nanos;
  private final Succession succession;
  private LeaseTable leases;
  private Rows rows = new Rows();
  private Queues queues;

  /** The time of the group at the last call, in milliseconds since 1970. */
  private long time;

  /** The sum of all steps forward of {@link #time}. So a reset of the time prolongs nothing. */
  private long clock;

  /** The last token, version or stamp. */
  private long lastNumber;

  /** The instance of the last command, or a lower one. Only {@link #succession} depends on it. */
  private long lastCommand;

  CoordinationMachine(LongSupplier nanos) {
    this(nanos, new Succession(OptionalLong.empty(), Duration.ZERO, nanos));
  }

  CoordinationMachine(LongSupplier nanos, Succession succession) {
    this.nanos = nanos;
    this.succession = succession;
    this.leases = new LeaseTable(nanos);
    this.queues = new Queues(leases, rows, this::nextNumber);
  }

  /** The time lifts the number above those of a history that this group has lost. Rule Y5. */
  private long nextNumber() {
    lastNumber = Math.max(lastNumber + 1, time * NUMBERS_PER_MILLI);
    return lastNumber;
  }

  private void advance(Instant now) {
    clock += Math.max(0, now.toEpochMilli() - time);
    time = now.toEpochMilli();
  }

  @Override
  public byte[] execute(Execution execution) {
    advance(execution.time());
    Supplier<Bytes> command;
    try {
      ByteBuffer in = execution.value().duplicate();
      command = parse(in, execution);
      Bytes.check(!in.hasRemaining(), "the command is too long");
    } catch (IllegalArgumentException | BufferUnderflowException malformed) {
      String problem = "The command is none of the coordination, or of a later version";
      return new Bytes().tag(Protocol.MALFORMED).text(problem).toArray();
    }
    byte[] output = command.get().toArray();
    lastCommand = execution.instance();
    succession.reached(lastCommand, leases.longestMillis());
    return output;
  }

  /** Reads and checks a command, and changes nothing. */
  private Supplier<Bytes> parse(ByteBuffer in, Execution execution) {
    Effects effects = execution.effects();
    return switch (in.get()) {
      case Protocol.RENEW -> {
        Owner owner = Owner.read(in);
        long floor = in.getLong();
        yield () -> renew(owner, floor);
      }
      case Protocol.END_LEASE -> {
        long lease = in.getLong();
        long stamp = in.getLong();
        yield () -> endLease(leases.get(lease), stamp, effects);
      }
      case Protocol.ACQUIRE -> {
        Owner owner = Owner.read(in);
        long claim = in.getLong();
        String queue = readQueue(in);
        boolean mayWait = Bytes.flag(in);
        yield () -> acquire(owner, claim, queue, mayWait, effects);
      }
      case Protocol.RELEASE -> {
        long lease = in.getLong();
        long claim = in.getLong();
        yield () -> release(queues.find(lease, claim), effects);
      }
      case Protocol.PUT -> {
        byte[] key = readKey(in);
        long expected = in.getLong();
        byte[] value = Bytes.array(in);
        long expiry = in.getLong();
        Owner owner = expiry == Protocol.WITH_LEASE ? Owner.read(in) : null;
        Bytes.check(value.length <= SharedMap.MAX_VALUE_BYTES, "the value is too long");
        Bytes.check(expiry <= Protocol.MAX_EXPIRY_MILLIS, "the expiry is too late");
        yield () -> put(key, expected, value, expiry, owner, execution);
      }
      case Protocol.DELETE -> {
        byte[] key = readKey(in);
        long expected = in.getLong();
        yield () -> delete(key, expected, effects);
      }
      default -> throw new IllegalArgumentException("the command is unknown");
    };
  }

  private static String readQueue(ByteBuffer in) {
    String queue = Bytes.text(in);
    Bytes.check(
        queue.length() > 1
            && (queue.charAt(0) == Protocol.LOCK || queue.charAt(0) == Protocol.ELECTION),
        "the queue is neither a lock nor an election");
    Bytes.encode("The name of a queue", queue, Protocol.MAX_NAME_BYTES + 1);
    return queue;
  }

  private static byte[] readKey(ByteBuffer in) {
    byte[] key = Bytes.array(in);
    Bytes.check(
        key.length > 0 && key.length <= SharedMap.MAX_KEY_BYTES + 1 && key[0] == Protocol.ENTRY,
        "the key is none of the map");
    return key;
  }

  private static Bytes done() {
    return new Bytes().tag(Protocol.DONE);
  }

  private static Bytes full(String problem) {
    return new Bytes().tag(Protocol.FULL).text(problem);
  }

  /** Returns the lease of an owner, which may be new; null if there is no room for it. */
  private @Nullable Lease leaseOf(Owner owner) {
    Lease lease = leases.get(owner.lease());
    boolean isNew = lease == null && leases.count() < MAX_LEASES;
    return isNew ? leases.create(owner, nextNumber(), clock) : lease;
  }

  private static Bytes tooManyLeases() {
    return full("The group has " + MAX_LEASES + " leases. Open one Coordination in each process");
  }

  private Bytes renew(Owner owner, long floor) {
    lastNumber = Math.max(lastNumber, Math.min(floor, Protocol.MAX_TOKEN_FLOOR));
    Lease lease = leaseOf(owner);
    if (lease == null) {
      return tooManyLeases();
    }
    leases.renew(lease, nextNumber(), clock);
    Bytes out = done().number(lease.firstStamp).flag(leases.hasSuspects());
    queues.of(owner.lease()).forEach(place -> out.number(place.id).number(place.token));
    return out;
  }

  private Bytes endLease(@Nullable Lease lease, long stamp, Effects effects) {
    if (lease != null && (stamp == ANY || stamp == lease.stamp)) {
      rows.deleteAllOf(lease.owner.lease(), effects);
      queues.leaveAllOf(lease.owner.lease(), effects);
      leases.remove(lease);
    }
    return done();
  }

  private Bytes acquire(Owner owner, long claim, String queue, boolean mayWait, Effects effects) {
    Place known = queues.find(owner.lease(), claim);
    if (known != null) {
      return done().number(known.token);
    } else if (!mayWait && queues.isTaken(queue)) {
      return done().number(Protocol.BUSY);
    } else if (queues.count() >= MAX_CLAIMS || queues.of(owner.lease()).size() >= MAX_PER_LEASE) {
      return full(
          ("A process may hold or await " + MAX_PER_LEASE + " locks and elections, and a group ")
              + (MAX_CLAIMS + ". Close some, or use a further group"));
    }
    Lease lease = leaseOf(owner);
    return lease == null
        ? tooManyLeases()
        : done().number(queues.enter(queue, lease, claim, effects));
  }

  private Bytes release(@Nullable Place place, Effects effects) {
    if (place != null) {
      queues.leave(place, effects);
    }
    return done();
  }

  private static boolean matches(@Nullable Row row, long expected) {
    return expected == ANY || expected == (row == null ? 0 : row.version());
  }

  private Bytes put(
      byte[] key, long expected, byte[] value, long expiry, @Nullable Owner owner, Execution how) {
    Row old = rows.get(key);
    long growth = Rows.sizeOf(key, value) - (old == null ? 0 : old.size());
    long lease = owner == null ? 0 : owner.lease();
    if (!matches(old, expected)) {
      return done().number(0);
    } else if (rows.size() + growth > SharedMap.MAX_BYTES) {
      return full(
          ("The map is full: it has " + rows.size() + " of " + SharedMap.MAX_BYTES + " bytes, and ")
              + ("the entry needs " + growth + " more. Delete entries, or use a further group"));
    } else if (growth > 0 && how.isDiskFull()) {
      return full("The map cannot grow, because the disk of a node is full. Make room there");
    } else if (rows.countOf(lease) >= MAX_PER_LEASE && (old == null || old.lease() != lease)) {
      return full("A lease may have " + MAX_PER_LEASE + " keys. Let further keys expire by time");
    } else if (owner != null && leaseOf(owner) == null) {
      return tooManyLeases();
    }
    Row row = new Row(key, value, nextNumber(), expiry > 0 ? clock + expiry : 0, lease);
    rows.put(row, how.effects());
    return done().number(row.version());
  }

  private Bytes delete(byte[] key, long expected, Effects effects) {
    Row old = rows.get(key);
    boolean deletes = old != null && matches(old, expected);
    if (deletes) {
      rows.delete(key, effects);
    }
    return done().flag(deletes);
  }

  @Override
  public byte[] query(byte[] question) {
    ByteBuffer in = ByteBuffer.wrap(question);
    Bytes answer =
        switch (in.get()) {
          case Protocol.GET -> get(Bytes.array(in));
          case Protocol.PAGE -> rows.writePage(Bytes.array(in), Bytes.array(in), done());
          case Protocol.SUSPECTS -> leases.writeSuspects(done());
          case Protocol.HOLDERS -> queues.writeHolders(done());
          default -> throw new IllegalArgumentException("The coordination has no such question");
        };
    return answer.toArray();
  }

  private Bytes get(byte[] key) {
    return key.length == 1 && key[0] == Protocol.LONGEST_LEASE
        ? done().array(new Bytes().number(succession.limitMillis()).toArray())
        : rows.writeRow(key, done());
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  /** A time that is over would make the pauses between the calls grow while many rows expire. */
  @Override
  public Optional<Instant> wakeUpTime() {
    long next = Math.min(leases.nextSuspicion(), rows.nextExpiry());
    return next == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(Instant.ofEpochMilli(time + Math.max(1, next - clock)));
  }

  @Override
  public void wakeUp(Instant now, Effects effects) {
    advance(now);
    rows.expire(clock, effects);
    if (leases.suspect(clock)) {
      effects.emit(new byte[] {Protocol.SUSPICION}, new byte[0]);
    }
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return FEED;
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public Snapshot capture() throws IOException {
    byte[] last = new Bytes().number(lastCommand).toArray();
    Snapshot state = StreamCheckpoint.super.capture();
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        state.writeTo(directory);
        Files.write(directory.resolve(LAST_COMMAND_FILE), last);
      }

      @Override
      public void close() {
        state.close();
      }
    };
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    StreamCheckpoint.super.restore(instance, directory);
    Path file = directory.resolve(LAST_COMMAND_FILE);
    long stored = Files.exists(file) ? ByteBuffer.wrap(Files.readAllBytes(file)).getLong() : 0;
    // An imported checkpoint has the instances of another group.
    lastCommand = Math.min(instance, Math.max(stored, lastNumber > 0 ? 1 : 0));
    succession.reached(lastCommand, leases.longestMillis());
  }

  @Override
  public StreamWriter captureStream() {
    Bytes head = new Bytes().tag(CHECKPOINT_FORMAT).number(time).number(clock).number(lastNumber);
    leases.save(head);
    queues.save(head);
    List<Row> all = rows.all();
    return out -> {
      out.write(head.toArray());
      for (Row row : all) {
        out.write(row.save().toArray());
      }
    };
  }

  @Override
  public boolean needsTrial() {
    return false; // The library writes and loads this state.
  }

  @Override
  public void restoreStream(DataInputStream stream) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(stream.readAllBytes());
    if (in.get() != CHECKPOINT_FORMAT) {
      throw new IOException("The checkpoint is of a later version. Upgrade skywalker-coordination");
    }
    time = in.getLong();
    clock = in.getLong();
    lastNumber = in.getLong();
    leases = new LeaseTable(nanos);
    rows = new Rows();
    queues = new Queues(leases, rows, this::nextNumber);
    leases.load(in);
    queues.load(in);
    while (in.hasRemaining()) {
      rows.put(Row.load(in), Effects.NONE);
    }
  }

  @Override
  public Optional<StateDigest> stateDigest() {
    StreamWriter state = captureStream();
    return Optional.of(() -> {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      state.writeTo(new DataOutputStream(bytes));
      return bytes.toByteArray();
    });
  }
}

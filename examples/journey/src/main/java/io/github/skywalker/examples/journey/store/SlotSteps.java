package io.github.skywalker.examples.journey.store;

import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.primitives.Longs;
import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.Migration;
import io.github.skywalker.examples.journey.keyspace.SlotChanges;
import io.github.skywalker.examples.journey.keyspace.SlotExport;
import io.github.skywalker.examples.journey.keyspace.SlotMove;
import io.github.skywalker.examples.journey.keyspace.SlotPlan;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.machine.rocksdb.RocksMachine.Row;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and executes the {@link SlotChanges} as values in the log of a managed group. A value has
 * the steps of a {@link Proposal}. An object builds the values for one attempt to move slots.
 */
public final class SlotSteps {

  static final byte FORMAT = 'S';

  private static final byte FOUND = 1;
  private static final byte REQUEST = 2;
  private static final byte PLAN = 3;
  private static final byte BEGIN = 4;
  private static final byte ABORT = 5;
  private static final byte FREEZE = 6;
  private static final byte RELEASE = 7;
  private static final byte PURGE = 8;
  private static final byte OPEN = 9;
  private static final byte ADOPT = 10;
  private static final byte THAW = 17;
  private static final byte CONVERT = 18;
  private static final byte PREPARE = 19;
  private static final byte RECEIVE_ROWS = 20;
  private static final byte RELEASE_ROWS = 21;

  private static final byte DISOWN = 30;
  private static final byte CLAIM = 31;
  private static final byte DISCARD = 32;

  /** The steps of the following kinds come after this one. */
  private static final byte RECORDS = 11;

  private static final byte KEY = 12;
  private static final byte PART = 13;
  private static final byte DELETED_PARTS = 14;
  private static final byte SCRIPT = 15;
  private static final byte SEAL = 16;

  /**
   * The output of a value.
   *
   * @param refusal why the group has ignored the value; otherwise empty
   * @param state the state afterwards; null if the group has no plan yet
   */
  public record Result(String refusal, @Nullable SlotState state) {}

  /** Collects the records of an export in a value for the target. */
  final class Batch implements SlotExport.Receiver {
    private final Proposal steps = step(RECORDS);

    private void add(byte kind, byte[] name, byte @Nullable [] first, byte @Nullable [] second) {
      steps.step(
          kind, Stream.of(name, first, second).filter(Objects::nonNull).toArray(byte[][]::new));
    }

    @Override
    public void key(byte[] key, byte @Nullable [] entry, byte @Nullable [] body) {
      add(KEY, key, entry, body);
    }

    @Override
    public void part(byte[] key, byte @Nullable [] value) {
      add(PART, key, value, null);
    }

    @Override
    public void deletedParts(byte[] from, byte[] to) {
      steps.step(DELETED_PARTS, from, to);
    }

    @Override
    public void script(byte[] sha, byte[] text) {
      steps.step(SCRIPT, sha, text);
    }

    @Override
    public void seal(byte[] source) {
      steps.step(SEAL, source);
    }

    byte[] toValue() {
      return encode(steps);
    }
  }

  private final SlotState source;
  private final SlotMove move;

  public SlotSteps(SlotState source, SlotMove move) {
    this.source = source;
    this.move = move;
  }

  SlotMove move() {
    return move;
  }

  private static byte[][] numbers(long... numbers) {
    return Arrays.stream(numbers).mapToObj(Longs::toByteArray).toArray(byte[][]::new);
  }

  private static byte[] encode(Proposal steps) {
    byte[] value = steps.encode();
    value[0] = FORMAT;
    return value;
  }

  public static byte[] found(int groups, int replicas) {
    return encode(new Proposal().step(FOUND, numbers(groups, replicas)));
  }

  public static byte[] request(int groups) {
    return encode(new Proposal().step(REQUEST, numbers(groups)));
  }

  public static byte[] plan(int group, SlotPlan plan) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    plan.writeTo(out);
    return encode(new Proposal().step(PLAN, Longs.toByteArray(group), out.toByteArray()));
  }

  /** See {@link SlotChanges#convert}. */
  public static byte[] convert(int replicas) {
    return encode(new Proposal().step(CONVERT, numbers(replicas)));
  }

  /**
   * Returns the value that takes a restored static group a step towards hash slots. Its result is a
   * refusal until the group has sent all keys that belong to other groups.
   */
  public static byte[] prepare() {
    return encode(new Proposal().step(PREPARE));
  }

  /** See {@link Migration#receive}. */
  public static byte[] receiveRows(List<Row> rows) {
    Proposal steps = new Proposal().step(RECEIVE_ROWS);
    rows.forEach(row -> steps.step(KEY, row.key(), row.value()));
    return encode(steps);
  }

  /** See {@link Migration#release}. */
  public static byte[] releaseRows(byte[] end) {
    return encode(new Proposal().step(RELEASE_ROWS, end));
  }

  static byte[] begin(int plan, int first, int last, int target) {
    return encode(new Proposal().step(BEGIN, numbers(plan, first, last, target)));
  }

  public static byte[] disown(long version, int first, int last) {
    return encode(new Proposal().step(DISOWN, numbers(version, first, last)));
  }

  public static byte[] claim(long version, int first, int last) {
    return encode(new Proposal().step(CLAIM, numbers(version, first, last)));
  }

  static byte[] discard(long version, int source) {
    return encode(new Proposal().step(DISCARD, numbers(version, source)));
  }

  private Proposal step(byte kind) {
    return new Proposal()
        .step(
            kind,
            numbers(
                source.plan().number(), source.group(), move.attempt(), move.first(), move.last()));
  }

  public byte[] abort() {
    return encode(step(ABORT));
  }

  public byte[] freeze() {
    return encode(step(FREEZE));
  }

  public byte[] thaw() {
    return encode(step(THAW));
  }

  public byte[] release() {
    return encode(step(RELEASE));
  }

  public byte[] purge() {
    return encode(step(PURGE));
  }

  public byte[] open() {
    return encode(step(OPEN));
  }

  public byte[] adopt() {
    return encode(step(ADOPT));
  }

  static byte[] execute(Execution execution, Keyspace keys) {
    keys.workspace().use(4L * execution.value().remaining());
    keys.beginProposal(execution.time().toEpochMilli());
    String refusal = "";
    try {
      execute(Proposal.decode(execution.value()).iterator(), keys);
    } catch (CommandException ignored) {
      refusal = ignored.text();
    }
    keys.endCommand();
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    out.writeUTF(refusal);
    Encoding.writeState(out, keys.slots());
    return out.toByteArray();
  }

  private static void execute(Iterator<Proposal.Step> steps, Keyspace keys) {
    SlotChanges changes = new SlotChanges(keys);
    Proposal.Step step = steps.next();
    switch (step.kind()) {
      case FOUND -> changes.found(number(step, 0), number(step, 1));
      case REQUEST -> changes.request(number(step, 0));
      case PLAN ->
          changes.follow(number(step, 0), SlotPlan.read(ByteStreams.newDataInput(step.words()[1])));
      case BEGIN ->
          changes.begin(number(step, 0), number(step, 1), number(step, 2), number(step, 3));
      case ABORT -> changes.abort(attempt(step));
      case FREEZE -> changes.freeze(attempt(step));
      case THAW -> changes.thaw(attempt(step));
      case RELEASE -> changes.release(attempt(step));
      case PURGE -> changes.purge(attempt(step));
      case DISOWN -> changes.disown(version(step), number(step, 1), number(step, 2));
      case CLAIM -> changes.claim(version(step), number(step, 1), number(step, 2));
      case DISCARD -> changes.discard(version(step), number(step, 1));
      case OPEN -> changes.open(attempt(step));
      case ADOPT -> changes.adopt(attempt(step));
      case CONVERT -> changes.convert(number(step, 0));
      case PREPARE -> new Migration(keys).prepare();
      case RECEIVE_ROWS -> {
        Migration migration = new Migration(keys);
        migration.requireMoving();
        steps.forEachRemaining(row -> migration.receive(new Row(row.words()[0], row.words()[1])));
      }
      case RELEASE_ROWS -> new Migration(keys).release(step.words()[0]);
      case RECORDS -> {
        SlotExport.Receiver receiver = changes.receiver(attempt(step));
        steps.forEachRemaining(record -> receive(record, receiver));
      }
      default -> throw Interpreter.unknown("kind " + step.kind());
    }
  }

  private static void receive(Proposal.Step step, SlotExport.Receiver receiver) {
    byte[][] words = step.words();
    byte[] second = words.length > 1 ? words[1] : null;
    switch (step.kind()) {
      case KEY -> receiver.key(words[0], second, words.length > 2 ? words[2] : null);
      case PART -> receiver.part(words[0], second);
      case DELETED_PARTS -> receiver.deletedParts(words[0], words[1]);
      case SCRIPT -> receiver.script(words[0], words[1]);
      case SEAL -> receiver.seal(words[0]);
      default -> throw Interpreter.unknown("kind " + step.kind());
    }
  }

  private static long version(Proposal.Step step) {
    return Longs.fromByteArray(step.words()[0]);
  }

  private static int number(Proposal.Step step, int index) {
    return (int) Longs.fromByteArray(step.words()[index]);
  }

  private static SlotChanges.Attempt attempt(Proposal.Step step) {
    return new SlotChanges.Attempt(
        number(step, 0),
        number(step, 1),
        Longs.fromByteArray(step.words()[2]),
        number(step, 3),
        number(step, 4));
  }

  public static Result decode(byte[] output) {
    ByteArrayDataInput in = ByteStreams.newDataInput(output);
    return new Result(in.readUTF(), Encoding.readState(in));
  }
}

package io.github.skywalker.testkit.sim.loads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Ints;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.Splitting;
import io.github.skywalker.api.Status;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Fabric;
import io.github.skywalker.testkit.sim.world.Feature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The machine of shards that are split. Each write emits an event, sets a timer, and sends a
 * message to the next key. The state is the list of all that has happened.
 */
@NullMarked
public final class KeyedMachine implements QueryMachine, Checkpoint, Splitting {
  public static final String NAME = "keyed";
  public static final int KEYS = 8;

  private static final List<Step> STEPS = List.of(Step.values());
  private static final String FILE = "facts";
  private static final int REQUEST_BYTES = 6;

  /** The steps of a write. */
  public enum Step {
    WRITTEN,
    FIRED,
    SENT,
    RECEIVED,
    CONFIRMED
  }

  private record Fact(Step step, int key, int number, long millis) {}

  private final Fabric fabric;
  private final Disk disk;
  private final boolean storesOwnState;
  private final long timerMillis;
  private final List<Fact> facts = new ArrayList<>();
  private @Nullable Shard shard;
  private int firstCount;

  /** A machine that stores its own state loses it at each start. */
  public KeyedMachine(Fabric fabric, Disk disk, boolean storesOwnState, Duration timer) {
    this.fabric = fabric;
    this.disk = disk;
    this.storesOwnState = storesOwnState;
    this.timerMillis = timer.toMillis();
  }

  public static byte[] bytesOf(int key) {
    return Integer.toString(key).getBytes(UTF_8);
  }

  public static int receiverOf(int key) {
    return (key + 1) % KEYS;
  }

  /** Returns a command with a number, or with 0 the question for all numbers. */
  public static byte[] request(Step step, int key, int number) {
    return ByteBuffer.allocate(REQUEST_BYTES)
        .put((byte) STEPS.indexOf(step))
        .put((byte) key)
        .putInt(number)
        .array();
  }

  /** Decodes an answer. */
  public static List<Integer> numbersIn(byte[] answer) {
    int[] numbers = new int[answer.length / Integer.BYTES];
    ByteBuffer.wrap(answer).asIntBuffer().get(numbers);
    return Ints.asList(numbers);
  }

  private static Fact decode(byte[] request, long millis) {
    ByteBuffer in = ByteBuffer.wrap(request);
    return new Fact(STEPS.get(in.get()), in.get(), in.getInt(), millis);
  }

  private boolean owns(int key) {
    return shard == null || shard.inherits(bytesOf(key), firstCount);
  }

  private void requireOwn(Fact fact) {
    if (!owns(fact.key)) {
      fabric.judge().fail("each key has one shard", "%s gets %s", shard, fact);
    }
  }

  private void note(Step step, int key, int number, long millis) {
    facts.add(new Fact(step, key, number, millis));
    requireOwn(facts.getLast());
  }

  @Override
  public byte[] execute(Execution execution) {
    long now = execution.time().toEpochMilli();
    MessageReply reply = execution.reply().orElse(null);
    Fact command = decode(reply == null ? execution.copyValue() : reply.command(), now);
    if (reply == null) {
      note(command.step, command.key, command.number, now);
    } else if (reply.outcome().fate() == Status.Fate.APPLIED) {
      note(Step.CONFIRMED, (command.key + KEYS - 1) % KEYS, command.number, now);
    }
    if (command.step == Step.WRITTEN) {
      int receiver = receiverOf(command.key);
      Effects effects = execution.effects();
      effects.emit(bytesOf(command.key), Ints.toByteArray(command.number));
      MessageKeys keys = new MessageKeys(bytesOf(receiver), Optional.of(bytesOf(command.key)));
      if (effects.sendToKey(
          NAME, keys, request(Step.RECEIVED, receiver, command.number), 0, false)) {
        note(Step.SENT, command.key, command.number, now);
      }
    }
    return new byte[0];
  }

  private List<Fact> factsOf(Step step, int key) {
    return facts.stream().filter(fact -> fact.step == step && fact.key == key).toList();
  }

  @Override
  public byte[] query(byte[] question) {
    Fact asked = decode(question, 0);
    requireOwn(asked);
    List<Fact> found = factsOf(asked.step, asked.key);
    ByteBuffer answer = ByteBuffer.allocate(found.size() * Integer.BYTES);
    found.forEach(fact -> answer.putInt(fact.number));
    return answer.array();
  }

  /** Returns the first write of this shard whose timer has not fired. */
  private Optional<Fact> nextTimer() {
    int[] fired = new int[KEYS];
    facts.stream().filter(fact -> fact.step == Step.FIRED).forEach(fact -> fired[fact.key]++);
    for (Fact fact : facts) {
      if (fact.step == Step.WRITTEN && fired[fact.key]-- <= 0 && owns(fact.key)) {
        return Optional.of(fact);
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<Instant> wakeUpTime() {
    return nextTimer().map(write -> Instant.ofEpochMilli(write.millis + timerMillis));
  }

  @Override
  public void wakeUp(Instant time) {
    while (wakeUpTime().filter(due -> !due.isAfter(time)).isPresent()) {
      Fact write = nextTimer().orElseThrow();
      note(Step.FIRED, write.key, write.number, time.toEpochMilli());
    }
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FeedOptions.DEFAULT);
  }

  @Override
  public boolean storesOwnState() {
    return storesOwnState;
  }

  @Override
  public void discardStoredState() {
    facts.clear();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    return Optional.of(this);
  }

  @Override
  public boolean needsTrial() {
    return false; // SplitsRun checks the states.
  }

  @Override
  public Snapshot capture() {
    ByteBuffer state = ByteBuffer.allocate(facts.size() * (REQUEST_BYTES + Long.BYTES));
    facts.forEach(
        fact -> state.put(request(fact.step, fact.key, fact.number)).putLong(fact.millis));
    return new Snapshot() {
      @Override
      public void writeTo(Path directory) throws IOException {
        try (Disk.DiskFile file = disk.open(directory.resolve(FILE))) {
          file.write(ByteBuffer.wrap(state.array()), 0);
        }
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void restore(long instance, Path directory) throws IOException {
    ByteBuffer state =
        ByteBuffer.wrap(requireNonNull(DurableFiles.read(disk, directory.resolve(FILE))));
    facts.clear();
    for (byte[] request = new byte[REQUEST_BYTES]; state.hasRemaining(); ) {
      facts.add(decode(request, state.get(request).getLong()));
    }
  }

  @Override
  public Optional<Splitting> splitting() {
    return Optional.of(this);
  }

  @Override
  public Optional<String> obstacle(int version) {
    return Optional.empty();
  }

  @Override
  public long heapBytes() {
    return 0;
  }

  @Override
  public void onSplit(Shard own, int first) {
    fabric.figures().add(Feature.SPLITS.figure(), shard == null ? 1 : 0);
    shard = own;
    firstCount = first;
  }
}

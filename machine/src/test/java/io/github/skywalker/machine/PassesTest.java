package io.github.skywalker.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.SessionResult.Kind;
import io.github.skywalker.machine.feed.BlockCache;
import io.github.skywalker.machine.feed.FeedFiles;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.machine.feed.HeldMessages;
import io.github.skywalker.proto.ConsumerPosition;
import io.github.skywalker.proto.EventPosition;
import io.github.skywalker.proto.FeedImage;
import io.github.skywalker.proto.FeedStep;
import io.github.skywalker.proto.MessageRange;
import io.github.skywalker.storage.checkpoint.FeedDirectory;
import io.github.skywalker.storage.checkpoint.GroupCheckpoints;
import io.github.skywalker.storage.disk.FileDisk;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.HeldBytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests values that pass the feed, the sessions, the requests and a machine together, when they are
 * executed first and when they are replayed after an orderly close. Rules E10, O2.
 */
final class PassesTest {
  private static final int MACHINE = StateMachine.FIRST_USER_MACHINE_ID;
  private static final long TIME = 1_000_000;

  /** Stands for a machine whose state outlasts the process. */
  private static class Stored implements StateMachine {
    final List<String> commands = new ArrayList<>();
    private long executedUpTo;

    @Override
    public byte[] execute(Execution execution) {
      executedUpTo = execution.instance();
      commands.add(new String(execution.copyValue(), UTF_8));
      execution.effects().emit(new byte[0], execution.copyValue());
      return execution.copyValue();
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return Optional.of(FeedOptions.DEFAULT);
    }

    @Override
    public boolean storesOwnState() {
      return true;
    }

    @Override
    public long executedUpTo() {
      return executedUpTo;
    }

    @Override
    public void discardStoredState() {
      assertEquals(0, executedUpTo, "a stored state is discarded");
    }
  }

  /** The machines of a group during one run of a process. */
  private final class Run {
    final FeedState feed;
    final CommandPipeline machines;
    Skips skips = Skips.NONE;
    private long instance;

    Run(String node, StateMachine machine) throws IOException {
      Path own = Files.createDirectories(directory.resolve(node));
      FeedFiles files =
          new FeedFiles(
              new FeedDirectory(GroupCheckpoints.open(new FileDisk(), own, 1)),
              new BlockCache(),
              damage -> {
                throw new AssertionError(damage);
              });
      feed = new FeedState(() -> files);
      machines =
          new CommandPipeline(
              1, () -> List.of(machine), new StoredResults(), feed, () -> 0, () -> false);
      machines.machines().resumeFeed(true);
    }

    Object[] execute(List<Entry> entries) throws Exception {
      List<Verdict> verdicts = Collections.nCopies(entries.size(), Verdict.EXECUTE);
      return machines.execute(++instance, TIME, Value.batch(entries, TIME), verdicts, skips);
    }

    Object[] execute(List<Entry> entries, ValueOutputs large) throws Exception {
      List<Verdict> verdicts = Collections.nCopies(entries.size(), Verdict.EXECUTE);
      return machines.execute(++instance, TIME, Value.batch(entries, TIME), verdicts, skips, large);
    }

    long openSession() throws Exception {
      return ((SessionResult) execute(List.of(opening()))[0]).number();
    }
  }

  @TempDir Path directory;

  private long sequence;
  private long lastOfSession;

  private Entry entry(int machine, byte[] payload, RequestId request) {
    return new Entry(
        1, 1, ++sequence, machine, 0, payload, 0, payload.length, request, EntryChecks.NONE);
  }

  private Entry opening() {
    return entry(Entry.SESSION, new SessionStep(7, 0, 0, Entry.TOMBSTONE).payload(0), null);
  }

  private Entry proposals(long session, long first, int count) {
    List<ByteString> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      values.add(ByteString.copyFromUtf8("proposal " + (first + i)));
    }
    int bytes = values.stream().mapToInt(ByteString::size).sum();
    SessionStep step = new SessionStep(session, first, 0, MACHINE);
    return entry(Entry.RUN, RunEntry.encode(step, values, List.of(), bytes), null);
  }

  private Entry commit(long number) {
    ConsumerPosition.Builder position =
        ConsumerPosition.newBuilder()
            .setName("search")
            .setPosition(EventPosition.newBuilder().setNumber(number));
    FeedStep step = FeedStep.newBuilder().setCommit(position).build();
    return entry(Entry.FEED, FeedEntries.encode(Entry.TOMBSTONE, step), null);
  }

  private Entry message(long number) {
    FeedStep.Deliver.Builder message =
        FeedStep.Deliver.newBuilder()
            .setName("sender")
            .setAnswered(MessageRange.newBuilder().setSender(2))
            .setNumber(number)
            .setCommand(ByteString.copyFromUtf8("message " + number));
    FeedStep step = FeedStep.newBuilder().setDeliver(message).build();
    return entry(Entry.FEED, FeedEntries.encode(MACHINE, step), null);
  }

  /** Returns the first of some sequence numbers of the session, near to the next one. */
  private long near(Random random, int count) {
    long first = Math.max(1, lastOfSession - 1 + random.nextInt(4));
    if (first <= lastOfSession + 1) {
      lastOfSession = Math.max(lastOfSession, first + count - 1);
    }
    return first;
  }

  /** Returns a value whose sequence numbers and message numbers are old, due or early. */
  private List<Entry> anyValue(Random random, long session, int round) {
    List<Entry> entries = new ArrayList<>();
    for (int left = 1 + random.nextInt(6); left > 0; left--) {
      long number = 1L + random.nextInt(3) + round / 4;
      int count = 1 + random.nextInt(3);
      entries.add(
          switch (random.nextInt(8)) {
            case 0 -> random.nextInt(4) == 0 ? proposals(session + 1, 1, count) : opening();
            case 1, 2 -> proposals(session, near(random, count), count);
            case 3 -> {
              long cancelled = near(random, 1);
              SessionStep step = new SessionStep(session, cancelled, 0, Entry.TOMBSTONE);
              yield entry(Entry.SESSION, step.payload(0), null);
            }
            case 4 -> commit(number);
            case 5, 6 -> message(1 + random.nextInt(2) + round / 8);
            default -> entry(MACHINE, ("" + number).getBytes(UTF_8), new RequestId(TIME, number));
          });
    }
    return entries;
  }

  /** Describes the decision about an entry. A replay does not know the outputs of the machine. */
  private static String decision(Object output) {
    if (output instanceof RunResults run) {
      return decisions(run.all().toArray()).toString();
    } else if (output instanceof SessionResult result) {
      return (result.kind() == Kind.OUTPUT_LOST ? Kind.EXECUTED : result.kind())
          + " "
          + result.number();
    }
    return output instanceof FirstResult.Executed first ? "first in " + first.instance() : "";
  }

  private static List<String> decisions(Object[] outputs) {
    return Arrays.stream(outputs).map(PassesTest::decision).toList();
  }

  @Test
  void aStepOfTheFeedIsReplayedBesideANewSessionAndARepetition() throws Exception {
    Stored machine = new Stored();
    Run first = new Run("node", machine);
    long session = first.openSession();
    List<Entry> value =
        List.of(proposals(session, 1, 1), message(1), opening(), proposals(session, 1, 2));
    List<String> decided = decisions(first.execute(value));
    first.machines.machines().keepFeed();

    Run second = new Run("node", machine);
    assertEquals(session, second.openSession());
    assertEquals(decided, decisions(second.execute(value)));
    second.execute(List.of(message(1), message(2), proposals(session, 2, 2)));

    assertEquals(
        List.of("proposal 1", "message 1", "proposal 2", "message 2", "proposal 3"),
        machine.commands);
  }

  @Test
  void aReplicaThatReplaysItsLogStaysEqualToOneThatNeverStops() throws Exception {
    Random random = new Random(1);
    Stored steadyMachine = new Stored();
    Stored restartedMachine = new Stored();
    Run steady = new Run("steady", steadyMachine);
    Run restarted = new Run("restarted", restartedMachine);
    Skips skips = Skips.NONE;
    for (int instance = 5; instance < 200; instance += 9) {
      skips = skips.with(new Skip(instance, 1 + instance % 2, instance + 1));
    }
    steady.skips = skips;
    restarted.skips = skips;
    long session = steady.openSession();
    assertEquals(session, restarted.openSession());

    List<List<Entry>> log = new ArrayList<>();
    List<List<String>> decided = new ArrayList<>();
    for (int round = 0; round < 200; round++) {
      log.add(anyValue(random, session, round / 2));
      decided.add(decisions(steady.execute(log.get(round))));
      assertEquals(decided.get(round), decisions(restarted.execute(log.get(round))));
      if (round % 40 == 39) {
        restarted.machines.machines().keepFeed();
        restarted = new Run("restarted", restartedMachine);
        restarted.skips = skips;
        assertEquals(session, restarted.openSession());
        for (int i = 0; i <= round; i++) {
          assertEquals(decided.get(i), decisions(restarted.execute(log.get(i))), "value " + i);
        }
      }
      assertEquals(steadyMachine.commands, restartedMachine.commands);
      assertEquals(steady.feed.status(), restarted.feed.status());
      assertEquals(messagesOf(steady.feed), messagesOf(restarted.feed));
    }
    assertTrue(steadyMachine.commands.contains("message 10"));
    assertTrue(steadyMachine.commands.stream().filter(c -> c.startsWith("proposal")).count() > 50);
  }

  /** Returns the outputs for the first two proposals of a session, which are one batch. */
  private List<String> outputsInSession(Function<List<Execution>, Object[]> batch)
      throws Exception {
    Run run =
        new Run(
            "node",
            new Stored() {
              @Override
              public Object[] executeAll(List<Execution> executions) {
                return batch.apply(executions);
              }
            });
    long session = run.openSession();
    run.execute(List.of(entry(MACHINE, new byte[1], null), entry(MACHINE, new byte[1], null)));
    RunResults results = (RunResults) run.execute(List.of(proposals(session, 1, 2)))[0];
    return results.all().stream().map(result -> (String) result.output()).toList();
  }

  @Test
  void aMachineMayReturnAnArrayOfItsOwnType() throws Exception {
    assertEquals(List.of("a", "b"), outputsInSession(executions -> new String[] {"a", "b"}));
  }

  @Test
  void theArrayOfAMachineIsNotChanged() throws Exception {
    Object[] constant = {"a", "b"};
    assertEquals(List.of("a", "b"), outputsInSession(executions -> constant));
    assertArrayEquals(new Object[] {"a", "b"}, constant);
  }

  /** Has outputs of one size, and notes how much the store holds after each. */
  private static final class Amplifier extends Stored {
    final SpillStore store = SpillStore.onHeap();
    final List<Long> held = new ArrayList<>();
    private final int outputBytes;

    Amplifier(int outputBytes) {
      this.outputBytes = outputBytes;
    }

    @Override
    public void executeEach(List<Execution> executions, Consumer<Object> outputs) {
      for (int i = 0; i < executions.size(); i++) {
        outputs.accept(new byte[outputBytes]);
        held.add(store.heapBytes() / outputBytes);
      }
    }
  }

  @Test
  void eachLargeOutputIsCountedAtOnceAndSoIsThatOfARepetition() throws Exception {
    Amplifier machine = new Amplifier(2_000);
    Run run = new Run("node", machine);
    long session = run.openSession();
    for (int attempt = 1; attempt <= 2; attempt++) {
      try (ValueOutputs large = new ValueOutputs(machine.store, true)) {
        RunResults results = (RunResults) run.execute(List.of(proposals(session, 1, 3)), large)[0];
        assertEquals(2_000, ((HeldBytes) results.all().get(2).output()).read().length);
        assertEquals(3 * 2_000, machine.store.heapBytes());
      }
      assertEquals(0, machine.store.heapBytes());
    }
    assertEquals(List.of(1L, 2L, 3L), machine.held);
  }

  @Test
  void aValueWithoutCallersHoldsOnlyTheOutputsThatAreStoredForRepetitions() throws Exception {
    Amplifier machine = new Amplifier(StoredResults.MAX_LARGE_BYTES / 3);
    Run run = new Run("node", machine);
    long session = run.openSession();
    try (ValueOutputs large = new ValueOutputs(machine.store, false)) {
      run.execute(List.of(proposals(session, 1, 5)), large);
    }
    assertEquals(List.of(1L, 2L, 3L, 3L, 3L), machine.held);

    RunResults repeated = (RunResults) run.execute(List.of(proposals(session, 1, 5)))[0];
    assertEquals(SessionResult.Kind.OUTPUT_LOST, repeated.all().get(0).kind());
    assertEquals(SessionResult.Kind.EXECUTED, repeated.all().get(4).kind());
  }

  @Test
  void aMachineMayEmptyItsListOfExecutions() throws Exception {
    Function<List<Execution>, Object[]> consuming =
        executions -> {
          executions.clear();
          return new Object[] {"a", "b"};
        };
    assertEquals(List.of("a", "b"), outputsInSession(consuming));
  }

  private static FeedImage messagesOf(FeedState feed) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (HeldMessages messages = feed.messages()) {
      messages.writeTo(bytes);
    }
    return FeedImage.parseFrom(bytes.toByteArray());
  }
}

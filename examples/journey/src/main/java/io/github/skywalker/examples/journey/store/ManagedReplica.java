package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Preconditions;
import com.google.common.io.ByteArrayDataInput;
import com.google.common.io.ByteStreams;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.CloseableMachine;
import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.examples.journey.keyspace.CommandClient;
import io.github.skywalker.examples.journey.keyspace.GroupFacts;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.SlotChanges;
import io.github.skywalker.examples.journey.keyspace.SlotExport;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a managed group on one server: a {@link Database} that also answers the
 * questions of other servers, and emits the events that their clients wait for. Thread: any.
 */
public final class ManagedReplica implements QueryMachine, CloseableMachine {

  /** The first version in which a group emits its events. */
  public static final int FEED_VERSION = 2;

  /** The time is longer than an election and the timeout of a question together. */
  private static final FeedOptions FEED =
      FeedOptions.DEFAULT.withSinceVersion(FEED_VERSION).withKeptTime(Duration.ofSeconds(20));

  /** The server, as its replicas see it. Thread: apply loop. No method blocks. */
  public interface Listener {
    /**
     * Returns the client of this server that has a {@link CommandClient#id}, or {@link
     * CommandClient#NONE}.
     */
    default CommandClient caller(long id) {
      return CommandClient.NONE;
    }

    /**
     * Takes the events of an instance, before the feed has them and before the proposals end.
     *
     * @param previous no batch of the topic lies between this position and the instance
     */
    default void emitted(int id, EventTopic topic, long previous, EventBatch batch) {}

    /** Called after each instance. */
    default void executed(ManagedReplica replica, boolean hasStatistics) {}
  }

  /** The objects that all replicas of a server use together. */
  public static final class Shared {
    private final EventLog.Totals totals = new EventLog.Totals();
    private volatile Listener listener = new Listener() {};

    public void listen(Listener server) {
      listener = server;
    }
  }

  /** Reads the records of moving slots as values for their target. Not thread-safe. */
  public final class Export implements AutoCloseable {
    private final SlotSteps steps;
    private final SlotExport records;

    private Export(SlotSteps steps, SlotExport records) {
      this.steps = steps;
      this.records = records;
    }

    public byte[] next() throws IOException {
      return database.withRanges(keys -> {
        SlotSteps.Batch batch = steps.new Batch();
        records.next(keys, batch);
        return batch.toValue();
      });
    }

    public boolean shouldFreeze() throws IOException {
      return database.withKeys(keys -> records.shouldFreeze());
    }

    public long backlog() throws IOException {
      return database.withKeys(keys -> records.backlog());
    }

    public void frozenAt(long fence) {
      records.frozenAt(fence);
    }

    public boolean isSealed() {
      return records.isSealed();
    }

    @Override
    public void close() {
      database.observe(null);
    }
  }

  private final int id;
  private final Database database;
  private final Shared shared;
  private final EventLog events;
  private final InstanceEvents running;

  /** For each topic, a position at or after its last batch. Thread: apply loop. */
  private final Map<EventTopic, Long> lastBatches = new EnumMap<>(EventTopic.class);

  private ManagedReplica(int id, Database database, Shared shared) throws IOException {
    this.id = id;
    this.database = database;
    this.shared = shared;
    this.events = new EventLog(shared.totals);
    this.running = new InstanceEvents(database::settings, client -> shared.listener.caller(client));
    restartEvents();
    database.listen(running);
  }

  /**
   * Opens the database of a group, as one of some replicas on this server.
   *
   * @param staticGroup the number that a converted group had in the static cluster
   */
  public static ManagedReplica open(
      DatabaseDirectory files, int id, OptionalInt staticGroup, int replicas, Shared shared)
      throws IOException {
    return new ManagedReplica(
        id, files.openManaged(id, staticGroup, MemoryBudget.CACHE_BYTES / replicas), shared);
  }

  /** The id of the group in the catalog. */
  public int id() {
    return id;
  }

  public Database database() {
    return database;
  }

  public boolean isUsable() {
    return database.isUsable();
  }

  /** The slots of the group, as far as this replica has executed the log. */
  public @Nullable SlotState slots() {
    return database.summary().slots();
  }

  /** The place of the present state among the {@link GroupEvents}. */
  public long position() throws IOException {
    return database.withKeys(keys -> new SlotChanges(keys).proposals());
  }

  /** Continues the events at the position of the database. */
  private void restartEvents() throws IOException {
    long position = position();
    events.reset(position);
    Arrays.stream(EventTopic.values()).forEach(topic -> lastBatches.put(topic, position));
  }

  public GroupFacts facts() {
    return GroupFacts.of(database.summary());
  }

  /** Returns the statistics for a server after a position. */
  public GroupEvents statistics(long position, long server) {
    return events.since(position, Set.of(), server);
  }

  public LongReplies longReplies() {
    return database.longReplies();
  }

  public void forgetEvents() {
    events.reset(0);
  }

  /** Frees old events, and adapts the cache to the number of replicas. Thread: one at a time. */
  public void tidy(int replicas) throws IOException {
    events.trim(replicas);
    longReplies().trim();
    if (database.isUsable()) {
      database.resizeCache(MemoryBudget.CACHE_BYTES / replicas);
    }
  }

  /** Returns the value that begins to move the next surplus slots, which must go to a group. */
  public byte[] beginMove(int target) throws IOException {
    return database.withRanges(keys -> {
      SlotState state = requireNonNull(keys.slots());
      int first = state.surplus().nextSetBit(0);
      Preconditions.checkState(first >= 0, "the slots have changed");
      return SlotSteps.begin(
          state.plan().number(), first, SlotExport.lastSlot(keys, first), target);
    });
  }

  /** Begins an export; see {@link SlotExport}. Only one may be open at a time. */
  public Export export(SlotSteps steps, Set<String> sentScripts) throws IOException {
    return database.withKeys(keys -> {
      SlotExport records = new SlotExport(keys, steps.move(), sentScripts);
      database.observe(records);
      return new Export(steps, records);
    });
  }

  @Override
  public @Nullable Object execute(Execution execution) throws IOException {
    return executeAll(List.of(execution))[0];
  }

  @Override
  @SuppressWarnings("NullAway") // does not see the annotation of the elements in another module
  public @Nullable Object[] executeAll(List<Execution> executions) throws IOException {
    if (executions.isEmpty()) {
      return new Object[0];
    }

    SlotState before = slots();
    running.begin(events.position() + 1);
    @Nullable Object[] outputs = database.executeAll(executions);
    if (hasReleased(before, slots())) {
      // Servers cannot order the events of the new group after the reads in this one.
      running.flushed();
    }

    InstanceEvents.Sorted caused = running.end();
    long reached = position();
    Execution last = executions.get(executions.size() - 1);
    if (last.version() >= FEED_VERSION) {
      emit(caused, reached, last.effects());
    } else {
      events.keepForPolling(caused);
    }
    events.end(caused, reached);
    shared.listener.executed(this, caused.statistics().bytes() > 0);
    return outputs;
  }

  private void emit(InstanceEvents.Sorted caused, long reached, Effects to) {
    for (EventTopic topic : EventTopic.values()) {
      EventBatch batch = EventBatch.of(caused, topic, reached);
      shared.listener.emitted(id, topic, requireNonNull(lastBatches.get(topic)), batch);
      if (batch.isEmitted(topic)) {
        batch.emit(topic, to);
        lastBatches.put(topic, reached);
      }
    }
  }

  private static boolean hasReleased(@Nullable SlotState before, @Nullable SlotState after) {
    if (before == null || after == null || before.version() == after.version()) {
      return false;
    }
    BitSet released = before.owned();
    released.andNot(after.owned());
    return !released.isEmpty();
  }

  @Override
  public byte[] query(byte[] question) throws IOException {
    ByteArrayDataInput in = ByteStreams.newDataInput(question);
    byte format = in.readByte();
    return switch (format) {
      case ReplicaStatus.FORMAT -> ReplicaStatus.answer(in, database, events);
      case RoutedReads.FORMAT -> RoutedReads.answer(in, database, events.position());
      case LongReplies.FORMAT -> longReplies().answer(in);
      default -> throw Interpreter.unknown("the format " + format);
    };
  }

  @Override
  public int version() {
    return MachineVersion.NEWEST_MANAGED.number();
  }

  @Override
  public Optional<FeedOptions> feedOptions() {
    return Optional.of(FEED);
  }

  @Override
  public void discardStoredState() throws IOException {
    database.discardStoredState();
    restartEvents();
  }

  @Override
  public void beforeClose() {
    database.beginStop();
  }

  /** Leaves the database open. Its owner closes it when clients no longer find this replica. */
  @Override
  public void close() {}

  @Override
  public boolean usesTime() {
    return true;
  }

  @Override
  public long executedUpTo() {
    return database.executedUpTo();
  }

  @Override
  public Optional<Checkpoint> checkpoint() {
    Checkpoint own = database.checkpoint().orElseThrow();
    return Optional.of(
        new Checkpoint() {
          @Override
          public Snapshot capture() throws IOException {
            return own.capture();
          }

          @Override
          public boolean needsTrial() {
            return false; // As for the database.
          }

          @Override
          public void restore(long instance, Path directory) throws IOException {
            own.restore(instance, directory);
            restartEvents();
          }
        });
  }

  @Override
  public Optional<StateDigest> stateDigest() throws IOException {
    return database.stateDigest();
  }

  @Override
  public String toString() {
    return database.toString();
  }
}

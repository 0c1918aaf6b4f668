package io.github.skywalker.machine;

import io.github.skywalker.api.HistorySource;
import io.github.skywalker.api.Shard;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.feed.FeedState;
import io.github.skywalker.machine.history.HistoryFiles;
import io.github.skywalker.machine.history.InstanceNotes;
import io.github.skywalker.proto.ShardOrigin;
import io.github.skywalker.storage.checkpoint.CheckedFile;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.NotInlined;
import java.io.IOException;
import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Takes the commands of each chosen value through all stages to the machines: wake-ups, skips, the
 * feed, sessions and request ids. It owns the tables of these stages, which belong to the same
 * instance as the machines.
 *
 * <p>Thread: apply loop.
 */
public final class CommandPipeline {

  final int group;
  private final StateMachines machines;
  private final MachineFeed feed;
  private final WakeUps wakeUps;
  private final StoredResults results;

  /** Null until the group has a request with an id. */
  private @Nullable RequestTable requests;

  /** Null until a command has thrown, or the replica has had other machines. */
  private @Nullable ThrownCommands thrown;

  private final SessionTable sessions;

  private final ExecutedVersions versions;

  /** The era of the last value or checkpoint; see {@link Timestamp}. */
  private int era;

  /** The {@link Marks#isFormat9 mark} of the present value. */
  private boolean isFormat9;

  /** The time of the last value or checkpoint, in milliseconds. */
  private long lastMillis;

  /** Null between the values, and if the group keeps no history. */
  private @Nullable InstanceNotes notes;

  /**
   * Asks each machine for the last instance that it has executed.
   *
   * @param stopped whether no machine may be called any more; checked before each call
   */
  CommandPipeline(
      int group,
      MachineSource source,
      StoredResults results,
      FeedState feedState,
      Clock clock,
      BooleanSupplier stopped) {
    boolean interruptedBefore = Thread.currentThread().isInterrupted();
    this.group = group;
    this.machines = new StateMachines(group, source, feedState, clock, stopped);
    this.feed = machines.feed();
    this.results = results;
    this.sessions = new SessionTable(results);
    this.versions = new ExecutedVersions(machines.all());
    this.wakeUps = new WakeUps(machines);
    if (!interruptedBefore) {
      // A machine may have interrupted the thread, which must not affect later calls.
      var _ = Thread.interrupted();
    }
  }

  /** Thread: any. */
  public StateMachines machines() {
    return machines;
  }

  /**
   * Returns a pipeline for new machines. Asks them for the last instance that they have executed.
   * Thread: one that may block.
   *
   * @throws IllegalArgumentException if they differ from the present ones in their ids
   */
  public CommandPipeline successor(MachineSource next) {
    CommandPipeline prepared =
        new CommandPipeline(
            group, next, results, feed.state, machines.calls().clock, machines.stopped);
    if (!prepared.machines.ids().equals(machines.ids())) {
      throw new IllegalArgumentException("they must have the ids of the former ones");
    }
    return prepared;
  }

  /** Returns the table of the request ids, which the first call creates. */
  RequestTable requests() {
    if (requests == null) {
      requests = newRequestTable();
    }
    return requests;
  }

  private RequestTable newRequestTable() {
    return new RequestTable(results, () -> isFormat9);
  }

  /**
   * Returns the outputs on disk for a call with request ids; null if a start after a crash executes
   * the calls of this machine again.
   */
  @Nullable RecentOutputs recentOutputs(StateMachine machine, long instance, long time, int ids) {
    boolean isStored = machine.storesOwnState() && machine.machineId() != feed.machineId();
    return isStored && results.recentOutputs != null
        ? new RecentOutputs(results.recentOutputs, group, instance, time, ids)
        : null;
  }

  /** Returns the version in which a machine executes the next instance. */
  public int versionOf(int machine) {
    return versions.of(machine);
  }

  /** Returns the description of a machine's types in that version; empty if the group has none. */
  public String typesOf(int machine) throws IOException {
    return versions.typesOf(machine);
  }

  /**
   * Returns why the machines do not fit the group's types, if that has stopped them. Thread: any.
   */
  public @Nullable String typeConflict() {
    return versions.typeConflict;
  }

  public int sessions() {
    return sessions.size();
  }

  /**
   * Returns when an idle group needs a value: for {@link WakeUps}, for deferred messages, or to end
   * its sessions.
   */
  long wakeUpAt() {
    long timers = feed.state.split().isSealed() ? Long.MAX_VALUE : wakeUps.wakeUpAt();
    return Math.min(Math.min(timers, feed.state.split().wakeUpAt()), sessions.allExpireAt());
  }

  /** Like the other {@code execute}, for a value whose large outputs nobody needs. */
  @Nullable Object[] execute(
      long instance, long timestamp, Value value, List<Verdict> verdicts, Skips skips)
      throws ExecutionFailedException {
    try (ValueOutputs unwanted = new ValueOutputs(SpillStore.onHeap(), false)) {
      return execute(instance, timestamp, value, verdicts, skips, unwanted);
    }
  }

  /**
   * Wakes the machines that are due, and executes the entries of one value.
   *
   * @param timestamp the {@link Timestamp} of the group; 0 if it has none
   * @param skips the commands that are not executed
   * @param large takes the large outputs, which the result then has as {@link HeldBytes}
   * @return the output for each entry; null if no machine has executed it, and a {@link
   *     FirstResult} if it belongs to a request that is not executed again
   */
  @NotInlined
  @Nullable Object[] execute(
      long instance,
      long timestamp,
      Value value,
      List<Verdict> verdicts,
      Skips skips,
      ValueOutputs large)
      throws ExecutionFailedException {
    feed.checkOrigin(value);
    long time = Timestamp.millis(timestamp);
    isFormat9 = value.marks().isFormat9();
    boolean isSealed = feed.state.splitAt(time).isSealed();
    if (Timestamp.era(timestamp) != era) {
      era = Timestamp.era(timestamp);
      if (requests != null && !isSealed) {
        requests.timeWasReset(time);
      }
    }
    Instant now = Instant.ofEpochMilli(time);
    HistorySource history = beginNotes(instance, time);
    feed.begin(instance, time, versions, value.marks());
    List<StateMachine> woken =
        isSealed ? List.of() : wakeUps.begin(instance, now, value.marks().format());
    sessions.expire(time);
    MachineVersions next = versions.after(isSealed ? List.of() : value.entries(), verdicts);
    versions.requireSupported(next, machines);

    Commands commands = Commands.of(value.entries(), verdicts);
    BitSet skipped = skips.indexesIn(instance, commands.verdicts());
    if (isSealed) { // Also a command without a session.
      skipped = new BitSet();
      skipped.set(0, commands.verdicts().size());
    }
    boolean hasSteps = noteWrapped(value.entries(), verdicts);
    if (hasSteps && feed.contains(instance)) {
      commands = FeedPass.withoutSteps(commands);
      hasSteps = false;
    }
    FeedPass messages = hasSteps ? large.own(new FeedPass(feed.state, commands, time)) : null;
    var pass =
        new MachinePass(
            group,
            instance,
            now,
            value.marks(),
            skipped,
            messages,
            large,
            machines,
            versions,
            this);
    Commands due = messages == null ? commands : messages.due;
    SessionTable.Pass inSessions =
        due.spans().isEmpty() ? null : sessions.new Pass(instance, time, due, feed.state.split());
    IntToLongFunction owners =
        inSessions == null || notes == null ? _ -> SessionOwners.NODE : inSessions::ownerOf;
    return finish(
        new Begun(
            pass, inSessions, commands, value.entries().size(), timestamp, next, woken, history),
        () -> pass.execute(inSessions == null ? due : inSessions.due, owners));
  }

  /**
   * A value whose stages have decided about its commands.
   *
   * @param inSessions null if no command belongs to a session
   * @param next the versions after the value
   */
  private record Begun(
      MachinePass pass,
      SessionTable.@Nullable Pass inSessions,
      Commands commands,
      int entries,
      long timestamp,
      MachineVersions next,
      List<StateMachine> woken,
      @Nullable HistorySource history) {}

  /** Calls the machines, and then ends the value in each stage. */
  @NotInlined
  private @Nullable Object[] finish(Begun value, MachineFailedException.Rest calls)
      throws ExecutionFailedException {
    long instance = value.pass.instance();
    long time = value.pass.now().toEpochMilli();
    @Nullable Object[] outputs;
    try {
      outputs = calls.run();
    } catch (MachineFailedException failed) {
      throw failed.leaving(rest -> finish(value, rest));
    }
    if (value.inSessions != null) {
      outputs =
          value.inSessions.finish(
              outputs, value.pass.large(), id -> !machines.hasExecuted(id, instance));
    }
    FeedPass messages = value.pass.messages();
    if (messages != null && !machines.areStopped()) {
      messages.finish(outputs);
    }
    if (requests != null) {
      requests.kept.reached(instance);
    }
    // A higher version applies from the next instance on. Rule U1.
    versions.set(value.next, instance, machines);
    if (!machines.areStopped()) {
      wakeUps.end(instance, value.woken);
      wakeUps.findNext(instance, time);
      feed.end(instance, time, versions, machines.isUsed(feed.machineId()));
      if (feed.state.split().isHeld()) {
        feed.state.sealIfSettled(instance, value.timestamp, value.next.encode());
      }
      if (notes != null && value.history != null) {
        value.history.recordInto(null);
        notes.end();
      }
    }
    notes = null;
    lastMillis = time;
    return value.commands.byEntry(outputs, value.entries);
  }

  /** Sets {@link #notes}, and returns their source; null if no machine has one. */
  private @Nullable HistorySource beginNotes(long instance, long time) {
    HistoryFiles files = results.history;
    HistorySource source = files == null ? null : machines.historySourceFor(instance);
    notes = null;
    if (files != null && source != null) {
      notes = files.notes(machines.source().historyMillis(), group, instance, time, lastMillis);
      source.recordInto(notes);
    }
    return source;
  }

  /** Returns the notes about the present value; null if there are none. */
  @Nullable InstanceNotes notes() {
    return notes;
  }

  /**
   * Notes the machines in the entries of sessions and of the feed as used. Returns whether a value
   * has steps of the feed.
   */
  private boolean noteWrapped(List<Entry> entries, List<Verdict> verdicts) {
    boolean hasSteps = false;
    int noted = -1;
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      boolean isStep = entry.machine() == Entry.FEED;
      if ((isStep || entry.isOfSession()) && verdicts.get(i) == Verdict.EXECUTE) {
        int target = entry.targetMachine();
        if (target != noted) {
          machines.noteUsed(target); // Also for a repetition, as checkpoints record it.
        }
        noted = target;
        hasSteps |= isStep;
      }
    }
    return hasSteps;
  }

  /** Returns the facts about failures and former machines, which the first call creates. */
  ThrownCommands thrown() {
    if (thrown == null) {
      thrown = new ThrownCommands();
    }
    return thrown;
  }

  /** Takes the {@link #thrown} facts of the pipeline that this one replaces. */
  void follow(CommandPipeline former) {
    thrown = former.thrown();
  }

  /** Returns the result of the skipped command with an index among the {@link Commands}. */
  FirstResult resultOfSkipped(long instance, int index) {
    return thrown == null ? FirstResult.Refusal.SKIPPED : thrown.resultOf(instance, index);
  }

  /** Writes the outputs that the next start cannot get from an execution of the log. */
  void keepOutputs(CheckedFile file) throws IOException {
    byte[] encoded =
        requests != null && machines.storeOwnState() ? requests.encodeOutputs() : new byte[0];
    if (encoded.length > 0) {
      file.writeWithoutSync(encoded);
    }
  }

  /**
   * Loads the outputs that {@link Applier#keepForNextStart} has written. Must be called before the
   * first value is added. Rule E8.
   */
  public void resumeOutputs(byte[] kept) throws IOException {
    if (kept.length > 0) {
      requests().kept.load(kept);
    }
  }

  /**
   * Frees the results that the node keeps for repetitions in this group. Call it after {@link
   * Applier#close}, when no call of a machine runs and all captures are closed. Thread: any.
   */
  public void releaseResults() {
    sessions.clear();
    if (requests != null) {
      requests.kept.dropUpTo(Long.MAX_VALUE);
      requests.clear();
    }
  }

  /**
   * Drops one machine that has a supplier, and creates an empty one. Any other machine stays. In
   * both cases, the caller must then load the present state into it. No capture may use it.
   */
  public void renew(int machine) {
    machines.release(machine);
    wakeUps.restored();
    var _ = machines.renew(machine, versions.of(machine));
    tellOrigin();
    wakeUps.restored();
    machines.source().closeReplaced();
  }

  /** Captures the state of all machines and tables. */
  Capture capture(long instance) throws IOException {
    if (results.history != null && machines.historySourceFor(Long.MAX_VALUE) != null) {
      results.history.write(); // No start executes the instances before a checkpoint again.
    }
    try {
      byte[] open = sessions.encode();
      RequestTable table = requests != null ? requests : newRequestTable();
      return Capture.of(
          instance,
          machines.all(),
          table.isEmpty() && open.length == 0 ? null : table.copy(open),
          feed.state.capture(),
          machines.calls()::begin);
    } finally {
      machines.calls().end();
    }
  }

  /**
   * Loads a checkpoint into the machines. If {@code trusted}, skips those that have already
   * executed its instance.
   *
   * @param timestamp the time of the group at that instance, as for {@link #execute}
   * @param trusted see {@link ApplyQueue#restore}
   * @return false if no machine may be called any more, and a machine has not loaded the checkpoint
   */
  boolean restore(long instance, long timestamp, CheckpointSource checkpoint, boolean trusted)
      throws IOException, ExecutionFailedException {
    return restore(instance, timestamp, checkpoint.versions(), checkpoint, trusted);
  }

  /** Like the other {@code restore}, for a caller that knows the versions at that instance. */
  boolean restore(
      long instance,
      long timestamp,
      MachineVersions reached,
      CheckpointSource checkpoint,
      boolean trusted)
      throws IOException, ExecutionFailedException {
    versions.requireSupported(reached, machines);
    versions.set(reached, instance, machines);
    era = Timestamp.era(timestamp);
    RequestTable table = requests();
    lastMillis = Timestamp.millis(timestamp);
    table.kept.dropUpTo(instance);
    byte[] open = table.restore(checkpoint.requests());
    requests = table.isUnused() ? null : table;
    feed.restore(instance, checkpoint, versions, trusted);
    // The first checkpoint of a shard has the file of its parent, whose sessions end there.
    boolean isFirst = instance == feed.state.split().state().getOrigin().getInstance();
    sessions.restore(isFirst ? new byte[0] : open);
    if (!machines.restore(instance, reached, checkpoint, trusted)) {
      return false;
    }
    tellOrigin();
    wakeUps.restored();
    wakeUps.findNext(instance, Timestamp.millis(timestamp));
    return true;
  }

  private void tellOrigin() {
    ShardOrigin origin = feed.state.split().state().getOrigin();
    Shard.ofGroup(origin.getName())
        .ifPresent(shard ->
            machines.all().stream()
                .flatMap(machine -> machine.splitting().stream())
                .forEach(splitting -> splitting.onSplit(shard, origin.getFirstCount())));
  }
}

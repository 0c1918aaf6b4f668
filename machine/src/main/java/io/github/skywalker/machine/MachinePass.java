package io.github.skywalker.machine;

import static io.github.skywalker.machine.RequestTable.fingerprintOf;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.BuiltInState.Verdict;
import io.github.skywalker.machine.MachineFailedException.Rest;
import io.github.skywalker.machine.history.InstanceNotes;
import io.github.skywalker.util.HeldBytes;
import io.github.skywalker.util.NotInlined;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The last stage of the {@link CommandPipeline} for one value. It drops repeated request ids, and
 * passes the other commands to their machines. Thread: apply loop.
 *
 * @param skipped the indexes of the commands that are skipped. Rule K3.
 * @param messages the messages and replies of the value; null if it has no steps of the feed
 * @param large takes the large outputs
 */
record MachinePass(
    int group,
    long instance,
    Instant now,
    Marks marks,
    BitSet skipped,
    @Nullable FeedPass messages,
    ValueOutputs large,
    StateMachines machines,
    ExecutedVersions versions,
    CommandPipeline pipeline) {

  private static final @Nullable Object[] NO_RESULTS = {};

  /**
   * Executes the commands that are due, and returns the output of each command.
   *
   * @param owners returns the owner of the session of the command at an index
   */
  @NotInlined
  @Nullable Object[] execute(Commands commands, IntToLongFunction owners)
      throws ExecutionFailedException {
    List<Entry> entries = commands.headers();
    @Nullable Object[] outputs = new @Nullable Object[entries.size()];
    boolean[] isDue = new boolean[entries.size()];
    for (int i = 0; i < isDue.length; i++) {
      int machine = entries.get(i).machine();
      boolean isBuiltIn =
          machine == Entry.TIME_RESET
              || machine == Entry.RAISE_VERSIONS
              || machine == Entry.SKIP
              || machine == Entry.DECISION;
      isDue[i] = commands.verdicts().get(i) == Verdict.EXECUTE && !isBuiltIn;
    }
    return executeDue(commands, owners, isDue, outputs, null);
  }

  /**
   * Executes the due commands, one machine after the other.
   *
   * @param interrupted the rest of the commands of the last machine; null if there is none
   */
  private @Nullable Object[] executeDue(
      Commands commands,
      IntToLongFunction owners,
      boolean[] isDue,
      @Nullable Object[] outputs,
      @Nullable Rest interrupted)
      throws ExecutionFailedException {
    try {
      if (interrupted != null) {
        var _ = interrupted.run();
      }
      for (int i = 0; i < isDue.length; i++) {
        if (isDue[i] && !machines.areStopped()) {
          executeFrom(i, commands, owners, isDue, outputs);
        }
      }
      return outputs;
    } catch (MachineFailedException failed) {
      throw failed.leaving(rest -> executeDue(commands, owners, isDue, outputs, rest));
    }
  }

  /**
   * Executes all due entries that have the same machine as the first due entry. One call passes all
   * of them, so that a machine that stores its own state can store the instance together with it.
   */
  @NotInlined
  private void executeFrom(
      int first,
      Commands commands,
      IntToLongFunction owners,
      boolean[] isDue,
      @Nullable Object[] outputs)
      throws ExecutionFailedException {
    List<Entry> entries = commands.headers();
    int id = entries.get(first).machine();
    StateMachine machine = machines.forCommand(id, instance);
    int[] indexes = new int[entries.size() - first];
    int count = 0;
    Map<RequestId, Integer> requested = Map.of();
    Map<Integer, RequestId> repeated = Map.of();
    for (int i = first; i < isDue.length; i++) {
      Entry entry = entries.get(i);
      if (!isDue[i] || entry.machine() != id) {
        continue;
      }
      isDue[i] = false;
      RequestId request = entry.request();
      // The search advances the table, also on a replica that passes the command to its machine.
      if (request != null && (marks.isFormat9() || !skipped.get(i))) {
        outputs[i] = find(request, commands.entry(i));
      }
      if (skipped.get(i)) {
        outputs[i] = pipeline.resultOfSkipped(instance, i);
      }
      if (outputs[i] != null) {
        continue;
      }
      if (request != null && requested.isEmpty()) {
        requested = new TreeMap<>();
        repeated = new TreeMap<>();
      }
      if (request != null && requested.putIfAbsent(request, i) != null) {
        repeated.put(i, request);
      } else {
        indexes[count++] = i;
      }
    }
    boolean isNew = !machines.hasExecuted(id, instance);
    List<Execution> executions = count == 0 ? List.of() : executions(id, commands, indexes, count);
    RecentOutputs recent =
        requested.isEmpty()
            ? null
            : pipeline.recentOutputs(machine, instance, now.toEpochMilli(), requested.size());
    InstanceNotes notes = pipeline.notes();
    if (notes != null) {
      notes.executing(executions, position -> owners.applyAsLong(indexes[position]));
    }
    boolean isCalled = isNew && count > 0;
    RequestMeter meter = isCalled ? machines.source().meter() : null;
    RequestMeter.Call measured =
        meter == null ? null : meter.begin(group, machine, commands, indexes, count);
    Batch batch = new Batch(commands, indexes, requested, repeated, isNew, recent, measured);
    var _ = finish(batch, outputs, () -> isCalled ? call(machine, executions, batch) : NO_RESULTS);
  }

  /**
   * The due commands of one machine.
   *
   * @param indexes the index of each execution among the commands
   * @param requested the requests that are executed now, with the index of their entry
   * @param repeated the further entries of these requests
   * @param isNew false if the stored state of the machine contains the value
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Batch(
      Commands commands,
      int[] indexes,
      Map<RequestId, Integer> requested,
      Map<Integer, RequestId> repeated,
      boolean isNew,
      @Nullable RecentOutputs recent,
      RequestMeter.@Nullable Call measured) {}

  /** Runs the call of a machine, and takes its results. */
  private @Nullable Object[] finish(Batch batch, @Nullable Object[] outputs, Rest call)
      throws ExecutionFailedException {
    @Nullable Object[] results;
    try {
      results = call.run();
    } catch (MachineFailedException failed) {
      if (batch.measured != null && failed.rest != null) {
        batch.measured.executed(failed.thrownAt(), null);
      }
      int index = failed.inValue(position -> batch.indexes[position]).thrownAt();
      RequestId request = index < 0 ? null : batch.commands.headers().get(index).request();
      if (request != null && batch.repeated.containsValue(request)) {
        failed.rest = null; // A replica that knows the skip executes the repetition in its place.
      }
      throw failed.leaving(rest -> finish(batch, outputs, rest));
    }
    for (int position = 0; position < results.length; position++) {
      outputs[batch.indexes[position]] = results[position];
    }
    if (batch.measured != null) {
      batch.measured.end();
    }
    if (!batch.requested.isEmpty()) {
      batch.requested.values().removeIf(i -> outputs[i] instanceof FirstResult.Thrown);
      remember(batch.requested, batch.commands, outputs, batch.isNew, batch.recent);
      batch.repeated.forEach((i, request) -> outputs[i] = find(request, batch.commands.entry(i)));
    }
    return outputs;
  }

  private @Nullable FirstResult find(RequestId request, Entry entry) {
    return large.holdRepeated(
        pipeline.requests().find(request, fingerprintOf(entry), now.toEpochMilli()));
  }

  /** Adds the executed requests to their table. A large output without a copy is not kept. */
  private void remember(
      Map<RequestId, Integer> requested,
      Commands commands,
      @Nullable Object[] outputs,
      boolean isNew,
      @Nullable RecentOutputs recent) {
    Map<HeldBytes, byte[]> copies = large.copyNewest();
    long time = now.toEpochMilli();
    requested.forEach((request, i) -> {
      byte[] copy = outputs[i] instanceof HeldBytes held ? copies.get(held) : null;
      Object output = copy != null ? copy : outputs[i];
      FirstResult.Executed stored = isNew || recent == null ? null : recent.find(request);
      pipeline
          .requests()
          .add(
              request,
              fingerprintOf(commands.entry(i)),
              time,
              instance,
              stored != null ? stored.output() : output,
              isNew || stored != null);
    });
  }

  private List<Execution> executions(int id, Commands commands, int[] indexes, int count) {
    List<Execution> executions = new ArrayList<>(count);
    Payloads payloads = new Payloads();
    int version = versions.of(id);
    Effects effects = machines.feed().effectsOf(id);
    for (int position = 0; position < count; position++) {
      int i = indexes[position];
      Entry entry = commands.headers().get(i);
      executions.add(
          new Execution(
              group,
              instance,
              entry.node(),
              count == 1
                  ? commands.entry(i).payload()
                  : payloads.of(entry.bytes(), commands.offsetOf(i), commands.lengthOf(i)),
              now,
              version,
              marks.isDiskFull(),
              effects,
              messages == null ? Optional.empty() : messages.sender(i),
              messages == null ? Optional.empty() : messages.reply(i),
              entry.checks().validity(),
              marks.format()));
    }
    return executions;
  }

  private @Nullable Object[] call(StateMachine machine, List<Execution> executions, Batch batch)
      throws MachineFailedException {
    RecentOutputs recent = batch.recent;
    return machines
        .calls()
        .execute(
            machine,
            instance,
            executions,
            (position, output) -> {
              if (batch.measured != null) {
                batch.measured.executed(position, output);
              }
              int index = batch.indexes[position];
              RequestId request =
                  recent == null ? null : batch.commands.headers().get(index).request();
              if (recent != null && request != null) {
                recent.add(request, output);
              }
              return hold(index, output);
            });
  }

  private @Nullable Object hold(int command, @Nullable Object output) {
    return messages != null && messages.takes(command, output) ? null : large.hold(copyOf(output));
  }

  /** A machine may write its next output into the same array. */
  private static @Nullable Object copyOf(@Nullable Object output) {
    return output instanceof byte[] bytes && bytes.length > 0 ? bytes.clone() : output;
  }

  /**
   * Creates read-only views of the payloads of one value. The entries of a received value share an
   * array, so each entry needs only one slice of a shared buffer.
   */
  private static final class Payloads {
    private byte @Nullable [] array;
    private @Nullable ByteBuffer whole;

    /** Returns the same as {@link Entry#payload}. */
    @SuppressWarnings("ReferenceEquality") // The identity is meant.
    ByteBuffer of(byte[] bytes, int offset, int length) {
      if (length == bytes.length) {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
      }
      if (whole == null || array != bytes) {
        array = bytes;
        whole = ByteBuffer.wrap(array).asReadOnlyBuffer();
      }
      return whole.slice(offset, length);
    }
  }
}

package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Effects;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.MessageKeys;
import io.github.skywalker.api.MessageReply;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Validity;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.testkit.sim.world.Payload;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One call of a user's machine. All nodes make the same calls in the same order.
 *
 * @param time the time of the group
 * @param isWakeUp whether the method is {@link StateMachine#wakeUp}; otherwise, it is {@link
 *     StateMachine#executeAll}
 * @param commands the commands of the instance for this machine
 * @param version the version of the group during the call
 */
@NullMarked
record MachineCall(
    int group, long instance, Instant time, boolean isWakeUp, List<Command> commands, int version) {

  /** A user's command, a message or a reply, with the fields of its {@link Execution}. */
  record Command(
      int origin,
      byte[] bytes,
      boolean isDiskFull,
      Optional<String> sender,
      Optional<MessageReply> reply) {}

  /** Whether a client of the simulator has proposed the value, which is then a {@link Payload}. */
  static boolean isProposal(Execution execution) {
    return execution.sender().isEmpty() && execution.reply().isEmpty();
  }

  /** The call for executions whose values carry a user's commands. */
  static MachineCall of(List<Execution> executions) {
    List<Command> commands = new ArrayList<>();
    for (Execution each : executions) {
      byte[] bytes = isProposal(each) ? Payload.command(each.value()) : each.copyValue();
      commands.add(
          new Command(each.origin(), bytes, each.isDiskFull(), each.sender(), each.reply()));
    }
    Execution first = executions.get(0);
    return new MachineCall(
        first.group(), first.instance(), first.time(), false, commands, first.version());
  }

  /** Returns a wake-up in the same group, at a later instance. */
  MachineCall laterWakeUp(int instances, Instant at, int inVersion) {
    return new MachineCall(group, instance + instances, at, true, List.of(), inVersion);
  }

  /** Returns the same call in another group. */
  MachineCall inGroup(int other) {
    return new MachineCall(other, instance, time, isWakeUp, commands, version);
  }

  /** The position among all calls of the machine. */
  long order() {
    return 2 * instance + (isWakeUp ? 0 : 1);
  }

  /**
   * Makes the call, and returns the outputs. Afterwards the bytes of the commands are overwritten,
   * because a machine must not use them any more.
   *
   * @param filler the value that replaces each byte
   */
  List<@Nullable Object> make(StateMachine machine, byte filler, CallEffects effects)
      throws Exception {
    return make(machine, filler, effects, array -> {});
  }

  /** Like the other {@code make}, and shows each array that the machine passes on as an output. */
  List<@Nullable Object> make(
      StateMachine machine, byte filler, CallEffects effects, Consumer<byte[]> arrays)
      throws Exception {
    boolean isBeforeFeed =
        machine.feedOptions().filter(feed -> version < feed.sinceVersion()).isPresent();
    try {
      machine.onGroupVersion(version); // The machine of a second run has no node.
      return call(machine, filler, isBeforeFeed ? Effects.NONE : effects, arrays);
    } finally {
      effects.end();
    }
  }

  /** A machine may change the arrays of a reply. */
  private static MessageReply copyOf(MessageReply reply) {
    return new MessageReply(
        reply.target(),
        reply.command().clone(),
        reply.outcome(),
        reply.output().clone(),
        reply.keys().map(MessageKeys::copy));
  }

  private List<@Nullable Object> call(
      StateMachine machine, byte filler, Effects effects, Consumer<byte[]> arrays)
      throws Exception {
    if (isWakeUp) {
      boolean hasMore = true;
      while (hasMore) {
        hasMore = machine.wakeUpStep(time, effects, NodeDirectory.NEWEST_FORMAT);
      }
      return List.of();
    }
    List<byte[]> values = new ArrayList<>();
    List<Execution> executions = new ArrayList<>();
    for (Command command : commands) {
      byte[] value = command.bytes().clone();
      values.add(value);
      ByteBuffer view = ByteBuffer.wrap(value).asReadOnlyBuffer();
      executions.add(
          new Execution(
              group,
              instance,
              command.origin(),
              view,
              time,
              version,
              command.isDiskFull(),
              effects,
              command.sender(),
              command.reply().map(MachineCall::copyOf),
              Validity.UNCHECKED,
              NodeDirectory.NEWEST_FORMAT));
    }
    List<@Nullable Object> passed = new ArrayList<>();
    machine.executeEach(
        executions,
        output -> {
          if (output instanceof byte[] bytes) {
            arrays.accept(bytes);
            passed.add(bytes.clone());
          } else {
            passed.add(output);
          }
        });
    @Nullable Object[] outputs = passed.toArray();
    values.forEach(value -> Arrays.fill(value, filler));
    if (outputs.length != commands.size()) {
      throw new IllegalStateException(
          "executeAll returned " + outputs.length + " outputs for " + commands.size() + " values");
    }
    List<@Nullable Object> list = new ArrayList<>();
    for (int i = 0; i < outputs.length; i++) {
      // A node ignores the output for a reply.
      list.add(commands.get(i).reply().isPresent() ? null : outputs[i]);
    }
    return Collections.unmodifiableList(list);
  }
}

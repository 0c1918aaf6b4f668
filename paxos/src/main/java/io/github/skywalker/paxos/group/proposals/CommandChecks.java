package io.github.skywalker.paxos.group.proposals;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.CommandCheck;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Validity;
import io.github.skywalker.machine.EntryChecks;
import io.github.skywalker.util.MemoryAlarm;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the machines understand a command, before it enters the log. Rule E18.
 *
 * <p>Thread: any.
 */
record CommandChecks(Map<Integer, CommandCheck> byMachine) {

  private static final Logger log = LoggerFactory.getLogger(CommandChecks.class);

  private static final CommandChecks NONE = new CommandChecks(Map.of());

  static CommandChecks of(List<StateMachine> machines) {
    Map<Integer, CommandCheck> found = new HashMap<>();
    for (StateMachine machine : machines) {
      machine.commandCheck().ifPresent(check -> found.put(machine.machineId(), check));
    }
    return found.isEmpty() ? NONE : new CommandChecks(Map.copyOf(found));
  }

  /** Returns the checks of the entry with one command. */
  EntryChecks of(int machine, byte[] command, ProposeOptions how) {
    CommandCheck check = checkOf(machine);
    return of(check == null ? Validity.UNCHECKED : run(check, command.clone()), how);
  }

  /** Returns the checks of the entry with one command. */
  EntryChecks of(int machine, ByteString command, ProposeOptions how) {
    CommandCheck check = checkOf(machine);
    return of(check == null ? Validity.UNCHECKED : run(check, command.toByteArray()), how);
  }

  private static EntryChecks of(Validity validity, ProposeOptions how) {
    return EntryChecks.of(validity, how.requestId().isPresent());
  }

  /**
   * Returns the checks of a run; null if a command is invalid, and so needs an entry of its own.
   */
  @Nullable EntryChecks ofRun(int machine, List<ByteString> commands, ProposeOptions how) {
    CommandCheck check = checkOf(machine);
    if (check == null) {
      return of(Validity.UNCHECKED, how);
    }
    for (ByteString command : commands) {
      if (run(check, command.toByteArray()) == Validity.INVALID) {
        return null;
      }
    }
    return of(Validity.VALID, how);
  }

  private @Nullable CommandCheck checkOf(int machine) {
    return byMachine.isEmpty() ? null : byMachine.get(machine); // Saves boxing the id.
  }

  private static Validity run(CommandCheck check, byte[] command) {
    try {
      return check.isValid(command) ? Validity.VALID : Validity.INVALID;
    } catch (Throwable fault) {
      MemoryAlarm.check(fault);
      log.debug("The check of a command of {} bytes has thrown.", command.length, fault);
      return Validity.INVALID;
    }
  }
}

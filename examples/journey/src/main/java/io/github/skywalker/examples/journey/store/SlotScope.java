package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.keyspace.ScanCursor;
import io.github.skywalker.examples.journey.keyspace.SlotState;
import io.github.skywalker.examples.journey.keyspace.Slots;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The slots that a command or transaction needs: one slot, or one of the negative constants. A
 * server routes by this number, and the group checks it against its {@link SlotState}.
 */
public final class SlotScope {

  /** No keys are needed, as for PUBLISH. Group 0 executes such commands. */
  public static final int NONE = -1;

  /** Any slots are needed together, so one group must serve all of them. */
  public static final int ALL = -2;

  /** Each group executes the write for the slots that it serves, as for FLUSHALL. */
  public static final int EACH = -3;

  /** Each group executes the read for the slots that it owns, as for DBSIZE. */
  public static final int EACH_READ = -4;

  /**
   * The server has checked the slots against one version of the state, which the group must still
   * have. Since format 4.
   */
  public static final int UNCHANGED = -5;

  private SlotScope() {}

  /** Returns the scope of a data command. */
  public static int of(byte[][] words) {
    return of(requireNonNull(DataCommands.find(words[0])), words);
  }

  public static int of(CommandSpec spec, byte[][] words) {
    List<byte[]> keys = spec.keys(words);
    if (keys.isEmpty()) {
      return switch (spec.name()) {
        case "scan" -> ScanCursor.slotOf(words[1]);
        case "script", "config" -> ALL;
        // Also a command such as OBJECT HELP, or one whose keys cannot be located, needs no slot.
        default -> spec.concernsAllKeys() ? ALL : NONE;
      };
    }
    return of(keys);
  }

  public static int of(List<byte[]> keys) {
    int scope = NONE;
    for (byte[] key : keys) {
      scope = join(scope, Slots.of(key));
    }
    return scope;
  }

  /** Returns the scope of the commands and watched keys of an encoded {@link Proposal}. */
  public static int ofProposal(byte[] value) {
    int scope = NONE;
    for (Proposal.Step step : Proposal.decode(ByteBuffer.wrap(value))) {
      if (step.kind() == Proposal.WATCH) {
        scope = join(scope, Slots.of(step.words()[0]));
      } else if (step.isCommand()) {
        scope = join(scope, of(step.words()));
      }
    }
    return scope;
  }

  private static int join(int one, int other) {
    if (one == NONE || other == NONE) {
      return one == NONE ? other : one;
    }
    return one == other ? one : ALL;
  }

  public static boolean isServed(int scope, SlotState state) {
    return switch (scope) {
      case NONE, EACH_READ -> true;
      // FLUSHALL must neither delete nor spare keys whose owner is undecided.
      case EACH -> !state.awaitsSlots();
      case ALL -> state.servesAll();
      default -> state.serves(scope);
    };
  }
}

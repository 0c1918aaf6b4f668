package io.github.skywalker.examples.journey.store;

import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import io.github.skywalker.api.Execution;
import io.github.skywalker.examples.journey.commands.CommandRunner;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.MoveRunner;
import io.github.skywalker.examples.journey.commands.Replies;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Distribution;
import io.github.skywalker.examples.journey.keyspace.Eviction;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.Migration;
import io.github.skywalker.examples.journey.keyspace.RecordKeys;
import io.github.skywalker.examples.journey.keyspace.Records;
import io.github.skywalker.examples.journey.keyspace.Watches;
import io.github.skywalker.examples.journey.legacy.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** Decodes the values of the log, and executes them on the keys. Guarded by the database's lock. */
final class Interpreter implements Command.Handler<Object> {

  private static final String MOVING =
      "TRYAGAIN the keys are being moved to their hash slots; \"journey reshard\" shows the"
          + " progress";
  private static final String OTHER_GROUP = "TRYAGAIN a key belongs to another group";
  private static final String NO_TIME = "TRYAGAIN the group has no time yet";

  private static final String ONE_DATABASE =
      "ERR the keys are sharded now, so only database 0 exists";

  private final Keyspace keys;
  private final Records records;
  private final CommandRunner runner;
  private final MoveRunner moves;
  private final Eviction eviction;
  private final LongReplies longReplies;
  private ReplyBudget budget = new ReplyBudget();

  Interpreter(Keyspace keys, Records records, LongReplies longReplies) {
    this.longReplies = longReplies;
    this.keys = keys;
    this.records = records;
    this.runner = new CommandRunner(keys);
    this.moves = new MoveRunner(runner);
    this.eviction = new Eviction(keys);
  }

  /**
   * Returns the exception for a value that a later version has written. If the value were ignored,
   * the replicas would diverge.
   */
  static IllegalArgumentException unknown(String part) {
    return new IllegalArgumentException(
        "The command has "
            + part
            + ", which this version does not know. Run the version that wrote it, or a later one.");
  }

  void beginInstance() {
    moves.beginInstance();
    budget = new ReplyBudget();
  }

  Object execute(Execution execution) throws IOException {
    keys.executeIn(MachineVersion.of(execution.version()));
    ByteBuffer value = execution.value();
    long time = execution.time().toEpochMilli();
    byte format = value.hasRemaining() ? value.get(value.position()) : 0;
    switch (format) {
      case RoutedProposal.FORMAT -> {
        return RoutedProposal.execute(execution, keys, this, longReplies);
      }
      case SlotSteps.FORMAT -> {
        return SlotSteps.execute(execution, keys);
      }
      case SessionUpdate.FORMAT -> {
        return updateSession(execution, time);
      }
      default -> {}
    }
    if (format != Proposal.FORMAT_2 && format != Proposal.FORMAT_3) {
      if (!isFormat1()) {
        keys.beginProposal(time);
      }
      return Command.decode(value).handle(this);
    }
    keys.workspace().use(4L * value.remaining());
    Iterable<Proposal.Step> steps = Proposal.decode(value);
    if (time == 0) {
      return Replies.refused(NO_TIME);
    }
    if (isFormat1()) {
      new Migration(keys).convert();
    }
    if (format == Proposal.FORMAT_3) {
      keys.useFormat3();
    }
    runner.begin(keys.beginProposal(time) ^ (time << 20));
    if (value.remaining() > 1 && Maintenance.includes(value.get(value.position() + 1))) {
      steps.forEach(step -> Maintenance.execute(step, keys));
      return keys.summary();
    }
    // Format 2 does not mark its transactions, so the limit could refuse a part of one.
    boolean isLimited = format == Proposal.FORMAT_3;
    runner.setShortage(isLimited ? makeRoom(execution) : null); // Before the watched keys.
    Replies refused = check(steps);
    return refused == null ? run(steps, execution, isLimited) : refused;
  }

  private byte[] updateSession(Execution execution, long time) {
    if (isFormat1()) {
      new Migration(keys).convert();
    }
    keys.useFormat3();
    runner.begin(keys.beginProposal(time));
    return SessionUpdate.execute(execution.copyValue(), keys, moves);
  }

  /** Evicts keys if necessary. Returns the error for commands that add data; null if they may. */
  private @Nullable String makeRoom(Execution execution) {
    if (!eviction.makeRoom()) {
      return CommandRunner.FULL;
    }
    return execution.isDiskFull() ? CommandRunner.DISK_FULL : null;
  }

  /** Returns the output of commands that must not be executed; otherwise null. */
  private @Nullable Replies check(Iterable<Proposal.Step> steps) {
    for (Proposal.Step step : steps) {
      byte[][] words = step.words();
      if (Maintenance.includes(step.kind())) {
        throw unknown("kind " + step.kind());
      } else if (step.kind() == Proposal.DATABASE) {
        if (words[0][0] != 0 && !keys.hasDatabases()) {
          return Replies.refused(ONE_DATABASE);
        }
        keys.select(words[0][0]);
      } else if (step.kind() == Proposal.WATCH) {
        if (!keys.owns(words[0])
            || !new Watches(keys).isUnchanged(words[0], Longs.fromByteArray(words[1]))) {
          return Replies.aborted();
        }
      } else if (step.isCommand()) {
        CommandSpec command = step.command();
        if (command == null) {
          throw unknown("the name " + Bytes.text(words[0]));
        }
        String refusal = refusal(command, words);
        if (refusal != null) {
          return Replies.refused(refusal);
        }
      }
    }
    return null;
  }

  private Replies run(Iterable<Proposal.Step> steps, Execution execution, boolean isLimited) {
    int origin = execution.origin();
    Replies out = new Replies();
    ReplyBudget.Share share = budget.shareOf(origin, Proposal.ANONYMOUS);
    keys.select(0);
    BitSet growing = null;
    boolean isInTransaction = false;
    int firstOfTransaction = 0;
    for (Proposal.Step step : steps) {
      if (step.kind() == Proposal.CONNECTION || step.kind() == Proposal.CLUSTER_CONNECTION) {
        runner.setClusterMode(step.kind() == Proposal.CLUSTER_CONNECTION);
        long connection = Longs.fromByteArray(step.words()[0]);
        share = budget.shareOf(origin, connection);
        out.writtenTo(keys.listener().caller(connection));
      } else if (step.kind() == Proposal.DATABASE) {
        keys.select(step.words()[0][0]);
      } else if (step.kind() != Proposal.WATCH) {
        if (isLimited && !isInTransaction && out.count() > 0) {
          runner.setShortage(makeRoom(execution));
        }
        if (step.kind() == Proposal.TRANSACTION) {
          isInTransaction = !isInTransaction;
          if (isInTransaction) {
            firstOfTransaction = out.count();
            keys.savepoint().open();
          } else {
            endTransaction(firstOfTransaction, share, out);
          }
          growing = growing == null && runner.isFull() ? growingTransactions(steps) : growing;
        } else if (isInTransaction && runner.isFull() && requireNonNull(growing).get(out.count())) {
          out.discard(execution.isDiskFull());
        } else if (runner.reachedLimit() != null) {
          out.discard();
        } else {
          run(step, share, out);
        }
        if (isLimited && !isInTransaction) {
          moves.serve();
        }
      }
    }
    moves.serve();
    out.trim();
    return out;
  }

  private void endTransaction(int firstReply, ReplyBudget.Share share, Replies out) {
    String limit = runner.reachedLimit();
    if (limit == null) {
      keys.savepoint().commit();
      return;
    }
    runner.undo();
    int before = out.countedBytes();
    out.discardFrom(firstReply, limit);
    share.use(out.countedBytes() - before);
  }

  private void run(Proposal.Step step, ReplyBudget.Share share, Replies out) {
    int before = out.countedBytes();
    out.allow(share.room(keys));
    CommandSpec command = requireNonNull(step.command());
    runner.run(command, step.words(), step.kind() == Proposal.RESP3_COMMAND, out);
    share.use(out.countedBytes() - before);
    keys.workspace().useInInstance(budget.usedBytes());
  }

  /** Returns the indexes of all commands of the transactions that can increase the data. */
  private static BitSet growingTransactions(Iterable<Proposal.Step> steps) {
    BitSet commands = new BitSet();
    int first = 0;
    int next = 0;
    boolean grows = false;
    for (Proposal.Step step : steps) {
      if (step.kind() == Proposal.TRANSACTION) {
        commands.set(first, next, grows); // The commands between transactions are never looked up.
        first = next;
        grows = false;
      } else if (step.isCommand()) {
        grows |= requireNonNull(step.command()).grows();
        next++;
      }
    }
    return commands;
  }

  void read(CommandSpec command, byte[][] words, boolean resp3, Replies out) {
    if (!command.isReadOnly()) {
      throw new IllegalArgumentException(command.name() + " must be proposed");
    }
    String refusal = refusal(command, words);
    if (refusal == null && !isFormat1()) {
      runner.begin(ThreadLocalRandom.current().nextLong());
      runner.run(command, words, resp3, out);
      return;
    }
    out.begin(resp3);
    try {
      if (refusal != null) {
        out.error(refusal);
      } else if (command.name().equals("get")) {
        command.check(words, keys.limits());
        out.bulk(oldString(words[1]));
      } else {
        out.error(Store.LOADING); // Group 0 has left format 1 before this one.
      }
    } catch (CommandException error) {
      out.error(error.text());
    }
    out.finish();
  }

  private byte @Nullable [] oldString(byte[] key) {
    return records.get(RecordKeys.data(key));
  }

  private @Nullable String refusal(CommandSpec command, byte[][] words) {
    return refusal(keys.ownsAll() ? List.of() : command.storedKeys(words));
  }

  /**
   * Returns the error for a command while the keys are moving, or if a server has routed it here by
   * an outdated distribution; otherwise null.
   */
  private @Nullable String refusal(List<byte[]> names) {
    if (keys.distribution() == Distribution.MOVING) {
      return MOVING;
    }
    for (int i = 0; i < names.size(); i++) {
      if (!keys.owns(names.get(i))) {
        return OTHER_GROUP;
      }
    }
    return null;
  }

  @Override
  public Object set(Command.Set set) {
    if (isFormat1()) {
      records.put(RecordKeys.data(set.key()), set.value());
      return Command.OK;
    }
    String refusal = refusal(List.of(set.key()));
    if (refusal != null) {
      return Replies.refused(refusal);
    }
    keys.setString(set.key(), set.value(), Keyspace.NEVER);
    keys.endCommand();
    return Command.OK;
  }

  @Override
  public Object delete(Command.Delete delete) {
    String refusal = isFormat1() ? null : refusal(delete.keys());
    if (refusal != null) {
      return Replies.refused(refusal);
    }
    long removed = 0;
    for (byte[] key : delete.keys()) {
      if (!isFormat1()) {
        removed += keys.remove(key) ? 1 : 0;
      } else if (oldString(key) != null) {
        records.delete(RecordKeys.data(key));
        removed++;
      }
    }
    keys.endCommand();
    return removed;
  }

  private boolean isFormat1() {
    return keys.distribution() == Distribution.FORMAT_1;
  }
}

package io.github.skywalker.examples.journey.commands;

import com.google.common.hash.Hashing;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.EventClass;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Executes commands on the keys of one group. Not thread-safe. */
public final class CommandRunner {

  /** The error for a command that would increase the data beyond its limit. */
  public static final String FULL = "OOM command not allowed when used memory > 'maxmemory'.";

  /** The error for such a command while the disks of the group are full. */
  public static final String DISK_FULL =
      "OOM command not allowed when the disks are full. Delete keys, or enlarge the disks.";

  final Keyspace keys;
  final ScriptCommands scripts;

  private final CommandMeter meter = new CommandMeter();

  private long seed;
  private @Nullable Random random;

  /** The error for commands that can increase the data; null if they are allowed. */
  private @Nullable String shortage;

  private boolean isClusterMode;

  /** The error of the limit that a command of the open script or transaction has reached. */
  private @Nullable String reachedLimit;

  public CommandRunner(Keyspace keys) {
    this.keys = keys;
    this.scripts = new ScriptCommands(keys);
  }

  /** Begins a proposal or a read. {@code next} is the seed for its random choices. */
  public void begin(long next) {
    scripts.beginProposal();
    seed = next;
    random = null;
    shortage = null;
    isClusterMode = false;
  }

  /** Sets the error for the following commands that can increase the data; null allows them. */
  public void setShortage(@Nullable String error) {
    shortage = error;
  }

  public @Nullable String shortage() {
    return shortage;
  }

  public boolean isFull() {
    return shortage != null;
  }

  /** Refuses a command that increases the data, if there is a shortage. */
  void requireRoom(Call call, boolean grows) {
    if (shortage != null) {
      call.require(!grows, shortage);
    }
  }

  /** Sets whether the following commands must stay in database 0, even if the group has others. */
  public void setClusterMode(boolean clusterMode) {
    isClusterMode = clusterMode;
  }

  /** Returns whether the command has only database 0, as in Redis Cluster. */
  boolean isClusterMode() {
    return isClusterMode || keys.isSharded();
  }

  /** Returns a generator whose algorithm is the same in all versions of Java. */
  Random random() {
    if (random == null) {
      random = new Random(Hashing.murmur3_128().hashLong(seed).asLong());
    }
    return random;
  }

  /** Returns the error for which the open script or transaction must be undone; otherwise null. */
  public @Nullable String reachedLimit() {
    return reachedLimit;
  }

  /** Undoes the open script or transaction. */
  public void undo() {
    reachedLimit = null;
    keys.savepoint().undo();
    scripts.forgetCompiled();
  }

  /** Executes a command, and appends its reply, which may be an error. */
  public void run(CommandSpec command, byte[][] words, boolean resp3, Replies out) {
    run(new Call(this, command, words, out, false), resp3);
  }

  void run(Call call, boolean resp3) {
    meter.run(call, resp3);
  }

  void execute(Call call, boolean resp3) {
    call.out.writtenFor(keys);
    call.out.begin(resp3);
    try {
      call.command.check(call.words, keys.limits());
      if (isFull()) {
        requireRoom(call, call.command.grows());
        // A script that has begun to write must be able to finish.
        shortage = call.isInScript && call.command.flags().contains("write") ? null : shortage;
      }
      if (keys.settings().reports(EventClass.KEY_MISS)) {
        call.command
            .readKeys(call.command.keys(call.words))
            .forEach(keys.events()::reportIfMissing);
      }
      if (!call.command.isReadOnly()) {
        keys.savepoint().beforeWrite();
      }
      call.command.run(call);
    } catch (CommandException error) {
      if (error.isLimit() && keys.savepoint().isOpen()) {
        reachedLimit = error.text();
      }
      keys.countWork(call.out.unfinishedBytes() / Keyspace.BYTES_PER_STEP);
      call.out.begin(resp3);
      call.out.error(error.text());
    }
    call.out.finish();
    keys.endCommand();
  }
}

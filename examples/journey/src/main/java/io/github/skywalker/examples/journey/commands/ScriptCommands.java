package io.github.skywalker.examples.journey.commands;

import static java.util.Objects.requireNonNull;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Longs;
import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.DataLimits;
import io.github.skywalker.examples.journey.keyspace.Keyspace;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import io.github.skywalker.examples.journey.keyspace.ScriptMemory;
import io.github.skywalker.examples.journey.script.Script;
import io.github.skywalker.examples.journey.script.Steps;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The commands EVAL, EVALSHA and SCRIPT. An object of this class caches the compiled scripts of one
 * group. The source of every cached script is also in the keyspace.
 */
final class ScriptCommands {

  private static final int CACHED_SOURCE_BYTES = 2 << 20;
  private static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";
  private static final List<String> HELP =
      List.of(
          "SCRIPT LOAD <script>: stores a script, and returns its SHA-1.",
          "SCRIPT EXISTS <sha1> [<sha1> ...]: tells which scripts are stored.",
          "SCRIPT FLUSH [ASYNC|SYNC]: removes all scripts.");

  private final Keyspace keys;
  private final Cache<String, Script> compiled =
      CacheBuilder.newBuilder()
          .concurrencyLevel(1)
          .maximumWeight(CACHED_SOURCE_BYTES)
          .weigher((String sha, Script script) -> 1024 + script.sourceBytes())
          .build();

  /**
   * The scripts that have reached a limit in this proposal. They are not run again in it, because a
   * pipeline of such calls would block the group for minutes.
   */
  private final Set<String> exhausted = new TreeSet<>();

  /** The version for which the cached scripts were compiled. */
  private MachineVersion version = MachineVersion.V0;

  ScriptCommands(Keyspace keys) {
    this.keys = keys;
  }

  void beginProposal() {
    exhausted.clear();
    if (version != keys.machineVersion()) {
      version = keys.machineVersion();
      compiled.invalidateAll();
    }
  }

  /** Empties the cache, because an undo may have removed sources. */
  void forgetCompiled() {
    compiled.invalidateAll();
  }

  static void define(DataCommands table) {
    for (String name : List.of("eval", "evalsha", "eval_ro", "evalsha_ro")) {
      table
          .add(name, -3, call -> call.runner.scripts.evaluate(call))
          .flag("noscript")
          .noKeys()
          .countedKeys(2);
    }
    table.add("script", -2, call -> call.runner.scripts.manage(call)).flag("noscript").noKeys();
  }

  private void evaluate(Call call) {
    boolean hasSha = call.command.name().startsWith("evalsha");
    call.require(!hasSha || call.words[1].length == 40, NO_SCRIPT);
    long count = call.integer(2);
    call.require(
        count <= call.size() - 3, "ERR Number of keys can't be greater than number of args");
    call.require(count >= 0, "ERR Number of keys can't be negative");
    String sha = hasSha ? call.option(1) : cache(call.words[1]);
    call.requireWithinLimit(
        !exhausted.contains(sha),
        "ERR the script was not run, because it has just exceeded a limit");
    Script script = find(sha);
    keys.scripts().use(sha);
    boolean isReadOnly = script.isReadOnly() || call.command.name().endsWith("_ro");
    Host host = new Host(call, isReadOnly);
    int database = keys.database();
    String shortage = call.runner.shortage();
    if (script.hasFlags()) {
      call.runner.requireRoom(call, !isReadOnly && !script.allowsOom());
      call.runner.setShortage(null);
    }
    boolean ownsSavepoint = keys.savepoint().open();
    try {
      call.out.encoded(
          script.run(
              host, call.command.keys(call.words), call.from(3 + (int) count), call.out.isResp3()));
      if (ownsSavepoint) {
        keys.savepoint().commit();
      }
    } catch (CommandException error) {
      if (Script.isExhausted(error)) {
        exhausted.add(sha);
      }
      if (ownsSavepoint && error.isLimit()) {
        call.runner.undo();
        throw CommandException.limit(
            error.text() + (error.text().endsWith(".") ? "" : ".") + " The script had no effect.");
      } else if (ownsSavepoint) {
        keys.savepoint().commit();
      }
      throw error;
    } finally {
      keys.select(database);
      call.runner.setShortage(shortage);
    }
  }

  /** Stores the script of EVAL, and returns its SHA-1. */
  private String cache(byte[] source) {
    String sha = shaOf(source);
    if (compile(sha, source)) {
      String displaced = keys.scripts().cache(sha, source);
      if (displaced != null) {
        compiled.invalidate(displaced);
      }
    }
    return sha;
  }

  /** Stores the script of SCRIPT LOAD, and returns its SHA-1. */
  private String load(byte[] source) {
    String sha = shaOf(source);
    var _ = compile(sha, source);
    keys.scripts().load(sha, source);
    return sha;
  }

  private static String shaOf(byte[] source) {
    DataLimits.check("script", source.length, DataLimits.SCRIPT_BYTES);
    return Script.sha(source);
  }

  /** Returns false if the script was compiled before, and so is stored. */
  private boolean compile(String sha, byte[] source) {
    boolean isNew = compiled.getIfPresent(sha) == null;
    if (isNew) {
      compiled.put(sha, new Script(source, version));
    }
    return isNew;
  }

  private Script find(String sha) {
    Script script = compiled.getIfPresent(sha);
    if (script == null) {
      byte[] source = keys.scripts().get(sha);
      if (source == null) {
        throw new CommandException(NO_SCRIPT);
      }
      script = new Script(source, version);
      compiled.put(sha, script);
    }
    return script;
  }

  private void manage(Call call) {
    switch (call.option(1)) {
      case "load" -> {
        arity(call, call.size() == 3);
        call.out.bulk(Bytes.of(load(call.words[2])));
      }
      case "exists" -> {
        arity(call, call.size() >= 3);
        call.out.arrayOf(call.size() - 2L);
        for (int i = 2; i < call.size(); i++) {
          call.out.flag(keys.scripts().get(call.option(i)) != null);
        }
      }
      case "flush" -> {
        call.require(
            call.size() == 2 || (call.size() == 3 && (call.has(2, "sync") || call.has(2, "async"))),
            "ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        compiled.invalidateAll();
        keys.scripts().clear();
        call.out.ok();
      }
      case "kill" -> {
        arity(call, call.size() == 2);
        call.out.error("NOTBUSY No scripts in execution right now.");
      }
      case "help" -> {
        call.out.arrayOf(HELP.size());
        HELP.forEach(call.out::simple);
      }
      default -> call.out.error("ERR unknown subcommand '" + call.shown(1) + "'. Try SCRIPT HELP.");
    }
  }

  private static void arity(Call call, boolean isValid) {
    if (!isValid) {
      throw CommandException.arity("script|" + call.option(1));
    }
  }

  /** Executes the commands of one script. */
  private record Host(CommandRunner runner, boolean isReadOnly, long maxBytes)
      implements Script.Host {
    /** Since format 3, a script gets the room that earlier replies of its instance have left. */
    Host(Call call, boolean isReadOnly) {
      this(
          call.runner,
          isReadOnly,
          call.keys.limits() == DataLimits.FORMAT_2
              ? ScriptMemory.LEAST_BYTES
              : memoryLeft(call.keys.scriptBytes(), call.out.room()));
    }

    private static long memoryLeft(long limit, long roomForReply) {
      long earlierReplies = ScriptMemory.replyBytes(limit) - roomForReply;
      return Longs.constrainToRange(limit - earlierReplies, limit / 8, limit);
    }

    @Override
    public @Nullable String reachedLimit() {
      return runner.reachedLimit();
    }

    @Override
    public boolean countsArguments() {
      return runner.keys.limits() != DataLimits.FORMAT_2;
    }

    @Override
    public void uses(long bytes) {
      runner.keys.workspace().useInInstance(bytes);
    }

    @Override
    public ByteChunks execute(byte[][] words, boolean resp3, long freeBytes) {
      Replies out = new Replies();
      if (runner.keys.limits() != DataLimits.FORMAT_2) {
        out.allow(Math.min(freeBytes, ScriptMemory.replyBytes(maxBytes)));
      }
      CommandSpec command = DataCommands.find(words[0]);
      String refusal = refusal(command, words);
      if (refusal == null) {
        runner.run(new Call(runner, requireNonNull(command), words, out, true), resp3);
      } else {
        out.error(refusal);
      }
      return out.bytes();
    }

    private @Nullable String refusal(@Nullable CommandSpec command, byte[][] words) {
      // A script can store an error, so in format 2 the errors must be those of version 0.2.0.
      boolean isFormat2 = runner.keys.limits() == DataLimits.FORMAT_2;
      if (command == null
          || (command.needsFormat3() && isFormat2)
          || !command.existsIn(runner.keys.machineVersion())) {
        return "ERR Unknown Redis command called from script"
            + (isFormat2 ? "" : ": '" + Call.shown(words[0]) + "'");
      } else if (!command.accepts(words.length)) {
        return "ERR Wrong number of args calling Redis command from script";
      } else if (command.flags().contains("noscript")) {
        return "ERR This Redis command is not allowed from script";
      } else if (isReadOnly && !command.isReadOnly()) {
        return "ERR Write commands are not allowed from read-only scripts.";
      } else if (command.concernsAllKeys() && runner.keys.isSharded() && !isFormat2) {
        return "CROSSSLOT '" + command.name() + "' concerns all slots; send it outside the script";
      }
      return command.storedKeys(words).stream().allMatch(runner.keys::owns)
          ? null
          : "ERR Script attempted to access a non local key in a cluster node";
    }

    @Override
    public long work() {
      Keyspace keys = runner.keys;
      return keys.machineVersion().isAtLeast(MachineVersion.V3)
          ? Steps.WORK * keys.work() + keys.elementSteps()
          : keys.work();
    }

    @Override
    public Random random() {
      return runner.random();
    }
  }
}

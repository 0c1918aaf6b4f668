package io.github.skywalker.examples.journey.script;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import io.github.skywalker.examples.journey.keyspace.ByteChunks;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.MachineVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A compiled script. Immutable: executions share no state. */
public final class Script {

  /** The name of the script in error messages. */
  static final String NAME = "user_script";

  private static final Logger log = LoggerFactory.getLogger(Script.class);
  private static final int ERROR_BYTES = 4096;
  private static final Set<String> FLAGS =
      Set.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  /** The group in which a script runs. All results must be the same on every replica. */
  public interface Host {

    /**
     * Executes a command for a script that may allocate {@code freeBytes} more. Returns its reply.
     */
    ByteChunks execute(byte[][] words, boolean resp3, long freeBytes);

    /** Returns the error of the last command if that must end the script; otherwise null. */
    @Nullable String reachedLimit();

    /** Returns the memory that the script may allocate. */
    long maxBytes();

    /** Returns whether the strings in KEYS and ARGV count as allocations. */
    boolean countsArguments();

    /** Announces the memory that the script has allocated so far. */
    void uses(long bytes);

    /** Returns the total number of steps that commands have counted so far. */
    long work();

    Random random();
  }

  private final String sha;
  private final int sourceBytes;
  private final boolean isReadOnly;
  private final boolean hasFlags;
  private final boolean allowsOom;
  private final MachineVersion version;
  private final Bytecode code;

  /**
   * Compiles a script, which then behaves as in one version of the machine.
   *
   * @throws CommandException if it is invalid
   */
  public Script(byte[] source, MachineVersion version) {
    this.version = version;
    String text = Bytes.text(source);
    int start = text.startsWith("#!") ? text.indexOf('\n') : 0;
    if (start < 0) {
      throw new CommandException("ERR Invalid script shebang");
    }
    this.sha = sha(source);
    this.sourceBytes = source.length;
    List<String> flags = start > 0 ? flags(text.substring(0, start)) : List.of();
    this.hasFlags = start > 0;
    this.isReadOnly = flags.contains("no-writes");
    this.allowsOom = flags.contains("allow-oom");
    try {
      String lua = text.substring(start);
      this.code =
          Bytecode.compile(
              Bytes.of(version == MachineVersion.V0 ? lua : SourceTranslation.translate(lua)));
    } catch (IllegalArgumentException invalid) {
      throw new CommandException(
          "ERR Error compiling script (new function): " + invalid.getMessage());
    }
  }

  private static List<String> flags(String firstLine) {
    List<String> words = Splitter.on(' ').trimResults().omitEmptyStrings().splitToList(firstLine);
    if (!words.get(0).equals("#!lua")) {
      throw new CommandException("ERR Unexpected engine in script shebang: " + words.get(0));
    }
    List<String> flags = new ArrayList<>();
    for (String option : words.subList(1, words.size())) {
      if (!option.startsWith("flags=")) {
        throw new CommandException("ERR Unknown lua shebang option: " + option);
      }
      for (String flag : Splitter.on(',').omitEmptyStrings().split(option.substring(6))) {
        if (!FLAGS.contains(flag)) {
          throw new CommandException("ERR Unexpected flag in script shebang: " + flag);
        }
        flags.add(flag);
      }
    }
    return flags;
  }

  /** Returns the SHA-1 of a script in hexadecimal, by which EVALSHA names it. */
  @SuppressWarnings("deprecation") // The protocol prescribes SHA-1.
  public static String sha(byte[] source) {
    return Hashing.sha1().hashBytes(source).toString();
  }

  /** Returns whether a script has failed because it exceeded its step or memory limit. */
  public static boolean isExhausted(CommandException error) {
    return error.text().startsWith("ERR " + Run.EXCEEDED);
  }

  public int sourceBytes() {
    return sourceBytes;
  }

  /** Returns whether the first line has the flag no-writes. */
  public boolean isReadOnly() {
    return isReadOnly;
  }

  /** Returns whether the script begins with a shebang line, and so declares its flags. */
  public boolean hasFlags() {
    return hasFlags;
  }

  /** Returns whether the first line has the flag allow-oom. */
  public boolean allowsOom() {
    return allowsOom;
  }

  /**
   * Executes the script, and returns its encoded reply.
   *
   * @throws CommandException if the script fails
   */
  public ByteChunks run(Host host, List<byte[]> keys, List<byte[]> arguments, boolean resp3) {
    Run run = new Run(host, version);
    try {
      Table keyTable = table(run, keys);
      Table argumentTable = table(run, arguments);
      run.keep(keyTable, argumentTable);
      Object[] globals = {BaseLibrary.globals(run, keyTable, argumentTable)};
      Object result = run.callForOne(new Closure(code, new Closure.Variable(globals, 0)));
      run.keep(keyTable, argumentTable, result);
      return ReplyConversion.write(run, result, resp3);
    } catch (ScriptError error) {
      throw failure(describe(error.value), run, error.isFatal);
    } catch (IndexOutOfBoundsException | ClassCastException fault) {
      if (run.isInCommand) {
        throw fault;
      }
      // Wrong bytecode fails in the same way on every replica, and must not halt the group.
      log.error("The script {} cannot be executed", sha, fault);
      throw failure("ERR the script cannot be executed; see the log of the server", run, true);
    }
  }

  private CommandException failure(String text, Run run, boolean isLimit) {
    String message =
        text.substring(0, Math.min(text.length(), ERROR_BYTES))
            + " script: "
            + sha
            + ", on @"
            + NAME
            + ":"
            + Math.max(1, run.line)
            + ".";
    return isLimit ? CommandException.limit(message) : new CommandException(message);
  }

  private static String describe(Object error) {
    if (error instanceof Table table && table.get("err") instanceof String text) {
      return text;
    }
    return "ERR " + (error instanceof String text ? text : Values.typeOf(error));
  }

  private static Table table(Run run, List<byte[]> words) {
    if (run.host.countsArguments()) {
      words.forEach(word -> run.allocateString(word.length));
    }
    // Redis adds the words one by one, which gives the array a power of two as its length.
    Table table =
        run.newTable(words.size() < 2 ? 0 : 2 * Integer.highestOneBit(words.size() - 1), 0);
    table.setAll(run, 0, words.stream().map(Bytes::text).toArray());
    return table;
  }
}

package io.github.skywalker.examples.journey.store;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import io.github.skywalker.examples.journey.commands.Blocking;
import io.github.skywalker.examples.journey.commands.CommandSpec;
import io.github.skywalker.examples.journey.commands.DataCommands;
import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Combines all generators into pipelines whose replies are determined by the commands alone. Each
 * generator has a database of its own, so its pipelines can run beside those of the others. Some
 * commands run in a script or a transaction, or get an option of another command.
 */
final class CommandMix {

  /**
   * The commands of one connection.
   *
   * @param generated their number, without those that only wrap others or select a database
   */
  record Pipeline(List<String[]> commands, int generated) {}

  /** A generator, and the number of its commands in one pipeline. */
  private record Source(Supplier<String[]> generator, int count, boolean isLarge) {}

  /** Removes all data, with each form of FLUSHALL. As a template, it would keep the data small. */
  static final List<String[]> FLUSHES =
      Stream.of("flushall", "flushall sync", "flushall async")
          .flatMap(flush -> Stream.of("set s1 a", flush, "dbsize"))
          .map(line -> line.split(" ", 0))
          .toList();

  /** The templates reach the databases below this number with MOVE, COPY and SWAPDB. */
  private static final int EXCHANGING_DATABASES = 3;

  /** The number of further draws among which a pipeline looks for wanted commands. */
  private static final int EXAMINED = 1500;

  /** Shorter times can pass between the executions on Redis and on journey. */
  private static final long IDLE_MILLIS = 1_000_000;

  private static final long LIFETIME_SECONDS = 100_000;
  private static final int GROUPED_STEPS = 100;
  private static final int SEQUENCES = 6;

  private static final String[] MULTI = {"multi"};
  private static final String[] EXEC = {"exec"};

  /**
   * Redis 7.0 does not clear errno before SORT parses a weight. After an overflow in a script of
   * any connection, it refuses valid weights. This command clears errno, and changes no data.
   */
  private static final String[] CLEAR_ERRNO = {"zunion", "1", "none", "weights", "1.5"};

  /** In another place, these options would make a result depend on the clock. */
  private static final Set<String> TIMED_OPTIONS = Set.of("ex", "px", "gt", "lt");

  private final Random random;
  private final List<Source> sources = new ArrayList<>();
  private final CommandGenerator sequences;
  private final CommandGenerator conversations;
  private final List<String> options;

  CommandMix(long seed) throws IOException {
    random = new Random(seed);
    for (int i = 0; i < 2 * EXCHANGING_DATABASES; i++) {
      add(new CommandGenerator(random.nextLong())::next, 100, false);
    }
    for (int i = 0; i < 3; i++) {
      add(new StreamGenerator(random.nextLong(), false)::next, 100, false);
    }
    for (int i = 0; i < 3; i++) {
      add(generator("geo-and-hyperloglog-templates.txt")::next, 50, false);
    }
    ScriptGenerator scripts = new ScriptGenerator(random.nextLong());
    add(() -> new String[] {"eval", scripts.next(), "0"}, 25, true);
    add(new CommandGenerator(random.nextLong(), true)::next, 15, true);
    add(new StreamGenerator(random.nextLong(), true)::next, 30, true);
    add(generator("long-string-templates.txt")::next, 5, true);
    sequences = generator("server-templates.txt");
    conversations = generator("connection-templates.txt");
    options =
        OptionWords.ofDataCommands().stream()
            .filter(word -> !TIMED_OPTIONS.contains(word))
            .toList();
  }

  private CommandGenerator generator(String templates) {
    return new CommandGenerator(random.nextLong(), false, templates);
  }

  private void add(Supplier<String[]> generator, int count, boolean isLarge) {
    sources.add(new Source(generator, count, isLarge));
  }

  /** The number of databases that have a generator. They are numbered from 0. */
  int databases() {
    return sources.size();
  }

  /**
   * Draws commands that use only one database.
   *
   * @param scale multiplies the length of the pipeline, but not its number of round trips
   * @param wanted selects further commands, which are sent as they are; null if none is wanted
   */
  Pipeline concurrent(int database, int scale, Predicate<String[]> wanted) {
    Source source = sources.get(database);
    List<String[]> drawn = new ArrayList<>();
    while (drawn.size() < scale * source.count) {
      String[] words = source.generator.get();
      words = random.nextInt(30) == 0 ? withAnotherOption(words) : words;
      if (isDetermined(words, source.isLarge)) {
        drawn.add(words);
      }
    }
    List<List<String[]>> steps =
        new ArrayList<>(drawn.stream().map(words -> wrapped(words, scale)).toList());
    for (int i = 0; wanted != null && !source.isLarge && i < EXAMINED; i++) {
      String[] words = source.generator.get();
      if (isDetermined(words, false) && !waits(words) && wanted.test(words)) {
        steps.add(random.nextInt(steps.size()), List.<String[]>of(words));
      }
    }
    List<String[]> commands = new ArrayList<>();
    commands.add(new String[] {"select", "" + database});
    // Each change between reads and writes can cost a round trip, so most of them are grouped.
    for (List<List<String[]>> part : Lists.partition(steps, GROUPED_STEPS)) {
      if (random.nextInt(8 * scale) > 0) {
        part.sort(Comparator.comparing(CommandMix::isRead));
      }
      part.forEach(step -> append(step, commands));
    }
    return new Pipeline(withClearedErrno(commands), steps.size());
  }

  /** Inserts {@link #CLEAR_ERRNO} before each SORT, also before one in a script. */
  static List<String[]> withClearedErrno(List<String[]> commands) {
    List<String[]> all = new ArrayList<>();
    for (String[] words : commands) {
      if (Stream.of(words)
          .anyMatch(word -> word.equalsIgnoreCase("sort") || word.equalsIgnoreCase("sort_ro"))) {
        all.add(CLEAR_ERRNO);
      }
      all.add(words);
    }
    return all;
  }

  private static boolean isRead(List<String[]> step) {
    return step.size() == 1 && DataCommands.find(Bytes.of(step.get(0)[0])).isReadOnly();
  }

  /** Appends a step, and joins two neighbouring transactions. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private static void append(List<String[]> step, List<String[]> commands) {
    boolean joins = step.get(0) == MULTI && commands.get(commands.size() - 1) == EXEC;
    if (joins) {
      commands.remove(commands.size() - 1);
    }
    commands.addAll(step.subList(joins ? 1 : 0, step.size()));
  }

  /** Draws commands that must run while no other connection is active. */
  Pipeline exclusive(Predicate<String[]> wanted) {
    List<List<String[]>> drawn = draw(sequences, SEQUENCES, wanted);
    List<String[]> commands = new ArrayList<>();
    for (List<String[]> sequence : drawn) {
      commands.add(new String[] {"select", "" + random.nextInt(EXCHANGING_DATABASES)});
      commands.addAll(sequence);
    }
    return new Pipeline(withClearedErrno(commands), commands.size() - drawn.size());
  }

  /** Like {@link #exclusive}, for commands that change the state of their connections. */
  List<Pipeline> conversations(Predicate<String[]> wanted) {
    return draw(conversations, 2, wanted).stream()
        .map(commands -> new Pipeline(commands, commands.size()))
        .toList();
  }

  private static List<List<String[]>> draw(
      CommandGenerator generator, int count, Predicate<String[]> wanted) {
    List<List<String[]>> drawn = new ArrayList<>();
    for (int i = 0; i < count || (wanted != null && i < EXAMINED); i++) {
      List<String[]> sequence = generator.nextSequence();
      if (i < count || sequence.stream().filter(wanted).count() > 0) {
        drawn.add(sequence);
      }
    }
    return drawn;
  }

  /** Inserts any option. The comparison then finds an option that only journey accepts. */
  private String[] withAnotherOption(String[] words) {
    List<String> changed = new ArrayList<>(List.of(words));
    // The scores of x1 must stay equal.
    if (words.length > 1 && !changed.contains("x1") && !words[0].equalsIgnoreCase("eval")) {
      changed.add(
          2 + random.nextInt(words.length - 1), options.get(random.nextInt(options.size())));
    }
    return changed.toArray(String[]::new);
  }

  /** Returns a command alone, in a transaction or in a script. */
  private List<String[]> wrapped(String[] words, int scale) {
    int choice = random.nextInt(8);
    CommandSpec spec = DataCommands.find(Bytes.of(words[0]));
    boolean stopsPipeline =
        Blocking.of(spec, Replica.words(words)) != null || spec.concernsAllKeys();
    if (choice == 0 || waits(words) || (stopsPipeline && random.nextInt(scale) > 0)) {
      return List.of(MULTI, words, EXEC);
    }
    if (choice == 1 && !spec.isBlocking() && !spec.name().startsWith("eval")) {
      // Scripts return the fields of a map in no particular order.
      int protocol = spec.name().matches("xinfo|xread.*") ? 2 : 2 + random.nextInt(2);
      String script =
          "redis.setresp(%d) return redis.%s(unpack(ARGV))"
              .formatted(protocol, random.nextBoolean() ? "call" : "pcall");
      // In a read-only script, Redis refuses PFCOUNT, and checks a subcommand of XGROUP first.
      boolean isReadOnly = random.nextInt(8) == 0 && !spec.name().matches("pfcount|xgroup");
      Stream<String> head = Stream.of(isReadOnly ? "eval_ro" : "eval", script, "0");
      return List.<String[]>of(Stream.concat(head, Stream.of(words)).toArray(String[]::new));
    }
    return List.<String[]>of(words);
  }

  /** Returns whether a command can block for more than a few milliseconds. */
  private static boolean waits(String[] words) {
    byte[][] bytes = Replica.words(words);
    CommandSpec spec = DataCommands.find(bytes[0]);
    Blocking blocking = Blocking.of(spec, bytes);
    try {
      return blocking != null
          && spec.accepts(words.length)
          && (blocking.timeoutMillis() == 0 || blocking.timeoutMillis() > 5);
    } catch (CommandException invalidTimeout) {
      return false;
    }
  }

  /**
   * Returns false for a command whose result depends on other pipelines, chance, the clock or the
   * encoding.
   */
  private static boolean isDetermined(String[] words, boolean isLarge) {
    List<String> all = List.of(words);
    return switch (Ascii.toLowerCase(words[0])) {
      case "script", "evalsha", "evalsha_ro" -> false;
      // The other rules rely on the types that the names of the keys stand for.
      case "copy", "rename", "renamenx" -> !all.contains("db") && all.indexOf("other") != 1;
      case "spop", "hscan", "sscan", "zscan" -> !isLarge;
      case "object" -> !all.contains("other");
      // Equal weights have no order, and nor have the members of a set. APPEND can make a string
      // that is outside the range of a double, which only Redis refuses as a weight.
      case "sort", "sort_ro" ->
          !all.contains("by") || Collections.disjoint(all, List.of("alpha", "other", "s*"));
      // A word that was removed or inserted can make a value the lifetime of a key.
      case "setex", "expire" -> !isBelow(all, 2, LIFETIME_SECONDS);
      case "psetex", "pexpire" -> !isBelow(all, 2, 1000 * LIFETIME_SECONDS);
      case "set", "getex" ->
          !isBelowAfter(all, "ex", LIFETIME_SECONDS)
              && !isBelowAfter(all, "px", 1000 * LIFETIME_SECONDS);
      case "xclaim", "xautoclaim" -> !isBelow(all, 4, IDLE_MILLIS);
      case "xpending" -> !isBelowAfter(all, "idle", IDLE_MILLIS);
      case "eval" ->
          words.length < 4
              || !words[1].contains("call(unpack(ARGV))")
              || isDetermined(all.subList(3, words.length).toArray(String[]::new), isLarge);
      default -> !all.contains("storedist");
    };
  }

  private static boolean isBelowAfter(List<String> words, String option, long limit) {
    return words.contains(option) && isBelow(words, words.indexOf(option) + 1, limit);
  }

  /** Returns whether a word is a positive number below a limit. */
  private static boolean isBelow(List<String> words, int index, long limit) {
    return index < words.size()
        && words.get(index).matches("[1-9][0-9]{0,17}")
        && Long.parseLong(words.get(index)) < limit;
  }
}

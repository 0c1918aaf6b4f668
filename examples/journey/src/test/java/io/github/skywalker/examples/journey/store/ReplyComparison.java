package io.github.skywalker.examples.journey.store;

import com.google.common.base.Ascii;
import io.github.skywalker.examples.journey.commands.Subcommands;
import io.github.skywalker.examples.journey.server.Resp;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a reply of journey agrees with that of redis-server 7.0. The bytes must be equal,
 * except where a reply is unordered or random, contains a time, or describes the server.
 */
final class ReplyComparison {
  private static final String SYNTAX_ERROR =
      "-ERR Error compiling script (new function): user_script:1: ";
  private static final String UNKNOWN_COMMAND = "ERR Unknown Redis command called from script";
  private static final String WRONG_ARITY =
      "ERR Wrong number of args calling Redis command from script";
  private static final Set<String> UNORDERED =
      Set.of(
          "keys",
          "scan",
          "sscan",
          "smembers",
          "sinter",
          "sunion",
          "sdiff",
          "spop",
          "pubsub",
          "config");
  private static final Set<String> RANDOM =
      Set.of("hrandfield", "srandmember", "zrandmember", "randomkey");
  private static final Set<String> TIMES = Set.of("ttl", "pttl", "expiretime", "pexpiretime");

  /** These replies describe the server or its storage, so only their types are compared. */
  private static final Set<String> DESCRIPTIONS =
      Set.of(
          "info",
          "time",
          "role",
          "hello",
          "dump",
          "memory",
          "wait",
          "client id",
          "client info",
          "client list",
          "command",
          "command count",
          "command docs",
          "command info",
          "command list",
          "slowlog get",
          "slowlog len",
          "latency histogram");

  /** A single Redis 7.0 refuses these commands, or journey does so on purpose. */
  private static final Set<String> WITHOUT_COUNTERPART =
      Set.of(
          "journey",
          "sentinel",
          "cluster",
          "asking",
          "readonly",
          "readwrite",
          "client setinfo",
          "object idletime",
          "object freq");

  /** The two servers read the clock at different moments, so their times can differ this much. */
  private long toleranceMillis = 30_000;

  /** Notes that the servers may have executed a command this far apart. */
  void executedApart(long millis) {
    toleranceMillis = Math.max(toleranceMillis, 2 * millis); // A time is set, and later read.
  }

  static String describe(String[] words, Resp expected, Resp actual) {
    return shown(List.of(words).toString())
        + "\n  Redis:   "
        + shown(expected.bytes())
        + "\n  journey: "
        + shown(actual.bytes());
  }

  static String shown(String text) {
    return Ascii.truncate(text.replaceAll("n{20,}", "n~").replace("\r\n", " "), 500, "...");
  }

  boolean agree(String[] sent, Resp expected, Resp actual) {
    if (expected.equals(actual)) {
      return true;
    }
    if (expected.head().startsWith(SYNTAX_ERROR)) {
      return actual.head().startsWith(SYNTAX_ERROR); // The rest is the text of another compiler.
    }
    boolean isRelayed = sent.length > 3 && sent[1].contains("call(unpack(ARGV))");
    String[] words = isRelayed ? Arrays.copyOfRange(sent, 3, sent.length) : sent;
    String name = Ascii.toLowerCase(words[0]);
    String ofSubcommand = Subcommands.refusal(name, Replica.words(words));
    if (isRelayed && ofSubcommand != null) { // journey names the subcommand, as outside scripts.
      return actual.head().equals(replaceError(expected, ofSubcommand));
    }
    if (expected.head().startsWith("-" + UNKNOWN_COMMAND)) {
      String called = isRelayed ? words[0] : "nothing";
      return actual.head().equals(replaceError(expected, UNKNOWN_COMMAND + ": '" + called + "'"));
    }
    String fullName = words.length > 1 ? name + " " + Ascii.toLowerCase(words[1]) : name;
    if (WITHOUT_COUNTERPART.contains(name) || WITHOUT_COUNTERPART.contains(fullName)) {
      return true;
    }
    if (expected.isError() || expected.head().charAt(0) != actual.head().charAt(0)) {
      return false;
    }
    if (DESCRIPTIONS.contains(name.equals("command") ? fullName : name)
        || DESCRIPTIONS.contains(fullName)
        || fullName.endsWith(" help")) {
      return true;
    }
    if (fullName.equals("object refcount")) {
      // In a transaction, Redis also counts the argument of the queued command that set the value.
      return expected.toString().equals("2") && actual.toString().equals("1");
    }
    if (name.equals("xinfo") || name.equals("xpending")) {
      return agreeExceptForTimes(expected, actual, "");
    }
    if (UNORDERED.contains(name)) {
      return expected.sorted().equals(actual.sorted());
    }
    if (RANDOM.contains(name)) {
      return expected.body().isEmpty()
          ? expected.head().equals(actual.head())
          : !actual.body().isEmpty();
    }
    // The absolute times begin with 4102.
    if (TIMES.contains(name) && expected.toString().matches("(?!4102\\d{6})\\d+")) {
      long difference = Long.parseLong(expected.toString()) - Long.parseLong(actual.toString());
      return Math.abs(difference) <= toleranceMillis / (name.startsWith("p") ? 1 : 1000);
    }
    // Redis stores the result of PFCOUNT in the bytes 8 to 15 of a HyperLogLog.
    return name.equals("get")
        && expected.body().startsWith("HYLL")
        && actual.body().startsWith(expected.body().substring(0, 8))
        && actual.body().substring(16).equals(expected.body().substring(16));
  }

  private static String replaceError(Resp reply, String error) {
    return reply.head().replace(WRONG_ARITY, error).replace(UNKNOWN_COMMAND, error);
  }

  /** Compares descriptions of a stream. {@code field} is the name of the value, if it has one. */
  private boolean agreeExceptForTimes(Resp expected, Resp actual, String field) {
    if (expected.head().startsWith(":") && actual.head().startsWith(":")) {
      long value = Long.parseLong(expected.toString());
      boolean isTime = field.equals("idle") || value > 1_000_000_000_000L;
      return field.startsWith("radix-tree")
          || Math.abs(value - Long.parseLong(actual.toString())) <= (isTime ? toleranceMillis : 0);
    }
    List<Resp> elements = expected.elements();
    boolean agrees = expected.head().equals(actual.head()) && expected.body().equals(actual.body());
    // A pending entry has an ID, a consumer, a time and a count.
    boolean isPending = elements.size() == 4 && elements.get(0).toString().matches("[0-9]+-[0-9]+");
    for (int i = 0; agrees && i < elements.size(); i++) {
      String name = isPending && i == 2 ? "idle" : i == 0 ? "" : elements.get(i - 1).body().strip();
      agrees = agreeExceptForTimes(elements.get(i), actual.elements().get(i), name);
    }
    return agrees;
  }
}

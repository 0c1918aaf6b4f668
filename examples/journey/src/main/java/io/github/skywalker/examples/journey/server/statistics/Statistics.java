package io.github.skywalker.examples.journey.server.statistics;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import io.github.skywalker.examples.journey.commands.Subcommands;
import io.github.skywalker.examples.journey.server.wire.ErrorMessages;
import io.github.skywalker.examples.journey.server.wire.Reply;
import io.github.skywalker.examples.journey.server.wire.Request;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** The counters of a server for INFO and LATENCY. Thread: any. */
public final class Statistics {
  /** Scripts can invent prefixes of errors. Further ones count only in the total. */
  private static final int MAX_ERROR_PREFIXES = 128;

  /** A number in the section "Stats" of INFO, with the name of its constant. */
  public enum Counter {
    TOTAL_COMMANDS_PROCESSED,
    TOTAL_CONNECTIONS_RECEIVED,
    REJECTED_CONNECTIONS,
    TOTAL_NET_INPUT_BYTES,
    TOTAL_NET_OUTPUT_BYTES,
    TOTAL_READS_PROCESSED,
    TOTAL_WRITES_PROCESSED,
    KEYSPACE_HITS,
    KEYSPACE_MISSES,
    EXPIRED_KEYS,
    TOTAL_ERROR_REPLIES
  }

  private static final List<Counter> RATES =
      List.of(
          Counter.TOTAL_COMMANDS_PROCESSED,
          Counter.TOTAL_NET_INPUT_BYTES,
          Counter.TOTAL_NET_OUTPUT_BYTES);

  private final Map<String, CommandStatistics> commands = new ConcurrentHashMap<>();
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private final Map<Counter, LongAdder> counters =
      new EnumMap<>(Maps.asMap(EnumSet.allOf(Counter.class), counter -> new LongAdder()));

  /** The last sample for the rates. Only the thread of {@link #sample} uses them. */
  private long sampledNanos = System.nanoTime();

  private final Map<Counter, Long> sampled = new EnumMap<>(Counter.class);
  private volatile Map<Counter, Double> rates = Map.of();

  private LongAdder counter(Counter name) {
    return Objects.requireNonNull(counters.get(name));
  }

  public void add(Counter counter, long amount) {
    counter(counter).add(amount);
  }

  /** Returns the statistics of a known command, or of its subcommand if that is known too. */
  public CommandStatistics of(String command, byte[][] words) {
    return named(Subcommands.fullName(command, words));
  }

  private CommandStatistics named(String name) {
    CommandStatistics known = commands.get(name);
    return known != null ? known : commands.computeIfAbsent(name, each -> new CommandStatistics());
  }

  public void lookedUp(int hits, int misses) {
    if (hits > 0) {
      add(Counter.KEYSPACE_HITS, hits);
    }
    if (misses > 0) {
      add(Counter.KEYSPACE_MISSES, misses);
    }
  }

  /** Counts the execution of a known command. */
  public void executed(String name, byte[][] words, long nanos, boolean hasFailed) {
    CommandStatistics command = of(name, words);
    command.executed(nanos);
    if (hasFailed) {
      command.failed();
    }
  }

  /** Counts an error reply, of which the start without the minus sign is given. */
  public void error(String start) {
    add(Counter.TOTAL_ERROR_REPLIES, 1);
    String word = start.split("[ \r]", 2)[0];
    String prefix = word.matches("[\\w-]{1,32}") ? word : "ERR";
    if (errors.size() < MAX_ERROR_PREFIXES || errors.containsKey(prefix)) {
      errors.computeIfAbsent(prefix, each -> new LongAdder()).increment();
    }
  }

  /** Executes CONFIG RESETSTAT. */
  public Reply reset() {
    commands.clear();
    errors.clear();
    counters.values().forEach(LongAdder::reset);
    return Reply.OK;
  }

  /**
   * Updates the rates. Call it periodically, from one thread.
   *
   * @return whether a command has been processed since the last call
   */
  public boolean sample() {
    long nanos = System.nanoTime();
    double seconds = Math.max(1, nanos - sampledNanos) / 1e9;
    sampledNanos = nanos;
    rates =
        Maps.toMap(
            RATES,
            counter -> {
              long sum = counter(counter).sum();
              long before = Objects.requireNonNullElse(sampled.put(counter, sum), 0L);
              return Math.max(0, sum - before) / seconds;
            });
    return rate(Counter.TOTAL_COMMANDS_PROCESSED) > 0;
  }

  private double rate(Counter counter) {
    return rates.getOrDefault(counter, 0.0);
  }

  private String kilobytesPerSecond(Counter counter) {
    return String.format(Locale.ROOT, "%.2f", rate(counter) / 1024);
  }

  /** Returns the lines for the section "Stats" of INFO. */
  public List<String> describeCounters() {
    List<String> lines = new ArrayList<>();

    lines.add("instantaneous_ops_per_sec:" + Math.round(rate(Counter.TOTAL_COMMANDS_PROCESSED)));
    lines.add("instantaneous_input_kbps:" + kilobytesPerSecond(Counter.TOTAL_NET_INPUT_BYTES));
    lines.add("instantaneous_output_kbps:" + kilobytesPerSecond(Counter.TOTAL_NET_OUTPUT_BYTES));
    for (Counter counter : Counter.values()) {
      lines.add(Ascii.toLowerCase(counter.name()) + ":" + counter(counter).sum());
    }
    return lines;
  }

  public List<String> describeCalls() {
    return lines(
        "cmdstat_",
        Maps.filterValues(commands, CommandStatistics::hasCounts),
        CommandStatistics::describeCalls);
  }

  public List<String> describeErrors() {
    return lines("errorstat_", errors, count -> "count=" + count.sum());
  }

  public List<String> describeTimes() {
    return lines("latency_percentiles_usec_", executed(), CommandStatistics::describeTimes);
  }

  private SortedMap<String, CommandStatistics> executed() {
    return new TreeMap<>(Maps.filterValues(commands, each -> each.calls() > 0));
  }

  private static <T> List<String> lines(
      String start, Map<String, T> byName, Function<T, String> value) {
    return byName.entrySet().stream()
        .map(each -> start + each.getKey() + ":" + value.apply(each.getValue()))
        .sorted()
        .toList();
  }

  /** Answers LATENCY. There are no events, as in Redis with its latency monitor turned off. */
  public Reply latency(Request.Call call) {
    Reply wrongArity = Reply.error(ErrorMessages.wrongArity("latency|" + call.keyword(1)));
    return switch (call.keyword(1)) {
      case "histogram" -> histograms(call);
      case "latest" -> call.size() == 2 ? Reply.array(List.of()) : wrongArity;
      case "history" -> call.size() == 3 ? Reply.array(List.of()) : wrongArity;
      case "reset" -> Reply.number(0);
      case "help" ->
          Reply.help("LATENCY", "HISTOGRAM [<command> ...]", "HISTORY <event>", "LATEST", "RESET");
      default -> Reply.error(ErrorMessages.unknownSubcommand("latency", call.text(1)));
    };
  }

  private Reply histograms(Request.Call call) {
    SortedMap<String, CommandStatistics> all = executed();
    SortedMap<String, CommandStatistics> shown = call.size() == 2 ? all : new TreeMap<>();
    for (int i = 2; i < call.size(); i++) {
      String name = call.keyword(i);
      shown.putAll(all.subMap(name, name + " "));
      shown.putAll(all.subMap(name + "|", name + "}"));
    }
    return to -> {
      to.map(shown.size());
      shown.forEach((name, command) -> {
        to.bulk(name);
        command.histogram().write(to);
      });
    };
  }
}

package io.github.skywalker.examples.benchmark;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import io.github.skywalker.api.Shard;
import io.github.skywalker.examples.benchmark.limit.LimitMeter;
import io.github.skywalker.examples.benchmark.load.Durations;
import io.github.skywalker.examples.benchmark.store.ShardComparison.State;
import io.github.skywalker.examples.benchmark.ycsb.Mix;
import io.github.skywalker.examples.benchmark.ycsb.Round;
import io.github.skywalker.examples.benchmark.ycsb.SkywalkerRows;
import io.github.skywalker.examples.benchmark.ycsb.YcsbCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the schedule that the commands {@code ycsb} and {@code tables} share. */
final class YcsbRounds {
  @Mixin final ComparedPrograms programs = new ComparedPrograms();

  @Option(
      names = "--records",
      paramLabel = "N",
      description = "rows of 10 fields of 100 bytes; default ${DEFAULT-VALUE}")
  private int records = 50_000;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "threads of YCSB's client; default ${DEFAULT-VALUE}")
  private int threads = 128;

  @Option(
      names = "--shards",
      paramLabel = "N",
      split = ",",
      description = "shards of the library; ycsb measures each number; default ${DEFAULT-VALUE}")
  List<Integer> shards;

  @Option(
      names = "--state",
      paramLabel = "STATE",
      split = ",",
      description = "places of the library's rows: memory, rocksdb; default ${DEFAULT-VALUE}")
  private List<State> states = List.of(State.values());

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      defaultValue = "90s",
      description = "load on each system before its first round; default ${DEFAULT-VALUE}")
  private Duration warmup = Duration.ZERO;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "2s",
      description = "length of each measurement; default ${DEFAULT-VALUE}")
  private Duration duration = Duration.ZERO;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "measurements of each workload; default ${DEFAULT-VALUE}")
  private int rounds = 5;

  YcsbRounds(Integer... defaultShards) {
    this.shards = List.of(defaultShards);
  }

  /** Returns the command of each system by its name: the library in each state, and the peers. */
  Map<String, List<String>> systems(Map<String, String> peers) throws IOException {
    if (shards.isEmpty()
        || shards.stream().anyMatch(count -> count < 1 || count > Shard.MAX_COUNT)) {
      throw new IllegalArgumentException("--shards must be between 1 and " + Shard.MAX_COUNT);
    } else if (records < 1 || threads < 1 || rounds < 1 || duration.toMillis() < 1) {
      throw new IllegalArgumentException(
          "--records, --threads, --rounds and --duration must be positive");
    }
    Map<String, List<String>> commands = programs.commands(SkywalkerRows.class, peers);
    List<String> own = requireNonNull(commands.remove(ComparedPrograms.LIBRARY));
    Map<String, List<String>> systems = new LinkedHashMap<>();
    for (State state : states) {
      systems.put(
          ComparedPrograms.LIBRARY + (state == State.MEMORY ? " in memory" : " on RocksDB"),
          Stream.concat(own.stream(), Stream.of(state.name(), Joiner.on(',').join(shards)))
              .toList());
    }
    systems.putAll(commands);
    LimitMeter.checkIsDisk(Files.createDirectories(programs.data));
    return systems;
  }

  /**
   * Starts, loads and warms a system, and then measures its layouts in turns.
   *
   * @param window see {@link YcsbCluster#run}
   * @return for each workload, the rounds of each layout
   */
  Map<Mix, Map<String, List<Round>>> measure(
      String system,
      List<String> program,
      Predicate<String> isWanted,
      int window,
      boolean verifies,
      PrintWriter progress)
      throws IOException {
    Path directory = Files.createTempDirectory(programs.data.toAbsolutePath(), "ycsb-");
    progress.printf("%s: starting%n", system);
    try (YcsbCluster cluster = new YcsbCluster(program, directory, records, threads, verifies)) {
      List<String> layouts = cluster.layouts().stream().filter(isWanted).toList();
      for (String layout : layouts) {
        progress.printf(Locale.ROOT, "%s, %s: loading %,d records%n", system, layout, records);
        cluster.load(layout);
      }
      progress.printf("%s: warming up for %s%n", system, Durations.show(warmup));
      for (int turn = 0; turn < warmup.dividedBy(duration); turn++) {
        Mix mix = List.of(Mix.values()).get(turn / layouts.size() % Mix.values().length);
        var _ = cluster.run(layouts.get(turn % layouts.size()), mix, duration, window);
      }
      Map<Mix, Map<String, List<Round>>> results = new EnumMap<>(Mix.class);
      for (int round = 1; round <= rounds; round++) {
        for (Mix mix : Mix.values()) {
          // Each layout goes first in every second round, so that a trend favours none.
          for (String layout : round % 2 == 1 ? layouts : Lists.reverse(layouts)) {
            Round result = cluster.run(layout, mix, duration, window);
            progress.printf(
                Locale.ROOT,
                "%s, %s: round %d of %d, workload %s, %,.0f/s%n",
                system,
                layout,
                round,
                rounds,
                mix,
                result.perSecond());
            results
                .computeIfAbsent(mix, key -> new LinkedHashMap<>())
                .computeIfAbsent(layout, key -> new ArrayList<>())
                .add(result);
          }
        }
      }
      return results;
    } catch (IOException failure) {
      throw new IOException(system + ": " + failure.getMessage(), failure);
    } finally {
      Run.delete(directory);
    }
  }
}

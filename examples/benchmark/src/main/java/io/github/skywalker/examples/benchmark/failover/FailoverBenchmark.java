package io.github.skywalker.examples.benchmark.failover;

import io.github.skywalker.api.Member;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import io.github.skywalker.examples.benchmark.system.ChildProcess;
import io.github.skywalker.examples.benchmark.system.SkywalkerSystem;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Kills or stops the process that leads the most groups, under load, and measures the longest wait
 * of the {@link WaitingClients} on the other two nodes.
 */
public final class FailoverBenchmark {

  /**
   * The signal to the master. A stopped process keeps its connections open, like a dead machine.
   */
  public enum Signal {
    SIGKILL,
    SIGSTOP
  }

  private static final Duration LOOK = Duration.ofMillis(50);
  private static final Duration LONGEST = Duration.ofMinutes(1);

  /** Waits count for this long after all groups have answered again. */
  private static final Duration AFTERWARDS = Duration.ofMillis(500);

  private final List<String> command;
  private final int groups;
  private final Duration warmup;
  private final Path directory;
  private final List<Member> members = SkywalkerSystem.members();
  private final Map<Integer, ChildProcess> nodes = new TreeMap<>();

  /**
   * Creates the measurement of one system.
   *
   * @param command starts a node. The arguments are its id, its directory, the number of groups,
   *     and the members.
   * @param warmup the time under load before each signal
   */
  public FailoverBenchmark(List<String> command, int groups, Duration warmup, Path directory) {
    this.command = command;
    this.groups = groups;
    this.warmup = warmup;
    this.directory = directory;
  }

  /** Sends each signal several times, and prints each wait and their medians. */
  public void run(String system, List<Signal> signals, int rounds, PrintStream out)
      throws IOException {
    try {
      for (Signal signal : signals) {
        long[] millis = new long[rounds];
        for (int round = 0; round < rounds; round++) {
          millis[round] = measure(signal).toMillis();
          out.printf(
              Locale.ROOT,
              "  %s, %s %d of %d: %,d ms%n",
              system,
              signal,
              round + 1,
              rounds,
              millis[round]);
        }
        Arrays.sort(millis);
        out.printf(
            Locale.ROOT,
            "%s, %d groups, longest wait of a client after %s: median %,d ms, from %,d to %,d ms%n",
            system,
            groups,
            signal,
            (millis[(rounds - 1) / 2] + millis[rounds / 2]) / 2,
            millis[0],
            millis[rounds - 1]);
      }
    } finally {
      nodes.values().forEach(ChildProcess::kill);
    }
  }

  private Duration measure(Signal signal) throws IOException {
    startMissingNodes();
    askAll("led"); // A managed node looks up the ids of its groups for this answer.
    awaitAnswers();
    Waiting.sleep(warmup);
    ChildProcess master = Objects.requireNonNull(nodes.remove(mostLeading()));
    try {
      askAll("begin");
      if (signal == Signal.SIGKILL) {
        master.kill();
      } else {
        master.pause();
      }
      awaitAnswers();
      Waiting.sleep(AFTERWARDS);
      return Duration.ofNanos(
          askAll("longest").stream().mapToLong(Long::parseLong).max().orElseThrow());
    } finally {
      master.kill();
    }
  }

  private void startMissingNodes() throws IOException {
    for (Member member : members) {
      int id = member.nodeId();
      if (!nodes.containsKey(id)) {
        List<String> words = new ArrayList<>(command);
        words.addAll(List.of("" + id, directory.resolve("node-" + id).toString(), "" + groups));
        members.forEach(each -> words.add(each.toString()));
        nodes.put(id, ChildProcess.start(words));
      }
    }
  }

  /** Waits until each group has executed a new proposal of some node. */
  private void awaitAnswers() throws IOException {
    long begun = System.nanoTime();
    askAll("ask");
    Set<String> answered = new TreeSet<>();
    while (answered.size() < groups) {
      if (System.nanoTime() - begun > LONGEST.toNanos()) {
        throw new IOException("After a minute, only these groups answer: " + answered);
      }
      Waiting.sleep(LOOK);
      askAll("answered").forEach(line -> answered.addAll(Arrays.asList(line.split(" ", -1))));
      answered.remove("");
    }
  }

  private int mostLeading() throws IOException {
    List<Integer> led = askAll("led").stream().map(Integer::valueOf).toList();
    return List.copyOf(nodes.keySet()).get(led.indexOf(Collections.max(led)));
  }

  private List<String> askAll(String request) throws IOException {
    List<String> answers = new ArrayList<>();
    for (ChildProcess node : nodes.values()) {
      answers.add(node.ask(request, LONGEST));
    }
    return answers;
  }
}

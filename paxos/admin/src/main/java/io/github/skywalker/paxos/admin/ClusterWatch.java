package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.paxos.admin.Downtimes.Downtime;
import io.github.skywalker.paxos.admin.History.Figures;
import io.netty.util.NetUtil;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks all nodes for their state at regular times, and describes the cluster for the page. Thread:
 * the one of the server.
 */
final class ClusterWatch {

  private static final Logger log = LoggerFactory.getLogger(ClusterWatch.class);

  /** The time between two samples while somebody looks at the page. */
  private static final long PERIOD_MILLIS = 2_000;

  /** Otherwise, only one of so many samples is taken. */
  private static final int UNWATCHED_PERIODS = 5;

  /** The page counts as watched for this time after each request. */
  private static final long ATTENTION_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int MAX_PROBLEMS = 100;

  /** For this time after its start, a node may still lack masters and values. */
  private static final Duration LONGEST_START = Duration.ofMinutes(1);

  private static final String FAILURE = "The admin page cannot show the present state.";

  /** The answer of a node: a report, or the reason why there is none. */
  private record Answer(Member node, @Nullable NodeReport report, @Nullable Throwable failure) {}

  private final Node node;
  private final boolean hasActions;
  private final ScheduledExecutorService thread;
  private final History history = new History();
  private final Downtimes downtimes;

  /** Tells the page that the numbers of the samples begin anew. */
  private final long started = System.currentTimeMillis();

  private Map<String, Object> latest = Map.of();
  private List<Integer> troubled = List.of();
  private long watchedAt = System.nanoTime() - ATTENTION_NANOS;
  private boolean isSampling;

  /** The number of periods since the last sample. The first one is due at once. */
  private int skipped = UNWATCHED_PERIODS;

  ClusterWatch(Node node, boolean hasActions, ScheduledExecutorService thread) {
    this.node = node;
    this.hasActions = hasActions;
    this.thread = thread;
    this.downtimes = new Downtimes(node.control(), started);
  }

  /** Takes a sample now, and further ones at regular times. Thread: any. */
  void start() {
    var _ =
        thread.scheduleWithFixedDelay(this::sampleIfDue, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void sampleIfDue() {
    skipped++;
    if (isWatched() || skipped >= UNWATCHED_PERIODS) {
      try {
        sample();
      } catch (RuntimeException defect) { // The timer would not call this method again.
        log.warn(FAILURE, defect);
      }
    }
  }

  private boolean isWatched() {
    return System.nanoTime() - watchedAt < ATTENTION_NANOS;
  }

  /** Asks all nodes, unless the answers to the last questions are still missing. */
  private void sample() {
    skipped = 0;
    if (isSampling) {
      return;
    }
    List<CompletableFuture<Answer>> answers = new ArrayList<>();
    for (Member member : node.control().nodes()) {
      answers.add(
          node.control()
              .report(member.nodeId(), GroupSelection.NONE)
              .handle((report, failure) ->
                  new Answer(member, report, failure == null ? null : cause(failure))));
    }
    isSampling = true;
    var _ =
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
            .thenRunAsync(
                () -> {
                  isSampling = false;
                  update(answers.stream().map(CompletableFuture::join).toList());
                },
                thread)
            .exceptionally(failed -> {
              if (!thread.isShutdown()) { // Otherwise the answers have come after the close.
                log.warn(FAILURE, failed);
              }
              return null;
            });
  }

  /** Returns the failure of a future without the wrapper that later stages add. */
  static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  private void update(List<Answer> answers) {
    List<NodeReport> reports =
        answers.stream().map(Answer::report).filter(Objects::nonNull).toList();
    Catalog catalog = catalog();
    Layout layout = catalog == null ? null : catalog.overview();
    long now = System.currentTimeMillis();
    Map<Integer, Downtime> down =
        downtimes.update(
            answers.stream()
                .filter(answer -> answer.report == null)
                .map(answer -> answer.node.nodeId())
                .collect(Collectors.toSet()),
            now);
    List<Problem> problems = problems(answers, reports, layout, down);
    troubled =
        reports.stream()
            .filter(report -> !report.problems().isEmpty())
            .map(report -> report.node().nodeId())
            .toList();
    Map<Integer, Figures> figures = history.add(now, System.nanoTime(), reports);
    Map<String, Object> state = new LinkedHashMap<>();
    state.put("cluster", node.clusterName());
    state.put("self", node.self().nodeId());
    state.put("start", started);
    state.put("at", now);
    state.put("actions", hasActions);
    state.put("managed", layout != null);

    state.put("problems", problems.stream().limit(MAX_PROBLEMS).map(ClusterWatch::json).toList());
    state.put(
        "nodes",
        answers.stream()
            .map(answer -> json(answer, figures.get(answer.node.nodeId()), down, layout, now))
            .toList());
    state.put("feeds", FeedTables.json(reports, catalog));
    latest = state;
  }

  private List<Problem> problems(
      List<Answer> answers,
      List<NodeReport> reports,
      @Nullable Layout layout,
      Map<Integer, Downtime> down) {
    boolean isManaged = layout != null;
    Set<Integer> restarting = new HashSet<>(down.keySet());
    restarting.removeIf(id -> !Objects.requireNonNull(down.get(id)).isRestart());
    reports.stream()
        .filter(report -> report.isClosing() || (down.isEmpty() && isYoung(report)))
        .forEach(report -> restarting.add(report.node().nodeId()));
    List<Problem> problems = new ArrayList<>();
    problems.addAll(
        layout != null
            ? Problem.of(layout, restarting)
            : Problem.ofRisk(
                staticGroupsAtRisk(down.keySet()), restarting.containsAll(down.keySet())));
    problems.addAll(Problem.ofHalted(reports, isManaged));
    for (Answer answer : answers) {
      boolean isRestart = restarting.contains(answer.node.nodeId());
      if (answer.report != null) {
        problems.addAll(Problem.of(answer.report, isManaged, isRestart));
      } else if (isRestart) {
        problems.add(Problem.ofStopped(answer.node, isManaged));
      } else if (answer.failure != null && !isDown(layout, answer.node)) {
        problems.add(Problem.ofMissing(answer.node, isManaged, answer.failure));
      }
    }
    problems.addAll(Problem.ofWarnings(reports, isManaged));
    problems.addAll(Problem.ofUpgrade(reports, node.formats().isFinalized()));
    problems.sort(Comparator.comparing(Problem::level));
    return problems;
  }

  private static boolean isYoung(NodeReport report) {
    return report.uptime().compareTo(LONGEST_START) < 0;
  }

  /** Names the groups of this node that have lost members, and cannot spare another one. */
  private List<String> staticGroupsAtRisk(Set<Integer> down) {
    List<String> names = new ArrayList<>();
    for (int group : down.isEmpty() ? List.<Integer>of() : node.groups()) {
      try {
        Set<Member> members = LocalReplica.of(node, group).membership().members();
        long up = members.stream().filter(member -> !down.contains(member.nodeId())).count();
        if (Problem.isAtRisk(up, members.size())) {
          names.add("group " + group);
        }
      } catch (NodeException removed) {
        log.debug("Group {} was removed during a sample.", group, removed);
      }
    }
    return names;
  }

  /** Returns the nodes that have reported problems in the last sample. */
  List<Integer> troubledNodes() {
    return troubled;
  }

  private @Nullable Catalog catalog() {
    try {
      return node.control().catalog();
    } catch (NodeException notManaged) {
      return null;
    }
  }

  /** Whether the problems of a managed cluster already name a node. */
  private static boolean isDown(@Nullable Layout layout, Member node) {
    return layout != null
        && layout.nodes().stream()
            .anyMatch(host -> host.member().nodeId() == node.nodeId() && !host.isUp());
  }

  private static Map<String, Object> json(Problem problem) {
    return Map.of(
        "level",
        problem.level().name(),
        "title",
        problem.title(),
        "reason",
        problem.reason(),
        "advice",
        problem.advice(),
        "downNodes",
        problem.downNodes());
  }

  private Map<String, Object> json(
      Answer answer,
      @Nullable Figures figures,
      Map<Integer, Downtime> down,
      @Nullable Layout layout,
      long now) {
    int id = answer.node.nodeId();
    Map<String, Object> json = new TreeMap<>();
    json.put("id", id);
    json.put("witness", node.control().isWitness(id) || (layout != null && layout.isWitness(id)));
    json.put("address", address(answer.node));
    json.put("attributes", node.control().attributes(id));
    Downtime downtime = down.get(id);
    if (downtime != null) {
      json.put("downSince", downtime.since());
      json.put("mayBeOlder", downtime.mayBeOlder());
      json.put("isRestart", downtime.isRestart());
    }
    if (layout != null) {
      json.putAll(Absences.json(layout, id, now));
    }
    NodeReport report = answer.report;
    if (report == null || figures == null) {
      json.put("state", "MISSING");
      return json;
    }
    json.put("state", report.isClosing() ? "CLOSING" : report.isReady() ? "READY" : "PROBLEM");
    json.put(
        "isStarting",
        down.isEmpty()
            && isYoung(report)
            && !report.problems().isEmpty()
            && report.problems().stream().allMatch(Problem::endsWithStart));
    json.put("version", report.libraryVersion());
    json.put("uptime", report.uptime().toSeconds());
    NodeStatistics statistics = report.statistics();
    json.put("groups", statistics.groups().open());
    json.put("masters", statistics.groups().led());
    json.put("checkpointBytes", statistics.checkpoints().sizeBytes());
    json.put("diskBytes", report.diskBytes());
    json.put("freeDiskBytes", report.freeDiskBytes());
    json.put("figures", figures.values());
    Map<String, List<Double>> background = new LinkedHashMap<>();
    statistics
        .background()
        .forEach((kind, job) ->
            background.put(
                kind.name(), List.of(figures.background().getOrDefault(kind, 0.0), job.share())));
    json.put("background", background);
    return json;
  }

  /** Returns the host and the port of a node, without its id. */
  private static String address(Member member) {
    return NetUtil.toSocketAddressString(member.host(), member.port());
  }

  /**
   * Returns the state of the cluster, for the page.
   *
   * @param since the number of the last sample that the browser has
   */
  Map<String, Object> state(long since) {
    if (!isWatched()) {
      sample();
    }
    watchedAt = System.nanoTime();
    Map<String, Object> state = new LinkedHashMap<>(latest);
    state.put("samples", history.since(since));
    return state;
  }
}

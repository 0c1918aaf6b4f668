package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.NodeStatistics;
import io.github.skywalker.paxos.admin.History.Figures;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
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

  private static final String FAILURE = "The admin page cannot show the present state.";

  /** The answer of a node: a report, or the reason why there is none. */
  private record Answer(Member node, @Nullable NodeReport report, @Nullable Throwable failure) {}

  private final Node node;
  private final boolean hasActions;
  private final ScheduledExecutorService thread;
  private final History history = new History();

  /** Tells the page that the numbers of the samples begin anew. */
  private final long started = System.currentTimeMillis();

  private Map<String, Object> latest = Map.of();
  private long watchedAt = System.nanoTime() - ATTENTION_NANOS;
  private boolean isSampling;

  /** The number of periods since the last sample. The first one is due at once. */
  private int skipped = UNWATCHED_PERIODS;

  ClusterWatch(Node node, boolean hasActions, ScheduledExecutorService thread) {
    this.node = node;
    this.hasActions = hasActions;
    this.thread = thread;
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
    List<NodeReport> reports = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    Catalog catalog = catalog();
    Layout layout = catalog == null ? null : catalog.overview();
    if (layout != null) {
      problems.addAll(Problem.of(layout));
    }
    int firstOfNodes = problems.size();
    for (Answer answer : answers) {
      if (answer.report != null) {
        reports.add(answer.report);
        problems.addAll(Problem.of(answer.report, layout != null));
      } else if (answer.failure != null && !isDown(layout, answer.node)) {
        problems.add(Problem.ofMissing(answer.node, layout != null, answer.failure));
      }
    }
    problems.addAll(firstOfNodes, Problem.ofHalted(reports, layout != null));
    problems.addAll(Problem.ofWarnings(reports, layout != null));
    problems.addAll(Problem.ofUpgrade(reports, node.formats().isFinalized()));
    problems.sort(Comparator.comparing(Problem::level));
    long now = System.currentTimeMillis();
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
            .map(answer -> json(answer, figures.get(answer.node.nodeId()), layout, now))
            .toList());
    state.put("feeds", FeedTables.json(reports, catalog));
    latest = state;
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
      Answer answer, @Nullable Figures figures, @Nullable Layout layout, long now) {
    int id = answer.node.nodeId();
    Map<String, Object> json = new TreeMap<>();
    json.put("id", id);
    json.put("witness", node.control().isWitness(id) || (layout != null && layout.isWitness(id)));
    json.put("address", address(answer.node));
    json.put("attributes", node.control().attributes(id));
    if (layout != null) {
      json.putAll(Absences.json(layout, id, now));
    }
    NodeReport report = answer.report;
    if (report == null || figures == null) {
      json.put("state", "MISSING");
      return json;
    }
    json.put("state", report.isClosing() ? "CLOSING" : report.isReady() ? "READY" : "PROBLEM");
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

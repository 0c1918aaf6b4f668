package io.github.skywalker.paxos.admin;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.Catalog;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.paxos.operations.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A problem of the cluster, in words.
 *
 * @param level how urgent the problem is
 * @param title the problem in one sentence
 * @param reason the details; may be empty
 * @param advice the next step for the operator
 * @param downNodes the nodes whose outages the page shows with the problem
 */
record Problem(Level level, String title, String reason, String advice, List<Integer> downNodes) {

  Problem(Level level, String title, String reason, String advice) {
    this(level, title, reason, advice, List.of());
  }

  /** The urgency of a problem. */
  enum Level {
    /** Some requests fail, or one more failure would cause that. */
    ERROR,
    /** Needs attention, but no request fails. */
    WARNING,
    /** Normal during some operations, such as an upgrade. */
    NOTE
  }

  /** A disk is reported if less than this part of it is free. */
  private static final double LOW_SPACE = 0.1;

  /** The most nodes or groups that a problem names. */
  private static final int MAX_NAMES = 5;

  /** The groups at the beginning of the text of a problem. Their names may contain colons. */
  private static final Pattern SUBJECT = Pattern.compile("groups? (?:\"[^\"]*+\"|[^\":])*+");

  /** Returns the problem of a node that has not sent its state. */
  static Problem ofMissing(Member node, boolean isManaged, Throwable why) {
    String name = nameOf(node, isManaged);
    return new Problem(
        Level.ERROR,
        name + " does not answer.",
        capitalize(Request.reason(why)) + ".",
        "Start the node again with its own data directory. The other nodes continue as long as a"
            + " majority of the members of each group is up.",
        List.of(node.nodeId()));
  }

  /** Returns the note on a node that was stopped in order a short time ago. */
  static Problem ofStopped(Member node, boolean isManaged) {
    return new Problem(
        Level.NOTE,
        nameOf(node, isManaged) + " was stopped in order.",
        "",
        "This becomes an error if the node is not back after "
            + Downtimes.LONGEST_RESTART.toMinutes()
            + " minutes.",
        List.of(node.nodeId()));
  }

  /** Whether a group has lost members, and has only just a majority. */
  static boolean isAtRisk(long up, int members) {
    return up < members && up == members / 2 + 1;
  }

  /**
   * Returns the problem of the groups that are {@linkplain #isAtRisk at risk}, if there are any.
   *
   * @param isPlanned whether only restarts cause it
   */
  static List<Problem> ofRisk(List<String> groups, boolean isPlanned) {
    return groups.isEmpty()
        ? List.of()
        : List.of(
            new Problem(
                isPlanned ? Level.NOTE : Level.WARNING,
                "One more failure stops " + count(groups, "group", "groups") + ".",
                names(groups, Function.identity()),
                "Stop no other member of these groups until the missing one votes again."));
  }

  /** Returns one problem for each set of halted groups, however many nodes report it. */
  static List<Problem> ofHalted(List<NodeReport> reports, boolean isManaged) {
    Map<String, Map<String, NodeReport.Problem>> bySubject = new LinkedHashMap<>();
    for (NodeReport report : reports) {
      for (NodeReport.Problem problem : report.problems()) {
        if (problem.kind() == NodeReport.ProblemKind.HALTED && !report.isClosing()) {
          Matcher subject = SUBJECT.matcher(problem.text());
          bySubject
              .computeIfAbsent(
                  subject.lookingAt() ? subject.group() : problem.text(),
                  first -> new TreeMap<>(Layout.NAME_ORDER))
              .put(nameOf(report.node(), isManaged), problem);
        }
      }
    }
    return bySubject.values().stream().map(Problem::ofHalted).toList();
  }

  private static Problem ofHalted(Map<String, NodeReport.Problem> byNode) {
    List<String> nodes = List.copyOf(byNode.keySet());
    NodeReport.Problem first = byNode.values().iterator().next();
    if (nodes.size() == 1) {
      return of(nodes.get(0), first);
    }
    Map<String, List<String>> byText = new LinkedHashMap<>();
    byNode.forEach((node, problem) ->
        byText.computeIfAbsent(problem.text(), text -> new ArrayList<>()).add(node));
    String reasons =
        byText.entrySet().stream()
            .limit(MAX_NAMES)
            .map(each -> each.getKey() + on(each.getValue()))
            .collect(Collectors.joining("\n"));
    return of(
        count(nodes, "node", "nodes"),
        new NodeReport.Problem(first.kind(), first.groups(), reasons));
  }

  /** Returns one problem for each text of a warning, however many nodes report it. */
  static List<Problem> ofWarnings(List<NodeReport> reports, boolean isManaged) {
    Map<String, List<String>> byText = new LinkedHashMap<>();
    for (NodeReport report : reports) {
      for (String warning : report.isClosing() ? List.<String>of() : report.warnings()) {
        byText
            .computeIfAbsent(warning, text -> new ArrayList<>())
            .add(nameOf(report.node(), isManaged));
      }
    }
    return byText.entrySet().stream()
        .map(each -> ofWarning(each.getKey(), each.getValue()))
        .toList();
  }

  private static Problem ofWarning(String warning, List<String> nodes) {
    boolean isSingle = nodes.size() == 1;
    return new Problem(
        Level.WARNING,
        (isSingle ? nodes.get(0) + " reports" : nodes.size() + " nodes report") + " a warning.",
        capitalize(warning) + "." + (isSingle ? "" : on(nodes)),
        "Correct this soon, and before you stop a node.");
  }

  /** Returns a further line for a reason, with the nodes that report it. */
  private static String on(List<String> nodes) {
    return "\nOn " + names(nodes, Problem::lower) + ".";
  }

  /**
   * Returns the problems that a node reports, apart from halted groups and warnings.
   *
   * @param isStarting whether it is normal that the node lacks masters and values
   */
  static List<Problem> of(NodeReport report, boolean isManaged, boolean isStarting) {
    String name = nameOf(report.node(), isManaged);
    List<Problem> problems = new ArrayList<>();
    if (report.isClosing()) {
      problems.add(
          new Problem(
              Level.NOTE,
              name + " is closing.",
              "",
              "Start it again when you have finished your work on it."));
    } else {
      report.problems().stream()
          .filter(problem -> problem.kind() != NodeReport.ProblemKind.HALTED)
          .forEach(
              problem -> problems.add(isStarting ? ofStart(name, problem) : of(name, problem)));
    }
    double free = (double) report.freeDiskBytes() / Math.max(1, report.diskBytes());
    if (report.diskBytes() > 0 && free < LOW_SPACE) {
      problems.add(
          new Problem(
              Level.WARNING,
              String.format(
                  Locale.ROOT, "The disk of %s is %.0f%% full.", lower(name), 100 * (1 - free)),
              "",
              "Free some space. The groups pause on this node when the disk is nearly full."));
    }
    return problems;
  }

  /** Whether each node has a problem of this kind for a moment after its start. */
  static boolean endsWithStart(NodeReport.Problem problem) {
    return problem.kind() == NodeReport.ProblemKind.NO_MASTER
        || problem.kind() == NodeReport.ProblemKind.LAGS;
  }

  private static Problem ofStart(String name, NodeReport.Problem problem) {
    return endsWithStart(problem)
        ? new Problem(
            Level.NOTE,
            name + " is starting.",
            problem.text(),
            "Wait until it is ready before you restart another node.")
        : of(name, problem);
  }

  private static String capitalize(String sentence) {
    return sentence.substring(0, 1).toUpperCase(Locale.ROOT) + sentence.substring(1);
  }

  private static String nameOf(Member node, boolean isManaged) {
    return "Node " + (isManaged ? Address.of(node) : node.nodeId());
  }

  private static String lower(String name) {
    return Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  private static Problem of(String name, NodeReport.Problem problem) {
    String groups = problem.groups() == 1 ? "1 group" : problem.groups() + " groups";
    return switch (problem.kind()) {
      case HALTED ->
          new Problem(
              Level.ERROR,
              groups + " halted on " + lower(name) + ".",
              problem.text(),
              "A replica that is rebuilding needs no action. If a command has failed on all"
                  + " members, a restart alone does not help: deploy a corrected machine, or run"
                  + " skip-command. If the states of the replicas differ, run resolve-dispute."
                  + " Otherwise remove the cause that the reason names, and restart the node.");
      case NO_MASTER ->
          new Problem(
              Level.ERROR,
              name + " has no master for " + groups + ".",
              problem.text(),
              "An election takes a few seconds. If the problem stays, start the missing members"
                  + " again.");
      case REFUSES ->
          new Problem(
              Level.ERROR,
              name + " refuses proposals for " + groups + ".",
              problem.text(),
              "If the node cannot open a group, correct its release or its options. Otherwise check"
                  + " its disk. The groups continue without a restart when the cause is gone.");
      case LAGS ->
          new Problem(
              Level.WARNING,
              name + " is catching up in " + groups + ".",
              problem.text(),
              "Wait until it has caught up before you restart another node.");
      case DISPUTED ->
          new Problem(
              Level.ERROR,
              name + " disagrees with another node in " + groups + ".",
              problem.text(),
              "A node has run on an older copy of its data directory. Stop it, start all others,"
                  + " and keep all data directories. Then follow \"Different values\" in the"
                  + " manual.");
      case OTHER ->
          new Problem(
              Level.WARNING,
              name + " cannot serve " + groups + ".",
              problem.text(),
              "See its log.");
    };
  }

  /**
   * Returns the problems of a managed cluster. Nodes that are down count as one problem in each
   * zone.
   *
   * @param restarting the nodes whose absence is normal
   */
  static List<Problem> of(Layout layout, Set<Integer> restarting) {
    List<Problem> problems = new ArrayList<>();
    List<Layout.Group> stopped =
        layout.groups().stream().filter(group -> !group.hasMajority()).toList();
    if (!stopped.isEmpty()) {
      problems.add(
          new Problem(
              Level.ERROR,
              count(stopped, "group has", "groups have") + " no majority.",
              names(stopped, Problem::name),
              adviceForStopped(layout, stopped)));
    }
    Map<String, List<Layout.Host>> down =
        layout.nodes().stream()
            .filter(host -> !host.isUp() && host.state() != Layout.State.LOST)
            .filter(host -> !restarting.contains(host.member().nodeId()))
            .filter(host -> host.state() == Layout.State.ACTIVE || host.replicas() > 0)
            .sorted(Comparator.comparing(Problem::address, Layout.NAME_ORDER))
            .collect(Collectors.groupingBy(Layout.Host::zone, TreeMap::new, Collectors.toList()));
    down.forEach((zone, hosts) ->
        problems.add(
            new Problem(
                Level.ERROR,
                count(hosts, "node is", "nodes are") + " down in zone " + zone + ".",
                names(hosts, Problem::address),
                adviceForDown(layout, stopped),
                hosts.stream().limit(MAX_NAMES).map(host -> host.member().nodeId()).toList())));
    Predicate<Layout.Replica> returns =
        each -> each.isVoting() || restarting.contains(each.nodeId());
    List<Layout.Group> atRisk =
        layout.groups().stream()
            .filter(
                group -> isAtRisk(count(group, Layout.Replica::isVoting), group.replicas().size()))
            .toList();
    problems.addAll(
        ofRisk(
            atRisk.stream().map(Problem::name).toList(),
            atRisk.stream().allMatch(group -> group.replicas().stream().allMatch(returns))));
    List<Layout.Group> lacking =
        layout.groups().stream()
            .filter(group -> count(group, returns) < group.wantedReplicas())
            .toList();
    if (!lacking.isEmpty()) {
      problems.add(
          new Problem(
              Level.WARNING,
              count(lacking, "group lacks", "groups lack") + " replicas.",
              names(lacking, Problem::name),
              "The cluster creates them on spare nodes. For a node that is down, the error above"
                  + " says when, or why not."));
    }
    if (layout.isPaused()) {
      problems.add(
          new Problem(
              Level.WARNING,
              "Moves are paused.",
              "",
              "Run resume-moves. Until then, lost replicas are not replaced."));
    }
    return problems;
  }

  private static String adviceForStopped(Layout layout, List<Layout.Group> stopped) {
    return layout.nodes().stream()
            .filter(host -> !host.isUp())
            .map(host -> host.member().nodeId())
            .anyMatch(id -> stopped.stream().anyMatch(group -> group.hasMember(id)))
        ? "Start the members that are down, with their own data directories. A group cannot serve"
            + " or be moved without a majority."
        : "All members run, but too few of them vote. Their problems are listed below.";
  }

  /** A drain needs a majority of the catalog, and enough other nodes for the replicas. */
  private static String adviceForDown(Layout layout, List<Layout.Group> stopped) {
    if (stopped.stream().anyMatch(group -> group.id() == Catalog.GROUP)) {
      return "Start such a node again. No node can be drained until the catalog has a majority.";
    }
    var active = layout.nodes().stream().filter(host -> host.state() == Layout.State.ACTIVE);
    long usable = active.filter(Layout.Host::isUp).count();
    return layout.groups().stream()
            .anyMatch(group -> group.id() != Catalog.GROUP && group.wantedReplicas() > usable)
        ? "Start such a node again. If it will not return, add a node, and then drain the old one."
        : "Start such a node again, or drain it if it will not return.";
  }

  private static String address(Layout.Host host) {
    return Address.of(host.member()).toString();
  }

  private static String name(Layout.Group group) {
    return group.id() == Catalog.GROUP ? "the catalog" : group.name();
  }

  private static long count(Layout.Group group, Predicate<Layout.Replica> counts) {
    return group.replicas().stream().filter(counts).count();
  }

  private static String count(List<?> all, String one, String many) {
    return String.format(Locale.ROOT, "%,d %s", all.size(), all.size() == 1 ? one : many);
  }

  private static <T> String names(List<T> all, Function<T, String> name) {
    return all.stream()
        .map(name)
        .sorted(Layout.NAME_ORDER)
        .limit(MAX_NAMES)
        .collect(Collectors.joining(", ", "", all.size() > MAX_NAMES ? ", …" : ""));
  }

  /** Returns notes on an upgrade that is not complete. */
  static List<Problem> ofUpgrade(List<NodeReport> reports, boolean isFinalized) {
    TreeSet<String> versions =
        reports.stream()
            .map(NodeReport::libraryVersion)
            .collect(Collectors.toCollection(TreeSet::new));
    if (versions.size() > 1) {
      return List.of(
          new Problem(
              Level.NOTE,
              "The nodes run different versions: " + String.join(", ", versions) + ".",
              "",
              "Continue the upgrade with the next node."));
    }
    return isFinalized
        ? List.of()
        : List.of(
            new Problem(
                Level.NOTE,
                "The cluster does not use its newest format yet.",
                "",
                "Run finalize-upgrade, here or with the command skywalker, when all nodes run the"
                    + " new version."));
  }
}

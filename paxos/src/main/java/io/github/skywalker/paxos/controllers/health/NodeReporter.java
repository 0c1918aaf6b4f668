package io.github.skywalker.paxos.controllers.health;

import static java.util.Objects.requireNonNullElse;

import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.Layout;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.NodeReport.GroupState;
import io.github.skywalker.paxos.controllers.health.HealthCheck.Finding;
import io.github.skywalker.paxos.group.ReadOnlyGroup;
import io.github.skywalker.paxos.group.status.GroupView;
import io.github.skywalker.paxos.runtime.NodeLabels;
import io.github.skywalker.paxos.runtime.NodeResources;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.util.ExceptionText;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.Version;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes the state of this node as a whole. Only a selection of groups reads all of them.
 * Thread: any.
 */
public final class NodeReporter {

  /** The most characters of one problem. Reasons can contain messages of exceptions. */
  private static final int MAX_TEXT = 500;

  private static final Logger log = LoggerFactory.getLogger(NodeReporter.class);

  private final NodeResources resources;
  private final FactReader reader;
  private final Labels labels;
  private final StatisticsReader statistics;
  private final HealthCheck healthCheck;
  private final BooleanSupplier isClosing;
  private final long started;

  public NodeReporter(FactReader reader, StatisticsReader statistics, BooleanSupplier isClosing) {
    this.resources = statistics.services().resources();
    this.reader = reader;
    this.healthCheck = statistics.healthCheck();
    this.labels = resources.labels();
    this.statistics = statistics;
    this.isClosing = isClosing;
    this.started = resources.clock().nanos();
  }

  public NodeReport report(GroupSelection selection) {
    List<NodeReport.Problem> problems = new ArrayList<>();
    Map<Integer, String> reasons = new HashMap<>();
    for (Map.Entry<Finding, SortedSet<Integer>> each : healthCheck.findings().entrySet()) {
      Finding finding = each.getKey();

      each.getValue().forEach(group -> reasons.put(group, finding.reason()));
      if (problems.size() < NodeReport.MAX_PROBLEMS) {
        String text =
            NodeLabels.named(Health.Problem.of(each.getValue(), finding.reason()), labels)
                .toString();
        problems.add(new NodeReport.Problem(finding.kind(), each.getValue().size(), shorten(text)));
      }
    }

    DiskSpace disk = diskSpace();
    boolean onlyCounts = selection.count() == 0 && selection.search().isBlank();
    List<ReadOnlyGroup> found = onlyCounts ? List.of() : find(selection.search(), reasons);
    return new NodeReport(
        resources.options().self(),
        Version.CURRENT,
        Duration.ofNanos(resources.clock().nanos() - started),
        isClosing.getAsBoolean(),
        healthCheck.stoppedGroups(),
        disk.total(),
        disk.free(),
        statistics.read(),
        problems,
        onlyCounts ? reader.groups().size() : found.size(),
        found.stream()
            .sorted(order(found, reasons))
            .skip(selection.first())
            .limit(selection.count())
            .map(group -> state(group, reasons.getOrDefault(group.id(), "")))
            .toList(),
        healthCheck.warnings(healthCheck.brokenGroups()).stream()
            .limit(NodeReport.MAX_PROBLEMS)
            .map(warning -> shorten(warning.toString()))
            .toList(),
        List.of());
  }

  private Comparator<ReadOnlyGroup> order(List<ReadOnlyGroup> found, Map<Integer, String> reasons) {
    Map<Integer, String> names = new HashMap<>(); // A label can change during the sort.
    found.forEach(group -> names.put(group.id(), requireNonNullElse(labels.group(group.id()), "")));
    return Comparator.comparing((ReadOnlyGroup group) -> !reasons.containsKey(group.id()))
        .thenComparing(group -> names.getOrDefault(group.id(), ""), Layout.NAME_ORDER)
        .thenComparingInt(ReadOnlyGroup::id);
  }

  /** The size of a disk and its free part, in bytes; 0 if they are unknown. */
  private record DiskSpace(long total, long free) {}

  private DiskSpace diskSpace() {
    if (resources.options().storage() != NodeOptions.Storage.MEMORY) {
      Path dataDirectory = resources.options().dataDirectory();
      try {
        FileStore disk = Files.getFileStore(dataDirectory);
        return new DiskSpace(disk.getTotalSpace(), disk.getUsableSpace());
      } catch (IOException unreadable) {
        log.debug("The free space of {} is unknown", dataDirectory, unreadable);
      }
    }
    return new DiskSpace(0, 0);
  }

  /** Returns the groups that match a search. A search needs no token, so it finds no messages. */
  private List<ReadOnlyGroup> find(String search, Map<Integer, String> reasons) {
    String wanted = search.strip().toLowerCase(Locale.ROOT);
    boolean isNumber = wanted.chars().allMatch(Character::isDigit);
    Predicate<String> hasText = text -> text.toLowerCase(Locale.ROOT).contains(wanted);
    return reader.groups().values().stream()
        .filter(group ->
            isNumber
                ? Integer.toString(group.id()).startsWith(wanted)
                    || hasText.test(requireNonNullElse(labels.group(group.id()), ""))
                : hasText.test(shownName(group.id()))
                    || hasText.test(
                        ExceptionText.withoutMessages(reasons.getOrDefault(group.id(), ""))))
        .toList();
  }

  private String shownName(int group) {
    String name = labels.group(group);
    return name == null ? "group " + group : name.isEmpty() ? Labels.CATALOG_NAME : name;
  }

  private GroupState state(ReadOnlyGroup group, String problem) {
    GroupView view = group.view();
    // The log names the last master, also when that is down or has lost its majority.
    int master = view.master().map(Master::member).map(Member::nodeId).orElse(0);
    return new GroupState(
        group.id(),
        reader.isUp(master) && reader.reachesMajority(view.membership()) ? master : 0,
        Members.idsOf(view.membership()),
        view.chosenUpTo(),
        Math.max(0, reader.newestKnown(group) - group.appliedUpTo()),
        group.pendingProposals(),
        group.newestCheckpoint(),
        shorten(problem));
  }

  private static String shorten(String text) {
    return ExceptionText.shorten(text, MAX_TEXT);
  }
}

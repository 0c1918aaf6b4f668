package io.github.skywalker.paxos.controllers.health;

import com.google.common.base.Enums;
import io.github.skywalker.api.ClusterControl.GroupSelection;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.NodeReport.GroupState;
import io.github.skywalker.api.NodeReport.Problem;
import io.github.skywalker.api.NodeReport.ProblemKind;
import io.github.skywalker.paxos.runtime.codec.Members;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.proto.GroupProblem;
import io.github.skywalker.proto.GroupStatus;
import io.github.skywalker.proto.NodeProblem;
import io.github.skywalker.proto.NodeStatus;
import io.github.skywalker.proto.StatusWanted;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;

/**
 * Converts reports of nodes to messages and back. The methods that read throw {@link
 * IllegalArgumentException} if a message is malformed.
 */
public final class ReportCodec {

  private ReportCodec() {}

  public static StatusWanted write(GroupSelection selection) {
    return StatusWanted.newBuilder()
        .setSearch(selection.search())
        .setFirst(selection.first())
        .setCount(selection.count())
        .build();
  }

  public static GroupSelection read(StatusWanted wanted) {
    return new GroupSelection(wanted.getSearch(), wanted.getFirst(), wanted.getCount());
  }

  public static NodeStatus write(NodeReport report) {
    NodeStatus.Builder out =
        NodeStatus.newBuilder()
            .setNode(MessageCodec.write(report.node()))
            .setVersion(report.libraryVersion())
            .setUptimeMillis(report.uptime().toMillis())
            .setClosing(report.isClosing())
            .setHalted(report.haltedGroups())
            .setDiskBytes(report.diskBytes())
            .setFreeDiskBytes(report.freeDiskBytes())
            .setTotals(StatisticsCodec.write(report.statistics()))
            .setFound(report.foundGroups())
            .addAllWarnings(report.warnings())
            .addAllNotes(report.notes());
    for (Problem problem : report.problems()) {
      out.addProblems(
          NodeProblem.newBuilder()
              .setKind(problem.kind().name())
              .setGroups(problem.groups())
              .setText(problem.text()));
    }
    report.shownGroups().forEach(group -> out.addShown(write(group)));
    return out.build();
  }

  private static GroupStatus write(GroupState group) {
    return GroupStatus.newBuilder()
        .setGroup(group.group())
        .setMaster(group.master())
        .addAllMembers(group.members())
        .setChosenUpTo(group.chosenUpTo())
        .setLag(group.lag())
        .setPending(group.pendingProposals())
        .setCheckpoint(group.checkpointInstance())
        .setProblem(group.problem())
        .build();
  }

  public static NodeReport read(NodeStatus in) {
    return new NodeReport(
        Members.read(in.getNode()),
        in.getVersion(),
        Duration.ofMillis(in.getUptimeMillis()),
        in.getClosing(),
        in.getHalted(),
        in.getDiskBytes(),
        in.getFreeDiskBytes(),
        StatisticsCodec.read(in.getTotals()),
        in.getProblemsList().stream()
            .map(each -> new Problem(kind(each.getKind()), each.getGroups(), each.getText()))
            .toList(),
        in.getFound(),
        in.getShownList().stream().map(ReportCodec::read).toList(),
        List.copyOf(in.getWarningsList()),
        List.copyOf(in.getNotesList()));
  }

  public static GroupProblem write(Health.Problem problem) {
    return GroupProblem.newBuilder()
        .addAllGroups(problem.groups())
        .setReason(problem.reason())
        .build();
  }

  public static Health.Problem read(GroupProblem in) {
    return Health.Problem.of(new TreeSet<>(in.getGroupsList()), in.getReason());
  }

  private static ProblemKind kind(String name) {
    return Enums.getIfPresent(ProblemKind.class, name).or(ProblemKind.OTHER);
  }

  private static GroupState read(GroupStatus in) {
    return new GroupState(
        in.getGroup(),
        in.getMaster(),
        in.getMembersList(),
        in.getChosenUpTo(),
        in.getLag(),
        in.getPending(),
        in.getCheckpoint(),
        in.getProblem());
  }
}

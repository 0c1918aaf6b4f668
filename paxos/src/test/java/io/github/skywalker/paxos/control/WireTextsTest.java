package io.github.skywalker.paxos.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.api.ControlResult;
import io.github.skywalker.api.Health;
import io.github.skywalker.api.NodeReport;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.requests.OutgoingReply;
import io.github.skywalker.paxos.controllers.health.ReportCodec;
import io.github.skywalker.proto.GroupReply;
import io.github.skywalker.proto.GroupStatus;
import io.github.skywalker.proto.NodeProblem;
import io.github.skywalker.proto.NodeStatus;
import io.github.skywalker.proto.ResultRow;
import io.github.skywalker.util.ExceptionText;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nodes of 0.6.0 send exceptions in the form that 0.5.0 hides. Only replies still have it. */
final class WireTextsTest {

  private static final String LOCAL = "failed: " + ExceptionText.quote(new Error("secret"));
  private static final String RELEASED = "failed: [[\tjava.lang.Error: secret]]";

  @Test
  void inResults() {
    ControlResult result = ControlResult.of(Status.HALTED, LOCAL);

    assertEquals(result, ControlCodec.read(ControlCodec.write(result).setDetail(RELEASED).build()));
    assertEquals(result, ControlCodec.read(ControlCodec.write(result).build()));
  }

  @Test
  void inRows() {
    for (Object value : List.of(LOCAL, List.of(LOCAL))) {
      ResultRow sent = ControlCodec.write(Map.of("problem", value));

      var field = sent.getFields(0);
      var old =
          field.hasText()
              ? field.toBuilder().setText(RELEASED)
              : field.toBuilder().setList(0, RELEASED);
      assertEquals(
          Map.of("problem", value), ControlCodec.read(sent.toBuilder().setFields(0, old).build()));
      assertEquals(Map.of("problem", value), ControlCodec.read(sent));
    }
  }

  @Test
  void inReports() {
    NodeStatus.Builder status =
        NodeStatus.newBuilder()
            .addWarnings(RELEASED)
            .addProblems(NodeProblem.newBuilder().setKind("HALTED").setText(RELEASED))
            .addShown(GroupStatus.newBuilder().setProblem(RELEASED));
    status.getNodeBuilder().setNode(1).setHost("db1").setPort(7001);

    NodeReport report = ReportCodec.read(status.build());

    assertEquals(List.of(LOCAL), report.warnings());
    assertEquals(LOCAL, report.problems().get(0).text());
    assertEquals(LOCAL, report.shownGroups().get(0).problem());
    assertEquals(report, ReportCodec.read(ReportCodec.write(report)));
  }

  @Test
  void inProblems() {
    Health.Problem problem = Health.Problem.ofNode(LOCAL);

    assertEquals(
        problem,
        ReportCodec.read(ReportCodec.write(problem).toBuilder().setReason(RELEASED).build()));
    assertEquals(problem, ReportCodec.read(ReportCodec.write(problem)));
  }

  @Test
  void inReplies() {
    GroupReply reply = GroupReply.newBuilder().setDetail(LOCAL).build();

    assertEquals(RELEASED, OutgoingReply.of(reply).read().getDetail());
  }
}

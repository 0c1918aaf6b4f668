package io.github.skywalker.examples.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.examples.journey.protocol.Fields;
import io.github.skywalker.examples.journey.server.groups.GroupErrors;
import io.github.skywalker.paxos.operations.Row;
import io.github.skywalker.util.ExceptionText;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The client port shows the exception of a machine as Java writes it. */
final class QuotedExceptionsTest {
  private static final String QUOTED = ExceptionText.quote(new Error("broken"));

  @Test
  void aReportHasNoMarks() {
    Fields report = Fields.of(new Row().with("halted", QUOTED));

    assertEquals(List.of("java.lang.Error: broken"), report.all("halted"));
  }

  @Test
  void aQueryThatThrowsIsNotTakenForAnElection() {
    assertEquals(
        "TRYAGAIN group 0 could not answer (damaged)",
        GroupErrors.ofRead("group 0", new NodeException(Status.CONFLICT, "damaged")));
  }

  @Test
  void aCommandThatHasThrownIsNotToBeRepeated() {
    assertEquals(
        "ERR group 0 has refused the command (java.lang.Error: broken)",
        GroupErrors.ofProposal("group 0", ProposeResult.of(Status.CONFLICT, QUOTED)));
  }

  @Test
  void anErrorHasNoMarks() {
    String error = GroupErrors.ofProposal("group 0", ProposeResult.of(Status.HALTED, QUOTED));

    assertTrue(error.contains("(java.lang.Error: broken)"), error);
  }
}

package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.paxos.operations.Report;
import io.github.skywalker.paxos.operations.Row;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The ends of a drain that a real cluster rarely shows. */
class DrainWaitTest {
  private static final Row DRAINING =
      new Row()
          .with("node", 7)
          .with("address", "db7:7001")
          .with("state", "DRAINING")
          .with("replicas", 2);
  private static final Row OTHER =
      new Row().with("node", 8).with("state", "ACTIVE").with("replicas", 0);

  private final StringWriter progress = new StringWriter();

  /** Waits for node 7. Each answer to "zones" is the next row. */
  private void await(Row... answers) throws IOException {
    Deque<Row> zones = new ArrayDeque<>(List.of(answers));
    Transport transport =
        request ->
            Report.of(
                request.operation().name().equals("zones") ? List.of(zones.remove()) : List.of());
    new DrainWait(transport, new PrintWriter(progress)).untilEmpty(7, 0);
    assertEquals(List.of(), List.copyOf(zones), "Answers that were not awaited");
  }

  @Test
  void undrainEndsTheWaitWithAFailure() {
    Row active =
        new Row()
            .with("node", 7)
            .with("address", "db7:7001")
            .with("state", "ACTIVE")
            .with("replicas", 0);
    String message = assertThrows(IOException.class, () -> await(DRAINING, active)).getMessage();
    assertTrue(message.startsWith("Node db7:7001 is no longer draining"), message);
    assertEquals("replicas left: 2, moving: 0", progress.toString().strip());
  }

  @Test
  void aMissingNodeIsEmptyUnlessTheAskedNodeIsStarting() throws IOException {
    await(new Row().with("note", "this node has not registered"), OTHER);
    assertEquals("this node has not registered", progress.toString().strip());
  }
}

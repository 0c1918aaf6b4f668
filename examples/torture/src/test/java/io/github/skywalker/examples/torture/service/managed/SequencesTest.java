package io.github.skywalker.examples.torture.service.managed;

import static io.github.skywalker.examples.torture.history.Step.Type.FAIL;
import static io.github.skywalker.examples.torture.history.Step.Type.INFO;
import static io.github.skywalker.examples.torture.history.Step.Type.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.skywalker.examples.torture.node.Sequence.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

class SequencesTest {
  private static final List<Outcome> OUTCOMES =
      List.of(new Outcome(1, FAIL), new Outcome(0, OK), new Outcome(2, INFO), new Outcome(3, OK));

  @Test
  void aProposalWithAnUnknownFateMayBePresentOrMissing() {
    assertEquals(List.of(), Sequences.errors(OUTCOMES, "0 3"));
    assertEquals(List.of(), Sequences.errors(OUTCOMES, "0 2 3"));
    assertEquals(List.of(), Sequences.errors(List.of(), ""));
  }

  @Test
  void aSecondExecutionIsDetectedAlsoWithoutOutcomes() {
    assertEquals(List.of("a proposal was executed twice"), Sequences.errors(OUTCOMES, "0 3 0"));
    assertEquals(List.of("a proposal was executed twice"), Sequences.errors(List.of(), "0 0"));
  }

  @Test
  void aWrongOrderIsDetected() {
    assertEquals(
        List.of("the proposals were executed out of order"), Sequences.errors(OUTCOMES, "0 3 2"));
    assertEquals(
        List.of("the callbacks were called out of order: [1, 0]"),
        Sequences.errors(List.of(new Outcome(1, OK), new Outcome(0, OK)), "0 1"));
  }

  @Test
  void aFalseFateIsDetected() {
    assertEquals(
        List.of("[3] had the fate APPLIED, but are missing"), Sequences.errors(OUTCOMES, "0"));
    assertEquals(
        List.of("[1] had the fate NEVER, but were executed"), Sequences.errors(OUTCOMES, "0 1 3"));
  }
}

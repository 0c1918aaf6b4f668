package io.github.skywalker.api;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ProposeResultTest {

  private static ProposeResult executed(@Nullable Object output, boolean isKnown) {
    return new ProposeResult(Status.OK, 1, output, Optional.empty(), "", isKnown, false);
  }

  @Test
  void theBytesOfAnOutputNeedNoCast() {
    assertArrayEquals(new byte[] {7}, executed(new byte[] {7}, true).outputBytes());
  }

  @Test
  void aFailedProposalThrowsItsStatusAndDetail() {
    ProposeResult failed = ProposeResult.of(Status.TIMEOUT, "no majority");

    NodeException failure = assertThrows(NodeException.class, failed::outputBytes);

    assertFalse(failure instanceof NoOutputException);
    assertEquals(Status.TIMEOUT, failure.status());
    assertEquals("The proposal has ended with TIMEOUT: no majority", failure.getMessage());
  }

  @Test
  void anExecutedCommandWithoutBytesIsNotReportedAsAFailedProposal() {
    assertHasNoOutput("is lost", executed(null, false));
    assertHasNoOutput("returned null", executed(null, true));
    assertHasNoOutput("returned a java.lang.Long", executed(7L, true));
  }

  private static void assertHasNoOutput(String text, ProposeResult result) {
    NoOutputException failure = assertThrows(NoOutputException.class, result::outputBytes);
    assertEquals(Status.Fate.APPLIED, failure.status().fate());
    assertTrue(String.valueOf(failure.getMessage()).contains(text), failure::toString);
  }
}

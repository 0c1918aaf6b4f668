package io.github.skywalker.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The text of a failure, which reaches terminals and logs and may quote a client's command. */
final class MachineFailureTest {

  private static final class BrokenMessage extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no message");
    }
  }

  private static String shown(String problem) {
    return new MachineFailure(0, 1, 1001, problem, null, List.of()).problem();
  }

  @Test
  void controlCharactersAreEscaped() {
    assertEquals("a\\x1b[2J\\x0d\\x0ab\\x9b \u00e4", shown("a\033[2J\r\nb\233 \u00e4"));
  }

  @Test
  void theLimitAppliesToTheEscapedTextAndACopyKeepsIt() {
    String text = shown("\n".repeat(5_000));
    assertEquals(1_000, text.length());
    assertEquals(text, shown(text));
  }

  @Test
  void anExceptionWhoseMessageThrowsIsNamedByItsClass() {
    BrokenMessage thrown = new BrokenMessage();
    MachineFailure failure = MachineFailure.of(0, 1, 1001, thrown);
    assertEquals(
        BrokenMessage.class.getName() + " (its message throws java.lang.IllegalStateException)",
        failure.problem());
    assertSame(thrown, failure.thrown());
  }
}

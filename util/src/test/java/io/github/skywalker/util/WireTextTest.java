package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class WireTextTest {

  /** The pattern with which version 0.5.0 hides messages. */
  private static final Pattern RELEASED =
      Pattern.compile("\\[\\[\\t([^\\s:\\[\\]]+): ([^\\n]*?)\\]\\](?!\\])");

  private static final List<String> PARTS =
      List.of("secret", "]", "]]", "[[", "[[\ta.B: ", ": ", " with the message ", "$1", "\\", "\"");

  @Test
  void aTextOfTheLastReleaseLosesItsMarksAndKeepsItsProtection() {
    String text = WireText.read("failed: [[\tjava.lang.Error: a \"secret\"[0]]], at 5");

    assertEquals("failed: java.lang.Error with the message \"a \\\"secret\\\"[0]\", at 5", text);
    assertEquals("failed: java.lang.Error, at 5", ExceptionText.withoutMessages(text));
  }

  @Test
  void eachMessageArrivesUnchangedAndTheLastReleaseCanHideIt() {
    SplittableRandom random = new SplittableRandom(1);
    for (int run = 0; run < 2_000; run++) {
      StringBuilder message = new StringBuilder();
      random.ints(random.nextInt(40), 0, PARTS.size()).forEach(i -> message.append(PARTS.get(i)));
      String quoted = ExceptionText.quote(new RuntimeException(message.toString()));
      String text = "failed: " + quoted + " (" + quoted + ")";

      String sent = WireText.write(text);

      assertEquals(sent, WireText.write(sent));
      assertEquals(text, WireText.read(sent));
      assertFalse(RELEASED.matcher(sent).replaceAll("$1").contains("secret"), sent);
    }
  }
}

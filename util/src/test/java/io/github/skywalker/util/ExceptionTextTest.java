package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ExceptionTextTest {
  private static final List<String> PARTS =
      List.of(
          "secret",
          "]",
          "]]",
          "[[",
          "[[\ta.B: ",
          ": ",
          " ",
          "\n",
          "\u2028",
          "$1",
          " with the message ",
          "\\",
          "\"");

  @Test
  void aMessageThatIsOnlyAPathBeginsWithItsClass() {
    assertEquals(
        "java.nio.file.NoSuchFileException: state",
        ExceptionText.rawMessage(new NoSuchFileException("state")));
    assertEquals(
        "state: gone", ExceptionText.rawMessage(new NoSuchFileException("state", null, "gone")));
  }

  @Test
  void aQuotationIsShownWithItsMessageOrOnlyAsItsClass() {
    String text = "failed: " + ExceptionText.quote(new IllegalStateException("a[0]")) + ", at 5";

    assertEquals(
        "failed: java.lang.IllegalStateException: a[0], at 5", ExceptionText.withMessages(text));
    assertEquals(
        "failed: java.lang.IllegalStateException, at 5", ExceptionText.withoutMessages(text));
  }

  @Test
  void aNameWithBracketsIsNoQuotation() {
    String names = "[[Category: cats]] and [[a: ";
    String text = names + ExceptionText.quote(new Error("secret"));

    assertEquals(names + "java.lang.Error", ExceptionText.withoutMessages(text));
    assertEquals(names + "java.lang.Error: secret", ExceptionText.withMessages(text));
  }

  @Test
  void noMessageGetsOutOfItsQuotationAlsoInAShortenedText() {
    SplittableRandom random = new SplittableRandom(1);
    for (int run = 0; run < 2_000; run++) {
      StringBuilder message = new StringBuilder();
      random.ints(random.nextInt(400), 0, PARTS.size()).forEach(i -> message.append(PARTS.get(i)));
      String quoted = ExceptionText.quote(new RuntimeException(message.toString()));
      String text = "x".repeat(random.nextInt(500)) + quoted + " and " + quoted + " advice";

      String brief = ExceptionText.shorten(text, 500);

      assertFalse(ExceptionText.withoutMessages(text).contains("secret"), text);
      assertFalse(ExceptionText.withoutMessages(brief).contains("secret"), brief);
      assertTrue(brief.endsWith(" advice") && brief.length() <= 503, brief);
    }
  }

  @Test
  void aHugeMessageWithUnclosedQuotationsIsQuotedInBoundedTime() {
    Error huge = new Error(" with the message \"".repeat(200_000));

    String text = assertTimeoutPreemptively(Duration.ofSeconds(10), () -> ExceptionText.of(huge));

    assertEquals(1_000, text.length());
  }

  @Test
  void aQuotationReadsAsPlainEnglish() {
    assertEquals(
        "java.lang.Error with the message \"no \\\"a\\\"\"",
        ExceptionText.quote(new Error("no \"a\"")));
  }

  @Test
  void aNameWithTheOpeningWordsUncoversNoMessage() {
    for (String end : List.of("", "\"", "\"\\", "\" a", "\"\\\\")) {
      String text = "a with the message " + end + " " + ExceptionText.quote(new Error("secret"));

      assertFalse(ExceptionText.withoutMessages(text).contains("secret"), text);
    }
  }

  @Test
  void theClassReplacesAMissingMessage() {
    assertEquals("java.io.EOFException", ExceptionText.rawMessage(new EOFException()));
    assertEquals("java.io.EOFException", ExceptionText.rawMessage(new EOFException("")));
    assertEquals("too short", ExceptionText.rawMessage(new EOFException("too short")));
  }
}

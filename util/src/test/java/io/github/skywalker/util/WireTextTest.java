package io.github.skywalker.util;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class WireTextTest {

  @Test
  void aStoredTextLosesItsMarksAndKeepsItsProtection() {
    String text = WireText.read("failed: [[\tjava.lang.Error: a \"secret\"[0]]], at 5");

    assertEquals("failed: java.lang.Error with the message \"a \\\"secret\\\"[0]\", at 5", text);
    assertEquals("failed: java.lang.Error, at 5", ExceptionText.withoutMessages(text));
  }
}

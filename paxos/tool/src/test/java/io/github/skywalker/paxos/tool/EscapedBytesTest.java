package io.github.skywalker.paxos.tool;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The text for the keys and values of events. */
class EscapedBytesTest {
  @Test
  void allBytesBecomePrintableAndAreReadBack() {
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    String text = EscapedBytes.format(all);
    assertTrue(text.matches("[ -~]+"), text);
    assertArrayEquals(all, EscapedBytes.parse("--prefix", text));
  }

  @Test
  void otherCharactersStandForTheirUtf8() {
    assertEquals(
        "\\xc3\\xbc\\\\x41", EscapedBytes.format(EscapedBytes.parse("--prefix", "ü\\\\x41")));
  }
}

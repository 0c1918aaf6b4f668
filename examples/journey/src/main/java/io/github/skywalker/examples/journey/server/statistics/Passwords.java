package io.github.skywalker.examples.journey.server.statistics;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.server.wire.Request;

/** Hides the passwords in the commands that MONITOR and SLOWLOG show. */
final class Passwords {
  private static final byte[] HIDDEN = Bytes.of("(redacted)");

  private Passwords() {}

  /** Returns the words without passwords, also if the command is malformed. */
  static byte[][] hide(byte[][] words) {
    Request.Call call = new Request.Call(words);
    String name = call.keyword(0);
    if (!name.equals("auth") && !name.equals("hello") && !name.equals("config")) {
      return words;
    }
    byte[][] shown = words.clone();
    for (int i = 1; i < words.length; i++) {
      boolean isSecret =
          switch (name) {
            case "hello" ->
                call.keyword(i - 1).equals("auth") || (i > 1 && call.keyword(i - 2).equals("auth"));
            case "config" ->
                call.keyword(i - 1).endsWith("pass") || call.keyword(i - 1).endsWith("auth");
            default -> true;
          };
      shown[i] = isSecret ? HIDDEN : words[i];
    }
    return shown;
  }
}

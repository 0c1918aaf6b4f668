package io.github.skywalker.examples.journey.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.examples.journey.protocol.Fields;
import java.util.ArrayList;
import java.util.List;

/** The answer of a server, as the client receives it. */
public sealed interface Answer {

  /** A status, for example OK. */
  record Simple(String text) implements Answer {}

  /** An error: a prefix in capitals, such as ERR, and then the message. */
  record Failure(String text) implements Answer {

    /** Whether the command had no effect, and may succeed later or on another server. */
    public boolean mayBeRepeated() {
      return text.startsWith("TRYAGAIN")
          || text.startsWith("CLUSTERDOWN")
          || text.startsWith("MOVED ");
    }

    /** Whether the command may have taken effect, or may still take effect. */
    boolean isUnknown() {
      return text.startsWith("UNKNOWN");
    }
  }

  /** An integer. */
  record Count(long value) implements Answer {}

  /** A bulk string. */
  record Bulk(byte[] bytes) implements Answer {
    public String text() {
      return new String(bytes, UTF_8);
    }
  }

  /** A null string or a null array, for example for a key that does not exist. */
  record Nil() implements Answer {}

  /** An array. */
  record Many(List<Answer> items) implements Answer {}

  /** Parses the lines in the answer to a JOURNEY command. */
  static List<Fields> lines(Answer answer) {
    List<Fields> lines = new ArrayList<>();
    if (answer instanceof Many many) {
      for (Answer item : many.items()) {
        if (item instanceof Bulk line) {
          lines.add(Fields.parse(line.text()));
        }
      }
    }
    return lines;
  }
}

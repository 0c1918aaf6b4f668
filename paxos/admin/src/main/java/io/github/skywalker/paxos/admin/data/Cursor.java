package io.github.skywalker.paxos.admin.data;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place at which a long read continues.
 *
 * @param index the position of the group in its list
 * @param key the first stored key that was not read, as a result of {@link #textOf}
 */
record Cursor(int index, String key) {
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,10})\\.([A-Za-z0-9_-]*+)");

  /** Reads a result of {@link #toText}; the default is the start. */
  static Cursor parse(Optional<String> text, List<Target.Group> groups) {
    if (text.isEmpty()) {
      return new Cursor(0, "");
    }
    Matcher parts = TEXT.matcher(text.get());
    if (!parts.matches() || parts.group(2).length() % 4 == 1) {
      throw new IllegalArgumentException(
          "\"after\" must be the value that the last page has named");
    }
    for (int i = 0; i < groups.size(); i++) {
      if (groups.get(i).id() == Long.parseLong(parts.group(1))) {
        return new Cursor(i, parts.group(2));
      }
    }
    throw new IllegalArgumentException(
        "\"after\" belongs to another group. The shards may have been split; start without it");
  }

  String toText(List<Target.Group> groups) {
    return groups.get(index).id() + "." + key;
  }

  /** Returns the place after an answer of the present group. */
  Cursor after(String next) {
    return next.isEmpty() ? new Cursor(index + 1, "") : new Cursor(index, next);
  }

  static String textOf(byte[] key) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key);
  }

  static byte[] keyOf(String text) {
    return Base64.getUrlDecoder().decode(text);
  }

  /** Returns the end of the keys with a prefix. No field begins with 0xFF, and no text has it. */
  static byte[] endOf(byte[] prefix) {
    byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
    end[prefix.length] = (byte) 0xFF;
    return end;
  }

  static byte[] later(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0 ? other : one;
  }
}

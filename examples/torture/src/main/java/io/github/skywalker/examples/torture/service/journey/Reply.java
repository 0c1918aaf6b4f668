package io.github.skywalker.examples.torture.service.journey;

import java.util.List;

/**
 * A reply in the protocol of Redis.
 *
 * @param type the type
 * @param text a string, number or error, with one character for each byte; otherwise empty
 * @param elements the elements of an array; otherwise empty
 */
record Reply(Type type, String text, List<Reply> elements) {

  private static final int SHOWN_CHARACTERS = 300;

  enum Type {
    VALUE,
    NIL,
    ARRAY,
    ERROR
  }

  boolean isError() {
    return type == Type.ERROR;
  }

  /** Whether this is an error that promises that the command had no effect. */
  boolean isRefusal() {
    return isError()
        && text.matches(
            "(?s)(TRYAGAIN|CLUSTERDOWN|EXECABORT|OOM command not allowed when the disks) .*");
  }

  /** Whether this is an error after which the command may still take effect. */
  boolean isUnknown() {
    return isError() && text.startsWith("UNKNOWN ");
  }

  long number() {
    return Long.parseLong(text);
  }

  List<String> texts() {
    return elements.stream().map(Reply::text).toList();
  }

  @Override
  public String toString() {
    String all = type == Type.ARRAY ? elements.toString() : type == Type.NIL ? "nil" : text;
    return all.substring(0, Math.min(all.length(), SHOWN_CHARACTERS)).replaceAll("[^ -~]", "?");
  }
}

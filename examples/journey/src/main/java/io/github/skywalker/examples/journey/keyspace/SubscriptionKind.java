package io.github.skywalker.examples.journey.keyspace;

import java.util.Arrays;

/** The kinds of subscriptions. Each has its own names, commands and messages. */
public enum SubscriptionKind {
  CHANNEL("", 'c'),
  PATTERN("p", 'p'),
  SHARD("s", 's');

  private final String prefix;
  private final byte code;

  SubscriptionKind(String prefix, char code) {
    this.prefix = prefix;
    this.code = (byte) code;
  }

  /** Returns the kind that a command subscribes to, or unsubscribes from. */
  public static SubscriptionKind ofCommand(String name) {
    return switch (name) {
      case "psubscribe", "punsubscribe" -> PATTERN;
      case "ssubscribe", "sunsubscribe" -> SHARD;
      default -> CHANNEL;
    };
  }

  public static SubscriptionKind ofCode(byte code) {
    return Arrays.stream(values()).filter(kind -> kind.code == code).findFirst().orElseThrow();
  }

  /** Returns the byte for this kind in records and in the log. */
  public byte code() {
    return code;
  }

  /** Returns the first word of a message. */
  public String message() {
    return prefix + "message";
  }
}

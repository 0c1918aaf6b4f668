package io.github.skywalker.examples.journey.store;

import io.github.skywalker.examples.journey.store.GroupEvents.Kind;

/**
 * The events that one type of client needs. Each topic has its own prefix in the feed of a group.
 */
public enum EventTopic {
  /** For subscribers. It includes the keyspace notifications. */
  MESSAGES('m'),
  /** For blocked clients. */
  READY_KEYS('r'),
  /** For tracking clients. */
  CHANGED_KEYS('c');

  private final byte letter;

  EventTopic(char letter) {
    this.letter = (byte) letter;
  }

  public byte[] prefix() {
    return new byte[] {letter};
  }

  public boolean includes(Kind kind) {
    return switch (this) {
      case MESSAGES -> kind.isMessage();
      case READY_KEYS -> kind == Kind.READY || kind == Kind.FLUSHED;
      case CHANGED_KEYS -> kind == Kind.CHANGES || kind == Kind.FLUSHED;
    };
  }
}

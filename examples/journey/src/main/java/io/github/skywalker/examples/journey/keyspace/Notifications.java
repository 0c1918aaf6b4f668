package io.github.skywalker.examples.journey.keyspace;

import org.jspecify.annotations.Nullable;

/**
 * Publishes keyspace notifications. Every replica executes the commands that cause them, so each
 * server delivers them to its own subscribers.
 */
public final class Notifications {

  private static final String OF_KEY = "__keyspace@";
  private static final String OF_EVENT = "__keyevent@";

  private final Keyspace keys;

  Notifications(Keyspace keys) {
    this.keys = keys;
  }

  /** Returns the key of a message that has the form of a notification; otherwise null. */
  public static byte @Nullable [] keyOf(byte[] channel, byte[] message) {
    if (channel.length == 0 || channel[0] != '_') {
      return null;
    }
    String name = Bytes.text(channel);
    if (name.startsWith(OF_KEY)) {
      return Bytes.of(name.substring(name.indexOf(':') + 1));
    }
    return name.startsWith(OF_EVENT) ? message : null;
  }

  /** Publishes an event of a key in the selected database, if the settings include its class. */
  public void report(EventClass type, String event, byte[] key) {
    if (keys.settings().reports(type)) {
      publish(EventClass.KEYSPACE, OF_KEY, key, Bytes.of(event));
      publish(EventClass.KEYEVENT, OF_EVENT, Bytes.of(event), key);
    }
  }

  /**
   * Reports that a command reads a key, if the key is missing. Only the log reaches all servers, so
   * a local read must be proposed instead.
   */
  public void reportIfMissing(byte[] key) {
    if (keys.settings().reports(EventClass.KEY_MISS) && !keys.exists(key)) {
      if (keys.isReading) {
        keys.needsLog = true;
      } else {
        report(EventClass.KEY_MISS, "keymiss", key);
      }
    }
  }

  private void publish(EventClass kind, String prefix, byte[] subject, byte[] message) {
    if (keys.settings().reports(kind)) {
      byte[] channel = Bytes.of(prefix + keys.database() + "__:" + Bytes.text(subject));
      keys.publish(channel, message, false);
    }
  }
}

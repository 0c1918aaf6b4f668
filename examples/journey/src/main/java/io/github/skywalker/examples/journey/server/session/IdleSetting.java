package io.github.skywalker.examples.journey.server.session;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A time in seconds for idle connections, of which each server has its own value. 0 means never.
 */
public enum IdleSetting {
  /** The time after which the kernel probes a connection. A change concerns only new ones. */
  TCP_KEEPALIVE("tcp-keepalive"),

  /** The time after which a connection is closed. */
  TIMEOUT("timeout");

  final String label;

  IdleSetting(String label) {
    this.label = label;
  }

  /** Returns the setting with a name in lower case; null if there is none. */
  static @Nullable IdleSetting find(String name) {
    return Arrays.stream(values()).filter(each -> each.label.equals(name)).findAny().orElse(null);
  }

  /**
   * Parses a value.
   *
   * @throws IllegalArgumentException with the reason that Redis gives, if the value is invalid
   */
  static int parse(String text) {
    Long value = Longs.tryParse(text);
    if (value == null || !value.toString().equals(text)) {
      throw new IllegalArgumentException("argument couldn't be parsed into an integer");
    }
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "argument must be between 0 and " + Integer.MAX_VALUE + " inclusive");
    }
    return value.intValue();
  }
}

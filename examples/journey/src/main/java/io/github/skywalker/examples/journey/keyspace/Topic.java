package io.github.skywalker.examples.journey.keyspace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * A channel or a pattern.
 *
 * @param name one character for each byte, so that any bytes can be compared and hashed
 */
public record Topic(SubscriptionKind kind, String name) {
  public static Topic of(SubscriptionKind kind, byte[] name) {
    return new Topic(kind, new String(name, ISO_8859_1));
  }

  public byte[] bytes() {
    return name.getBytes(ISO_8859_1);
  }
}

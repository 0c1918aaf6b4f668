package io.github.skywalker.examples.torture.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.SplittableRandom;

/** Makes data that cannot be compressed, and that a reader can compute again. */
public final class Filler {

  private Filler() {}

  /** Returns characters from 0 to 255, which depend only on the seed. */
  public static String text(long seed, int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(seed).nextBytes(bytes);
    return new String(bytes, ISO_8859_1);
  }

  /** Appends padding to a value that contains no zero character. */
  public static String pad(String value, int length) {
    return value + '\0' + text(value.hashCode(), length);
  }

  /** Removes the padding. If that is not intact, returns a value that no client has written. */
  public static String unpad(String padded) {
    int end = padded.indexOf('\0');
    if (end < 0 || !pad(padded.substring(0, end), padded.length() - end - 1).equals(padded)) {
      return "a damaged value of " + Replicas.fingerprint(padded);
    }
    return padded.substring(0, end);
  }
}

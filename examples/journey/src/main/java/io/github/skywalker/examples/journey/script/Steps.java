package io.github.skywalker.examples.journey.script;

import io.github.skywalker.examples.journey.keyspace.MachineVersion;

/**
 * The limit of steps, and the steps that slow operations count in addition since {@link
 * MachineVersion#V3}. The weights follow the processor times that {@code StepMeasurement} prints,
 * so that all endless loops end after a similar time. A change needs a new version of the machine.
 */
public final class Steps {
  static final long LIMIT = 500_000_000;
  static final long LIMIT_BEFORE_V3 = 20_000_000;

  /** The factor for the work that commands count themselves. */
  public static final int WORK = 4;

  static final int ALLOCATED_BYTES_PER_STEP = 16;

  /** The length up to which a word is probably a name, and not a value. */
  private static final int NAME_BYTES = 256;

  static final int LENGTH = 2;
  static final int ARITHMETIC = 2;

  /** For powers, logarithms, trigonometric functions and {@code math.fmod}. */
  static final int SLOW_MATH = 16;

  static final int IDENTITY = 30;
  static final int PARSED_NUMBER = 10;
  static final int CONVERSION = 80;
  static final int PATTERN_STEP = 3;
  static final int DECODED_JSON_BYTE = 4;
  static final int ENCODED_JSON_BYTE = 1;
  static final int PACKED_VALUE = 4;

  private Steps() {}

  /** Returns the steps for a word of a command. A value counts more, because it goes to disk. */
  static long ofWord(int bytes) {
    return bytes / 2 + 2L * Math.max(0, bytes - NAME_BYTES);
  }
}

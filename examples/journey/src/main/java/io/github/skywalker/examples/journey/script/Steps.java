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

  /** For the words of a command, which may be written to disk. */
  static final int WORD_BYTES_PER_STEP = 2;

  static final int LENGTH = 2;
  static final int POWER = 12;
  static final int IDENTITY = 30;
  static final int PARSED_NUMBER = 10;
  static final int CONVERSION = 80;
  static final int PATTERN_STEP = 1;
  static final int DECODED_JSON_BYTE = 2;
  static final int ENCODED_JSON_BYTES_PER_STEP = 2;

  private Steps() {}
}

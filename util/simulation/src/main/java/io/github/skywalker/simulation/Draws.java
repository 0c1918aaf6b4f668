package io.github.skywalker.simulation;

import java.util.SplittableRandom;

/**
 * The random sequences of one run. Each caller uses a sequence of its own, determined by the seed
 * and a name. So a new kind of fault, an additional draw or an omitted action does not change the
 * numbers that others draw.
 */
public final class Draws {

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final long seed;

  public Draws(long seed) {
    this.seed = seed;
  }

  /** Returns the sequence with this name, from its beginning. */
  public SplittableRandom of(String name) {
    return of(name, 0);
  }

  /** Returns one of several sequences that share a name, from its beginning. */
  public SplittableRandom of(String name, long number) {
    long hash = FNV_OFFSET;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * FNV_PRIME;
    }
    return new SplittableRandom(mix(mix(hash) ^ mix(seed * FNV_PRIME + number * FNV_OFFSET)));
  }

  private static long mix(long bits) {
    long once = (bits ^ bits >>> 33) * 0xff51afd7ed558ccdL;
    long twice = (once ^ once >>> 33) * 0xc4ceb9fe1a85ec53L;
    return twice ^ twice >>> 33;
  }
}

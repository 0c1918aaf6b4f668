package io.github.skywalker.examples.journey.keyspace;

import com.google.common.base.Ascii;

/** The values of the setting {@code maxmemory-policy}. */
enum EvictionPolicy {
  VOLATILE_LRU,
  VOLATILE_LFU,
  VOLATILE_RANDOM,
  VOLATILE_TTL,
  ALLKEYS_LRU,
  ALLKEYS_LFU,
  ALLKEYS_RANDOM,
  NOEVICTION;

  static EvictionPolicy of(String label) {
    return valueOf(Ascii.toUpperCase(label).replace('-', '_'));
  }

  String label() {
    return Ascii.toLowerCase(name()).replace('_', '-');
  }

  /** Whether only keys with an expiry time may be evicted. */
  boolean isVolatile() {
    return name().startsWith("VOLATILE");
  }

  boolean isRandom() {
    return this == VOLATILE_RANDOM || this == ALLKEYS_RANDOM;
  }
}

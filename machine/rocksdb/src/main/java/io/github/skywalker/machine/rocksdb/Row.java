package io.github.skywalker.machine.rocksdb;

/**
 * A key and its value. The arrays must not be changed. {@code equals} compares their identities.
 *
 * @param key the key
 * @param value the value
 */
public record Row(byte[] key, byte[] value) {}

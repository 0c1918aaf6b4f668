package io.github.skywalker.examples.benchmark.store;

/** A key and its new value. Nobody changes the arrays. */
public record Put(byte[] key, byte[] value) {}

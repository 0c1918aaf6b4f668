package io.github.skywalker.examples.torture.cluster;

import java.util.OptionalLong;

/**
 * The resources that a node uses.
 *
 * @param threads the number of threads
 * @param files the number of open files outside the data directory, including sockets
 * @param heapBytes the used heap after a garbage collection, if the service reports it
 */
public record Resources(int threads, int files, OptionalLong heapBytes) {}

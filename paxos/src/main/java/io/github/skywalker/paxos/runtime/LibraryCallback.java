package io.github.skywalker.paxos.runtime;

/**
 * Marks a callback or a listener of the library itself. It is short and never blocks, so it runs on
 * the thread that has its result. Code of the application therefore cannot delay it. Rule G15.
 */
public interface LibraryCallback {}

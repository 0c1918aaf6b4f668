package io.github.skywalker.network;

import org.jspecify.annotations.Nullable;

/** The parts of a node that all its connections share. */
record Endpoint(
    ConnectionLoops loops,
    Handshake handshake,
    @Nullable Tls tls,
    Reporter reporter,
    Timeouts timeouts) {}

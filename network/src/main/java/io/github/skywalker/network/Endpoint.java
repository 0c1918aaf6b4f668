package io.github.skywalker.network;

import io.github.skywalker.api.NodeOptions;

/** The parts of a node that all its connections share. */
record Endpoint(
    NodeOptions options,
    Transport transport,
    ConnectionLoops loops,
    Handshake handshake,
    Reporter reporter,
    GuardedReceiver receiver) {}

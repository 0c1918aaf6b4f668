package io.github.skywalker.network;

import io.github.skywalker.api.NodeOptions;

/** The parts of a node that all its connections share. */
record NetworkContext(
    NodeOptions options,
    TcpTransport transport,
    ConnectionLoops loops,
    Handshake handshake,
    Reporter reporter,
    GuardedReceiver receiver) {}

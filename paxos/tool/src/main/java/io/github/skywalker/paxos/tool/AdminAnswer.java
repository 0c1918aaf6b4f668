package io.github.skywalker.paxos.tool;

import java.net.URI;

/** The answer of an admin port to the request for an address. The body is not copied. */
@SuppressWarnings("ArrayRecordComponent")
record AdminAnswer(URI uri, int statusCode, byte[] body) {}

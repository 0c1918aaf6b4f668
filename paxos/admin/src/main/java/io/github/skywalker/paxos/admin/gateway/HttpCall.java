package io.github.skywalker.paxos.admin.gateway;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.concurrent.Executor;

/**
 * A request that has been admitted and read.
 *
 * @param client the name of the caller in the policy
 * @param loop the thread of its connection
 */
record HttpCall(
    Endpoint endpoint, String client, HttpHeaders headers, String body, Executor loop) {}

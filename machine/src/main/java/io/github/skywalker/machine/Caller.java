package io.github.skywalker.machine;

import io.github.skywalker.api.ProposeCallback;

/**
 * The user on this node who waits for the result of one proposal.
 *
 * @param submittedNanos when the proposal was made
 * @param bytes the size with which the proposal counts towards the bounds
 * @param hasRequestId whether the proposal has a request id: Rule E8
 */
public record Caller(
    ProposeCallback callback, long submittedNanos, int bytes, boolean hasRequestId) {}

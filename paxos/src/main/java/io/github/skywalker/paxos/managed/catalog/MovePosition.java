package io.github.skywalker.paxos.managed.catalog;

/**
 * How far the target of a move has come.
 *
 * @param fetchedBytes the part of a checkpoint that it has fetched
 * @param isLoading whether it verifies or loads that checkpoint, which shows no progress
 * @param learnedUpTo the last instance that it knows
 * @param chosenUpTo the last instance that any member knows
 */
public record MovePosition(
    long fetchedBytes, boolean isLoading, long learnedUpTo, long chosenUpTo) {}

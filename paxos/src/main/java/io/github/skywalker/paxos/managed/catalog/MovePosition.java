package io.github.skywalker.paxos.managed.catalog;

/**
 * How far the target of a move has come.
 *
 * @param fetchedMebibytes the part of a checkpoint that it has fetched
 * @param learnedUpTo the last instance that it knows
 * @param chosenUpTo the last instance that any member knows
 */
public record MovePosition(long fetchedMebibytes, long learnedUpTo, long chosenUpTo) {}

/**
 * Asks the other members for the states of their replicas, and compares their digests with the own
 * one.
 */
@NullMarked
package io.github.skywalker.paxos.group.survey;

import org.jspecify.annotations.NullMarked;

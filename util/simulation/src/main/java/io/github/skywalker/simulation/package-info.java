/**
 * A simulated disk, virtual time and the random sequences of a seed. The test kit and the tests of
 * the modules {@code storage} and {@code paxos} use them. The package is internal.
 */
@NullMarked
package io.github.skywalker.simulation;

import org.jspecify.annotations.NullMarked;

/** Starts nodes in the surroundings of the test kit's simulator. */
@NullMarked
package io.github.skywalker.paxos.simulation;

import org.jspecify.annotations.NullMarked;

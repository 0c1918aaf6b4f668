/** Carries out the calls of operators, on this node or on another one. */
@NullMarked
package io.github.skywalker.paxos.control;

import org.jspecify.annotations.NullMarked;

/** Carries out the calls of operators, on this node or on another one. */
@NullMarked
package io.github.skywalker.paxos.node.calls;

import org.jspecify.annotations.NullMarked;

/**
 * The entry point of the library: {@link io.github.skywalker.paxos.PaxosNode} starts a node.
 *
 * <p>Begin with the overview of the package {@code io.github.skywalker.api}, in the artifact {@code
 * skywalker-api}. It has the steps of a first program, and the types that the program uses. The
 * other classes here help a server to start and to end.
 */
@NullMarked
package io.github.skywalker.paxos;

import org.jspecify.annotations.NullMarked;

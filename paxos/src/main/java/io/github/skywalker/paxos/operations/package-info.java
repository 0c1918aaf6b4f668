/**
 * The operations of an operator, as one table for all front ends.
 *
 * <p>{@link io.github.skywalker.paxos.operations.Operations} is the table. Each operation has a
 * name, parameters, a help text, and an effect. The effect runs on one node, uses only the public
 * API, and returns rows of named values. The admin port, the page, the command {@code skywalker}
 * and the shells of the services only transport words and rows, and have no code for single
 * operations.
 *
 * <p>A front end makes a {@link io.github.skywalker.paxos.operations.Request} of the words of its
 * user, runs it through a node, and shows the {@link io.github.skywalker.paxos.operations.Report}.
 * The names of operations, parameters and fields stay compatible. Texts for people may change.
 */
@NullMarked
package io.github.skywalker.paxos.operations;

import org.jspecify.annotations.NullMarked;

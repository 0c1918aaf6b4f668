/**
 * The history of a node: the notes that machines have made about the instances of their groups.
 *
 * <p>It is outside the log and the state, so no replica depends on it, and a start does not read
 * it. Each executed instance has a record, also without notes. A reader therefore notices each gap,
 * and can continue on another node.
 */
@NullMarked
package io.github.skywalker.machine.history;

import org.jspecify.annotations.NullMarked;

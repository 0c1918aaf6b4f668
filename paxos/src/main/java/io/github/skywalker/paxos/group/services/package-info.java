/**
 * Names the services of a node that its groups use. The packages {@code node} and {@code
 * controllers} implement them.
 */
@NullMarked
package io.github.skywalker.paxos.group.services;

import org.jspecify.annotations.NullMarked;

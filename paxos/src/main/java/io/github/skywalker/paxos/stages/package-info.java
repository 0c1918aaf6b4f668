/** The stages from which a node is built, the table of its message handlers, and its shutdown. */
@NullMarked
package io.github.skywalker.paxos.stages;

import org.jspecify.annotations.NullMarked;

/**
 * The plan for the space of one volume. {@link io.github.skywalker.paxos.protocol.space.VolumePlan}
 * divides it between the log, the checkpoints, the events and the files of the machines. It is
 * pure: sizes and the time in, orders out. Rules C13 to C18.
 *
 * <p>Internal: programs use {@code api} and {@code PaxosNode}.
 */
@NullMarked
package io.github.skywalker.paxos.protocol.space;

import org.jspecify.annotations.NullMarked;

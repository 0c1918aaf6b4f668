/**
 * The simulated world. A {@code Host} is a computer with its clock, its disk and a {@code
 * SimProcess}. The {@code Fabric} connects the hosts, and the {@code Scheduler} orders all events.
 * A {@code Swarm} is the configuration that a seed determines.
 *
 * <p>Checks and faults that are part of each process, connection or disk, such as {@code Bounds}
 * and {@code RepeatedAnswers}, are here too. All checks report to the {@code Judge}.
 */
@NullUnmarked
package io.github.skywalker.testkit.sim.world;

import org.jspecify.annotations.NullUnmarked;

/**
 * The space and the time for machines with a database. A node tells its {@link
 * io.github.skywalker.machine.space.MachineShare} what it leaves to them, and the pure {@link
 * io.github.skywalker.machine.space.CompactionPlan} divides that space between the databases.
 */
@NullMarked
package io.github.skywalker.machine.space;

import org.jspecify.annotations.NullMarked;

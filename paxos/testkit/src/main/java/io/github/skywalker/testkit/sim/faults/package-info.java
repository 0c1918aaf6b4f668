/** The faults that the {@code FaultInjector} starts at random times. */
@NullUnmarked
package io.github.skywalker.testkit.sim.faults;

import org.jspecify.annotations.NullUnmarked;

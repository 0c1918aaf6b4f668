/** The simulated clients and operators, which call the nodes. */
@NullUnmarked
package io.github.skywalker.testkit.sim.loads;

import org.jspecify.annotations.NullUnmarked;

/** Runs a managed cluster, operates it, and checks its placement and the order of proposals. */
@NullMarked
package io.github.skywalker.examples.torture.service.managed;

import org.jspecify.annotations.NullMarked;

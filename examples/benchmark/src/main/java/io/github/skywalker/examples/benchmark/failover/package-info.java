/** Measures for how long clients wait when a master fails. */
@NullMarked
package io.github.skywalker.examples.benchmark.failover;

import org.jspecify.annotations.NullMarked;

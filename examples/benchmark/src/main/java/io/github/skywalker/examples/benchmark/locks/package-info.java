/** The hand-overs of a contended lock, and the replacement of a killed leader. */
@NullMarked
package io.github.skywalker.examples.benchmark.locks;

import org.jspecify.annotations.NullMarked;

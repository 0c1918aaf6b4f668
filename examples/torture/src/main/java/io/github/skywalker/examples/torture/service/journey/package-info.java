/** Runs journey, and uses it through the protocol of Redis. */
@NullMarked
package io.github.skywalker.examples.torture.service.journey;

import org.jspecify.annotations.NullMarked;

/** A TCP relay that delays, blocks and damages connections. It needs only the JDK. */
@NullMarked
package io.github.skywalker.examples.service.relay;

import org.jspecify.annotations.NullMarked;

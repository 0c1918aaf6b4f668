/** Tells the clients of this server when the keys in their caches change. */
@NullMarked
package io.github.skywalker.examples.journey.server.tracking;

import org.jspecify.annotations.NullMarked;

/** Counts, times and shows the commands of the clients of this server. */
@NullMarked
package io.github.skywalker.examples.journey.server.statistics;

import org.jspecify.annotations.NullMarked;

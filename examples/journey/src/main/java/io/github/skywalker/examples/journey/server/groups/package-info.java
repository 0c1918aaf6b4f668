/**
 * Executes commands in the groups: shared read barriers, commands for several groups, and waiting.
 * {@code Groups} is the border between the connections and the kind of the cluster.
 */
@NullMarked
package io.github.skywalker.examples.journey.server.groups;

import org.jspecify.annotations.NullMarked;

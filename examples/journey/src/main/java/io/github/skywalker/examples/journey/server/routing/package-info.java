/**
 * Implements {@code Groups} for a managed cluster: finds the group that serves the slot of each
 * command, and sends the command again if the slot has moved.
 */
@NullMarked
package io.github.skywalker.examples.journey.server.routing;

import org.jspecify.annotations.NullMarked;

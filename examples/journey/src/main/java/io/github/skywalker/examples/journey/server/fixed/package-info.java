/**
 * Implements {@code Groups} for a cluster with {@code --members}, in which every server holds all
 * groups. It exists for the command lines and the data of the releases, and gets no new features.
 */
@NullMarked
package io.github.skywalker.examples.journey.server.fixed;

import org.jspecify.annotations.NullMarked;

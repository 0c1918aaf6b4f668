/**
 * The commands of versions 0.1.0 and 0.2.0, and the conversion of their LevelDB databases. Code for
 * these versions that needs the private state of another package is in that package.
 */
@NullMarked
package io.github.skywalker.examples.journey.legacy;

import org.jspecify.annotations.NullMarked;

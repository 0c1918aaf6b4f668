/**
 * The code that exists only for the formats of versions 0.1.0 and 0.2.0: their commands, and the
 * conversion of their LevelDB databases.
 */
@NullMarked
package io.github.skywalker.examples.journey.legacy;

import org.jspecify.annotations.NullMarked;

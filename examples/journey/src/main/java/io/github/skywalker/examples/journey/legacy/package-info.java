/**
 * The readers of the commands, checkpoints and LevelDB databases of versions 0.1.0 and 0.2.0. Code
 * for their data that needs the private state of another package is in that package.
 */
@NullMarked
package io.github.skywalker.examples.journey.legacy;

import org.jspecify.annotations.NullMarked;

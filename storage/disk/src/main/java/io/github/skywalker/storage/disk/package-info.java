/** The file system operations of the log and the data directory, which the simulator replaces. */
@NullMarked
package io.github.skywalker.storage.disk;

import org.jspecify.annotations.NullMarked;

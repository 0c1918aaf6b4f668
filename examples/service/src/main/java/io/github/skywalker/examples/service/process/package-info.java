/** Starts and ends the child processes of all examples. It needs only the JDK. */
@NullMarked
package io.github.skywalker.examples.service.process;

import org.jspecify.annotations.NullMarked;

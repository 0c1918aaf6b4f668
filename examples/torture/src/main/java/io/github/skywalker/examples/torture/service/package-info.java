/**
 * The services that a run can test: the library alone, and the common parts of the real servers.
 */
@NullMarked
package io.github.skywalker.examples.torture.service;

import org.jspecify.annotations.NullMarked;

/** A Spring Boot application with a scheduled job, a fenced lock and a map. */
@NullMarked
package io.github.skywalker.examples.reports;

import org.jspecify.annotations.NullMarked;

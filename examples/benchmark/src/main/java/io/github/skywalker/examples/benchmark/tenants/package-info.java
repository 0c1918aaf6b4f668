/** Measures three processes with a group for each tenant, through a client in a fourth one. */
@NullMarked
package io.github.skywalker.examples.benchmark.tenants;

import org.jspecify.annotations.NullMarked;

/** Clusters whose links are delayed as between distant sites, and their measurements. */
@NullMarked
package io.github.skywalker.examples.benchmark.sites;

import org.jspecify.annotations.NullMarked;

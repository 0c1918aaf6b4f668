/** Times each feature through each interface that users call, beside its floor. */
@NullMarked
package io.github.skywalker.examples.benchmark.features;

import org.jspecify.annotations.NullMarked;

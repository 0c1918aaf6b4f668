/** The core workloads of YCSB, and the library's stores for them. */
@NullMarked
package io.github.skywalker.examples.benchmark.ycsb;

import org.jspecify.annotations.NullMarked;

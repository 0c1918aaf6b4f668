/** Runs saber, and uses it through the protocol of ZooKeeper. */
@NullMarked
package io.github.skywalker.examples.torture.service.saber;

import org.jspecify.annotations.NullMarked;

/** The command {@code saber import}, which copies the tree of a ZooKeeper. */
@NullMarked
package io.github.skywalker.examples.saber.importer;

import org.jspecify.annotations.NullMarked;

/** Opens and removes the replicas of this node, as the catalog wants them. */
@NullMarked
package io.github.skywalker.paxos.managed.replicas;

import org.jspecify.annotations.NullMarked;

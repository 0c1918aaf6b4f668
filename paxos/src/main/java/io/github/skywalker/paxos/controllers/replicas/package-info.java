/** Opens and removes the replicas of this node, as the catalog wants them. */
@NullMarked
package io.github.skywalker.paxos.controllers.replicas;

import org.jspecify.annotations.NullMarked;

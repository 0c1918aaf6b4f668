/** The health, the statistics and the reports of a node. */
@NullMarked
package io.github.skywalker.paxos.controllers.health;

import org.jspecify.annotations.NullMarked;

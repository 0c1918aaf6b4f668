/** The health, the statistics and the reports of a node. */
@NullMarked
package io.github.skywalker.paxos.monitoring;

import org.jspecify.annotations.NullMarked;

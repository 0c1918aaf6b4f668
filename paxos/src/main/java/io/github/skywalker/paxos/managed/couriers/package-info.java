/** Delivers the messages between groups. Rules O. */
@NullMarked
package io.github.skywalker.paxos.managed.couriers;

import org.jspecify.annotations.NullMarked;

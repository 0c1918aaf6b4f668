/**
 * The operations that show or change the data of users, without their classes.
 *
 * <p>The admin port of any node runs a {@link io.github.skywalker.paxos.admin.data.DataOperation}.
 * That finds the groups of a name with {@link io.github.skywalker.paxos.admin.data.Target}, and
 * sends JSON to a {@link io.github.skywalker.api.NodeExtension} on the nodes that have the data.
 */
@NullMarked
package io.github.skywalker.paxos.admin.data;

import org.jspecify.annotations.NullMarked;

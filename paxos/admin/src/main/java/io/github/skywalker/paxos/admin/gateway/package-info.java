/**
 * An HTTP server that offers the commands, queries and events of services as JSON. It needs none of
 * their classes, because each group stores a description of its types. {@link
 * io.github.skywalker.paxos.admin.gateway.Gateway} starts it in a node, or beside a client.
 */
@NullMarked
package io.github.skywalker.paxos.admin.gateway;

import org.jspecify.annotations.NullMarked;

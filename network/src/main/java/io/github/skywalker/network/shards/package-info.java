/**
 * The handles of groups and shards, as a layer over the requests and feeds of a node or a client.
 *
 * <p>The names of the shards' groups contain their number, and the catalog stores nothing else
 * about them. The {@code RequestSender} asks for that number, remembers it, and holds requests
 * until it is known. {@code KeyHandle} then sends each request to the group of its key.
 */
@NullMarked
package io.github.skywalker.network.shards;

import org.jspecify.annotations.NullMarked;

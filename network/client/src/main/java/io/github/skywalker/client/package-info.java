/**
 * The client of a managed cluster, for programs that are not nodes. Begin with {@link
 * io.github.skywalker.client.Client}.
 */
@NullMarked
package io.github.skywalker.client;

import org.jspecify.annotations.NullMarked;

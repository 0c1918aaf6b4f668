/**
 * The conventions that servers and clients share: the name of the cluster, the format of JOURNEY
 * replies, and the certificates of servers.
 */
@NullMarked
package io.github.skywalker.examples.journey.protocol;

import org.jspecify.annotations.NullMarked;

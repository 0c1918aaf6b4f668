/**
 * The side of the subscriber of a feed, in nodes and in clients. {@link
 * io.github.skywalker.network.feed.RoutedFeeds} is the entry point. Rules O3, O4.
 */
@NullMarked
package io.github.skywalker.network.feed;

import org.jspecify.annotations.NullMarked;

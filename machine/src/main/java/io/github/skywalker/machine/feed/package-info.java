/**
 * The events, named consumers and messages of one replica. {@link
 * io.github.skywalker.machine.feed.FeedState} is the entry point. Rules O1 to O8.
 */
@NullMarked
package io.github.skywalker.machine.feed;

import org.jspecify.annotations.NullMarked;

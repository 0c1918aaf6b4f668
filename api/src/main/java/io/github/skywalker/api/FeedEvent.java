package io.github.skywalker.api;

import java.time.Instant;

/**
 * An event that a machine has {@linkplain Effects#emit emitted}. The arrays belong to the
 * subscriber.
 *
 * @param group the name of the group; of a static group, its id
 * @param position a subscription after this position continues with the next event
 * @param instance the instance in which the event was emitted
 * @param time the {@link Execution#time} of that instance
 */
public record FeedEvent(
    String group, FeedPosition position, long instance, Instant time, byte[] key, byte[] value) {}

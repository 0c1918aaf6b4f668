package io.github.skywalker.machine.feed;

import io.github.skywalker.storage.disk.SpillStore;

/** Gives a feed the stores of a test. */
record SpillingHost(FeedFiles newFiles, SpillStore results, SpillStore messages)
    implements FeedState.Host {}

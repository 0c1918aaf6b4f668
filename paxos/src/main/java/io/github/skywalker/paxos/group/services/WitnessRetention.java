package io.github.skywalker.paxos.group.services;

import io.github.skywalker.api.Membership;

/** Tells a witness which values the full replicas no longer need from it. Thread: any. */
public interface WitnessRetention {
  /** Returns the last instance of a group that this witness may delete from its log now. */
  long deletableUpTo(int group, Membership membership);
}

package io.github.skywalker.paxos.protocol.core;

/**
 * Reads of users that wait for one read index. The core only passes the object from {@link
 * Event.Read} to {@link Outcome.ReadIndex}.
 */
public interface WaitingReads {

  /** The reads may complete when the machines have applied this instance. Rule R4. */
  void indexFound(long index);
}

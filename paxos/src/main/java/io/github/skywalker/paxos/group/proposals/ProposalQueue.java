package io.github.skywalker.paxos.group.proposals;

import io.github.skywalker.paxos.protocol.core.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * The proposals that the group loop has not taken yet. An empty queue refers to no object, whereas
 * a concurrent queue keeps its last node, which the garbage collector then copies. Thread: any.
 */
final class ProposalQueue {
  private record Link(Event.Proposal proposal, @Nullable Link older, int count) {}

  @SuppressWarnings("NullAway") // A class literal has no annotation.
  private static final AtomicReferenceFieldUpdater<ProposalQueue, @Nullable Link> NEWEST =
      AtomicReferenceFieldUpdater.newUpdater(ProposalQueue.class, Link.class, "newest");

  private volatile @Nullable Link newest;

  void add(Event.Proposal proposal) {
    Link older;
    do {
      older = newest;
    } while (!NEWEST.compareAndSet(
        this, older, new Link(proposal, older, older == null ? 1 : older.count + 1)));
  }

  /** Removes all proposals, and returns them in a new list, the oldest one first. */
  List<Event.Proposal> takeAll() {
    Link taken = NEWEST.getAndSet(this, null);
    List<Event.Proposal> all = new ArrayList<>(taken == null ? 0 : taken.count);
    for (Link link = taken; link != null; link = link.older) {
      all.add(link.proposal);
    }
    Collections.reverse(all);
    return all;
  }
}

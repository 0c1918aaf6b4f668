package io.github.skywalker.examples.journey.server.routing;

import io.github.skywalker.examples.journey.server.managed.SlotMap;
import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import io.github.skywalker.examples.journey.store.SlotScope;

/**
 * A command or transaction on its way to a managed group. It is encoded for each attempt, because
 * the group and its state may differ. Thread: the event loop.
 */
sealed interface RoutedCommand {
  /** The id of the connection, with the mark for tracking. */
  long connection();

  /** Returns its {@link SlotScope}. */
  int scope();

  /** The number of its replies. */
  int count();

  /** Appends its steps. */
  Proposal addTo(Proposal proposal);

  /** Whether the group would refuse only this command of a part, and never the others with it. */
  boolean canShare(SlotMap map);

  /** About the bytes that {@link #addTo} adds. */
  int bytes();

  /** One command. */
  record Single(long connection, Request.Call call, boolean resp3) implements RoutedCommand {
    @Override
    public int scope() {
      return SlotScope.of(call.words());
    }

    @Override
    public int count() {
      return 1;
    }

    @Override
    public Proposal addTo(Proposal proposal) {
      return proposal.in(call.database()).add(call.words(), resp3);
    }

    @Override
    public boolean canShare(SlotMap map) {
      return call.database() == 0 || map.isUndivided();
    }

    @Override
    public int bytes() {
      return call.bytes();
    }
  }

  /** Commands that are executed atomically. The caller no longer changes {@code steps}. */
  record Transaction(long connection, Proposal steps, boolean hasWatches) implements RoutedCommand {
    @Override
    public int scope() {
      return SlotScope.ofProposal(steps.encode());
    }

    @Override
    public int count() {
      return steps.count();
    }

    @Override
    public Proposal addTo(Proposal proposal) {
      return proposal.addTransaction(steps);
    }

    @Override
    public boolean canShare(SlotMap map) {
      return !hasWatches && map.isUndivided();
    }

    @Override
    public int bytes() {
      return steps.size();
    }
  }
}

package io.github.skywalker.examples.journey.server.groups;

import io.github.skywalker.examples.journey.server.wire.Request;
import io.github.skywalker.examples.journey.store.Proposal;
import java.util.function.Consumer;

/**
 * Takes the commands of clients for a log. Receivers are called in a later task of the event loop.
 */
public interface CommandSink {

  /** Adds a command. */
  void add(long connection, Request.Call call, boolean resp3, Consumer<Outcome> receiver);

  /** Adds a command whose connection has no other undecided commands in the group. */
  default void add(Request.Call call, boolean resp3, Consumer<Outcome> receiver) {
    add(call.caller() == null ? Proposal.ANONYMOUS : call.caller().id(), call, resp3, receiver);
  }

  /** Adds commands that are executed atomically, in the same proposal. */
  void addAll(long connection, Proposal commands, Consumer<Outcome> receiver);

  /** Like {@link #addAll}, for commands with watched keys, which need a proposal of their own. */
  void addWatching(long connection, Proposal commands, Consumer<Outcome> receiver);
}

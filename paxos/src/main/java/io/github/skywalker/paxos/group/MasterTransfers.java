package io.github.skywalker.paxos.group;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.protocol.core.Event;
import io.github.skywalker.paxos.runtime.GroupContext;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Begins the hand-overs of a master. Thread: any.
 *
 * @param core steps the core on the group loop
 */
record MasterTransfers(ReplicaParts parts, Consumer<Event> core) {

  /** Hands the mastership over to a node, or to any suitable member if its id is 0. */
  void begin(int successor, ProposeCallback callback) {
    GroupContext context = parts.context();
    GroupCopies copies = new GroupCopies(parts);
    List<Integer> hung =
        parts.roles().fullExcept(context.node()).stream().filter(copies::hangs).toList();
    // A master that hangs delivers no messages and wake-ups. Rule N9.
    if (hung.contains(successor) && parts.view().leads()) {
      ProposeResult refusal =
          ProposeResult.of(
              Status.NOT_CAUGHT_UP,
              "the machines of node "
                  + context.labels().ofNode(successor)
                  + " hang or have stopped");
      Executor executor =
          callback instanceof LibraryCallback ? context.loop() : context.callbacks();
      executor.execute(() -> callback.done(refusal));
      return;
    }
    int next = successor == 0 && !hung.isEmpty() ? copies.workingMember() : successor;
    long deadline = context.clock().nanos() + context.options().proposeTimeout().toNanos();
    core.accept(new Event.Retire(callback, next, deadline));
  }
}

package io.github.skywalker.paxos.group;

import io.github.skywalker.api.Status;
import io.github.skywalker.paxos.checkpoint.GroupCheckpointing;
import io.github.skywalker.paxos.core.Event;
import io.github.skywalker.util.RunLoop;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Ends a group on this node: halts, stops or removes it, and answers the requests that wait.
 *
 * <p>Thread: any.
 */
public final class GroupShutdown {
  private final int group;
  private final NodeServices services;
  private final GroupLoop groupLoop;
  private final Runnable takeProposals;
  private final OutcomeHandler outcomeHandler;
  private final ChangeRequests changeRequests;
  private final ReadBarriers barriers;
  private final @Nullable GroupCheckpointing checkpointing;
  private final RunLoop loop;

  GroupShutdown(
      int group,
      NodeServices services,
      GroupLoop groupLoop,
      Runnable takeProposals,
      OutcomeHandler outcomeHandler,
      ChangeRequests changeRequests,
      ReadBarriers barriers,
      @Nullable GroupCheckpointing checkpointing) {
    this.group = group;
    this.services = services;
    this.groupLoop = groupLoop;
    this.takeProposals = takeProposals;
    this.outcomeHandler = outcomeHandler;
    this.changeRequests = changeRequests;
    this.barriers = barriers;
    this.checkpointing = checkpointing;
    this.loop = services.loops().ofGroup(group);
  }

  /**
   * Halts the group because its node must not take part any more. The node has already logged the
   * reason.
   */
  public void leave(String why) {
    loop.execute(
        () -> {
          outcomeHandler.nodeLeaves();
          groupLoop.step(new Event.Halt(why));
        });
  }

  /** Releases the ballot, answers all requests that wait, and then runs a task on the loop. */
  public void stop(Runnable then) {
    loop.execute(
        () -> {
          takeProposals.run();
          groupLoop.step(new Event.Stop());
          endRequests("the node was closed");
          if (checkpointing == null) {
            then.run();
          } else {
            checkpointing.checkpoints().end(then);
          }
        });
  }

  /** Like {@link #leave}, but also stops calling the machines at once. */
  public void leaveAtOnce(String why) {
    outcomeHandler.nodeLeaves();
    outcomeHandler.applier().close();
    leave(why);
  }

  /** Stops calling the machines, and does not wait for a call in progress. */
  public void abandonMachines() {
    outcomeHandler.stop();
    outcomeHandler.applier().close();
  }

  /**
   * Removes the group from this node for good.
   *
   * @return completed when the removal is on disk and no machine is called any more
   */
  public CompletableFuture<Void> drop() {
    loop.execute(
        () -> {
          takeProposals.run();
          groupLoop.drop(this::dropped);
          groupLoop.announce();
          endRequests("the group was removed");
          if (checkpointing != null) {
            checkpointing.checkpoints().end(() -> {});
          }
        });
    return groupLoop.removal();
  }

  /** Deletes the checkpoints of the group. Called when its removal is on disk. */
  private void dropped() {
    services.comparison().forget(group);
    if (checkpointing != null) {
      loop.execute(checkpointing.checkpoints()::drop);
    }
    outcomeHandler.applier().inOrder(() -> groupLoop.removal().complete(null));
  }

  private void endRequests(String why) {
    outcomeHandler.stop();
    changeRequests.end();
    barriers.end(Status.STOPPED, why);
  }
}

package io.github.skywalker.paxos.group;

import io.github.skywalker.api.ProposeCallback;
import io.github.skywalker.paxos.group.checkpoint.TrialTurns;
import io.github.skywalker.paxos.group.loop.ReplicaParts;
import io.github.skywalker.paxos.runtime.LibraryCallback;
import io.github.skywalker.proto.MachinesTold;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lets the full members of a group make their long trials one at a time. A replica reports its
 * claim before it asks the others, so of two that ask at once, at least one sees the other. Rule
 * C29. Thread: group loop.
 */
record MemberTurns(ReplicaParts parts, MasterTransfers transfers) implements TrialTurns {

  private int self() {
    return parts.context().node();
  }

  /** A follower is needed by no member. */
  private List<Integer> others() {
    return parts.roles().isFull(self()) ? parts.roles().fullExcept(self()) : List.of();
  }

  @Override
  public boolean doAllWork() {
    return others().stream().allMatch(node -> parts.factsOf(node).works())
        && parts.roles().witnesses().stream().allMatch(node -> parts.factsOf(node).votes());
  }

  @Override
  public void ask(boolean isUrgent, Consumer<Boolean> then) {
    parts
        .survey()
        .ask(
            () -> others().stream().filter(node -> parts.factsOf(node).isOpen()).toList(),
            answers -> {
              if (areFree(answers.values(), isUrgent)) {
                handOver(isUrgent, then);
              } else {
                then.accept(false);
              }
            });
  }

  private boolean areFree(Collection<MachinesTold> answers, boolean isUrgent) {
    return answers.stream().noneMatch(answer -> answer.getSaving().getIsRunning())
        && (isUrgent
            || (answers.size() == others().size()
                && answers.stream().allMatch(it -> it.getState() == MachinesTold.State.RUNNING)));
  }

  private void handOver(boolean isUrgent, Consumer<Boolean> then) {
    int successor = parts.status().leads() ? new GroupCopies(parts).workingMember() : 0;
    if (successor == 0) {
      then.accept(isUrgent || !parts.status().leads() || others().isEmpty());
      return;
    }
    Runnable decide = () -> then.accept(isUrgent || !parts.status().leads());
    transfers.begin(
        successor, (ProposeCallback & LibraryCallback) _ -> parts.context().loop().execute(decide));
  }
}

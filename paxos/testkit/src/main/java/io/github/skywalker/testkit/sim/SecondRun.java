package io.github.skywalker.testkit.sim;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.StateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Repeats all calls of a run on machines that belong to no node, after the nodes have agreed. So
 * each run finds some errors that need a rare fault otherwise: a machine that depends on the time,
 * and a checkpoint that misses a part of the state or does not replace all of it. The machines are
 * also asked the questions that the nodes have answered in the same states.
 */
@NullMarked
final class SecondRun {

  /** The number of calls between the capture of a checkpoint and the writing of its files. */
  private static final int CALLS_BEFORE_WRITING = 3;

  private final HostedMachines hosted;
  private final Judge judge;
  private final SplittableRandom random;
  private final List<StateMachine> open = new ArrayList<>();

  /** The answers that the first repetition has checked. */
  private final Set<Answer> asked = Collections.newSetFromMap(new IdentityHashMap<>());

  private boolean isFirstRepetition;

  SecondRun(HostedMachines hosted, Judge judge, SplittableRandom random) {
    this.hosted = hosted;
    this.judge = judge;
    this.random = random;
  }

  void run() {
    hosted
        .states()
        .forEach(
            (key, states) -> {
              int calls = states.results().size();
              if (calls > 0) {
                // An early checkpoint differs much from the state of a used machine, and a late one
                // contains more.
                isFirstRepetition = true;
                repeatAndClose(key.machine(), states, random.nextInt(calls / 4 + 1));
                isFirstRepetition = false;
                repeatAndClose(key.machine(), states, random.nextInt(calls));
              }
            });
  }

  private void repeatAndClose(int id, ReplicaStates states, int position) {
    if (!judge.hasFailed()) {
      guard("a second run of the same commands", () -> repeat(id, states, position));
      hosted.closeAll(open);
      open.clear();
    }
  }

  /**
   * Repeats all calls with a new machine, and then the last ones with the state of a checkpoint.
   *
   * @param position the position of the call before the checkpoint
   */
  private void repeat(int id, ReplicaStates states, int position) {
    List<ReplicaStates.Result> calls = states.results();
    int next = endOfInstance(calls, position);
    List<ReplicaStates.Result> rest = calls.subList(next, calls.size());
    String replica = "a second run of the same commands";
    StateMachine machine = create(replica, id);
    ask(replica, machine, states, 0);
    call(replica, machine, states, calls.subList(0, next));
    Path files = save(replica, machine, states, rest);
    if (files != null) {
      long instance = calls.get(position).call().instance();
      String suffix = " machine with the checkpoint of instance " + instance;
      load("a used" + suffix, machine, instance, files, states, rest);
      load("a new" + suffix, create("a new" + suffix, id), instance, files, states, rest);
    }
  }

  /** Returns the position of the first call of the next instance. */
  private static int endOfInstance(List<ReplicaStates.Result> calls, int position) {
    int next = position + 1;
    while (next < calls.size()
        && calls.get(next).call().instance() == calls.get(position).call().instance()) {
      next++;
    }
    return next;
  }

  private StateMachine create(String replica, int id) {
    StateMachine machine = hosted.createSpare(replica, id);
    open.add(machine);
    return machine;
  }

  private void call(
      String replica,
      StateMachine machine,
      ReplicaStates states,
      List<ReplicaStates.Result> calls) {
    for (ReplicaStates.Result each : calls) {
      if (judge.hasFailed()) {
        return;
      }
      MachineCall call = each.call();
      guard(
          replica,
          () -> {
            List<@Nullable Object> outputs = call.make(machine, (byte) -1);
            states.called(replica, call, outputs, ReplicaStates.digestOf(machine));
          });
      ask(replica, machine, states, call.order());
    }
  }

  /**
   * Repeats a part of the questions after a call. A machine that wrongly caches answers has then
   * cached others than on the nodes.
   */
  private void ask(String replica, StateMachine machine, ReplicaStates states, long order) {
    for (Answer first : states.answersAfter(order)) {
      if (isAsked(first)) {
        guard(
            replica,
            () ->
                states.compareAnswers(
                    first, Answer.of(replica, first.instance(), machine, first.question())));
      }
    }
  }

  /** Picks an answer at random in the first repetition, and all others in the second one. */
  private boolean isAsked(Answer answer) {
    return isFirstRepetition ? random.nextBoolean() && asked.add(answer) : !asked.contains(answer);
  }

  /**
   * Makes the remaining calls, and saves the state from before them.
   *
   * @return the files of the checkpoint; null if the machine has none, or if the run has failed
   */
  private @Nullable Path save(
      String replica, StateMachine machine, ReplicaStates states, List<ReplicaStates.Result> rest) {
    Checkpoint checkpoint = machine.checkpoint().orElse(null);
    if (checkpoint == null || judge.hasFailed()) {
      call(replica, machine, states, rest);
      return null;
    }
    Path files = hosted.scratch().fresh();
    int before = Math.min(CALLS_BEFORE_WRITING, rest.size());
    guard(
        replica,
        () -> {
          try (Checkpoint.Snapshot captured = checkpoint.capture()) {
            call(replica, machine, states, rest.subList(0, before));
            captured.writeTo(files);
          }
        });
    call(replica, machine, states, rest.subList(before, rest.size()));
    return judge.hasFailed() ? null : files;
  }

  private void load(
      String replica,
      StateMachine machine,
      long instance,
      Path files,
      ReplicaStates states,
      List<ReplicaStates.Result> rest) {
    if (judge.hasFailed()) {
      return;
    }
    Checkpoint checkpoint = machine.checkpoint().orElseThrow();
    guard(
        replica,
        () -> {
          checkpoint.restore(instance, files);
          byte[] digest = ReplicaStates.digestOf(machine);
          states.loaded(replica, instance, digest, "at instance " + instance);
        });
    call(replica, machine, states, rest);
  }

  /** A part that calls the user's machine. */
  private interface Part {
    void run() throws Exception;
  }

  /** Runs a part, and fails the run if it throws. */
  private void guard(String replica, Part part) {
    try {
      part.run();
    } catch (Exception | Error thrown) {
      HostedMachine.failed(judge, replica, "a call of the machine", thrown);
    }
  }
}

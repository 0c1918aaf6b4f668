package io.github.skywalker.testkit.sim.checks;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.MachineScope;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.testkit.sim.world.Judge;
import io.github.skywalker.testkit.sim.world.Release;
import io.github.skywalker.testkit.sim.world.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Repeats all calls of a run on machines that belong to no node, after the nodes have agreed. So
 * each run finds some errors that need a rare fault otherwise: a machine that depends on the time,
 * and a checkpoint that misses a part of the state or does not replace all of it. The machines are
 * also asked the questions that the nodes have answered in the same states.
 *
 * <p>If a machine has two releases, each repeats all calls in its versions, and loads a checkpoint
 * of the other one. Both also execute the new commands that do not require the new version.
 */
@NullMarked
public final class SecondRun {

  /** The number of calls between the capture of a checkpoint and the writing of its files. */
  private static final int CALLS_BEFORE_WRITING = 3;

  /**
   * A checkpoint.
   *
   * @param calls the number of calls that it contains
   */
  private record Saved(long instance, Path files, Release writer, int calls) {}

  private final HostedMachines hosted;
  private final Judge judge;
  private final SplittableRandom random;
  private final List<StateMachine> open = new ArrayList<>();

  /** The answers that the first repetition has checked. */
  private final Set<Answer> asked = Collections.newSetFromMap(new IdentityHashMap<>());

  private final RefusedTimers refusedTimers = new RefusedTimers();

  /** The name of the group whose calls are repeated; null if it has none. */
  private @Nullable String groupName;

  private boolean isFirstRepetition;

  public SecondRun(HostedMachines hosted, Judge judge, SplittableRandom random) {
    this.hosted = hosted;
    this.judge = judge;
    this.random = random;
  }

  public void run() {
    hosted.subjects().forEach(subject -> InvariantTrial.run(hosted, subject));
    hosted.states().forEach((key, states) -> run(key.machine(), states));
    refusedTimers.check(judge);
  }

  private void run(int id, ReplicaStates states) {
    groupName = states.groupName;
    List<Release> releases = hosted.releasesOf(id);
    for (Release release : releases) {
      int calls = callsOf(release, states).size();
      if (calls > 0) {
        // An early checkpoint differs much from the state of a used machine, and a late one
        // contains more.
        isFirstRepetition = true;
        repeatAndClose(id, states, release, release, random.nextInt(calls / 4 + 1));
        isFirstRepetition = false;
        repeatAndClose(id, states, release, release, random.nextInt(calls));
      }
    }
    if (releases.size() > 1) {
      exchangeCheckpoints(id, states);
      tryUnguardedCommands(id, states);
    }
    tryTimers(id, states, releases.get(releases.size() - 1));
    tryRestart(id, states, releases.get(releases.size() - 1));
    tryScope(id, states, releases.get(releases.size() - 1));
  }

  private void tryScope(int id, ReplicaStates states, Release release) {
    if (judge.hasFailed()) {
      return;
    }
    ReplicaName replica = new ReplicaName("a trial of the declared scope", release);
    guard(
        replica,
        "",
        () -> {
          StateMachine machine = create(replica, id);
          if (machine.machineScope() != MachineScope.REPLICA) {
            ScopeTrial.run(machine, states.results(), hosted.text, judge);
          }
        });
    closeAll();
  }

  /** Opens the files of a machine that stores its own state again. A run may have no restart. */
  private void tryRestart(int id, ReplicaStates states, Release release) {
    List<ReplicaStates.Result> calls = callsOf(release, states);
    if (calls.isEmpty() || judge.hasFailed()) {
      return;
    }
    ReplicaName replica = new ReplicaName("a trial of a restart", release);
    Path home = hosted.scratch().fresh();
    long last = calls.get(calls.size() - 1).call().instance();
    guard(
        replica,
        "",
        () -> {
          StateMachine machine = create(replica, id, home);
          if (!machine.storesOwnState()) {
            return;
          }
          call(replica, machine, states, calls);
          closeAll();
          StateMachine again = create(replica, id, home);
          long stored = again.executedUpTo();
          String when = "after a restart with the state of instance " + stored;
          if (stored > last) {
            throw new IllegalStateException(when + ", but its last instance was " + last);
          }
          states.loaded(replica, stored, ReplicaStates.digestOf(again), when, "");
        });
    closeAll();
  }

  /** Fires the last timers on a machine with all calls, and on one with their checkpoint. */
  private void tryTimers(int id, ReplicaStates states, Release release) {
    List<ReplicaStates.Result> calls = states.resultsUpToLastTimer();
    if (calls == null || judge.hasFailed()) {
      return;
    }
    TimerTrial trial = new TimerTrial(states, calls, refusedTimers, judge);
    ReplicaName first = new ReplicaName("a trial of later wake-ups", release);
    guard(
        first,
        "",
        () -> {
          StateMachine machine = create(first, id);
          call(first, machine, states, calls);
          Path files = calls.isEmpty() ? null : save(first, machine, states, List.of());
          trial.run(first, machine);
          String source = files == null ? "the same commands" : "a checkpoint";
          ReplicaName second = new ReplicaName("a second trial after " + source, release);
          StateMachine other = create(second, id);
          if (files == null) {
            call(second, other, states, calls);
          } else {
            long instance = calls.get(calls.size() - 1).call().instance();
            other.onGroupVersion(calls.get(calls.size() - 1).call().version());
            other.checkpoint().orElseThrow().restore(instance, files);
          }
          trial.run(second, other);
        });
    closeAll();
  }

  /** Both releases must treat a new command alike if a group can execute it in the old version. */
  private void tryUnguardedCommands(int id, ReplicaStates states) {
    List<ReplicaStates.Result> shared = callsOf(Release.OLD, states);
    ReplicaStates.Result last = shared.isEmpty() ? states.initial() : shared.get(shared.size() - 1);
    List<MachineCall> calls = states.releases().unguardedCalls(last.call());
    ReplicaStates branch = states.branch();
    for (Release release : hosted.releasesOf(id)) {
      if (!calls.isEmpty() && !judge.hasFailed()) {
        ReplicaName replica = new ReplicaName("a trial of the new commands", release);
        guard(
            replica,
            "",
            () -> {
              StateMachine machine = create(replica, id);
              call(replica, machine, states, shared);
              calls.forEach(
                  call -> make(replica, machine, branch, call, CallEffects.withoutNode()));
            });
        closeAll();
      }
    }
  }

  private void closeAll() {
    hosted.closeAll(open);
    open.clear();
  }

  private void exchangeCheckpoints(int id, ReplicaStates states) {
    int shared = callsOf(Release.OLD, states).size();
    if (shared > 0) {
      int late = shared / 2 + random.nextInt(shared - shared / 2);
      repeatAndClose(id, states, Release.OLD, Release.NEW, late);
      repeatAndClose(id, states, Release.NEW, Release.OLD, late);
    }
  }

  /**
   * Returns the calls of the instances before the first one in a version that a release lacks. An
   * instance counts whole, because no checkpoint lies between a wake-up and the commands after it.
   */
  private static List<ReplicaStates.Result> callsOf(Release release, ReplicaStates states) {
    List<ReplicaStates.Result> all = states.results();
    long end =
        all.stream()
            .map(ReplicaStates.Result::call)
            .filter(call -> release == Release.OLD && !states.releases().isShared(call))
            .mapToLong(MachineCall::instance)
            .findFirst()
            .orElse(Long.MAX_VALUE);
    return all.stream().takeWhile(each -> each.call().instance() < end).toList();
  }

  private void repeatAndClose(
      int id, ReplicaStates states, Release writer, Release reader, int position) {
    if (!judge.hasFailed()) {
      ReplicaName replica = new ReplicaName("a second run of the same commands", writer);
      guard(replica, "", () -> repeat(id, states, replica, reader, position));
      closeAll();
    }
  }

  /**
   * Repeats all calls with a new machine, and then the last ones with the state of a checkpoint.
   *
   * @param reader the release that loads the checkpoint
   * @param position the position of the call before the checkpoint
   */
  private void repeat(
      int id, ReplicaStates states, ReplicaName replica, Release reader, int position) {
    List<ReplicaStates.Result> calls = callsOf(replica.release(), states);
    int next = endOfInstance(calls, position);
    StateMachine machine = create(replica, id);
    ask(replica, machine, states, 0);
    call(replica, machine, states, calls.subList(0, next));
    Path files = save(replica, machine, states, calls.subList(next, calls.size()));
    if (files == null) {
      return;
    }
    long instance = calls.get(position).call().instance();
    Saved saved = new Saved(instance, files, replica.release(), next);
    String suffix = " machine with the checkpoint of instance " + instance;
    if (reader == replica.release()) {
      load(new ReplicaName("a used" + suffix, reader), machine, saved, states);
    }
    ReplicaName fresh = new ReplicaName("a new" + suffix, reader);
    load(fresh, create(fresh, id), saved, states);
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

  private StateMachine create(ReplicaName replica, int id) {
    return create(replica, id, hosted.scratch().fresh());
  }

  private StateMachine create(ReplicaName replica, int id, Path home) {
    StateMachine machine = hosted.create(replica, id, home);
    open.add(machine);
    if (groupName != null) {
      machine.onGroupName(groupName);
    }
    return machine;
  }

  private void call(
      ReplicaName replica,
      StateMachine machine,
      ReplicaStates states,
      List<ReplicaStates.Result> calls) {
    for (ReplicaStates.Result each : calls) {
      if (judge.hasFailed()) {
        return;
      }
      make(replica, machine, states, each.call(), each.effects().forRepetition());
      ask(replica, machine, states, each.call().order());
    }
  }

  private void make(
      ReplicaName replica,
      StateMachine machine,
      ReplicaStates states,
      MachineCall call,
      CallEffects effects) {
    if (judge.hasFailed()) {
      return;
    }
    try {
      List<@Nullable Object> outputs = call.make(machine, (byte) -1, effects);
      states.called(replica, call, outputs, effects, ReplicaStates.digestOf(machine));
      if (call.isWakeUp()) {
        refusedTimers.woken(machine);
      }
      if (states.endsInstanceWithWakeUp(call)) {
        machine.afterWakeUp(call.instance());
      }
    } catch (Exception | Error thrown) {
      String during =
          "a call of the machine (" + hosted.text.of(call, ReplicaStates.MAX_COMMANDS) + ")";
      HostedMachine.failed(
          judge, replica, during, thrown, states.releases().explainException(call));
    }
  }

  /**
   * Repeats a part of the questions after a call. A machine that wrongly caches answers has then
   * cached others than on the nodes. The releases may differ in their answers.
   */
  private void ask(ReplicaName replica, StateMachine machine, ReplicaStates states, long order) {
    for (Answer first : states.answersAfter(order)) {
      if (first.replica().release() == replica.release() && isAsked(first)) {
        guard(
            replica,
            "",
            () ->
                states.compareAnswers(
                    first,
                    Answer.of(
                        replica, first.instance(), first.version(), machine, first.question())));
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
      ReplicaName replica,
      StateMachine machine,
      ReplicaStates states,
      List<ReplicaStates.Result> rest) {
    Checkpoint checkpoint = machine.checkpoint().orElse(null);
    if (checkpoint == null || judge.hasFailed()) {
      call(replica, machine, states, rest);
      return null;
    }
    Path files = hosted.scratch().fresh();
    int before = Math.min(CALLS_BEFORE_WRITING, rest.size());
    guard(
        replica,
        "",
        () -> {
          try (Checkpoint.Snapshot captured = checkpoint.capture()) {
            call(replica, machine, states, rest.subList(0, before));
            captured.writeTo(files);
          }
        });
    call(replica, machine, states, rest.subList(before, rest.size()));
    return judge.hasFailed() ? null : files;
  }

  private void load(ReplicaName replica, StateMachine machine, Saved saved, ReplicaStates states) {
    if (judge.hasFailed()) {
      return;
    }
    Checkpoint checkpoint = machine.checkpoint().orElseThrow();
    long instance = saved.instance();
    String advice = Releases.explainCheckpoint(saved.writer(), replica.release());
    List<ReplicaStates.Result> calls = callsOf(replica.release(), states);
    guard(
        replica,
        advice,
        () -> {
          machine.onGroupVersion(calls.get(saved.calls() - 1).call().version());
          loadCopy(checkpoint, saved);
          byte[] digest = ReplicaStates.digestOf(machine);
          states.loaded(replica, instance, digest, "at instance " + instance, advice);
        });
    call(replica, machine, states, calls.subList(saved.calls(), calls.size()));
  }

  /** Deletes the files after the load, as a node does when it has newer checkpoints. */
  private void loadCopy(Checkpoint checkpoint, Saved saved) throws IOException {
    Path copy = hosted.scratch().fresh();
    try (Stream<Path> files = Files.walk(saved.files())) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, copy.resolve(saved.files().relativize(file)));
      }
    }
    checkpoint.restore(saved.instance(), copy);
    ScratchDirectory.delete(copy);
  }

  /** A part that calls the user's machine. */
  private interface Part {
    void run() throws Exception;
  }

  /** Runs a part, and fails the run if it throws. The advice ends the message. */
  private void guard(ReplicaName replica, String advice, Part part) {
    try {
      part.run();
    } catch (Exception | Error thrown) {
      HostedMachine.failed(judge, replica, "a call of the machine", thrown, advice);
    }
  }
}

package io.github.skywalker.testkit.sim.world;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.simulation.SimulatedNode;
import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.simulation.Draws;
import io.github.skywalker.storage.disk.DamagedException;
import io.github.skywalker.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A simulated computer with its clock, its disk, and the node process that runs on it, if any. */
public final class Host {

  private static final Pattern REMOVED = Pattern.compile("^Group (\\d+) was removed from node");

  /** The maximum number of threads that call a paused process. */
  private static final int MAX_CALLERS = 8;

  /** A number that exceeds the starts of a host in one run. */
  private static final int MAX_STARTS = 100_000;

  private static final int BASE_PORT = 7000;

  private final int id;
  private final Swarm swarm;
  private final Fabric fabric;
  private final Judge judge;
  private final Draws draws;
  private final SplittableRandom clocks;

  /** Decides whether calls or other tasks run first when a paused process resumes. */
  private final SplittableRandom resumeOrder;

  private final HostClock clock;
  private final Function<SimProcess, NodeOptions> options;
  private final Function<SimProcess, StepObserver> watchers;
  private final TreeSet<Integer> groups = new TreeSet<>();

  /** The tasks that wait for the paused process to resume. */
  private final ArrayDeque<Runnable> parked = new ArrayDeque<>();

  /** The calls that wait for the paused process to resume. */
  private final ArrayDeque<Runnable> callers = new ArrayDeque<>();

  /** The kinds of data directories that the processes of this host can use. */
  private enum Directory {
    /** The directory of the host, as the last process left it. */
    OWN,
    /** An earlier copy of the directory, which lacks later votes. */
    EARLIER,
    /** An empty directory, used under the same node id. */
    EMPTY,
    /** A copy, while another process of the same node uses the original. */
    COPY
  }

  private HostDisk disk;
  private int nodeId;
  private Directory directory = Directory.OWN;
  private Runnable onWrite = () -> {};
  private HostDisk.Deletion onDeletion = (group, instance) -> {};
  private Runnable onRestore = () -> {};
  private SimProcess process;
  private boolean paused;
  private boolean isWitness;

  /** The true time until which the disk does not answer. */
  private long hangsUntil;

  /** The true time until which the apply loops run no task. */
  private long occupiedUntil;

  /**
   * Matches the roles of the loops on which code of the application hangs; null if there are none.
   */
  private Pattern blocked;

  /** The number of times that the host has got a new address. */
  private int moves;

  /** Whether no process is started on this host any more. */
  private boolean givenUp;

  private long resumedAt;
  private boolean refused;
  private boolean setAside;
  private int starts;
  private int secondProcesses;
  private int disks;

  public Host(
      int id,
      Swarm swarm,
      Fabric fabric,
      Judge judge,
      Draws draws,
      Function<SimProcess, NodeOptions> options,
      Function<SimProcess, StepObserver> watchers) {
    this.id = id;
    this.nodeId = id;
    this.swarm = swarm;
    this.fabric = fabric;
    this.judge = judge;
    this.draws = draws;
    this.clocks = draws.of("clocks", id);
    this.resumeOrder = draws.of("who goes on first", id);
    this.options = options;
    this.watchers = watchers;
    this.clock =
        new HostClock(
            fabric.scheduler(),
            swarm.clockRate(clocks),
            origin(),
            swarm.setClockEveryNanos(),
            swarm.experiment == null && swarm.seed.scenario().hasWrongClocks());
    this.disk = newDisk(new CrashDisk(0));
    for (int group = 0; group < swarm.groups; group++) {
      groups.add(group);
    }
  }

  private long origin() {
    return clocks.nextLong(1L << 55) - (1L << 54);
  }

  private HostDisk newDisk(CrashDisk files) {
    SplittableRandom torn = draws.of("pieces of writes", 64 * id + disks);
    return new HostDisk(
        files.copy(torn.nextLong()),
        fabric.figures(),
        draws.of("disk errors", 64 * id + disks),
        draws.of("disk lies", 64 * id + disks++),
        this::openedOutside);
  }

  /** Fails the run because the node has opened or created a file outside its directories. */
  private void openedOutside(Path file) {
    judge.fail(
        "files are inside the directories of the node", "node %d opens or creates %s", id, file);
  }

  public int id() {
    return id;
  }

  /**
   * Returns the id of the last node on this host. Only in managed clusters, it differs from {@link
   * #id}.
   */
  public int nodeId() {
    return nodeId;
  }

  void setNodeId(int id) {
    nodeId = id;
  }

  /** Returns the groups that the options of the node name. */
  public SortedSet<Integer> groups() {
    return groups;
  }

  public Member member() {
    Member first = member(id);
    return moves == 0 ? first : new Member(id, first.host() + "-" + moves, first.port());
  }

  /** Gives the host a new name for its next process. The former name then leads nowhere. */
  public void changeAddress() {
    moves++;
  }

  /** Lets code of the application hang for good on the loops whose roles match an expression. */
  public void block(String roles) {
    blocked = Pattern.compile(".*-(" + roles + ")");
  }

  /** Returns how long the next task of a loop must wait for code of the application. */
  long blockedFor(String loop) {
    return blocked != null && blocked.matcher(loop).matches() ? Duration.ofDays(1).toNanos() : 0;
  }

  public static Member member(int id) {
    return new Member(id, "node" + id, BASE_PORT + id);
  }

  /** Returns the id of the host that has a port. */
  static int withPort(int port) {
    return port - BASE_PORT;
  }

  public Swarm swarm() {
    return swarm;
  }

  public HostClock clock() {
    return clock;
  }

  public Disk disk() {
    return disk.disk();
  }

  public HostDisk storage() {
    return disk;
  }

  /** Sets a listener that is called before each write to the log. */
  public void onWrite(Runnable listener) {
    onWrite = listener;
    disk.onWrite(listener);
  }

  /** Sets a listener that is called while a state machine restores a checkpoint. */
  public void onRestore(Runnable listener) {
    onRestore = listener;
  }

  /**
   * Notes that a state machine is restoring a checkpoint.
   *
   * @return whether the process ends during the restore
   */
  public boolean endsWhileRestoring() {
    SimProcess before = process;
    onRestore.run();
    return process != before;
  }

  /** Sets a listener for the deletion of checkpoints. */
  public void onDeletion(HostDisk.Deletion listener) {
    onDeletion = listener;
    disk.onDeletion(listener);
  }

  /** Returns the running process, or null. */
  public SimProcess process() {
    return process;
  }

  /** Returns whether a process runs and accepts calls. */
  public boolean isOpen() {
    return process != null && process.isOpen() && !paused;
  }

  public boolean isUp() {
    return process != null;
  }

  /** Returns whether the last process was started as a witness. */
  public boolean isWitness() {
    return isWitness;
  }

  public boolean isPaused() {
    return paused;
  }

  /** Returns the true time at which the last pause has ended. */
  public long resumedAt() {
    return resumedAt;
  }

  /**
   * Returns whether the host must not vote, because it has lost its disk or runs a second process
   * of a node.
   */
  public boolean mustNotVote() {
    return directory == Directory.EMPTY || directory == Directory.COPY;
  }

  /** Returns whether its data directory was replaced by an earlier copy. */
  public boolean isPutBack() {
    return directory == Directory.EARLIER;
  }

  /** Excludes this host from the nodes that must recover at the end of the run. */
  public void setAside() {
    setAside = true;
  }

  /** Returns whether a fault of this host may cause its groups to halt. */
  public boolean mayHalt() {
    return isPutBack() || disk.mayHalt();
  }

  /**
   * Returns whether the last start was refused, because of damage or because the options name a
   * removed group.
   */
  public boolean wasRefused() {
    return refused;
  }

  /** Starts a process if none runs. If the start fails, the host stays down. */
  public void start() {
    if (isUp() || givenUp) {
      return;
    }
    starts++;
    refused = false;
    SimProcess fresh = new SimProcess(this, fabric, draws, starts);
    try {
      process = fresh;
      NodeOptions its = options.apply(fresh);
      isWitness = its.witness();
      SimulatedNode node = SimulatedNode.start(its, fresh, watchers.apply(fresh));
      fresh.started(node);
      fabric.trace().event(id, "has started");
    } catch (IOException failure) {
      fabric.figures().count("starts that failed");
      fabric.trace().event(id, "does not start: %s", failure.getMessage());
      if (failure instanceof DamagedException) {
        refusedForDamage(failure);
      }
      forgetRemoved(String.valueOf(failure.getMessage()));
      kill();
    } catch (RuntimeException | Error fault) {
      failed("start-up", fault);
      kill();
    }
  }

  /**
   * Removes a group from the options if the start failed because the group was removed. This
   * happens if the removal was on disk before the user was told.
   */
  private void forgetRemoved(String failure) {
    Matcher removed = REMOVED.matcher(failure);
    if (removed.find()) {
      fabric.figures().count("starts refused for a group that was removed");
      groups.remove(Integer.valueOf(removed.group(1)));
      refused = true;
    }
  }

  /**
   * Handles a start that was refused for damage. The host is given up only if its stored data is
   * damaged. Otherwise a read has returned wrong data, and another start may succeed.
   */
  private void refusedForDamage(IOException failure) {
    refused = true;
    fabric.figures().count("starts refused for damage");
    if (!disk.mayReturnWrongData()) {
      judge.fail("no vote is lost", "node %d, on a disk that has no damage: %s", id, failure);
    }
    if (disk.silentFaults().hasDamaged()) {
      giveUp();
    }
  }

  /** Stops starting processes on this host. */
  public void giveUp() {
    fabric.trace().event(id, "is given up");
    givenUp = true;
  }

  public boolean isGivenUp() {
    return givenUp;
  }

  /**
   * Returns whether the host still has its own, undamaged data directory and takes part until the
   * end of the run.
   */
  public boolean isSound() {
    boolean whole = directory == Directory.OWN && !disk.silentFaults().hasDamaged();
    return whole && !givenUp && !setAside;
  }

  public void kill() {
    endProcess();
    disk.kill();
  }

  /** Cuts the power of the host. */
  public void cutPower() {
    disk.silentFaults().powerIsCut();
    endProcess();
    disk.crash();
    clock.restart(origin());
  }

  private void endProcess() {
    if (disk.silentFaults().mayLoseVote() && !givenUp) {
      fabric.figures().count("crashes after a lie about the last batch");
      giveUp();
    }
    if (process != null) {
      fabric.trace().line(id, "process ends");
      process.end();
      process = null;
      fabric.transfers().ended(id);
    }
    parked.clear();
    callers.clear();
    paused = false;
    clock.goOn();
  }

  /** Ends a process that has closed itself. */
  public void closed(SimProcess which) {
    if (process == which) {
      List<Path> open = disk.disk().openFiles();
      if (!open.isEmpty()) {
        judge.fail("a closed node has no open file", "node %d has %s", id, open);
      }
      kill();
    }
  }

  /** Replaces the disk by an empty one. */
  public void loseDisk() {
    kill();
    disk = newDisk(new CrashDisk(0));
    directory = Directory.EMPTY;
  }

  /** Replaces the disk by an empty one, with which a managed node gets a new id. */
  public void renewDisk() {
    kill();
    disk = newDisk(new CrashDisk(0));
    disk.onWrite(onWrite);
    givenUp = false;
    directory = Directory.OWN;
  }

  /** Copies all files. The copy is consistent only if no process runs. */
  public CrashDisk copyFiles() {
    return disk.disk().copy(0);
  }

  /**
   * Returns a host for a second process of this node, which uses a copy of its files and is not
   * started yet.
   */
  public Host secondProcess(CrashDisk files) {
    Host second = new Host(id, swarm, fabric, judge, draws, options, watchers);
    second.groups.retainAll(groups);
    second.disk = second.newDisk(files);
    second.directory = Directory.COPY;
    // The starts of all processes need different numbers.
    second.starts = ++secondProcesses * MAX_STARTS;
    return second;
  }

  /** Kills the process, and replaces all files by these. */
  public void putBack(CrashDisk files) {
    kill();
    disk = newDisk(files);
    disk.onWrite(onWrite);
    disk.onDeletion(onDeletion);
    directory = Directory.EARLIER;
  }

  /**
   * Pauses the process.
   *
   * @param withClock whether the whole computer is suspended, so that its monotonic clock stops
   */
  public void pause(boolean withClock) {
    if (!paused) {
      fabric.trace().event(id, withClock ? "is suspended" : "is paused");
      paused = true;
      if (withClock) {
        clock.stop();
      }
    }
  }

  /** Resumes the process and runs the tasks and calls that waited for it. */
  public void resume() {
    if (!paused) {
      return;
    }
    fabric.trace().event(id, "resumes");
    resumedAt = fabric.scheduler().now();
    paused = false;
    clock.goOn();
    boolean callersFirst = resumeOrder.nextBoolean();
    if (callersFirst) {
      goOn(callers);
    }
    goOn(parked);
    goOn(callers);
  }

  private void goOn(ArrayDeque<Runnable> waiting) {
    for (Runnable task : waiting) {
      fabric.scheduler().after(0, task);
    }
    waiting.clear();
  }

  /**
   * Calls the node if it is up. If the process is paused, the call waits until it resumes, like a
   * thread of the process. It then runs before or after the other tasks that wait.
   */
  public void call(Runnable caller) {
    if (isOpen()) {
      caller.run();
    } else if (paused && process.isOpen() && callers.size() < MAX_CALLERS) {
      SimProcess called = process;
      callers.add(() -> {
        if (process == called) {
          call(caller);
        }
      });
    }
  }

  /** Lets no write of the log begin or end before a true time. */
  public void hangUntil(long time) {
    hangsUntil = Math.max(hangsUntil, time); // A write that hangs already does not end sooner.
  }

  /** Returns the time since the disk has last hung; the largest value if it never has. */
  public long nanosSinceHang() {
    return hangsUntil == 0 ? Long.MAX_VALUE : fabric.scheduler().now() - hangsUntil;
  }

  /** Returns how long the next task of the log must wait for the disk. */
  long hangsFor() {
    return fabric.conditions().isCalm() ? 0 : hangsUntil - fabric.scheduler().now();
  }

  /** Delays all calls of machines for a time, as one slow call does. */
  public void occupyMachines(long nanos) {
    occupiedUntil = fabric.scheduler().now() + nanos;
  }

  /** Returns how long the next task of an apply loop must wait. */
  long occupiedFor() {
    return occupiedUntil - fabric.scheduler().now();
  }

  /** Returns the number of tasks that wait for the process to resume. */
  public int parked() {
    return parked.size();
  }

  /** Runs a task of a process now, or when the process resumes. */
  void whenAwake(SimProcess of, Runnable task) {
    if (paused) {
      parked.add(() -> {
        if (of.isAlive()) {
          whenAwake(of, task);
        }
      });
    } else {
      task.run();
    }
  }

  /** Fails the run because a task of the node has thrown an exception. */
  void failed(String where, Throwable fault) {
    StringBuilder text = new StringBuilder(String.valueOf(fault));
    StackTraceElement[] frames = fault.getStackTrace();
    for (int i = 0; i < Math.min(12, frames.length); i++) {
      text.append("\n      at ").append(frames[i]);
    }
    judge.fail("no task throws", "node %d, in %s: %s", id, where, text);
  }
}

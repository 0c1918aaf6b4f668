package io.github.skywalker.paxos.group.digest;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.protocol.budget.DigestSchedule;
import io.github.skywalker.paxos.protocol.life.Evidence;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.StateDigests;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Labels;
import io.github.skywalker.util.MemoryAlarm;
import io.github.skywalker.util.RunLoop;
import io.github.skywalker.util.Version;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Compares the states of the machines of this node with those of other nodes, for all groups.
 *
 * <p>The apply loops capture the states after the instances that requests name, and in regular
 * rounds. This class computes their digests in the background, sends them to the nodes that host
 * the group, and compares them with the digests that those nodes send. Each node reports the
 * differences that it finds. It waits for a moment first, so that one line of the log names all
 * nodes and groups.
 *
 * <p>Idle groups execute nothing, so they are not compared. Thread: any.
 */
public final class StateComparison {

  /** The number of bytes of a digest that are sent. */
  private static final int DIGEST_BYTES = 16;

  /** The largest message that is accepted. It has room for the digests of a thousand machines. */
  private static final int MAX_MESSAGE_BYTES = 64 << 10;

  /** The number of groups that one line of the log names. */
  private static final int MAX_NAMED = 10;

  /** A captured state may hold files or memory, so requests wait while this many are open. */
  private static final int MAX_OPEN_CAPTURES = 8;

  private static final Logger log = LoggerFactory.getLogger(StateComparison.class);

  /**
   * The state of one group on this node.
   *
   * @param machines the classes of the machines
   * @param hasLoaded whether the machines have loaded a checkpoint since the start of the node
   * @param members the ids of the present full members of the group
   * @param hosts the ids of the nodes that get the digests
   * @param isAnswer whether the nodes wait for a message, also if there is no digest
   * @param round see {@code Decision.round}
   * @param generation see {@link Evidence.Digest#generation}
   * @param computed is told the own digest of each machine, by its id, and must not block
   * @param ended runs after these digests, also if there are none, unless one was cancelled
   */
  public record Source(
      List<Class<?>> machines,
      boolean hasLoaded,
      int round,
      long generation,
      Set<Integer> members,
      Set<Integer> hosts,
      boolean isAnswer,
      Listener listener,
      BiConsumer<Integer, Evidence.Digest> computed,
      Runnable ended) {}

  /** The replica on this node. The calls have the lock of the comparison, and must not block. */
  public interface Listener {
    /** Takes a difference, which counts after a delay. Rule H8. */
    void differ(Evidence found, long delayNanos);

    /**
     * Called after {@link #differ}, and also for equal digests.
     *
     * @param generation that of the machines of this node
     * @param boot the boot count of the other node
     */
    void compared(long instance, long generation, int node, int boot);
  }

  /** Captures the states of the machines of a group. */
  public interface Capture {
    SortedMap<Integer, StateDigest> states() throws IOException;
  }

  private final int node;
  private final Labels labels;
  private final Network network;
  private final DigestWork computing;
  private final RunLoop reporting;
  private final Clock clock;
  private final long pauseNanos;
  private final NodeObserver observer;
  private final IntPredicate answersRequests;

  /** Guarded by this object. */
  private int openCaptures;

  /** See {@link #afterNextConnection}. Guarded by this object. */
  private Map<Integer, Runnable> unconnected = new TreeMap<>();

  /** The digests by group id. Guarded by this object. */
  private final Map<Integer, GroupDigests> groups = new HashMap<>();

  /**
   * For each group with a difference that is not reported yet, the instance of the difference.
   * Guarded by this object.
   */
  private final SortedMap<Integer, Long> differing = new TreeMap<>();

  /**
   * Creates the comparison of a node.
   *
   * @param reporting the loop that reports differences
   * @param pauseNanos the time between finding a difference and reporting it
   * @param answersRequests see {@link #answersRequests}
   */
  public StateComparison(
      int node,
      Network network,
      DigestWork computing,
      RunLoop reporting,
      Clock clock,
      long pauseNanos,
      NodeObserver observer,
      Labels labels,
      IntPredicate answersRequests) {
    this.answersRequests = answersRequests;
    this.node = node;
    this.labels = labels;
    this.network = network;
    this.computing = computing;
    this.reporting = reporting;
    this.clock = clock;
    this.pauseNanos = pauseNanos;
    this.observer = observer;
  }

  /**
   * Returns whether the state of a group is captured in a round that it has reached. It is not
   * while earlier digests are being computed, or if digests have used up their time.
   */
  public synchronized boolean takes(int group, long round) {
    GroupDigests known = of(group);
    return computing.now(now -> known.rounds.take(round, known.isComputing(), now));
  }

  private synchronized GroupDigests of(int group) {
    return groups.computeIfAbsent(
        group, _ -> new GroupDigests(node, computing.schedule.new Rounds(), pauseNanos));
  }

  /* Requests. Rule H23. */

  /** Returns whether a node is connected, and runs a version that answers requests. */
  public boolean answersRequests(int peer) {
    return answersRequests.test(peer);
  }

  /** Returns the time at which a group that is not compared looks at its state again. */
  public long nextTurn() {
    return computing.now(computing.schedule::nextTurn);
  }

  /**
   * Returns whether the budget allows a request of this node.
   *
   * @param instance the last chosen one, whose digests may exist already
   * @param isDemanded whether a stop or a move waits
   * @param wasCheap the last result of {@link #isCheap}
   */
  public synchronized boolean mayAsk(
      int group, long instance, boolean isDemanded, boolean wasCheap) {
    GroupDigests known = of(group);
    return !known.isComputing()
        && (known.own(instance) != null
            || ((openCaptures < MAX_OPEN_CAPTURES || isCheap(group, wasCheap))
                && computing.now(isDemanded ? known.rounds::mayAnswer : known.rounds::mayAsk)));
  }

  /** See {@link DigestSchedule.Rounds#isCheap}. */
  public synchronized boolean isCheap(int group, boolean otherwise) {
    GroupDigests known = groups.get(group);
    return (known == null || known.isComputing())
        ? otherwise
        : computing.now(_ -> known.rounds.isCheap(otherwise));
  }

  /** See {@link DigestSchedule.Rounds#pauseNanos}. */
  public synchronized long pauseNanos(int group) {
    return computing.now(of(group).rounds::pauseNanos);
  }

  /** Returns an instance, or that of the last digests if the budget allows no further ones now. */
  public synchronized long affordable(int group, long instance) {
    GroupDigests known = groups.get(group);
    return known == null || known.captured() == 0 || computing.now(known.rounds::mayAnswer)
        ? instance
        : Math.min(instance, known.captured());
  }

  /** Asks other nodes for their digests after an instance. */
  public void ask(int group, long instance, boolean isUrgent, Set<Integer> hosts) {
    send(group, StateDigests.newBuilder().setWanted(instance).setIsUrgent(isUrgent).build(), hosts);
  }

  /** Notes a request of any node, and returns the lowest instance that is asked for. */
  public synchronized long want(int group, long instance, boolean isUrgent) {
    return of(group).want(instance, isUrgent);
  }

  public synchronized boolean isWanted(int group, long instance) {
    return of(group).isWanted(instance);
  }

  /** Ends the requests up to an instance, and returns the lowest one that is still asked for. */
  public synchronized long reached(int group, long instance) {
    return of(group).reached(instance);
  }

  /**
   * Returns whether the state is captured for a request whose instance was just {@link #reached}.
   * If the same machines have computed these digests before, they are sent again instead.
   */
  public boolean takesRequest(int group, long instance, Source source) {
    NodeDigests own;
    synchronized (this) {
      GroupDigests known = of(group);
      own = known.own(instance);
      if (own == null || own.generation() != source.generation) {
        return !known.isComputing() && (known.isUrgent() || computing.now(known.rounds::mayAnswer));
      }
    }
    send(group, own.write(), source.hosts);
    return false;
  }

  /**
   * Frees the memory of a group that needs no further comparison up to an instance.
   *
   * @return false if its digests are still being computed
   */
  public synchronized boolean rest(int group, long instance) {
    GroupDigests known = groups.get(group);
    if (known != null && known.isComputing()) {
      return false;
    }
    boolean isCheap = isCheap(group, true);
    if (known != null && known.rest(instance, !isCheap) && isCheap && !known.hasFailed) {
      groups.remove(group);
    }
    return true;
  }

  /** Runs a task when any node has connected, for a group that lacks the digests of a member. */
  public synchronized void afterNextConnection(int group, Runnable task) {
    unconnected.put(group, task);
  }

  /** Called when a node has connected. */
  public void connected() {
    Collection<Runnable> tasks;
    synchronized (this) {
      tasks = unconnected.values();
      unconnected = new TreeMap<>();
    }
    tasks.forEach(Runnable::run);
  }

  /* Digests. */

  /**
   * Captures states, computes their digests in the background, closes the states, and sends the
   * digests to the other nodes.
   *
   * @param capture returns the captured states by machine id; is called at once
   */
  public void compare(int group, long instance, Capture capture, Source source) {
    long begun = clock.nanos();
    GroupDigests known = of(group);
    computing.begin(known.rounds);
    SortedMap<Integer, StateDigest> states = statesOf(group, instance, known, capture);
    if (states.isEmpty() && !source.isAnswer) {
      source.ended.run();
      return;
    }
    synchronized (this) {
      known.beginComputing(instance, source.listener);
      openCaptures++;
    }
    computing.worked(known.rounds, clock.nanos() - begun);
    computing.execute(
        group,
        known.rounds,
        pause -> {
          try {
            SortedMap<Integer, ByteString> digests = new TreeMap<>();
            boolean isComplete = compute(group, instance, known, states, pause, digests);
            if (!digests.isEmpty() || (isComplete && source.isAnswer)) {
              publish(group, instance, known, digests, source);
            }
            if (isComplete) {
              source.ended.run();
            }
          } finally {
            synchronized (this) {
              known.endComputing();
              openCaptures--;
            }
          }
        });
  }

  private SortedMap<Integer, StateDigest> statesOf(
      int group, long instance, GroupDigests known, Capture capture) {
    try {
      return timed(capture);
    } catch (IOException | RuntimeException | Error fault) {
      MemoryAlarm.check(fault);
      failed(group, instance, known, "the state could not be captured", fault);
      return new TreeMap<>();
    }
  }

  private SortedMap<Integer, StateDigest> timed(Capture capture) throws IOException {
    long begun = clock.nanos();
    try {
      return capture.states();
    } finally {
      computing.captured(clock.nanos() - begun);
    }
  }

  /** See {@link DigestSchedule#mayCapture}. */
  public boolean mayCapture() {
    return computing.now(computing.schedule::mayCapture);
  }

  /** Returns whether any machine of a group offers a digest. It computes none. */
  public boolean hasStates(int group, Capture capture) {
    try {
      Collection<StateDigest> states = timed(capture).values();
      states.forEach(StateDigest::close);
      return !states.isEmpty();
    } catch (IOException | RuntimeException | Error fault) {
      MemoryAlarm.check(fault);
      log.debug("Group {}: the state was not captured.", labels.ofGroup(group), printable(fault));
      return true; // The capture for the comparison warns of the failure.
    }
  }

  /** Warns only of the first one in a series of failures, because comparisons are frequent. */
  private void failed(
      int group, long instance, GroupDigests known, String problem, Throwable fault) {
    boolean isRepeated;
    synchronized (this) {
      isRepeated = known.hasFailed;
      known.hasFailed = true;
    }
    log.atLevel(isRepeated ? Level.DEBUG : Level.WARN)
        .log(
            "Group {}: {} at instance {}. This node compares no such state until that succeeds.",
            labels.ofGroup(group),
            problem,
            instance,
            printable(fault));
  }

  /** Adds the digests that can be computed to a map. Returns false if one was cancelled. */
  private boolean compute(
      int group,
      long instance,
      GroupDigests known,
      SortedMap<Integer, StateDigest> states,
      Runnable pause,
      Map<Integer, ByteString> digests) {
    Set<Integer> cancelled = new TreeSet<>();
    states.forEach((machine, state) -> {
      try (state) {
        digests.put(machine, hash(state.compute(pause)));
      } catch (Exception | Error fault) {
        MemoryAlarm.check(fault);
        if (fault instanceof CancellationException
            || fault.getCause() instanceof CancellationException) { // As during a close.
          log.debug(
              "Group {}: the digest of machine {} was cancelled.",
              labels.ofGroup(group),
              machine,
              printable(fault));
          cancelled.add(machine);
          return;
        }
        String problem = "the digest of machine " + machine + " could not be computed";
        failed(group, instance, known, problem, fault);
      } finally {
        var _ = Thread.interrupted(); // Set by a machine; it would disturb later tasks.
      }
    });
    synchronized (this) {
      known.hasFailed &= digests.isEmpty() || digests.size() < states.size();
    }
    return cancelled.isEmpty();
  }

  private static ByteString hash(byte[] bytes) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(bytes).asBytes(), 0, DIGEST_BYTES);
  }

  private void publish(
      int group,
      long instance,
      GroupDigests known,
      SortedMap<Integer, ByteString> digests,
      Source source) {
    Set<String> code = new TreeSet<>();
    source.machines.forEach(machine -> code.add(ApplicationVersion.of(machine)));
    NodeDigests own =
        new NodeDigests(
            node,
            instance,
            digests,
            String.join(", ", code),
            Version.CURRENT,
            source.hasLoaded,
            source.round,
            source.generation);
    for (int machine : digests.keySet()) {
      source.computed.accept(machine, own.of(machine).orElseThrow());
    }
    send(group, own.write(), source.hosts);
    synchronized (this) {
      if (groups.get(group) == known) { // Otherwise these machines are gone.
        add(group, own, source.members);
      }
    }
  }

  private void send(int group, StateDigests digests, Set<Integer> hosts) {
    Envelope message = Envelope.newBuilder().setGroup(group).setStateDigests(digests).build();
    for (int host : hosts) {
      if (host != node) {
        network.send(host, Network.Lane.PROMPT, message);
      }
    }
  }

  /**
   * Receives the digests of another node.
   *
   * @param members the ids of the present full members of the group
   */
  public void received(int group, int from, StateDigests message, Set<Integer> members) {
    if (message.getInstance() < 1 || message.getSerializedSize() > MAX_MESSAGE_BYTES) {
      observer.refused("node " + from, "malformed digests of the state of group " + group);
      return;
    }
    add(group, NodeDigests.read(from, message), members);
  }

  private synchronized void add(int group, NodeDigests added, Set<Integer> members) {
    GroupDigests known = of(group);
    if (known.add(added, members)) {
      if (differing.isEmpty()) {
        reporting.at(clock.nanos() + pauseNanos, this::report);
      }
      differing.merge(group, added.instance(), Math::max);
    }
  }

  /** Forgets a group that was removed from this node. */
  public synchronized void forget(int group) {
    groups.remove(group);
    differing.remove(group);
    unconnected.remove(group);
  }

  /** Reports all differences that were found since the last report. */
  private void report() {
    SortedMap<Integer, Long> instances;
    SortedMap<Integer, Difference> news = new TreeMap<>();
    synchronized (this) {
      instances = new TreeMap<>(differing);
      differing.clear();
      instances.forEach((group, instance) -> {
        GroupDigests known = groups.get(group);
        Difference difference = known == null ? null : known.report(instance);
        if (difference != null) {
          news.put(group, difference);
        }
      });
    }
    Map<Difference, List<String>> places = new LinkedHashMap<>();
    news.forEach((group, difference) ->
        places
            .computeIfAbsent(difference, _ -> new ArrayList<>())
            .add("group " + labels.ofGroup(group) + " after instance " + instances.get(group)));
    places.forEach(this::report);
    news.forEach((group, difference) ->
        observer.statesDiffer(group, instances.getOrDefault(group, 0L), difference.suspects()));
  }

  private void report(Difference difference, List<String> places) {
    int more = places.size() - MAX_NAMED;
    log.error(
        "The state of machine {} differs between nodes, in {}{}. {}",
        difference.machine(),
        String.join(", ", places.subList(0, Math.min(places.size(), MAX_NAMED))),
        more > 0 ? " and " + more + " more groups" : "",
        difference.explanation(labels));
  }
}

package io.github.skywalker.paxos.group.digest;

import static io.github.skywalker.util.PrintableCopy.printable;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.StateDigest;
import io.github.skywalker.network.Network;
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
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the states of the machines of this node with those of other nodes, for all groups.
 *
 * <p>The apply loops capture the states after certain instances, the same ones on all nodes. This
 * class computes their digests in the background, sends them to the nodes that host the group, and
 * compares them with the digests that those nodes send. Each node reports the differences that it
 * finds. It waits for a moment first, so that one line of the log names all nodes and groups.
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

  private static final Logger log = LoggerFactory.getLogger(StateComparison.class);

  /**
   * The state of one group on this node.
   *
   * @param machines the classes of the machines
   * @param hasLoaded whether the machines have loaded a checkpoint since the start of the node
   * @param members the present members of the group
   * @param hosts the ids of all nodes that are known to host the group
   * @param round see {@link Evidence.Digest#round}
   * @param generation see {@link Evidence.Digest#generation}
   * @param listener is told each difference at once, and must not block. Rule H8.
   * @param computed is told the own digest of each machine, by its id, and must not block
   * @param ended runs after these digests, also if there are none, unless one was cancelled
   */
  public record Source(
      List<Class<?>> machines,
      boolean hasLoaded,
      int round,
      long generation,
      Set<Member> members,
      Set<Integer> hosts,
      Consumer<Evidence> listener,
      BiConsumer<Integer, Evidence.Digest> computed,
      Runnable ended) {}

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
   */
  public StateComparison(
      int node,
      Network network,
      DigestWork computing,
      RunLoop reporting,
      Clock clock,
      long pauseNanos,
      NodeObserver observer,
      Labels labels) {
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
    return computing.take(known.rounds, round, known.isComputing());
  }

  private synchronized GroupDigests of(int group) {
    return groups.computeIfAbsent(group, _ -> new GroupDigests(computing.newRounds()));
  }

  /**
   * Captures states, computes their digests in the background, closes the states, and sends the
   * digests to the other nodes.
   *
   * @param capture returns the captured states by machine id; is called at once
   */
  public void compare(int group, long instance, Capture capture, Source source) throws IOException {
    long begun = clock.nanos();
    SortedMap<Integer, StateDigest> states = capture.states();
    if (states.isEmpty()) {
      source.ended.run();
      return;
    }
    GroupDigests known = of(group);
    synchronized (this) {
      known.beginComputing(source.listener);
    }
    computing.worked(known.rounds, clock.nanos() - begun);
    computing.execute(
        group,
        known.rounds,
        pause -> {
          try {
            SortedMap<Integer, ByteString> digests = new TreeMap<>();
            boolean isComplete = compute(group, instance, states, pause, digests);
            if (!digests.isEmpty()) {
              publish(group, instance, digests, source);
            }
            if (isComplete) {
              source.ended.run();
            }
          } finally {
            synchronized (this) {
              known.endComputing();
            }
          }
        });
  }

  /** Adds the digests that can be computed to a map. Returns false if one was cancelled. */
  private boolean compute(
      int group,
      long instance,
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
        log.warn(
            "Group {}: the digest of machine {} at instance {} could not be computed. This node"
                + " does not compare the state of the machine at this instance.",
            labels.ofGroup(group),
            machine,
            instance,
            printable(fault));
      } finally {
        var _ = Thread.interrupted(); // Set by a machine; it would disturb later tasks.
      }
    });
    return cancelled.isEmpty();
  }

  private static ByteString hash(byte[] bytes) {
    return ByteString.copyFrom(Hashing.sha256().hashBytes(bytes).asBytes(), 0, DIGEST_BYTES);
  }

  private void publish(
      int group, long instance, SortedMap<Integer, ByteString> digests, Source source) {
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
    Envelope message = Envelope.newBuilder().setGroup(group).setStateDigests(own.write()).build();
    for (int host : source.hosts) {
      if (host != node) {
        network.send(host, Network.Lane.PROMPT, message);
      }
    }
    add(group, own, source.members);
  }

  /**
   * Receives the digests of another node.
   *
   * @param members the present members of the group
   */
  public void received(int group, int from, StateDigests message, Set<Member> members) {
    if (message.getInstance() < 1 || message.getSerializedSize() > MAX_MESSAGE_BYTES) {
      observer.refused("node " + from, "malformed digests of the state of group " + group);
      return;
    }
    add(group, NodeDigests.read(from, message), members);
  }

  private synchronized void add(int group, NodeDigests added, Set<Member> members) {
    Set<Integer> ids = new TreeSet<>();
    members.forEach(member -> ids.add(member.nodeId()));
    GroupDigests known = of(group);
    if (known.add(added, ids)) {
      if (differing.isEmpty()) {
        reporting.at(clock.nanos() + pauseNanos, this::report);
      }
      differing.merge(group, added.instance(), Math::max);
    }
  }

  /**
   * Returns whether the newest digests that two nodes have for one instance differ.
   *
   * @param from the first instance that counts
   */
  public synchronized boolean differ(int group, int one, int other, long from) {
    GroupDigests known = groups.get(group);
    return known != null && known.differ(one, other, from);
  }

  /** Forgets a group that was removed from this node. */
  public synchronized void forget(int group) {
    groups.remove(group);
    differing.remove(group);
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

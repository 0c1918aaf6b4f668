package io.github.skywalker.paxos.protocol.core;

import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.MembershipChange;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.Entry;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.Value;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.Times;
import io.github.skywalker.paxos.protocol.heartbeats.GrantStamp;
import io.github.skywalker.paxos.protocol.heartbeats.Grants;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A cluster that a script controls. Each command has one effect, and the cluster reports its
 * output. Only the script delivers messages, syncs disks and lets time pass.
 *
 * <pre>
 * cluster 1 2 3 [joiners=4] [election=no] [fast=1,2] [window=4] [delay=0]   starts a new group
 * distance 30         the nodes measure a round trip of 30 ms on each link, until they restart
 * tick 1              the timer of node 1 fires, if its deadline has passed
 * pass 100            100 milliseconds pass, and no timer fires
 * deliver 1>2 [n]     delivers the oldest message from 1 to 2, or the n oldest
 * again 1>2           delivers the oldest message, and keeps it for another delivery
 * lose 1>2 [n]        drops the oldest message, or the n oldest
 * hold 1>2            keeps messages from 1 to 2 back during "run", until "let 1>2"
 * sync 1              syncs the records of node 1
 * run                 delivers and syncs until nothing is left; "settle" does the same, and
 *                     reports only decisions and answers
 * propose 1 a b       users of 1 propose; each payload is also its ticket; fence=3 timeout=1000
 *                     patience=500
 * read 1 r [majority] a user of 1 asks for a read barrier
 * change 1 c +4 -2    a user of 1 changes the membership; force, epoch=0
 * retire 1 t [to=2]   a user of 1 asks to hand its mastership over
 * beat 1>2 [ago=50]   2 has answered a heartbeat with a grant; it was sent 50 ms ago
 * lapse 1             node 1 checks which of its grants have run out
 * wake 1              node 1 checks for how long its connections have been closed
 * passes 2 1          at node 2, the promise of another group passes from 1 to another node
 * knows 1 2 9         a heartbeat tells 1 that the chosenUpTo of 2 is 9; learns-only; ended
 * connect 1 2         1 has a new connection to 2
 * disconnect 1 2      1 notices that its connection to 2 has ended
 * crash 1, restart 1 [wait=1000]; with "restart 1 damaged", its log is damaged and it only learns
 * restart 1 lost=3    the record of the chosen instance 3 is lost; "recall 1" finds those behind it
 * copy 1, put-back 1  copies the disk of 1; puts it back to the copy, while 1 is down
 * deleted 1 2         2 offers 1 a checkpoint, because it has deleted the instances that 1 needs
 * checkpoint 1        1 takes a checkpoint, and deletes the log that it covers
 * install 3 1         3 has received the newest checkpoint of 1, and installs it
 * halt 1, stop 1
 * stall 1, go-on 1    the log of 1 has no space; it has space again
 * from 2>1 …          delivers a message that node 2 never sent: see {@link #forge}
 * show                reports the state of all nodes
 * </pre>
 */
final class ScriptedCluster {

  private static final long MS = 1_000_000;
  private static final long LEASE = 1_000 * MS;
  private static final long RETRY = 100 * MS;

  /** By their text in a script, which does not show the time of a value. */
  private final Map<String, Value> votedValues = new HashMap<>();

  private final TreeMap<Integer, TestNode> testNodes = new TreeMap<>();
  private final TreeMap<String, ArrayDeque<Message>> links = new TreeMap<>();
  private final TreeSet<String> held = new TreeSet<>();
  private final StringBuilder told = new StringBuilder();

  /** The nodes that have fast failover. */
  private final TreeSet<Integer> fast = new TreeSet<>();

  private boolean brief;
  private long now = 10_000 * MS;
  private long changes;

  /** Runs one line of a script, and returns the output. */
  String play(String line) {
    told.setLength(0);
    List<String> words = new ArrayList<>(Arrays.asList(line.trim().split("\\s+")));
    Map<String, String> options = new TreeMap<>();
    words.removeIf(word -> {
      int equals = word.indexOf('=');
      if (equals > 0) {
        options.put(word.substring(0, equals), word.substring(equals + 1));
      }
      return equals > 0;
    });
    String verb = words.remove(0);
    play(verb, words, options);
    return told.toString();
  }

  private void play(String verb, List<String> words, Map<String, String> options) {
    switch (verb) {
      case "cluster" -> cluster(words, options);
      case "distance" -> distance(number(words.get(0)) * MS);
      case "tick" -> testNode(words).step(new Event.Tick(), now);
      case "pass" -> now += number(words.get(0)) * MS;
      case "deliver" -> times(words, () -> deliver(words.get(0), false));
      case "again" -> deliver(words.get(0), true);
      case "lose" -> times(words, () -> link(words.get(0)).remove());
      case "hold" -> held.addAll(words);
      case "let" -> held.removeAll(words);
      case "sync" -> testNode(words).sync(now);
      case "run" -> run();
      case "settle" -> {
        brief = true;
        run();
        brief = false;
      }
      case "propose" -> propose(words, options);
      case "read" ->
          testNode(words)
              .step(
                  new Event.Read(
                      new TestUser(words.get(1)), words.contains("majority"), now + 10_000 * MS),
                  now);
      case "change" -> change(words, options);
      case "retire" -> {
        int successor = (int) number(options.getOrDefault("to", "0"));
        testNode(words)
            .step(new Event.Retire(new TestUser(words.get(1)), successor, now + 10_000 * MS), now);
      }
      case "beat" -> beat(words.get(0), number(options.getOrDefault("ago", "0")) * MS);
      case "lapse" -> {
        Grants grants = testNode(words).grants();
        boolean given = !grants.lapseGiven(now).isEmpty();
        if (!grants.lapseHeld(now).isEmpty() || given) {
          testNode(words).step(new Event.GrantsChanged(), now);
        }
      }
      case "wake" -> testNode(words).step(new Event.GrantsChanged(), now);
      case "passes" -> {
        int former = (int) number(words.get(1));
        testNode(words).grants().passed(new Ballot(0, 1, former, 1), former + 1);
      }
      case "knows" -> {
        int peer = (int) number(words.get(1));
        int boot = testNodes.get(peer).boot();
        Participation participation =
            words.contains("ended")
                ? Participation.ENDED
                : words.contains("learns-only") ? Participation.LEARNS : Participation.VOTES;
        testNode(words).grants().give(peer, boot, now + LEASE);
        testNode(words)
            .step(
                new Event.PeerChosen(
                    peer, boot, number(words.get(2)), participation, fast.contains(peer)),
                now);
      }
      case "connect" -> {
        int peer = (int) number(words.get(1));
        testNode(words).grants().setConnected(peer, true, now);
        testNode(words).step(new Event.Connected(peer), now);
      }
      case "disconnect" ->
          testNode(words).grants().setConnected((int) number(words.get(1)), false, now);
      case "crash" -> testNode(words).crash();
      case "restart" -> {
        long wait = number(options.getOrDefault("wait", "0")) * MS;
        long until = wait == 0 ? Long.MIN_VALUE : now + wait;
        if (options.containsKey("lost")) {
          testNode(words).startWithout(until, number(options.get("lost")));
        } else {
          testNode(words).start(until, words.contains("damaged"));
        }
      }
      case "recall" -> testNode(words).recall(now);
      case "copy" -> testNode(words).copy();
      case "put-back" -> testNode(words).putBack();
      case "deleted" -> testNode(words).step(new Event.Deleted((int) number(words.get(1))), now);
      case "checkpoint" -> {
        long instance = testNode(words).takeCheckpoint().instance();
        testNode(words).clean();
        tell(words.get(0) + " has a checkpoint at " + instance);
      }
      case "install" -> {
        GroupImage image = testNodes.get((int) number(words.get(1))).checkpoint();
        testNode(words).receive(image);
        testNode(words)
            .step(new Event.Install((int) number(words.get(1)), image, OptionalInt.empty()), now);
      }
      case "halt" -> testNode(words).step(new Event.Halt("as the script says"), now);
      case "stop" -> testNode(words).step(new Event.Stop(false), now);
      case "stall" -> testNode(words).step(new Event.LogStalled("there is no space"), now);
      case "go-on" -> testNode(words).step(new Event.LogStalled(null), now);
      case "from" -> {
        int from = fromOf(words.get(0));
        TestNode to = testNodes.get(toOf(words.get(0)));
        Message message = forge(words.subList(1, words.size()));
        to.step(new Event.Received(from, message), now);
      }
      case "show" -> testNodes.values().forEach(this::show);
      default -> throw new IllegalArgumentException("unknown command: " + verb);
    }
  }

  /* The cluster. */

  private void cluster(List<String> words, Map<String, String> options) {
    TreeSet<Member> members = new TreeSet<>();
    words.forEach(word -> members.add(member((int) number(word))));
    Membership founding = Membership.founding(members);
    boolean election = !"no".equals(options.get("election"));
    int window = (int) number(options.getOrDefault("window", "4"));
    long delay = number(options.getOrDefault("delay", "0")) * MS;
    int maxValueBytes = (int) number(options.getOrDefault("bytes", "1000"));
    for (String node : options.getOrDefault("fast", "0").split(",", -1)) {
      fast.add((int) number(node));
    }
    for (Member member : founding.members()) {
      found(member.nodeId(), founding, election, window, delay, maxValueBytes);
    }
    if (options.containsKey("joiners")) {
      for (String joiner : options.get("joiners").split(",", -1)) {
        Membership nobody = new Membership(0, new TreeSet<>());
        found((int) number(joiner), nobody, election, window, delay, maxValueBytes);
      }
    }
  }

  private void found(
      int id, Membership founding, boolean election, int window, long delay, int maxValueBytes) {
    TestNode testNode =
        new TestNode(
            id,
            founding,
            boot ->
                new Replica.Options(
                    id,
                    boot,
                    election,
                    window,
                    maxValueBytes,
                    RETRY,
                    delay,
                    LEASE,
                    () -> Long.MAX_VALUE,
                    id,
                    0,
                    fast.contains(id),
                    boot,
                    false,
                    false),
            watcher);
    testNodes.put(id, testNode);
    testNode.start(Long.MIN_VALUE);
    testNode.step(new Event.GrantsChanged(), now);
  }

  private void distance(long nanos) {
    Deliveries far =
        new Deliveries() {
          @Override
          public long roundTripNanos(int node) {
            return nanos;
          }
        };
    testNodes.values().forEach(testNode -> testNode.replica().setDeliveries(far));
  }

  private static Member member(int id) {
    return new Member(id, "n" + id, 7000 + id);
  }

  private final TestNode.Watcher watcher =
      new TestNode.Watcher() {
        @Override
        public void sends(TestNode testNode, int to, Message message) {
          link(testNode.id + ">" + to).add(message);
          if (!brief) {
            tell(testNode.id + " -> " + to + "  " + TranscriptFormat.of(message));
          }
        }

        @Override
        public void holds(TestNode testNode, int to, Message message) {
          if (!brief) {
            tell(
                testNode.id
                    + " .. "
                    + to
                    + "  "
                    + TranscriptFormat.of(message)
                    + ", when it is synced");
          }
        }

        @Override
        public void writes(TestNode testNode, Write write) {
          if (!brief) {
            tell(testNode.id + " writes  " + TranscriptFormat.of(write));
          }
          if (write instanceof Write.Accepted vote) {
            votedValues.put(TranscriptFormat.of(vote.value()), vote.value());
          }
        }

        @Override
        public void tells(TestNode testNode, Outcome outcome) {
          tell(testNode.id + " " + TranscriptFormat.of(outcome));
        }
      };

  private void tell(String what) {
    told.append("  ").append(what).append('\n');
  }

  private TestNode testNode(List<String> words) {
    return testNodes.get((int) number(words.get(0)));
  }

  private static long number(String word) {
    return Long.parseLong(word);
  }

  private static int fromOf(String link) {
    return (int) number(link.substring(0, link.indexOf('>')));
  }

  private static int toOf(String link) {
    return (int) number(link.substring(link.indexOf('>') + 1));
  }

  private ArrayDeque<Message> link(String link) {
    return links.computeIfAbsent(link, name -> new ArrayDeque<>());
  }

  private static void times(List<String> words, Runnable what) {
    long times = words.size() > 1 ? number(words.get(1)) : 1;
    for (long i = 0; i < times; i++) {
      what.run();
    }
  }

  private void deliver(String link, boolean again) {
    Message message = again ? link(link).element() : link(link).remove();
    TestNode to = testNodes.get(toOf(link));
    if (to != null && to.isUp()) {
      to.step(new Event.Received(fromOf(link), message), now);
    }
  }

  /** Delivers all messages first, and then syncs. */
  private void run() {
    boolean moved = true;
    while (moved) {
      moved = false;
      for (String link : List.copyOf(links.keySet())) {
        while (!held.contains(link) && !link(link).isEmpty()) {
          deliver(link, false);
          moved = true;
        }
      }
      for (TestNode testNode : testNodes.values()) {
        if (!moved && testNode.isUp() && testNode.hasUnsynced()) {
          if (!brief) {
            tell(testNode.id + " syncs");
          }
          testNode.sync(now);
          moved = true;
        }
      }
    }
  }

  private void propose(List<String> words, Map<String, String> options) {
    long deadline = now + number(options.getOrDefault("timeout", "10000")) * MS;
    long patience = number(options.getOrDefault("patience", "1000")) * MS;
    long fence = number(options.getOrDefault("fence", "0"));
    List<Event.Proposal> proposals = new ArrayList<>();
    for (String payload : words.subList(1, words.size())) {
      byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
      proposals.add(
          Plain.proposal(TestUser.caller(payload), 1001, fence, bytes, deadline, patience));
    }
    testNode(words).step(new Event.Propose(proposals), now);
  }

  private void change(List<String> words, Map<String, String> options) {
    TestNode testNode = testNode(words);
    boolean force = words.contains("force");
    List<MembershipChange> steps = new ArrayList<>();
    for (String word : words.subList(2, words.size())) {
      if (word.startsWith("+")) {
        steps.add(new MembershipChange.Add(member((int) number(word.substring(1)))));
      } else if (word.startsWith("-")) {
        steps.add(new MembershipChange.Remove((int) number(word.substring(1))));
      }
    }
    long epoch = testNode.replica().state().membership().version();
    long expected = number(options.getOrDefault("epoch", Long.toString(epoch)));
    Value value =
        Value.change(new Value.Change(expected, testNode.id, testNode.boot(), ++changes, steps));
    testNode.step(
        new Event.ChangeMembership(new TestUser(words.get(1)), value, force, now + 10_000 * MS),
        now);
  }

  private void beat(String link, long ago) {
    TestNode from = testNodes.get(fromOf(link));
    TestNode to = testNodes.get(toOf(link));
    GrantStamp stamp = to.grants().give(from.id, from.boot(), now + LEASE);
    long sent = now - ago;
    if (stamp.equals(GrantStamp.NONE)) {
      tell(to.id + " grants nothing");
    } else if (from.grants().hold(to.id, stamp, sent, sent + LEASE, now)) {
      tell(to.id + " grants " + from.id + " " + TranscriptFormat.of(stamp));
      from.step(new Event.GrantsChanged(), now);
    }
  }

  /**
   * Makes a message of a faulty or hostile peer, or a very old one. The words are its kind and then
   * its parts, as a transcript prints them.
   */
  private Message forge(List<String> words) {
    String kind = words.get(0);
    return switch (kind) {
      case "Canvass" -> new Message.Canvass(ballot(words.get(1)), number(words.get(2)));
      case "Favour" -> new Message.Favour(ballot(words.get(1)), number(words.get(2)));
      case "Prepare" -> new Message.Prepare(ballot(words.get(1)), number(words.get(2)));
      case "Promise" -> {
        long first = number(words.get(2));
        yield new Message.Promise(
            ballot(words.get(1)), first, first, 0, List.of(), new GrantStamp(1, 0), 0);
      }
      case "Reject" -> new Message.Reject(ballot(words.get(1)), ballot(words.get(2)));
      case "Behind" -> new Message.Behind(ballot(words.get(1)), number(words.get(2)));
      case "Leased" -> new Message.Leased(ballot(words.get(1)), number(words.get(2)) * MS);
      case "Accept" ->
          new Message.Accept(
              ballot(words.get(1)),
              number(words.get(2)),
              value(words.get(3)),
              number(words.get(4)),
              0);
      case "Accepted" ->
          new Message.Accepted(ballot(words.get(1)), number(words.get(2)), new GrantStamp(1, 0));
      case "Chosen" -> new Message.Chosen(ballot(words.get(1)), number(words.get(2)));
      case "Learn" -> new Message.Learn(number(words.get(1)));
      case "Learned" ->
          new Message.Learned(
              number(words.get(1)),
              words.subList(2, words.size() - 1).stream().map(this::value).toList(),
              number(words.get(words.size() - 1)),
              null);
      case "Forward" -> new Message.Forward(value(words.get(1)).entries());
      case "Confirm" -> new Message.Confirm(ballot(words.get(1)), number(words.get(2)));
      case "Confirmed" ->
          new Message.Confirmed(ballot(words.get(1)), number(words.get(2)), new GrantStamp(1, 0));
      case "Release" -> new Message.Release(ballot(words.get(1)));
      case "Released" -> new Message.Released(ballot(words.get(1)));
      case "Read" -> new Message.Read(number(words.get(1)), true);
      case "ReadAt" -> new Message.ReadAt(number(words.get(1)), number(words.get(2)));
      case "Succeed" -> new Message.Succeed(ballot(words.get(1)));
      default -> throw new IllegalArgumentException("unknown kind of message: " + kind);
    };
  }

  /** {@code epoch.round@node.boot}, or 0. */
  private static Ballot ballot(String word) {
    if (word.equals("0")) {
      return Ballot.ZERO;
    }
    String[] parts = word.split("[.@]", -1);
    return new Ballot(
        number(parts[0]), number(parts[1]), (int) number(parts[2]), (int) number(parts[3]));
  }

  /** {@code no-op}, or one entry as {@code node.boot#sequence(payload)}. */
  private Value value(String word) {
    if (votedValues.containsKey(word)) {
      return votedValues.get(word);
    } else if (word.equals("no-op")) {
      return Value.NOOP;
    }
    String[] parts = word.split("[.#()]", 0);
    byte[] payload = parts[3].getBytes(StandardCharsets.UTF_8);
    return Value.batch(
        List.of(
            new Entry(
                (int) number(parts[0]),
                (int) number(parts[1]),
                number(parts[2]),
                1001,
                0,
                payload,
                0,
                payload.length)));
  }

  private void show(TestNode testNode) {
    if (!testNode.isUp()) {
      tell(testNode.id + " is down, promised " + testNode.promisedOnDisk());
      return;
    }
    Replica it = testNode.replica();
    long left = it.lease().leftNanos(now);
    String lease = left == Long.MAX_VALUE ? ", lease for ever" : ", lease " + left / MS + " ms";
    boolean isMaster =
        left > 0 && !it.prepared().isZero() && it.prepared().equals(it.state().masterBallot());
    long deadline = it.nextDeadline();
    tell(
        testNode.id
            + " "
            + it.phase()
            + ", promised "
            + it.promised()
            + ", chosen "
            + it.chosenUpTo()
            + (left == 0 ? "" : lease)
            + (isMaster ? ", master" : "")
            + (deadline == Times.NEVER
                ? ""
                : ", looks in " + Math.max(0, deadline - now) / MS + " ms"));
  }
}

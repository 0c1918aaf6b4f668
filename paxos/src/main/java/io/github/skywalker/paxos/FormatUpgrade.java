package io.github.skywalker.paxos;

import io.github.skywalker.api.Formats;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.Status;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.codec.MessageCodec;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.PeerStart;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.proto.Upgrade;
import io.github.skywalker.proto.UpgradeAnswer;
import io.github.skywalker.proto.UpgradeStep;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finalizes the upgrade of a cluster to a newer format. One node asks all others in three steps,
 * and begins a step when all nodes have answered the one before:
 *
 * <ol>
 *   <li>ASK finds all members and followers.
 *   <li>PREPARE makes each node write its directory in the new format. Earlier versions of the
 *       library cannot start on it any more.
 *   <li>FINISH allows the features that only the new format has.
 * </ol>
 *
 * <p>Thread: background loop, unless a method says otherwise.
 */
final class FormatUpgrade {

  /** The time in which all nodes must answer a step. Otherwise the call fails. */
  static final long STEP_NANOS = 5_000_000_000L;

  /** The pause before nodes that have not answered are asked again. */
  private static final long RETRY_NANOS = 200_000_000;

  /** The pause after the first failure to finalize a new cluster. Each further pause is doubled. */
  private static final long FIRST_PAUSE_NANOS = 5_000_000_000L;

  private static final long MAX_PAUSE_NANOS = 3_600_000_000_000L;

  private static final Logger log = LoggerFactory.getLogger(FormatUpgrade.class);

  private final Member self;
  private final NodeDirectory directory;
  private final PeerAdmission peerAdmission;
  private final RunLoop loop;
  private final Clock clock;
  private final Executor callbacks;

  /** Returns the members and followers of all open groups, including this node. */
  private final Supplier<SortedSet<Member>> known;

  private volatile @Nullable Network network;

  /** The call that this node is carrying out; null if there is none. */
  private @Nullable Call present;

  private long calls;
  private long pauseNanos = FIRST_PAUSE_NANOS;
  private long pausedUntil = Long.MIN_VALUE;

  /**
   * Creates the upgrade of a node.
   *
   * @param loop the background loop, which may wait for the disk
   * @param known returns the members and followers of all groups that are open on this node
   */
  FormatUpgrade(
      Member self,
      NodeDirectory directory,
      PeerAdmission peerAdmission,
      RunLoop loop,
      Clock clock,
      Executor callbacks,
      Supplier<SortedSet<Member>> known) {
    this.self = self;
    this.directory = directory;
    this.peerAdmission = peerAdmission;
    this.loop = loop;
    this.clock = clock;
    this.callbacks = callbacks;
    this.known = known;
  }

  /** Sets the network. Must be called before any message is sent. */
  void open(Network opened) {
    network = opened;
  }

  /** Returns the formats that this node uses and can read. Thread: any. */
  Formats formats() {
    int finalized = directory.finalizedFormat();
    int newest = NodeDirectory.NEWEST_FORMAT;
    return new Formats(directory.format(), newest, finalized == newest, finalized);
  }

  /** Finalizes the upgrade, or joins the finalization that is in progress. Thread: any. */
  CompletableFuture<Formats> begin() {
    CompletableFuture<Formats> answer = new CompletableFuture<>();
    loop.execute(() -> begin(NodeDirectory.NEWEST_FORMAT, answer));
    return answer;
  }

  private void begin(int format, CompletableFuture<Formats> answer) {
    Call running = present;
    if (running == null) {
      Call call = new Call(format);
      present = call;
      call.futures.add(answer);
      call.begin(UpgradeStep.ASK);
    } else if (running.format >= format) {
      running.futures.add(answer);
    } else {
      CompletableFuture<Formats> earlier = new CompletableFuture<>();
      running.futures.add(earlier);
      var unused = earlier.whenCompleteAsync((formats, failed) -> begin(format, answer), loop);
    }
  }

  /** Receives a question or an answer of another node. Thread: any. */
  void received(int from, Envelope message) {
    loop.execute(
        () -> {
          if (message.hasUpgrade()) {
            answer(from, message.getUpgrade());
          } else if (present != null) {
            present.answered(from, message.getUpgradeAnswer());
          }
        });
  }

  /** Uses a format, because another node has reported it as finalized. Thread: any. */
  void follow(int format) {
    if (format > NodeDirectory.NEWEST_FORMAT) {
      log.warn("The cluster has finalized format {}, which this version cannot read.", format);
      return;
    }
    loop.execute(
        () -> {
          try {
            directory.finalizeFormat(format);
          } catch (IOException failed) {
            log.warn(
                "The cluster has finalized its upgrade, but this node cannot write its data"
                    + " directory in format {}.",
                format,
                failed);
          }
        });
  }

  private void answer(int from, Upgrade asked) {
    UpgradeAnswer.Builder answer =
        UpgradeAnswer.newBuilder().setCall(asked.getCall()).setStepValue(asked.getStepValue());
    int format = PeerFormats.target(asked);
    if (format > NodeDirectory.NEWEST_FORMAT) {
      answer.setRefusal("this version does not know format " + format);
      send(from, Envelope.newBuilder().setUpgradeAnswer(answer).build());
      return;
    }
    try {
      switch (asked.getStep()) {
        case ASK -> known.get().forEach(member -> answer.addNodes(MessageCodec.write(member)));
        case PREPARE -> {
          directory.useFormat(format);
          answer.setStart(directory.start());
        }
        case FINISH -> {
          Map<Integer, Long> all = new TreeMap<>();
          asked.getStartsList().forEach(each -> all.put(each.getNode(), each.getStart()));
          finish(format, all);
        }
        case NO_STEP, UNRECOGNIZED -> answer.setRefusal("this version does not know the step");
      }
    } catch (IOException failed) {
      answer.setRefusal("its data directory cannot be written: " + failed.getMessage());
    }
    send(from, Envelope.newBuilder().setUpgradeAnswer(answer).build());
  }

  private void finish(int format, Map<Integer, Long> all) throws IOException {
    boolean isNews = directory.finalizedFormat() < format;
    directory.finalizeFormat(format);
    peerAdmission.noteStarts(all);
    if (isNews) {
      log.info("The upgrade to format {} is finalized.", format);
    }
  }

  private void send(int node, Envelope message) {
    Network open = network;
    if (open != null) {
      open.send(node, Network.Lane.PROMPT, message);
    }
  }

  /* A new cluster. */

  /**
   * Finalizes a new cluster without a call of the user. It does so when all founding members are
   * connected, and chooses the newest format that all builds that created their directories know.
   * Only the founding member with the lowest id does it.
   *
   * @param founders the founding members of all groups that are open on this node
   */
  void finalizeIfNew(Collection<Member> founders) {
    boolean pauses = pausedUntil != Long.MIN_VALUE && pausedUntil - clock.nanos() > 0;
    if (present != null || pauses || !hasLowestIdOf(founders)) {
      return;
    }
    int format = NodeDirectory.NEWEST_FORMAT;
    for (Member founder : founders) {
      StartRecord start =
          founder.nodeId() == self.nodeId() ? own() : peerAdmission.startOf(founder.nodeId());
      if (start == null) {
        return;
      }
      format = Math.min(format, PeerFormats.madeFor(start));
    }
    if (format <= directory.finalizedFormat()) {
      return;
    }
    pausedUntil = clock.nanos() + STEP_NANOS + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS);
    CompletableFuture<Formats> answer = new CompletableFuture<>();
    var unused =
        answer.whenComplete(
            (formats, failed) -> {
              if (failed != null) {
                log.info("The new cluster is not finalized yet: {}", failed.getMessage());
              }
            });
    begin(format, answer);
  }

  private StartRecord own() {
    return peerAdmission.introduce(self.nodeId());
  }

  private boolean hasLowestIdOf(Collection<Member> founders) {
    return founders.stream().mapToInt(Member::nodeId).min().orElse(0) == self.nodeId();
  }

  /** One run of the three steps. Calls that begin meanwhile join it. */
  private final class Call {
    /** Identifies the answers to this call, also after a restart of this node. */
    private final long id = directory.start() + ++calls;

    private final int format;
    private final List<CompletableFuture<Formats>> futures = new ArrayList<>();
    private final Map<Integer, Member> nodes = new TreeMap<>();
    private final Map<Integer, Long> prepared = new TreeMap<>();
    private final TreeSet<Integer> pending = new TreeSet<>();
    private UpgradeStep step = UpgradeStep.ASK;
    private long until;
    private boolean ended;
    private @Nullable String refusal;

    Call(int format) {
      this.format = format;
    }

    void begin(UpgradeStep next) {
      step = next;
      until = clock.nanos() + STEP_NANOS;
      if (next == UpgradeStep.ASK) {
        known.get().forEach(this::add);
      } else {
        pending.addAll(nodes.keySet());
      }
      ask();
    }

    private void add(Member member) {
      if (member.nodeId() != self.nodeId() && nodes.putIfAbsent(member.nodeId(), member) == null) {
        pending.add(member.nodeId());
      }
    }

    /** Asks the nodes that have not answered, until all have or the time is over. */
    private void ask() {
      if (ended) {
        return;
      }
      if (pending.isEmpty()) {
        advance();
        return;
      }
      for (int node : pending) {
        StartRecord start = peerAdmission.startOf(node);
        if (start != null && PeerFormats.newest(start) < format) {
          end(
              "node "
                  + node
                  + " runs a version that reads formats up to "
                  + PeerFormats.newest(start)
                  + ": upgrade that node first");
          return;
        }
        if (start != null) {
          send(node, Envelope.newBuilder().setUpgrade(question()).build());
        }
      }
      if (until - clock.nanos() <= 0) {
        end(
            "no answer from "
                + pending.stream().map(nodes::get).toList()
                + ": start these nodes first");
        return;
      }
      UpgradeStep asked = step;
      loop.at(
          clock.nanos() + RETRY_NANOS,
          () -> {
            if (step == asked) {
              ask();
            }
          });
    }

    private Upgrade question() {
      Upgrade.Builder question = Upgrade.newBuilder().setCall(id).setStep(step).setFormat(format);
      if (step == UpgradeStep.FINISH) {
        prepared.forEach(
            (node, start) ->
                question.addStarts(PeerStart.newBuilder().setNode(node).setStart(start)));
      }
      return question.build();
    }

    void answered(int from, UpgradeAnswer answer) {
      if (ended || answer.getCall() != id || answer.getStep() != step || !pending.remove(from)) {
        return;
      }
      if (!answer.getRefusal().isEmpty()) {
        end("node " + from + " refuses: " + answer.getRefusal());
        return;
      }
      List<Member> named;
      try {
        named = PeerDirectory.read(answer.getNodesList());
      } catch (IllegalArgumentException malformed) {
        end("node " + from + " has sent a malformed member: " + malformed.getMessage());
        return;
      }
      if (step == UpgradeStep.PREPARE) {
        prepared.put(from, answer.getStart());
      }
      named.forEach(this::addNamed);
      if (pending.isEmpty()) {
        advance();
      }
    }

    private void addNamed(Member member) {
      Network open = network;
      if (open != null && member.nodeId() != self.nodeId() && !nodes.containsKey(member.nodeId())) {
        open.know(member);
        add(member);
      }
    }

    private void advance() {
      try {
        switch (step) {
          case ASK -> begin(UpgradeStep.PREPARE);
          case PREPARE -> {
            directory.useFormat(format);
            prepared.put(self.nodeId(), directory.start());
            finish(format, prepared);
            begin(UpgradeStep.FINISH);
          }
          case FINISH, NO_STEP, UNRECOGNIZED -> end(null);
        }
      } catch (IOException failed) {
        end("the data directory cannot be written: " + failed.getMessage());
      }
    }

    private void end(@Nullable String why) {
      ended = true;
      // A node that has missed the last step learns of it at its next connection.
      refusal = step == UpgradeStep.FINISH ? null : why;
      present = null;
      answer();
    }

    private void answer() {
      String why = refusal;
      List<CompletableFuture<Formats>> all = List.copyOf(futures);
      futures.clear();
      callbacks.execute(
          () -> {
            for (CompletableFuture<Formats> future : all) {
              if (why == null) {
                future.complete(formats());
              } else {
                future.completeExceptionally(
                    new NodeException(
                        Status.UNAVAILABLE, "The upgrade cannot be finalized: " + why));
              }
            }
          });
    }
  }
}

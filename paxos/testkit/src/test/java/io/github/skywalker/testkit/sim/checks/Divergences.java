package io.github.skywalker.testkit.sim.checks;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Dispute;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.disk.DurableFiles;
import io.github.skywalker.testkit.sim.world.Feature;
import io.github.skywalker.testkit.sim.world.Host;
import io.github.skywalker.testkit.sim.world.HostDisk;
import io.github.skywalker.testkit.sim.world.Script;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Knows the replicas whose machines have diverged, and checks that a decision for the right state
 * holds for all replicas. A wrong state differs from the right one only by its {@link Mark}, so all
 * other checks apply to both. Rules H9, H10.
 */
@NullMarked
public final class Divergences {

  /** The query for the mark of a state. The answer is one byte, which is 1 for a wrong state. */
  private static final String QUESTION = "wrong?";

  private static final String FILE = "wrong-since";

  /** The part of the state of a replica that tells whether it is wrong. */
  public final class Mark {
    private final Host host;
    private final int group;

    /** The instance at which the state became wrong; 0 if it is right. */
    private long wrongSince;

    /** How often the replica has executed the diverging command with the bug. */
    private int divergences;

    /** The instance that the present machine has reached. A new one may not have loaded yet. */
    private long reached;

    private Mark(Host host, int group) {
      this.host = host;
      this.group = group;
    }

    public boolean isWrong() {
      return wrongSince != 0;
    }

    public void diverge(long instance) {
      wrongSince = instance;
      divergences++;
      divergedAt.put(group, instance);
      if (namedReplays.contains(this)) {
        corrected.remove(group);
      }
      script.fabric.trace().event(host.id(), "[%d] diverges at instance %d", group, instance);
      script.fabric.figures().count(Feature.DIVERGING_RELEASES.figure());
    }

    public void reached(long instance) {
      reached = instance;
    }

    /** Takes the state after an earlier instance. */
    public void rewind(long instance) {
      wrongSince = wrongSince > instance ? 0 : wrongSince;
    }

    /** Answers the query for the mark; empty for any other query. */
    public Optional<byte[]> answer(byte[] question) {
      return Arrays.equals(question, QUESTION.getBytes(US_ASCII))
          ? Optional.of(new byte[] {(byte) (isWrong() ? 1 : 0)})
          : Optional.empty();
    }

    public Checkpoint.Snapshot capture() {
      ByteBuffer content = ByteBuffer.allocate(Long.BYTES).putLong(0, wrongSince);
      boolean hasFile = isWrong();
      return new Checkpoint.Snapshot() {
        @Override
        public void writeTo(Path directory) throws IOException {
          if (hasFile) {
            try (Disk.DiskFile file = host.disk().open(directory.resolve(FILE))) {
              file.write(content.duplicate(), 0);
            }
          }
        }

        @Override
        public void close() {}
      };
    }

    public boolean isWrongIn(Path checkpoint) throws IOException {
      return host.disk().exists(checkpoint.resolve(FILE));
    }

    public void restore(Path directory) throws IOException {
      byte[] content = DurableFiles.read(host.disk(), directory.resolve(FILE));
      wrongSince = content == null ? 0 : ByteBuffer.wrap(content).getLong();
    }
  }

  private record Place(HostDisk disk, int group) {}

  private final Script script;
  private final Map<Place, Mark> marks = new HashMap<>();

  /** The instance at which machines of each group have diverged. It has at most one. */
  private final Map<Integer, Long> divergedAt = new HashMap<>();

  /** The groups in which a decision for the right state has succeeded. */
  private final Set<Integer> corrected = new HashSet<>();

  /** The replicas that were named while their machines did not run. */
  private final Set<Mark> namedReplays = new HashSet<>();

  public Divergences(Script script) {
    this.script = script;
  }

  /** Returns the mark of a replica. A new machine must rewind it to its stored state. */
  public Mark mark(Host host, int group) {
    return marks.computeIfAbsent(new Place(host.storage(), group), none -> new Mark(host, group));
  }

  /** Whether a group may still have right and wrong states. */
  public boolean isOpen(int group) {
    return divergedAt.containsKey(group) && !corrected.contains(group);
  }

  public boolean isCorrected(int group) {
    return corrected.contains(group);
  }

  /** Returns the running hosts that have executed the diverging command, with or without a bug. */
  public List<Host> holders(int group, boolean isWrong) {
    return withStates(group)
        .filter(host -> host.process().applying(group) > divergedAt.getOrDefault(group, 0L))
        .filter(host -> mark(host, group).reached >= divergedAt.getOrDefault(group, 0L))
        .filter(host -> mark(host, group).isWrong() == isWrong)
        .toList();
  }

  /** Returns the running hosts whose states are not wrong, also if no machine runs on them. */
  public List<Host> storedRightOn(int group) {
    return withStates(group).filter(host -> !mark(host, group).isWrong()).toList();
  }

  private Stream<Host> withStates(int group) {
    return script.hosts.stream()
        .filter(host -> host.isOpen() && !host.isWitness())
        .filter(host -> Script.node(host).groups().contains(group))
        // A replica that has returned to its node is empty, whatever the former one had executed.
        .filter(host -> LocalReplica.of(Script.node(host), group).report().chosenUpTo() > 0);
  }

  /**
   * Returns a test whether the right state of a host can still be named. A replica whose machine
   * has thrown gets new machines, which may execute the diverging command with the bug.
   */
  public BooleanSupplier staysRight(Host host, int group) {
    boolean hasStopped = hasStopped(host, group);
    Mark mark = mark(host, group);
    int before = mark.divergences;
    namedReplays.removeIf(each -> each.group == group);
    return () -> !hasStopped || mark.divergences == before;
  }

  private static boolean hasStopped(Host host, int group) {
    GroupReport.State state = LocalReplica.of(Script.node(host), group).report().state();
    return state == GroupReport.State.WAITING || state == GroupReport.State.REBUILDING;
  }

  /**
   * Returns the action for the success of a call that names a node. If no machine runs there, the
   * call names a replay of the log, and a correction holds only if that does not diverge.
   */
  public Runnable naming(int node, int group) {
    List<Mark> replays =
        withStates(group)
            .filter(host -> host.nodeId() == node && hasStopped(host, group))
            .map(host -> mark(host, group))
            .toList();
    return () -> namedReplays.addAll(replays);
  }

  /** Whether a dispute compares states after the diverging command. */
  public boolean isShownBy(Dispute dispute) {
    return dispute.instance() >= divergedAt.getOrDefault(dispute.group(), Long.MAX_VALUE);
  }

  /** Notes that a decision for the right state has succeeded. */
  public void correct(int group) {
    corrected.add(group);
  }

  /** Notes that the right state is gone or cannot catch up, so the operator names any other one. */
  public void loseRightState(int group) {
    corrected.remove(group);
    divergedAt.remove(group);
  }

  /** Checks that a host does not answer from a state that a decision has overruled. */
  public void query(Host host, int group) {
    if (!corrected.contains(group)) {
      return;
    }
    var _ =
        Script.node(host)
            .query(group, QUESTION.getBytes(US_ASCII), ReadConsistency.LINEARIZABLE)
            .thenAccept(answer -> {
              script.fabric.figures().count("queries after a decision");
              if (answer[0] != 0 && corrected.contains(group)) {
                script
                    .fabric
                    .judge()
                    .fail(
                        "a decision holds for every replica",
                        "group %d: host %d answers from the wrong state",
                        group,
                        host.id());
              }
            });
  }
}

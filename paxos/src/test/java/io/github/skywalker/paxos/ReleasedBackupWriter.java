package io.github.skywalker.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.RequestId;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.paxos.backup.ClusterBackup;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Writes the input of {@link ReleasedBackupTest}: a backup of a node, and the data directory of
 * that node with later values in its log. All values have a time and a request id. The program uses
 * only the public API, so {@code .ci/released-data} can run it with a released version.
 */
final class ReleasedBackupWriter {

  static final String BACKUP = "backup";
  static final String NODE = "node";
  static final String CLUSTER = "released";
  static final Member MEMBER = new Member(1, "127.0.0.1", 27_205);
  static final int GROUPS = 2;

  private ReleasedBackupWriter() {}

  /** The values of one group with their times, in the order of their execution. */
  static final class TimedHistory implements StateMachine, StreamCheckpoint {
    final List<String> values = new CopyOnWriteArrayList<>();

    @Override
    public boolean usesTime() {
      return true;
    }

    @Override
    public Object execute(Execution execution) {
      values.add(new String(execution.copyValue(), UTF_8) + " at " + execution.time());
      return values.size();
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      List<String> now = List.copyOf(values);
      return out -> {
        out.writeInt(now.size());
        for (String value : now) {
          out.writeUTF(value);
        }
      };
    }

    @SuppressWarnings("MissingOverride") // Earlier releases lack the method.
    public boolean needsTrial() {
      return false; // Trials have their own tests.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      values.clear();
      for (int left = in.readInt(); left > 0; left--) {
        values.add(in.readUTF());
      }
    }
  }

  /** Fills the empty directory that the argument names. */
  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    List<TimedHistory> histories = List.of(new TimedHistory(), new TimedHistory());
    try (Node node =
        PaxosNode.start(options(CLUSTER, directory.resolve(NODE), histories).build())) {
      node.ready().get(30, TimeUnit.SECONDS);
      propose(node, "in the backup");
      ClusterBackup.of(node).writeTo(directory.resolve(BACKUP));
      describe(histories, directory, BACKUP);
      propose(node, "only in the log");
      describe(histories, directory, NODE);
    }
  }

  /** The options of the node, for this program and for the test. */
  static NodeOptions.Builder options(String cluster, Path data, List<TimedHistory> histories) {
    NodeOptions.Builder options =
        NodeOptions.builder()
            .clusterName(cluster)
            .self(MEMBER)
            .dataDirectory(data)
            .lease(Duration.ofSeconds(1))
            .segmentBytes(1 << 20)
            .diskReserveBytes(0);
    for (int group = 0; group < GROUPS; group++) {
      options.group(
          GroupOptions.builder(group)
              .foundingMembers(List.of(MEMBER))
              .machine(histories.get(group))
              .maxValueBytes(64 << 10)
              .maxProposalBytes(64 << 10)
              .keptInstances(0)
              .build());
    }
    return options;
  }

  private static void propose(Node node, String text) throws Exception {
    for (int i = 0; i < 40; i++) {
      ProposeOptions once = ProposeOptions.DEFAULT.withRequestId(RequestId.create());
      byte[] value = ("value " + i + " " + text).getBytes(UTF_8);
      ProposeResult result = node.propose(i % GROUPS, value, once).get(30, TimeUnit.SECONDS);
      if (result.status() != Status.OK) {
        throw new IllegalStateException(result.toString());
      }
    }
  }

  private static void describe(List<TimedHistory> histories, Path directory, String part)
      throws IOException {
    for (int group = 0; group < GROUPS; group++) {
      Files.write(values(directory, part, group), histories.get(group).values);
    }
  }

  /** Returns the file with the values of a group in {@link #BACKUP} or {@link #NODE}. */
  static Path values(Path directory, String part, int group) {
    return directory.resolve(part + "-values-" + group + ".txt");
  }
}

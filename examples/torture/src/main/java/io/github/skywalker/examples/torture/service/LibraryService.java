package io.github.skywalker.examples.torture.service;

import io.github.skywalker.examples.torture.cluster.Addresses;
import io.github.skywalker.examples.torture.cluster.Background;
import io.github.skywalker.examples.torture.cluster.Cluster;
import io.github.skywalker.examples.torture.cluster.Connection;
import io.github.skywalker.examples.torture.cluster.GroupStatus;
import io.github.skywalker.examples.torture.cluster.Resources;
import io.github.skywalker.examples.torture.cluster.Results;
import io.github.skywalker.examples.torture.cluster.RunSettings;
import io.github.skywalker.examples.torture.cluster.Service;
import io.github.skywalker.examples.torture.history.Step;
import io.github.skywalker.examples.torture.node.Command;
import io.github.skywalker.examples.torture.node.ExitCodes;
import io.github.skywalker.examples.torture.node.NodeAnswer;
import io.github.skywalker.examples.torture.node.NodeClient;
import io.github.skywalker.examples.torture.node.NodeOutput;
import io.github.skywalker.examples.torture.node.NodeRequest;
import io.github.skywalker.examples.torture.node.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.stream.IntStream;

/** The library with a small key-value machine, in the processes of {@code torture node}. */
public class LibraryService implements Service {

  private static final String MAIN_CLASS = "io.github.skywalker.examples.torture.Main";
  private static final int DISK_MEBIBYTES = 384;
  private static final long RESERVE_BYTES = 16L << 20;
  private static final int ASK_MILLIS = 5000;

  private final RunSettings settings;
  private final Addresses addresses;

  public LibraryService(RunSettings settings, Addresses addresses) {
    this.settings = settings;
    this.addresses = addresses;
  }

  @Override
  public List<String> command(int node, Path data, List<Integer> contacts, boolean hasOwnDisk) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "-Dlogback.configurationFile=logback.xml",
                "-cp",
                settings.classPath(System.getProperty("java.class.path")),
                MAIN_CLASS,
                "node",
                "--self=" + addresses.member(node),
                "--groups=" + settings.groups(),
                "--data=" + data,
                "--clients=" + Addresses.words(addresses.clients(node)),
                "--lease-ms=" + settings.leaseMillis(),
                "--timeout-ms=" + 2 * settings.leaseMillis(),
                "--checkpoint-instances=" + settings.checkpointInstances(),
                "--kept-instances=" + settings.keptInstances(),
                "--reserve-bytes=" + (hasOwnDisk ? RESERVE_BYTES : 0)));
    command.addAll(joinOptions(node, contacts));
    return command;
  }

  /** Returns the options with which a node finds the others. */
  protected List<String> joinOptions(int node, List<Integer> contacts) {
    // A new node gets only the founding members, which may all be gone. The members must find it.
    String founding =
        addresses.members(IntStream.rangeClosed(1, settings.nodes()).boxed().toList());
    return List.of((contacts.contains(node) ? "--founding=" : "--seeds=") + founding);
  }

  /** Returns the request for a command on a connection. */
  protected NodeRequest request(int group, Command command) {
    return NodeRequest.execute(group, command);
  }

  @Override
  public boolean isReady(String line) {
    return line.equals(NodeOutput.READY);
  }

  @Override
  public boolean isRefusal(int exitCode) {
    return exitCode == ExitCodes.REFUSED;
  }

  @Override
  public Path libraryDirectory(Path data) {
    return data;
  }

  @Override
  public int diskMebibytes() {
    return DISK_MEBIBYTES;
  }

  @Override
  public Connection connect(int node, int answerMillis) throws IOException {
    NodeClient client = new NodeClient(addresses.clients(node), answerMillis);
    return new Connection() {
      @Override
      public NodeAnswer execute(int group, Command command) throws IOException {
        return client.ask(request(group, command));
      }

      @Override
      public void close() throws IOException {
        client.close();
      }
    };
  }

  @Override
  public List<GroupStatus> status(int node, int answerMillis) throws IOException {
    return NodeClient.status(addresses.clients(node), NodeRequest.Verb.STATUS, answerMillis)
        .groups()
        .stream()
        .map(group -> status(group.group(), group))
        .toList();
  }

  /** Converts the status of a group, which the run knows by a number. */
  protected static GroupStatus status(int number, NodeStatus.Group group) {
    return new GroupStatus(
        number,
        group.version(),
        group.members(),
        group.master(),
        group.isMaster(),
        group.appliedUpTo(),
        group.pending(),
        group.halted());
  }

  @Override
  public String change(int member, GroupStatus group, int out, int in, int answerMillis)
      throws IOException {
    NodeRequest.Change change =
        new NodeRequest.Change(out, in == 0 ? "" : addresses.member(in).toString());
    try (NodeClient client = new NodeClient(addresses.clients(member), answerMillis)) {
      NodeAnswer answer =
          client.ask(NodeRequest.change(group.group(), group.version(), List.of(change)));
      return answer.type() == Step.Type.OK ? "" : answer.text();
    }
  }

  @Override
  public void retire(int master, int group, int successor, int answerMillis) throws IOException {
    try (NodeClient client = new NodeClient(addresses.clients(master), answerMillis)) {
      client.ask(NodeRequest.of(NodeRequest.Verb.RETIRE, group));
    }
  }

  @Override
  public String difference(SortedSet<Integer> nodes) throws IOException {
    List<NodeStatus> statuses = new ArrayList<>();
    for (int node : nodes) {
      statuses.add(NodeClient.status(addresses.clients(node), NodeRequest.Verb.STATUS, ASK_MILLIS));
    }
    return difference(statuses);
  }

  /**
   * Describes an unanswered proposal, or two replicas that differ. Returns empty if there is none.
   */
  public static String difference(List<NodeStatus> statuses) {
    Map<Integer, NodeStatus.Group> firstReplicas = new HashMap<>();
    Map<Integer, Integer> firstNodes = new HashMap<>();
    for (NodeStatus status : statuses) {
      if (status.proposals() != status.callbacks() || status.doubled() != 0) {
        return "node "
            + status.node()
            + " received "
            + status.proposals()
            + " proposals, answered "
            + status.callbacks()
            + ", and sent additional answers for "
            + status.doubled();
      }
      for (NodeStatus.Group group : status.groups()) {
        NodeStatus.Group other = firstReplicas.computeIfAbsent(group.group(), id -> group);
        int otherNode = firstNodes.computeIfAbsent(group.group(), id -> status.node());
        if (group.appliedUpTo() != other.appliedUpTo()
            || group.chosenUpTo() != other.chosenUpTo()
            || !group.digest().equals(other.digest())
            || group.stateHash() != other.stateHash()) {
          return "node " + otherNode + " " + other + ", node " + status.node() + " " + group;
        }
      }
    }
    return "";
  }

  @Override
  public Resources measure(int node, long pid, Path data) throws IOException {
    NodeStatus status =
        NodeClient.status(addresses.clients(node), NodeRequest.Verb.MEASURE, ASK_MILLIS);
    return new Resources(status.threads(), status.files(), OptionalLong.of(status.heapBytes()));
  }

  /** Has no activities: the nodes report their masterships themselves. */
  @Override
  public Background background(Cluster cluster, Results results) {
    return List::of;
  }
}

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.DamagedStateException;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.FeedOptions;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.QueryMachine;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.StreamCheckpoint;
import io.github.skywalker.client.VirtualClient;
import io.github.skywalker.paxos.virtual.VirtualBed;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.util.RunLoop;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A managed cluster in virtual time for the tests of long operations. The state of the group {@link
 * #GROUP} needs ten minutes to copy, and a client writes to it at half the rate of the copy. The
 * replicas take several checkpoints in that time, and keep no log that they do not need.
 *
 * <p>Set the public fields, call {@link #start}, begin the operation, and call {@link #await}.
 */
public final class SlowCopyCluster implements AutoCloseable {
  public static final String GROUP = "large";
  public static final String TYPE = "ballast";

  /** The rate at which each node sends checkpoints and old values. */
  public static final int COPY_BYTES_PER_SECOND = 64 << 10;

  public static final Duration COPY_TIME = Duration.ofMinutes(10);

  /** The time to copy the state, and then the writes until none is left. */
  public static final Duration CATCH_UP_TIME = COPY_TIME.multipliedBy(2);

  /** The size of the one command that the client writes in each second. */
  public static final int COMMAND_BYTES = COPY_BYTES_PER_SECOND / 2;

  private static final long SECOND_NANOS = 1_000_000_000;

  public final ManagedCluster nodes;

  public int stateBytes = (int) COPY_TIME.toSeconds() * COPY_BYTES_PER_SECOND;

  /** The size of the further commands of the client. */
  public int commandBytes = COMMAND_BYTES;

  /** The bound of the log of nodes that start later; 0 for the default. */
  public long logBound;

  /** The time that a machine needs to load a checkpoint. */
  public Duration loadTime = Duration.ZERO;

  /** Whether each command becomes an event of the same size. */
  public boolean emitsEvents;

  public FeedOptions feedOptions = FeedOptions.DEFAULT;

  /** The size of the answer to a question that is not empty. */
  public int pageBytes;

  /** The group to which each command sends a message of one byte; empty for none. */
  public String messageTarget = "";

  /* These follow the settings of this class. */
  public UnaryOperator<NodeOptions.Builder> nodeOptions = node -> node;
  public UnaryOperator<ManagedOptions.Builder> managedOptions = managed -> managed;
  public UnaryOperator<GroupOptions.Builder> groupOptions =
      group -> group.checkpointInstances(300).keptCheckpoints(1).keptInstances(0);

  private final int places;
  private final RunLoop writer = VirtualBed.current().clock().loop("writer");
  private final Set<Integer> damagedPlaces = new HashSet<>();
  private final List<Status> failures = new ArrayList<>();
  private VirtualClient client;
  private int id;
  private boolean isWriting;
  private long written;
  private long answered;
  private int copies;
  private long copiedBytes;

  /** Counts the commands of the client. Its checkpoint is filled up to the size of the state. */
  private final class Ballast implements QueryMachine, StreamCheckpoint {
    private final int place;
    private long count;

    Ballast(int place) {
      this.place = place;
    }

    @Override
    public Optional<FeedOptions> feedOptions() {
      return emitsEvents || !messageTarget.isEmpty() ? Optional.of(feedOptions) : Optional.empty();
    }

    @Override
    public byte[] execute(Execution command) throws DamagedStateException {
      if (damagedPlaces.remove(place)) {
        throw new DamagedStateException("the test has damaged this state");
      }
      if (command.sender().isEmpty() && command.reply().isEmpty()) {
        count++;
        if (emitsEvents) {
          command.effects().emit(new byte[0], command.copyValue());
        }
        if (!messageTarget.isEmpty()) {
          assertTrue(command.effects().send(messageTarget, new byte[1]));
        }
      }
      return new byte[0];
    }

    @Override
    public byte[] query(byte[] question) {
      return question.length > 0 ? new byte[pageBytes] : TestCluster.bytes(Long.toString(count));
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(this);
    }

    @Override
    public StreamWriter captureStream() {
      long held = count;
      return out -> {
        out.writeLong(held);
        byte[] filling = new byte[1 << 18];
        for (int left = stateBytes - Long.BYTES; left > 0; left -= filling.length) {
          out.write(filling, 0, Math.min(left, filling.length));
        }
      };
    }

    @Override
    public boolean needsTrial() {
      return false; // The tests measure the loads of copies.
    }

    @Override
    public void restoreStream(DataInputStream in) throws IOException {
      VirtualBed.work(loadTime);
      count = in.readLong();
    }
  }

  /** Assigns addresses to the places 0, 1, 2, ..., and starts no node. */
  public SlowCopyCluster(Path directory, int places) throws IOException {
    this.places = places;
    this.nodes = new ManagedCluster(directory, places);
    NodeObserver counter =
        new NodeObserver() {
          @Override
          public void checkpointReceived(int group, int fromNode, long instance, long bytes) {
            copies += group == id && bytes >= stateBytes ? 1 : 0;
          }
        };
    nodes.nodeOptions =
        node ->
            nodeOptions.apply(
                node.catchUpBytesPerSecond(COPY_BYTES_PER_SECOND)
                    .lease(Duration.ofSeconds(5))
                    .heartbeatPeriod(Duration.ofMillis(500))
                    .observer(counter));
  }

  /** Starts the first places, creates the group with a checkpoint, and begins to write. */
  public SlowCopyCluster start(int count, int replicas) throws IOException {
    for (int place = 0; place < count; place++) {
      startNode(place);
    }
    await(Duration.ofMinutes(1), "the nodes", () -> isUp(count));
    nodes.runningNodes().forEach(node -> node.ready().join());
    id = nodes.catalog(0).createGroup(GROUP, TYPE, replicas).join();
    client =
        VirtualClient.connect(
            IntStream.range(0, Math.min(count, 3)).mapToObj(nodes::address).toArray(String[]::new));
    resumeWrites();
    VirtualBed.pass(Duration.ofSeconds(5));
    for (Node node : nodes.runningNodes()) {
      if (node.groups().contains(id)) {
        node.control().local().checkpoint(id).join();
      }
    }
    return this;
  }

  private boolean isUp(int count) {
    return nodes.runningNodes().stream()
        .allMatch(node ->
            node.control().catalog().layout().nodes().stream().filter(host -> host.isUp()).count()
                == count);
  }

  /** Starts a node with the options of this class, and does not wait until it has joined. */
  public Node startNode(int place) throws IOException {
    assertTrue(place < places, "place " + place);
    HookedWorld world = new HookedWorld();
    world.alters = this::count;
    world.logBound = logBound;
    nodes.worlds.put(place, world);
    nodes.managedOptions =
        managed ->
            managedOptions.apply(
                nodes.witnesses.contains(place)
                    ? managed
                    : managed.groupType(
                        TYPE,
                        group -> {
                          var _ = groupOptions.apply(group.machine(new Ballast(place)));
                        }));
    return nodes.start(place);
  }

  private Envelope count(Envelope sent) {
    copiedBytes += sent.getGroup() == id ? sent.getPiece().getData().size() : 0;
    return sent;
  }

  /** Returns the id of {@link #GROUP}. */
  public int id() {
    return id;
  }

  public VirtualClient client() {
    return client;
  }

  /** Returns the number of commands that the client has proposed. */
  public long written() {
    return written;
  }

  /** Returns the number of commands that have succeeded. */
  public long acknowledged() {
    return answered - failures.size();
  }

  /** Returns how often a node has received the whole state. */
  public int copies() {
    return copies;
  }

  /** Makes the machine of a place report a damaged state at its next command. */
  public void damage(int place) {
    damagedPlaces.add(place);
  }

  /** Begins to write again after {@link #stopWrites}. */
  public void resumeWrites() {
    isWriting = true;
    write();
  }

  private void write() {
    if (!isWriting) {
      return;
    }
    written++;
    var _ =
        client
            .group(GROUP)
            .propose(new byte[commandBytes])
            .thenAccept(result -> {
              answered++;
              if (result.status() != Status.OK) {
                failures.add(result.status());
              }
            });
    writer.at(VirtualBed.current().clock().nanos() + SECOND_NANOS, this::write);
  }

  /** Ends the writes, and checks that all have succeeded. */
  public void stopWrites() {
    isWriting = false;
    VirtualBed.pass(Duration.ofSeconds(1));
    await(Duration.ofMinutes(1), "the last answers", () -> answered == written);
    assertEquals(List.of(), failures, "the writes that have failed");
  }

  /** Checks a condition once in a second until it holds. Returns the time that has passed. */
  public Duration await(Duration limit, String what, BooleanSupplier condition) {
    VirtualBed bed = VirtualBed.current();
    long began = bed.clock().nanos();
    assertTrue(
        bed.poll(limit, Duration.ofSeconds(1), condition),
        () ->
            String.format(
                "Waited %d s in vain for %s, with %d copies of the state and %d bytes of pieces",
                limit.toSeconds(), what, copies, copiedBytes));
    return Duration.ofNanos(bed.clock().nanos() - began);
  }

  /** Returns whether a place is a member, and has executed all but the last few commands. */
  public boolean hasCaughtUp(int place) {
    Node node = nodes.node(place);
    long newest =
        nodes.runningNodes().stream()
            .filter(each -> each.groups().contains(id))
            .mapToLong(each -> LocalReplica.of(each, id).report().chosenUpTo())
            .max()
            .orElseThrow();
    return node.groups().contains(id)
        && LocalReplica.of(node, id).membership().contains(node.self().nodeId())
        && LocalReplica.of(node, id).report().fetching().isEmpty()
        && LocalReplica.of(node, id).report().appliedUpTo() >= newest - 2;
  }

  /**
   * Checks the number of whole copies, and that abandoned ones have added at most a tenth of one.
   */
  public void assertCopies(int expected) {
    assertEquals(expected, copies, "the copies of the state");
    assertTrue(
        copiedBytes <= (expected + 0.1) * stateBytes,
        copiedBytes + " bytes of pieces for a state of " + stateBytes);
  }

  /** Ends the writes, and checks that a place has executed each of them once. */
  public void assertHasAllWrites(int place) {
    stopWrites();
    byte[] count = nodes.node(place).query(id, new byte[0], ReadConsistency.LINEARIZABLE).join();
    assertEquals(Long.toString(written), ManagedCluster.text(count));
    await(Duration.ofMinutes(1), "the last commands", () -> hasCaughtUp(place));
  }

  @Override
  public void close() {
    isWriting = false;
    if (client != null) {
      client.close();
    }
    nodes.close();
  }
}

package io.github.skywalker.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.github.skywalker.api.Checkpoint;
import io.github.skywalker.api.Execution;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.GroupReport;
import io.github.skywalker.api.LocalReplica;
import io.github.skywalker.api.Master;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.NodeObserver;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.StateMachine;
import io.github.skywalker.machine.Ballot;
import io.github.skywalker.machine.GroupImage;
import io.github.skywalker.machine.MachineVersions;
import io.github.skywalker.machine.OriginTable;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.protocol.Plain;
import io.github.skywalker.paxos.protocol.core.Message;
import io.github.skywalker.paxos.protocol.heartbeats.Heartbeats;
import io.github.skywalker.paxos.protocol.heartbeats.Hosting;
import io.github.skywalker.paxos.protocol.heartbeats.Participation;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.paxos.runtime.codec.HeartbeatCodec;
import io.github.skywalker.paxos.runtime.codec.MessageCodec;
import io.github.skywalker.paxos.simulation.SimulatedAddress;
import io.github.skywalker.proto.CheckpointGone;
import io.github.skywalker.proto.CheckpointName;
import io.github.skywalker.proto.CheckpointOffer;
import io.github.skywalker.proto.ClusterNews;
import io.github.skywalker.proto.ClusterWanted;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.MachineDigest;
import io.github.skywalker.proto.Piece;
import io.github.skywalker.proto.PieceWanted;
import io.github.skywalker.proto.StateDigests;
import io.github.skywalker.proto.Upgrade;
import io.github.skywalker.proto.UpgradeAnswer;
import io.github.skywalker.proto.UpgradeStep;
import io.github.skywalker.simulation.CrashDisk;
import io.github.skywalker.storage.StepLoop;
import io.github.skywalker.storage.checkpoint.CheckpointManifest;
import io.github.skywalker.storage.disk.Disk;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.Clock;
import io.github.skywalker.util.Mutator;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Feeds mutated messages of peers to a whole node, and checks that no task of the node throws an
 * exception. All loops of the node are one {@link StepLoop}, which the test advances.
 */
final class MutatedPeersTest {

  private static final int GROUP = 1;
  private static final int MESSAGES_PER_NODE = 100;
  private static final long OFFERED_INSTANCE = 1_000;

  /** Reports that the node has refused a message. */
  private static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void noMessageOfAPeerMakesATaskFail() throws Exception {
    CrashDisk disk = diskOfAMemberWithADeletedLog();
    byte[][] valid = valid(new SteppedNode(disk));
    SteppedNode[] stepped = {new SteppedNode(disk)};
    int[] messages = {0};
    int[] installed = {0};
    new Mutator(6, valid)
        .check(
            RefusedException.class,
            input -> {
              Envelope message;
              try {
                message = Envelope.parseFrom(input);
              } catch (InvalidProtocolBufferException malformed) {
                throw new RefusedException();
              }
              if (++messages[0] % MESSAGES_PER_NODE == 0 || stepped[0].isHalted()) {
                installed[0] += stepped[0].installed;
                stepped[0] = new SteppedNode(disk);
              }
              boolean isTaken = stepped[0].deliver(2, message);
              // Another peer sends valid messages, as some steps need the messages of several
              // peers.
              stepped[0].deliver(1, Envelope.parseFrom(valid[messages[0] % valid.length]));
              if (!isTaken) {
                throw new RefusedException();
              }
            });
    assertTrue(installed[0] > 5, () -> installed[0] + " checkpoints were installed");
  }

  /**
   * Makes the disk of a member that has learned a few values, has taken a checkpoint, and has
   * deleted its log.
   */
  private static CrashDisk diskOfAMemberWithADeletedLog() throws Exception {
    SteppedNode stepped = new SteppedNode(new CrashDisk(1));
    List<Value> values = List.of(Value.NOOP, MessageSamples.BATCH, MessageSamples.MASTERSHIP);
    stepped.deliver(
        2, MessageCodec.write(GROUP, new Message.Learned(1, values, values.size(), null)));
    // The silent member may be a witness, so the log stays until a majority has the values.
    var progress = List.of(Plain.progress(GROUP, values.size(), Participation.VOTES));
    var heartbeat = HeartbeatCodec.write(Plain.heartbeat(1, 1, progress));
    stepped.deliver(2, Envelope.newBuilder().setHeartbeat(heartbeat).build());
    CompletableFuture<Long> taken = stepped.node.control().local().checkpoint(GROUP);
    stepped.loop.advance(SteppedNode.STEP_NANOS);
    assertEquals(values.size(), taken.getNow(0L));
    assertEquals(0, LocalReplica.of(stepped.node, GROUP).report().logInstances());
    CompletableFuture<Void> closed = stepped.node.closeAsync();
    stepped.loop.advance(SteppedNode.STEP_NANOS);
    assertTrue(closed.isDone());
    return stepped.disk;
  }

  /**
   * Returns valid messages of all kinds. The pieces that they request exist, and the checkpoint
   * that they offer is valid.
   */
  private static byte[][] valid(SteppedNode stepped) {
    while (stepped.canvassed == null) {
      stepped.loop.advance(SteppedNode.STEP_NANOS);
    }
    stepped.deliver(2, MessageCodec.write(GROUP, new Message.Learn(1)));
    CheckpointName keptName = stepped.offered.getName();
    byte[] file = "executed elsewhere".getBytes(java.nio.charset.StandardCharsets.UTF_8);
    byte[] manifest =
        new CheckpointManifest(
                GROUP,
                OFFERED_INSTANCE,
                new GroupImage(
                        OFFERED_INSTANCE,
                        MessageSamples
                            .FOUNDING, // The state must be able to follow from the values that the
                        // node has
                        // learned.
                        new Membership(OFFERED_INSTANCE - 2, MessageSamples.FOUNDING.members()),
                        new Master(
                            MessageSamples.FOUNDING.find(2).orElseThrow(), OFFERED_INSTANCE - 1),
                        new Ballot(OFFERED_INSTANCE - 2, 1_000, 2, 1_000),
                        new TreeMap<>(Map.of(2, new OriginTable.Row(1_000, 1))),
                        0,
                        MachineVersions.NONE,
                        0,
                        false,
                        0)
                    .encode(),
                List.of(new CheckpointManifest.Item("machine-1001/executed", 18, crc(file))))
            .encode();
    CheckpointName offeredName =
        CheckpointName.newBuilder()
            .setInstance(OFFERED_INSTANCE)
            .setManifestCrc(crc(manifest))
            .build();
    List<Envelope.Builder> envelopes = new ArrayList<>();
    envelopes.add(wanted(keptName, 0, 0, 1_000));
    envelopes.add(wanted(keptName, 0, stepped.offered.getManifestBytes() - 1, 1_000));
    envelopes.add(wanted(keptName, 1, 0, 1_000));
    envelopes.add(wanted(keptName, 1, 1, 1));
    envelopes.add(wanted(offeredName, 1, 0, 1));
    envelopes.add(
        Envelope.newBuilder()
            .setCheckpointOffer(
                CheckpointOffer.newBuilder()
                    .setName(offeredName)
                    .setManifestBytes(manifest.length)));
    envelopes.add(piece(offeredName, 0, 0, manifest));
    envelopes.add(piece(offeredName, 1, 0, file));
    envelopes.add(
        Envelope.newBuilder().setCheckpointGone(CheckpointGone.newBuilder().setName(offeredName)));
    envelopes.add(Envelope.newBuilder().setClusterWanted(ClusterWanted.getDefaultInstance()));
    envelopes.add(
        Envelope.newBuilder()
            .setClusterNews(
                ClusterNews.newBuilder()
                    .setVersion(7)
                    .addMembers(member(2))
                    .addMembers(member(4))
                    .addFollowers(member(5))));
    envelopes.add(
        Envelope.newBuilder()
            .setStateDigests(
                StateDigests.newBuilder()
                    .setInstance(3)
                    .addMachines(
                        MachineDigest.newBuilder()
                            .setMachine(1001)
                            .setDigest(ByteString.copyFrom(file)))
                    .setApplication("a.jar")));
    for (UpgradeStep step : List.of(UpgradeStep.ASK, UpgradeStep.PREPARE, UpgradeStep.FINISH)) {

      envelopes.add(
          Envelope.newBuilder().setUpgrade(Upgrade.newBuilder().setCall(3).setStep(step)));
      envelopes.add(
          Envelope.newBuilder()
              .setUpgradeAnswer(
                  UpgradeAnswer.newBuilder().setCall(3).setStep(step).addNodes(member(2))));
    }
    envelopes.add(
        Envelope.newBuilder()
            .setHeartbeat(
                HeartbeatCodec.write(
                        Plain.heartbeat(
                            5,
                            3,
                            List.of(
                                Plain.progress(
                                    GROUP,
                                    10,
                                    Participation.VOTES,
                                    Set.of(1001, 1002),
                                    0,
                                    Hosting.OPEN,
                                    true))))
                    .setSyncedBatch(9)));
    envelopes.add(
        HeartbeatCodec.write(new Heartbeats.Grant(5, 1, 100, MessageSamples.STAMP, 3, 0))
            .toBuilder());
    List<Message> messages = new ArrayList<>(MessageSamples.all());
    messages.addAll(MessageSamples.in(stepped.canvassed));
    messages.forEach(each -> envelopes.add(MessageCodec.write(GROUP, each).toBuilder()));
    return envelopes.stream()
        .map(each -> each.setGroup(GROUP).build().toByteArray())
        .toArray(byte[][]::new);
  }

  private static Envelope.Builder wanted(CheckpointName name, int file, long offset, int length) {
    return Envelope.newBuilder()
        .setPieceWanted(
            PieceWanted.newBuilder()
                .setName(name)
                .setFile(file)
                .setOffset(offset)
                .setLength(length));
  }

  private static Envelope.Builder piece(CheckpointName name, int file, long offset, byte[] data) {
    return Envelope.newBuilder()
        .setPiece(
            Piece.newBuilder()
                .setName(name)
                .setFile(file)
                .setOffset(offset)
                .setData(ByteString.copyFrom(data))
                .setCrc(crc(data)));
  }

  private static io.github.skywalker.proto.Member.Builder member(int node) {
    return io.github.skywalker.proto.Member.newBuilder()
        .setNode(node)
        .setHost("node-" + node)
        .setPort(7_000 + node);
  }

  private static int crc(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  /** A node whose clock and loops the test advances. */
  private static final class SteppedNode implements World {

    private static final int SELF = 3;
    private static final long STEP_NANOS = 20_000_000;

    private final CrashDisk disk;
    private final StepLoop loop = new StepLoop();
    private final PaxosNode node;
    private Network.Receiver receiver;
    private CheckpointOffer offered;
    private Ballot canvassed;
    private int refused;
    private int installed;

    /** Starts the node with a copy of the files on a disk. */
    SteppedNode(CrashDisk of) throws IOException {
      disk = of.durableCopy(1);
      node =
          new PaxosNode(
              NodeOptions.builder()
                  .self(new Member(SELF, "127.0.0.1", 7003))
                  .dataDirectory(Path.of("/data").toAbsolutePath())
                  .diskReserveBytes(0)
                  .observer(
                      new NodeObserver() {
                        @Override
                        public void refused(String peer, String reason) {
                          refused++;
                        }

                        @Override
                        public void checkpointReceived(
                            int group, int from, long instance, long bytes) {
                          installed++;
                        }
                      })
                  .group(
                      GroupOptions.builder(GROUP)
                          .membership(MessageSamples.FOUNDING)
                          .machine(new CheckpointingMachine(disk))
                          .keptInstances(0)
                          .keptCheckpoints(1)
                          .build())
                  .build(),
              this,
              StepObserver.NONE);
      for (int peer = 1; peer <= 2; peer++) {
        receiver.connected(MessageSamples.FOUNDING.find(peer).orElseThrow(), 1);
      }
      loop.advance(STEP_NANOS); // All members have answered, so the node may vote from now on.
    }

    /**
     * Delivers a message of a peer, and lets a little time pass. Returns whether the node has not
     * refused the message.
     */
    boolean deliver(int from, Envelope message) {
      int before = refused;
      receiver.received(from, 1, message);
      loop.advance(STEP_NANOS);
      return refused == before;
    }

    /**
     * Whether the group has halted. It may do so only because a message has broken a rule of the
     * protocol, or because the peers contradict the last value of its checkpoint (Rule V3).
     */
    boolean isHalted() {
      GroupReport report = LocalReplica.of(node, GROUP).report();
      report
          .haltReason()
          .ifPresent(reason ->
              assertTrue(
                  reason.startsWith("a rule of the protocol is broken")
                      || reason.startsWith("this node has executed other values"),
                  reason));
      return report.haltReason().isPresent();
    }

    @Override
    public Clock clock() {
      return loop;
    }

    @Override
    public RunLoop loop(String name) {
      return loop;
    }

    @Override
    public RunLoop onDemandLoop(String name) {
      return loop;
    }

    @Override
    public Executor subscribers() {
      return loop;
    }

    @Override
    public boolean await(CompletableFuture<?> future, long nanos) {
      long end = loop.nanos() + nanos;
      while (!future.isDone() && loop.nanos() < end) {
        loop.advance(Math.min(end - loop.nanos(), Duration.ofMillis(10).toNanos()));
      }
      return future.isDone();
    }

    @Override
    public RunLoop networkLoop(String name, Duration polling) {
      return loop;
    }

    @Override
    public Disk disk() {
      return disk;
    }

    @Override
    public int segmentBytes(NodeOptions options) {
      return 16 << 10;
    }

    @Override
    public SegmentIndex index(Path directory, long reserveBytes) {
      return new MemoryIndex();
    }

    @Override
    public BoundAddress bind(RunLoop itsLoop, NodeOptions options) {
      return new SimulatedAddress((dataId, boot, admission, itsReceiver) -> {
        receiver = itsReceiver;
        return new RecordingNetwork();
      });
    }

    /** Records the last checkpoint offer and the last canvass of the node. */
    private final class RecordingNetwork implements Network {

      @Override
      public void send(int to, Lane lane, Envelope message) {
        if (message.hasCheckpointOffer()) {
          offered = message.getCheckpointOffer();
        } else if (message.hasCanvass()) {
          canvassed = ((Message.Canvass) read(message)).ballot();
        }
      }

      @Override
      public void know(Member peer) {}

      @Override
      public void forget(int forgotten) {}

      @Override
      public void close() {}
    }

    private static Message read(Envelope message) {
      try {
        return MessageCodec.read(message);
      } catch (MessageCodec.MalformedMessageException own) {
        throw new AssertionError(own);
      }
    }

    @Override
    public byte[] freshDataId() {
      return new byte[] {1};
    }

    @Override
    public long seed() {
      return 1;
    }
  }

  /** A state machine with checkpoints on the simulated disk. */
  private record CheckpointingMachine(CrashDisk disk) implements StateMachine {

    @Override
    public int machineId() {
      return FIRST_USER_MACHINE_ID;
    }

    @Override
    public Object execute(Execution execution) {
      return execution.copyValue().length;
    }

    @Override
    public Optional<Checkpoint> checkpoint() {
      return Optional.of(
          new Checkpoint() {
            @Override
            public Snapshot capture() {
              return new Snapshot() {
                @Override
                public void writeTo(Path to) throws IOException {
                  try (Disk.DiskFile file = disk.open(to.resolve("executed"))) {
                    file.write(ByteBuffer.wrap(new byte[100]), 0);
                  }
                }

                @Override
                public void close() {}
              };
            }

            @Override
            public boolean needsTrial() {
              return false; // Trials have their own tests.
            }

            @Override
            public void restore(long instance, Path from) throws IOException {
              try (Disk.DiskFile file = disk.open(from.resolve("executed"))) {
                assertTrue(file.size() > 0);
              }
            }
          });
    }
  }
}

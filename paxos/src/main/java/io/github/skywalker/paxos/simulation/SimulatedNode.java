package io.github.skywalker.paxos.simulation;

import com.google.common.reflect.Reflection;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.machine.Value;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.BoundAddress;
import io.github.skywalker.network.FlowControl;
import io.github.skywalker.network.Network;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.group.Group;
import io.github.skywalker.paxos.group.proposals.Proposals;
import io.github.skywalker.paxos.group.services.StepObserver;
import io.github.skywalker.paxos.node.NodeAccess;
import io.github.skywalker.paxos.runtime.NodeStorage;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.paxos.runtime.codec.LogRecordCodec;
import io.github.skywalker.storage.LogRecord;
import io.github.skywalker.storage.disk.SpillStore;
import io.github.skywalker.storage.index.MemoryIndex;
import io.github.skywalker.storage.index.SegmentIndex;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A node in simulated surroundings. All code of the node is the same as in production. The
 * simulator of the test kit uses this class; programs start nodes with {@code PaxosNode.start}.
 */
public final class SimulatedNode {

  /** The world of a simulated node, in which each kind of loop is a plain loop of the simulator. */
  public interface Surroundings extends World {
    Network network(
        Member self, byte[] dataId, int boot, Admission admission, Network.Receiver receiver)
        throws IOException;

    @Override
    default RunLoop onDemandLoop(String name) {
      return loop(name);
    }

    @Override
    default Executor subscribers() {
      return loop("subscribers");
    }

    /** The simulator has one thread, so a future cannot complete while that thread waits. */
    @Override
    default boolean await(CompletableFuture<?> future, long nanos) {
      if (!future.isDone()) {
        throw new IllegalStateException("A call of a simulated node must not block");
      }
      return true;
    }

    @Override
    default RunLoop networkLoop(String name, Duration polling) {
      return loop(name);
    }

    /** Returns a fixed budget that is small enough for simulated nodes to use it up. */
    @Override
    default long lagBytes() {
      return 1_000;
    }

    @Override
    default SegmentIndex index(Path directory, long reserveBytes) {
      return new MemoryIndex();
    }

    @Override
    default BoundAddress bind(RunLoop loop, NodeOptions options) {
      SimulatedAddress address =
          new SimulatedAddress((dataId, boot, admission, receiver) ->
              network(options.self(), dataId, boot, admission, receiver));
      return FlowControl.over(address, loop, clock(), options);
    }
  }

  /**
   * The sizes of the queues of one group.
   *
   * @param heldBytes the approximate memory of the decided values that are not applied
   */
  public record Waiting(int proposals, long proposalBytes, int reads, long heldBytes) {}

  /** The results that wait for their receivers, and the commands of unanswered messages. */
  public record Held(SpillStore results, SpillStore messages) {}

  private final NodeAccess.Parts node;

  private SimulatedNode(NodeAccess.Parts node) {
    this.node = node;
  }

  /** Starts the node. Its recovery ends before the call returns. */
  public static SimulatedNode start(
      NodeOptions options, Surroundings under, StepObserver stepObserver) throws IOException {
    Reflection.initialize(PaxosNode.class);
    return new SimulatedNode(NodeAccess.starter().start(options, under, stepObserver));
  }

  /** Returns the interface for users. */
  public Node api() {
    return node.api();
  }

  /** Returns the sizes of the queues of a group; null if the group is not open. */
  public @Nullable Waiting waiting(int group) {
    Group open = node.groups().get(group);
    if (open == null) {
      return null;
    }
    Proposals proposals = open.proposals();
    return new Waiting(
        proposals.pending(),
        proposals.pendingBytes(),
        open.reads().pending(),
        open.applier().queue().heldBytes());
  }

  /** Returns the stores of the bytes that all groups hold. */
  public Held held() {
    NodeStorage storage = node.resources().storage();
    return new Held(storage.results(), storage.messages());
  }

  /** Returns the value in the log at an instance; null if there is none. */
  public @Nullable Value logged(int group, long instance) throws IOException {
    LogRecord record = node.resources().storage().log().read(group, instance);
    return record == null ? null : LogRecordCodec.readHeld(record).value();
  }

  /** Returns the size of the records that wait for the log. */
  public long unwrittenBytes() {
    return node.resources().writer().waitingBytes();
  }

  /** Returns whether the log waits for space on the disk. */
  public boolean lacksSpace() {
    return node.resources().writer().lackOfSpace() != null;
  }

  /** Begins to close the node, and does not wait. */
  public CompletableFuture<Void> close() {
    return node.shutdown().begin().thenRun(this::closeRecentOutputs);
  }

  /** A real node does this when its threads have ended, which a simulation cannot wait for. */
  private void closeRecentOutputs() {
    var outputs = node.resources().storage().recentOutputs();
    if (outputs != null) {
      outputs.close();
    }
  }
}

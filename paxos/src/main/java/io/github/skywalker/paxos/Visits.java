package io.github.skywalker.paxos;

import com.google.protobuf.ByteString;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.Network;
import io.github.skywalker.network.Visitors;
import io.github.skywalker.network.requests.Requester;
import io.github.skywalker.paxos.node.PortCheck;
import io.github.skywalker.paxos.runtime.SystemWorld;
import io.github.skywalker.paxos.runtime.World;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.GroupRequest;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/**
 * Lets the programs of nodes with static groups read each other's notes through the port for peers,
 * without knowing node ids. A program can do so before it starts its node, to decide with which id
 * and founding members it starts. Visits use the cluster name and the TLS files of the node.
 *
 * <p>Thread: any.
 */
public final class Visits implements AutoCloseable {

  private final Network network;

  private final Runnable close;

  Visits(Network network, Runnable close) {
    this.network = network;

    this.close = close;
  }

  /**
   * Answers the visits to a running node.
   *
   * @param node a result of {@link PaxosNode#start}
   * @param note is given the ids of all peers that the node has ever admitted, and returns the
   *     present note, of at most 60 KiB. Thread: network loop.
   * @throws IllegalArgumentException if the node is managed, or has another origin
   */
  public static Visits of(Node node, Function<Set<Integer>, byte[]> note) {
    if (!(node instanceof PaxosNode started)) {
      throw new IllegalArgumentException(
          "Visits need the result of PaxosNode.start; got a " + node.getClass().getName());
    }
    return started.serveVisits(note);
  }

  /**
   * Listens at the address of a node that has not started. Admits no peer, and does not use the
   * data directory. Close the result before the node starts.
   *
   * @param note returns the present note. Thread: network loop.
   * @param calls receives each node that connects, and the node id that it expects here. Thread:
   *     network loop.
   * @throws IOException if the address or the TLS files cannot be used, or the port is unprotected
   */
  public static Visits beforeStart(
      NodeOptions options, Supplier<byte[]> note, ObjIntConsumer<Member> calls) throws IOException {
    NodeOptions checked = PortCheck.checked(options);
    World world = new SystemWorld();
    RunLoop loop = world.networkLoop("skywalker-visits", Duration.ZERO);
    try {
      Doorway doorway = new Doorway(new Host(note), calls);
      Network network = world.bind(loop, checked).open(world.freshDataId(), 0, doorway, doorway);
      return new Visits(
          network,
          () -> {
            network.close();
            loop.close();
          });
    } catch (IOException | RuntimeException failed) {
      loop.close();
      throw failed;
    }
  }

  /**
   * Returns the note of the program at an address. The future fails after a few seconds at most,
   * with the reason in its message.
   */
  public CompletableFuture<byte[]> visit(Address address) {
    return network
        .visit(address, NodeCard.getDefaultInstance())
        .thenApply(card -> card.getNote().toByteArray());
  }

  /** Frees the port of {@link #beforeStart}. Does nothing for a running node. */
  @Override
  public void close() {
    close.run();
  }

  /** Answers each visit with the note. */
  record Host(Supplier<byte[]> note) implements Visitors {
    @Override
    public NodeCard card() {
      return NodeCard.newBuilder().setNote(ByteString.copyFrom(note.get())).build();
    }

    @Override
    public void visited(NodeCard visitor) {}

    @Override
    public boolean servesClients() {
      return false;
    }

    @Override
    public void received(Requester client, List<GroupRequest> requests) {
      throw new IllegalStateException("No client was accepted");
    }
  }

  /** Reports the peers that call. None is admitted, so none connects or sends a message. */
  private record Doorway(Visitors visitors, ObjIntConsumer<Member> calls)
      implements Admission, Network.Receiver {

    /** Gives no verdict, because the node usually starts before the handshake times out. */
    @Override
    public CompletionStage<Verdict> admit(Hello hello) {
      return new CompletableFuture<>();
    }

    @Override
    public void called(Member caller, int expectedNode) {
      calls.accept(caller, expectedNode);
    }

    @Override
    public void received(int node, int boot, Envelope message) {}

    @Override
    public void connected(Member peer, int boot) {}

    @Override
    public void disconnected(int node) {}
  }
}

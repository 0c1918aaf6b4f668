package io.github.skywalker.paxos.runtime;

import static io.github.skywalker.storage.node.NodeDirectory.OLDEST_FORMAT;

import com.google.common.collect.Iterables;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.GroupOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.network.Admission;
import io.github.skywalker.network.Network;
import io.github.skywalker.proto.Envelope;
import io.github.skywalker.proto.Hello;
import io.github.skywalker.proto.NodeCard;
import io.github.skywalker.proto.RefusalKind;
import io.github.skywalker.proto.StartRecord;
import io.github.skywalker.storage.node.NodeDirectory;
import io.github.skywalker.storage.node.NodeMeta;
import io.github.skywalker.util.OptionNames;
import io.github.skywalker.util.RunLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a cluster that runs in an older format than this version can. Before a node raises its
 * data directory, it asks the peers in its options, and listens for the calls of others. It admits
 * nobody, and nobody admits it. Rule S7.
 *
 * <p>Thread: network loop.
 */
public final class OlderCluster implements Admission, Network.Receiver {

  /** Running nodes call a stopped peer at least once in a second. */
  private static final long LISTENING_NANOS = 1_500_000_000;

  /** A running node of the cluster, and the format that it uses. */
  private record Running(String name, int format) {}

  private final CompletableFuture<Running> first = new CompletableFuture<>();
  private final NodeMeta meta;

  private OlderCluster(NodeMeta meta) {
    this.meta = meta;
  }

  /** Whether a process runs in an older format. A node of this version never does. */
  public static boolean isPartOfIt(StartRecord start) {
    return start.getNewestFormat() <= OLDEST_FORMAT && start.getFinalizedFormat() < OLDEST_FORMAT;
  }

  /** Returns the reason to stay away from such a cluster, with the remedy. */
  public static String describe(int format) {
    return String.format(
        "the cluster runs in format %d, and this version needs format %d. Run \"%s\""
            + " while all nodes run version 0.8.0, or stop all nodes before you"
            + " start this version",
        Math.max(1, format), OLDEST_FORMAT, OptionNames.of("skywalker finalize-upgrade"));
  }

  /**
   * Returns when the data directory may be opened. Writes nothing. Thread: the one that starts the
   * node.
   *
   * @throws IOException if the directory has an older format, and its cluster runs in such a format
   */
  public static void requireStopped(NodeOptions options, World world) throws IOException {
    NodeMeta meta =
        options.storage() == NodeOptions.Storage.MEMORY
            ? null
            : NodeDirectory.stored(world.disk(), options.dataDirectory());
    if (meta == null || meta.format() >= OLDEST_FORMAT || meta.peers().isEmpty()) {
      return;
    }
    OlderCluster search = new OlderCluster(meta);
    RunLoop loop = world.networkLoop("skywalker-formats", Duration.ZERO);
    try (Network network = world.bind(loop, options).open(meta.dataId(), 0, search, search)) {
      search.ask(
          network, options, NodeDirectory.readCluster(world.disk(), options.dataDirectory()));
      if (!world.await(search.first, LISTENING_NANOS)) {
        return;
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The start of the node was interrupted");
    } finally {
      loop.close();
    }
    Running peer = search.first.join();
    if (peer.format() < OLDEST_FORMAT) {
      throw new IOException(
          String.format(
              "The node cannot start, and has changed nothing in %s. Node %s reports that %s.",
              options.dataDirectory(), peer.name(), describe(peer.format())));
    }
  }

  private void ask(Network network, NodeOptions options, byte @Nullable [] card)
      throws IOException {
    List<Member> peers = new ArrayList<>(options.seeds());
    for (GroupOptions group : options.groups()) {
      peers.addAll(group.followed());
      group.membership().ifPresent(founding -> peers.addAll(founding.members()));
    }
    peers.stream()
        .filter(peer -> peer.nodeId() != meta.nodeId() && meta.peers().containsKey(peer.nodeId()))
        .forEach(network::know);
    if (card == null || options.managed().isEmpty()) {
      return;
    }
    String cluster = NodeCard.parseFrom(card).getClusterId();
    for (Address address : options.managed().orElseThrow().join()) {
      var _ =
          network
              .visit(address, NodeCard.getDefaultInstance())
              .thenAccept(answer -> {
                if (answer.getClusterId().equals(cluster)) {
                  first.complete(new Running(address.toString(), answer.getFormat()));
                }
              });
    }
  }

  /**
   * Repeats the last start, and states no format. A peer then stores nothing, and tells its own
   * format in its refusal.
   */
  @Override
  public StartRecord introduce(int toNode) {

    return StartRecord.newBuilder()
        .setNewestFormat(NodeDirectory.NEWEST_FORMAT)
        .setId(Iterables.getLast(meta.starts(), 0L))
        .setMore(true) // A peer that knows another start must not exclude this node for that.
        .build();
  }

  @Override
  public void refusedBy(int node, Hello refusal) {
    if (refusal.getRefusalKind() == RefusalKind.NEWER_FORMAT_WANTED) {
      first.complete(new Running(Integer.toString(node), refusal.getWantedFormat()));
    }
  }

  /** Gives no verdict. The connection ends when the node stops listening. */
  @Override
  public CompletionStage<Verdict> admit(Hello hello) {
    StartRecord start = hello.getStart();
    if (meta.peers().containsKey(hello.getNodeId())) {
      int format = isPartOfIt(start) ? start.getFinalizedFormat() : OLDEST_FORMAT;
      first.complete(new Running(hello.getHost() + ":" + hello.getPort(), format));
    }
    return new CompletableFuture<>();
  }

  @Override
  public void received(int node, int boot, Envelope message) {}

  @Override
  public void connected(Member peer, int boot) {}

  @Override
  public void disconnected(int node) {}
}
